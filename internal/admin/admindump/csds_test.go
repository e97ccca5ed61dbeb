package admindump

import (
	"testing"

	"github.com/edsctl/edsctl/internal/text/document"
)

func FuzzSavedCSDS(f *testing.F) {
	f.Add([]byte(`{"config": [{"genericXdsConfigs": [{"typeUrl": "a.Listener", "name": "a", "clientStatus": "NACKED", "errorState": {}}]}]}`))
	f.Add([]byte("generic_xds_configs: [{client_status: REQUESTED, xds_config: {}}]"))
	f.Fuzz(func(t *testing.T, data []byte) {
		docs, _ := document.Parse(data, document.Limits{})
		for _, doc := range docs {
			state, _ := SavedCSDS(doc.Root)
			if state == nil {
				continue
			}
			for _, fact := range state.Facts {
				if len(fact.Evidence) == 0 {
					t.Errorf("%+v has no evidence", fact)
				}
			}
		}
	})
}

func TestClientReasonKeepsTheCause(t *testing.T) {
	t.Parallel()
	for details, want := range map[string]string{
		`route match:{prefix:"/"} header:{value:"CANARY"}: filter "cors" is unknown`: `route ... filter "cors" is unknown`,
		`invalid route match:{prefix:"}: CANARY"}`:                                   "invalid route ...",
		`duplicate locality {region="r", zone="a"} with the same priority`:           `duplicate locality {region="r", zone="a"} with the same priority`,
		"priority 0 is missing": "priority 0 is missing",
	} {
		if got := clientReason(details); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

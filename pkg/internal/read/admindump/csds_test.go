package admindump

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/document"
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

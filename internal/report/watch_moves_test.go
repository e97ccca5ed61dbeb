package report_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

func TestWatchQualifiesTheMove(t *testing.T) {
	for want, change := range map[string]eventview.Change{
		", and 49% of Envoy's traffic moves in cluster web-h2\n":            {Moved: 0.49, MovedIn: "web-h2"},
		", and 0% of Envoy's traffic moves (30% with locality weights)\n":   {MovedIfWeighted: new(0.3)},
		", and 25% of gRPC's traffic moves\n              gRPC drops 10%\n": {Client: diag.GRPC, Moved: 0.25, Dropped: 0.1},
	} {
		change.Changes = []diff.Change{{Kind: diff.Added, Address: "192.0.2.1:80"}}
		var out strings.Builder
		if err := eventview.Watch(&out, "table", &eventview.WatchLine{Event: "update", Change: &change}, layout.Options{}); err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(out.String(), want) {
			t.Errorf("got %q, want it to end in %q", out.String(), want)
		}
	}
}

package render

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestOnlySurprisingSourcesAreNoted(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name     string
		clusters []string // the file of each result of prod/xds/eds.yaml
		want     int
	}{
		{"beside it", []string{"prod/xds/cds.yaml"}, 0},
		{"above it", []string{"envoy.yaml"}, 0},
		{"the same for two clients", []string{"prod/cds.yaml", "prod/cds.yaml"}, 0},
		{"another environment", []string{"staging/cds.yaml"}, 1},
		{"two candidates", []string{"prod/a.yaml", "prod/b.yaml"}, 2},
	} {
		var parts []noted
		for _, file := range tt.clusters {
			notes := diag.Notes{{Code: "cluster-source", Source: file}, {Text: "a limit"}}
			parts = append(parts, noted{name: "web", file: "prod/xds/eds.yaml", notes: partNotes(notes)})
		}
		omitExpectedSources(parts)
		got := 0
		for _, part := range parts {
			got += len(part.notes) - 1
		}
		if got != tt.want {
			t.Errorf("%s: %d sources are noted, want %d", tt.name, got, tt.want)
		}
	}
}

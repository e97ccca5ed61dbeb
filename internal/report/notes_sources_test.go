package report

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
		var parts []NotedPart
		for _, file := range tt.clusters {
			notes := diag.Notes{{Code: "cluster-source", Source: file}, {Text: "a limit"}}
			parts = append(parts, NotedPart{Name: "web", File: "prod/xds/eds.yaml", Notes: PartNotes(notes)})
		}
		OmitExpectedSources(parts)
		got := 0
		for _, part := range parts {
			got += len(part.Notes) - 1
		}
		if got != tt.want {
			t.Errorf("%s: %d sources are noted, want %d", tt.name, got, tt.want)
		}
	}
}

package drift

import (
	"strings"
	"testing"
)

func TestDifferenceNamesItsFile(t *testing.T) {
	t.Parallel()
	report := compareWithShared(t, healthyPages, assignmentYAML("192.0.2.1"))
	got, _ := explanations(report)
	if file := report.Proxies[0].Reasons[0].File; got != "stale differs:web=not_deployed" || file != "0.yaml" {
		t.Errorf("got %q in the file %q", got, file)
	}
}

// The v2 type in a file reaches only a proxy that reads the file. A control plane sends the decoded message.
func TestRejectionOfAFilesText(t *testing.T) {
	t.Parallel()
	const file = `resources:
- "@type": type.googleapis.com/envoy.api.v2.ClusterLoadAssignment
  cluster_name: web
  endpoints: []`
	for _, tt := range []struct {
		name       string
		pages      envoyPages
		want, text string
	}{
		{
			"from the file", healthyPages.edit(`"eds_config": {"ads": {}}`, `"eds_config": {"path": "x"}`).stat("cluster.web.update_failure: 1"),
			"rejected file_unparsable:web", "v2",
		},
		{"from a server", healthyPages.stat("cluster.web.update_rejected: 1"), "in_sync", ""},
	} {
		if got, text := explanations(comparePages(t, tt.pages, file)); got != tt.want || !strings.Contains(text, tt.text) {
			t.Errorf("%s: got %q with %q, want %q with %q", tt.name, got, text, tt.want, tt.text)
		}
	}
}

func TestAssignmentOfAWarmingClusterIsValidated(t *testing.T) {
	t.Parallel()
	s := newSnapshot("a", nil)
	s.warming["frontend"] = &clusterConfig{name: "frontend", service: "web", kind: kindEDS}
	if err := against(t, assignmentYAML("web.example")).Reference.expect(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	report := reportOf(s)
	report.Notes = groupNotes([]*snapshot{s})
	checkReport(t, report, "stale | frontend [a] 100% warming")
	checkNotes(t, report, "frontend: the expected assignment is not valid")
}

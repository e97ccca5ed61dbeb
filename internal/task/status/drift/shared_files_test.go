package drift

import (
	"errors"
	"fmt"
	"testing"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// compareWithShared compares one proxy with files that are named 0.yaml, 1.yaml and so on.
func compareWithShared(t *testing.T, pages envoyPages, texts ...string) *Report {
	t.Helper()
	ws, err := workspace.Open(t.Context(), workspace.Config{})
	if err != nil {
		t.Fatal(err)
	}
	var files []*workspace.File
	for i, text := range texts {
		files = append(files, ws.Parse(fmt.Sprint(i, ".yaml"), []byte(text), true))
	}
	s, problems := pages.snapshot(t), &problemSet{}
	s.err = SharedFiles(files).expect(t.Context(), s)
	proxy := s.verdict(problems.add(s), true)
	return &Report{Proxies: []*Proxy{proxy}, Problems: problems.sorted(), Notes: groupNotes([]*snapshot{s})}
}

func routesFile(name string) string {
	return `resources: [{"@type": ` + string(served.Routes) + `, name: ` + name + `, virtual_hosts: [{name: a, domains: [b]}]}]`
}

func TestSharedFiles(t *testing.T) {
	t.Parallel()
	const other = "cluster_name: db\nendpoints: []"
	one, two := assignmentYAML("192.0.2.1"), assignmentYAML("192.0.2.2")
	for _, tt := range []struct {
		name  string
		files []string
		want  string
	}{
		{"an assignment", []string{one}, "stale differs:web"},
		{"the same assignment twice", []string{one, one}, "stale differs:web"},
		{"conflicting assignments", []string{one, two}, "unknown comparison_failed"},
		{"an assignment for other proxies", []string{"cluster_name: web\nendpoints: []\n---\n" + other}, "in_sync"},
		{"routes", []string{routesFile("main")}, "stale differs:main"},
		{
			"a cluster whose assignment has another name",
			[]string{"{name: web, type: EDS, eds_cluster_config: {service_name: new, eds_config: {ads: {}}}}"}, "stale differs:web",
		},
	} {
		if got := summarize(compareWithShared(t, withRoutes(hostA), tt.files...).Proxies[0]); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
	checkNotes(t, compareWithShared(t, healthyPages, one, two), `"web" is defined differently in 0.yaml and 1.yaml`, "web: not in the reference")
	if err := compareWithShared(t, healthyPages, other, routesFile("other")).Proxies[0].Err; !errors.Is(err, ErrUnrelated) {
		t.Errorf("got %v for the files of other proxies", err)
	}
}

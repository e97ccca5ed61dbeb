package workspace

import (
	"fmt"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestIncompleteSearchIsReported(t *testing.T) {
	files := []string{"hosts/bare.yaml", "{" + chainHosts + "}", "hosts/response.yaml", response("{" + chainEDS + "}")}
	files = append(files, "hosts/loaded.yaml", files[3], "site/a/b/envoy.yaml", "node: {id: a, cluster: b}\nstatic_resources: {clusters: [{name: web, type: EDS,\n"+
		"  eds_cluster_config: {eds_config: {path_config_source: {path: hosts/loaded.yaml}}}}]}")
	for i := range maxDistantFiles + 1 {
		files = append(files, fmt.Sprintf("data/more/%d.json", i), "{}")
	}
	t.Chdir(writeTree(t, files...))
	for path, want := range map[string]bool{"hosts/bare.yaml": true, "hosts/response.yaml": true, "hosts/loaded.yaml": true, ".": false} {
		inv, _, err := openWith(t, Config{}).Examine(t.Context(), []string{path})
		if err != nil {
			t.Fatal(err)
		}
		got := slices.ContainsFunc(inv.Notes, func(n diag.Note) bool { return n.Code == "search-incomplete" })
		if got != want {
			t.Errorf("%s: got the notes %v, want one on the search: %t", path, inv.Notes, want)
		}
	}

	ws := openWith(t, Config{})
	if notes := ws.Neighbours(t.Context(), files[0]).LimitNotes(files[0]); len(notes) != 1 {
		t.Errorf("got the notes %v for an edit, want one on the search", notes)
	}
}

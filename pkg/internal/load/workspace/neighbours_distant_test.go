package workspace

import (
	"fmt"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestIncompleteSearchIsReported(t *testing.T) {
	files := []string{"hosts/bare.yaml", "{" + chainHosts + "}", "hosts/response.yaml", response("{" + chainEDS + "}")}
	for i := range maxDistantFiles + 1 {
		files = append(files, fmt.Sprintf("data/more/%d.json", i), "{}")
	}
	t.Chdir(writeTree(t, files...))
	for path, want := range map[string]bool{"hosts/bare.yaml": true, "hosts/response.yaml": false, ".": false} {
		inv, _, err := openWith(t, Config{}).Examine(t.Context(), []string{path})
		if err != nil {
			t.Fatal(err)
		}
		got := slices.ContainsFunc(inv.Notes, func(n diag.Note) bool { return n.Code == "search-incomplete" })
		if got != want {
			t.Errorf("%s: got the notes %v, want one on the search: %t", path, inv.Notes, want)
		}
	}
}

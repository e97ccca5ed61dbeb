package workspace

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsite"
	"github.com/edsctl/edsctl/pkg/eds"
)

func enterSite(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := (testsite.Site{Clusters: 4, Hosts: 20}).Write("."); err != nil {
		t.Fatal(err)
	}
}

func TestReferencedFilesAreParsedOnce(t *testing.T) {
	enterSite(t)
	for root, args := range map[string][]string{"envoy.yaml": {"."}, "cds.yaml": {testsite.EDSFile(0), "cds.yaml"}} {
		inv, err := openWith(t, Config{}).Inventory(t.Context(), args)
		if err != nil || len(inv.Assignments) != 4 {
			t.Fatalf("%v: %d assignments, %v", args, len(inv.Assignments), err)
		}
		for _, f := range inv.Files {
			if want := f.Name != root; f.unparsed != want || f.Referenced != want || len(f.Resources)+len(f.Configs) == 0 {
				t.Errorf("%v: %s: unparsed %v, referenced %v, %d resources", args, f.Name, f.unparsed, f.Referenced, len(f.Resources))
			}
		}
	}
}

func TestNeighboursLoadOnlyRelatedAssignments(t *testing.T) {
	enterSite(t)
	text, err := os.ReadFile("envoy.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text = fmt.Appendf(text, "cluster_manager: {local_cluster_name: %q}\n", testsite.ClusterName(1))
	if err := os.WriteFile("envoy.yaml", text, 0o600); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range openWith(t, Config{}).Around(t.Context(), []string{testsite.EDSFile(3)}).Files {
		for _, r := range f.Resources {
			if !f.Referenced && r.Kind() == eds.KindAssignment {
				got = append(got, r.Name)
			}
		}
	}
	if want := []string{testsite.ClusterName(1), testsite.ClusterName(3)}; !slices.Equal(got, want) {
		t.Errorf("loaded %q, want %q", got, want)
	}
}

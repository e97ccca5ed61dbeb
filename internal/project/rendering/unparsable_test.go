package rendering

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/edsctl/edsctl/internal/files/input"
)

// catalogWith returns the catalog of a base, and of an overlay with the given kustomization.
func catalogWith(t *testing.T, path, kustomization string) *Catalog {
	t.Helper()
	files := fstest.MapFS{path: {Data: []byte(kustomization)}}
	for name, text := range map[string]string{
		"base/kustomization.yaml": "resources: [app.yaml]", "base/app.yaml": "kind: VirtualService",
		"prod/patches/timeout.yaml": "[]", "beside/rule.yaml": "", "chart/Chart.yaml": "name: a", "chart/templates/rule.yaml": "",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}
	return NewCatalog(input.Disk(nil), "", func() []string { return slices.Sorted(maps.Keys(files)) })
}

func TestUnparsableKustomizations(t *testing.T) {
	const loop = "resources:\n{{- range .all }}\n- ../base{{ . }}\n{{- end }}\n"
	for _, tt := range []struct{ name, dir, text, want string }{
		{"valid", "prod", "resources: [../base]", ""},
		{"overlay", "prod", "resources:\n- ../base\n patches: [", "line 3: [base/app.yaml]"},
		{"flow style", "prod", "resources: [../base\nnamespace: a", "line 2: [base/app.yaml]"},
		{"patch", "prod", "patches:\n\t- path: patches/timeout.yaml", "line 2: [prod/patches/timeout.yaml]"},
		{"comment", "prod", "resources:\n# - ../base\n\t- other", ""},
		{"label", "prod", "commonLabels:\n\tfrom: ../base", ""},
		{"template of nothing", "prod", loop, ""},
		{"template beside a file", "beside", loop, "line 2: [beside/rule.yaml]"},
		{"template of a chart", "chart/templates", loop, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			catalog := catalogWith(t, tt.dir+"/kustomization.yaml", tt.text)
			got := ""
			for _, k := range catalog.Unparsable([]string{"base/app.yaml", "prod/patches/timeout.yaml", "beside/rule.yaml", "chart/templates/rule.yaml"}) {
				got += fmt.Sprintf("line %d: %v", k.Problem.Span.Start.Line, k.Affected)
			}
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestPatchOfAnUnparsableKustomizationNeedsRendering(t *testing.T) {
	catalog := catalogWith(t, "prod/kustomization.yaml", "resources: [../base]\npatches:\n\t- path: patches/timeout.yaml")
	advisor := NewAdvisor([2]*Catalog{catalog, catalog}, func(text []byte) bool { return string(text) == "kind: VirtualService" }, func(string) Reading { return Unread }, nil)
	if needs := advisor.Needs("prod/patches/timeout.yaml"); len(needs) != 1 || !slices.Equal(needs[0].Commands, []string{"kustomize build prod"}) {
		t.Errorf("the patch needs %+v, want a rendering of prod", needs)
	}
	if needs := advisor.Needs("base/app.yaml"); len(needs) > 0 {
		t.Errorf("a resource needs %+v, want nothing", needs)
	}
}

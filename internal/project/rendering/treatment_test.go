package rendering

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// treatmentOfApp returns the treatment of base/app.yaml, given the text of the kustomization in each directory.
func treatmentOfApp(t *testing.T, kustomizations map[string]string, flux string) Treatment {
	t.Helper()
	t.Chdir(t.TempDir())
	files := map[string]string{"base/app.yaml": "", "prod/patch.yaml": "{kind: Service, metadata: {name: cart}, spec: {ports: []}}"}
	for dir, text := range kustomizations {
		files[dir+"/kustomization.yaml"] = text
	}
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return NewCatalog(input.Disk(nil), "", nil).Treatments([]string{"base/app.yaml"}, []k8s.Object{k8s.ObjectOf(root([]byte(flux)))})["base/app.yaml"]
}

func TestNamespacesOfFiles(t *testing.T) {
	const base = "resources: [app.yaml]"
	type dirs = map[string]string
	for _, tt := range []struct {
		name           string
		kustomizations dirs
		flux           string
		want           string
	}{
		{"own", dirs{"base": base + "\nnamespace: a"}, "", "a"},
		{"outermost", dirs{"base": base + "\nnamespace: a", "prod": "resources: [../base]\nnamespace: b"}, "", "b"},
		{"inherited", dirs{"base": base + "\nnamespace: a", ".": "resources: [base]"}, "", "a"},
		{"component", dirs{"base": base + "\nkind: Component", ".": "components: [base]\nnamespace: a"}, "", "a"},
		{"overlays disagree", dirs{"base": base, "dev": "resources: [../base]\nnamespace: a", "prod": "resources: [../base]\nnamespace: b"}, "", ""},
		{"cycle", dirs{".": "resources: [base]\nnamespace: a", "base": "resources: [app.yaml, .]"}, "", "a"},
		{"target", dirs{"base": base + "\nnamespace: a"},
			"{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, spec: {path: ./base, targetNamespace: b}}", "b"},
	} {
		if got := treatmentOfApp(t, tt.kustomizations, tt.flux).Namespace; got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestEditsOfAService(t *testing.T) {
	for overlay, want := range map[string]string{ // a word in the text of the edit
		"images: [{name: a}]":                 "",
		"patches: [{path: patch.yaml}]":       "ports",
		"patchesStrategicMerge: [patch.yaml]": "ports",
		"patches: [{patch: '[{path: /spec/selector}]', target: {kind: Service}}]":      "selector",
		"patches: [{patch: '[{path: /spec/selector}]', target: {name: 'c.*'}}]":        "selector",
		"patches: [{patch: '[{path: /spec/selector}]', target: {kind: Deployment}}]":   "",
		"patches: [{patch: '{kind: Service, metadata: {name: web}, spec: {a: b}}'}]":   "",
		"replacements: [{targets: [{select: {name: cart}, fieldPaths: [spec.type]}]}]": "spec.type",
		"commonLabels: {a: b}": "labels",
	} {
		treatment := treatmentOfApp(t, map[string]string{"base": "resources: [app.yaml]", "prod": "resources: [../base]\n" + overlay}, "")
		edits := slices.DeleteFunc(treatment.Edits, func(e Edit) bool { return !e.Selects(k8s.ID{Kind: "Service", Name: "cart"}) })
		if (len(edits) > 0) != (want != "") || want != "" && (!strings.Contains(edits[0].Text, want) || edits[0].Command != "kustomize build prod") {
			t.Errorf("%s: got %+v, want %q", overlay, edits, want)
		}
	}
}

func FuzzKustomization(f *testing.F) {
	f.Add("resources: [../base, .]\npatches: [{path: patch.yaml}, {patch: a, target: {name: '('}}]\nreplacements: [{targets: [{}]}]")
	f.Fuzz(func(t *testing.T, overlay string) {
		treatment := treatmentOfApp(t, map[string]string{"base": "resources: [app.yaml]", "prod": overlay}, "")
		for _, edit := range treatment.Edits {
			if edit.Command == "" {
				t.Errorf("%q gives an edit without a command", overlay)
			}
		}
	})
}

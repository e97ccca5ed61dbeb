package workspace

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/rendering"
)

// enterRepository makes a directory with some files the working directory.
func enterRepository(t *testing.T, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func shopOptions() *istio.Options {
	return &istio.Options{Companion: istiodReply(""), Workloads: []istio.Workload{{Namespace: "shop"}}}
}

func loadRepository(t *testing.T, c Config) Mesh {
	t.Helper()
	parts, err := openWith(t, c).loadParts(t.Context(), []string{"."}, forTraffic)
	if err != nil {
		t.Fatal(err)
	}
	return parts[0].mesh
}

func TestUnrenderedKustomizations(t *testing.T) {
	if _, err := exec.LookPath("echo"); err != nil {
		t.Skip(err)
	}
	files := map[string]string{}
	for dir, text := range map[string]string{
		"base":        "resources: [rule.yaml]",
		"prod":        "resources: [rule.yaml, ../base]\ncomponents: [../shared]",
		"dev":         "resources: [rule.yaml, ../base]\ncomponents: [../dev-only]",
		"blog":        "resources: [rule.yaml]\ncomponents: [../shared, ../blog-only]",
		"shared":      "resources: [rule.yaml]\nkind: Component",
		"dev-only":    "resources: [rule.yaml]\nkind: Component",
		"blog-only":   "resources: [rule.yaml]\nkind: Component",
		"unmentioned": "resources: [rule.yaml]\nkind: Component",
	} {
		files[dir+"/kustomization.yaml"] = text
		files[dir+"/rule.yaml"] = "{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: " + dir + "}, spec: {host: a}}"
	}
	enterRepository(t, files)
	site := rendering.Site{Catalog: rendering.NewCatalog(input.Disk(nil), "", nil), MaxBytes: 100}
	outputs := site.Run(t.Context(), []rendering.Command{{Name: "prod", Words: []string{"echo", "prod"}}})
	for _, compared := range []bool{false, true} {
		mesh := loadRepository(t, Config{Istio: shopOptions(), Renderings: outputs, Compared: compared})
		var checked []string
		for _, p := range mesh.check() {
			checked = append(checked, filepath.Dir(p.File))
		}
		slices.Sort(checked)
		notes := strings.Join(mesh.Notes.Format(nil), "\n")
		_, list, _ := strings.Cut(notes, "no rendering uses were not checked: ")
		list, _, _ = strings.Cut(list, ";")
		if !slices.Equal(checked, []string{"blog", "blog-only"}) || list != "dev-only/rule.yaml, dev/rule.yaml, unmentioned/rule.yaml" {
			t.Errorf("compared = %t: checked %q with the notes\n%s", compared, checked, notes)
		}
	}
}

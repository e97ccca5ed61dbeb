package rendering_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/load/rendering"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/input"
)

func TestReplacements(t *testing.T) {
	t.Parallel()
	const base = "resources: [../base]\n"
	kustomizations := map[string]string{
		"base":      "configMapGenerator: [{name: envoy, files: [eds.yaml, rds.yaml]}]",
		"merged":    base + "configMapGenerator: [{name: envoy, behavior: merge, files: [eds.yaml=hosts.yaml]}]",
		"nested":    "resources: [../merged]\nconfigMapGenerator: [{name: envoy, behavior: merge, files: [eds.yaml.tmpl]}]",
		"replacing": base + "configMapGenerator: [{name: envoy, behavior: replace, files: [eds.yaml]}]",
		"other":     base + "configMapGenerator: [{name: app, files: [eds.yaml]}]",
		"cycle":     "resources: [../cycle]\nconfigMapGenerator: [{name: envoy, behavior: merge, files: [eds.yaml]}]",
	}

	top := t.TempDir()
	var names []string
	for dir, text := range kustomizations {
		name := filepath.Join(top, dir, "kustomization.yaml")
		if err := os.Mkdir(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		names = append(names, name)
	}

	replaces := func(old, with string) deployment.Replacement {
		return deployment.Replacement{Old: filepath.Join(top, old), New: filepath.Join(top, with)}
	}
	found := rendering.Replacements(input.Disk(nil), names)
	for file, want := range map[string][]deployment.Replacement{
		"base/eds.yaml":        nil,
		"merged/hosts.yaml":    {replaces("base/eds.yaml", "merged/hosts.yaml")},
		"nested/eds.yaml.tmpl": {replaces("base/eds.yaml", "nested/eds.yaml.tmpl"), replaces("merged/hosts.yaml", "nested/eds.yaml.tmpl")},
		"replacing/eds.yaml":   {replaces("base/eds.yaml", "replacing/eds.yaml"), {Old: filepath.Join(top, "base/rds.yaml")}},
		"other/eds.yaml":       nil,
		"cycle/eds.yaml":       nil,
	} {
		if got := found[filepath.Join(top, file)]; !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", file, got, want)
		}
	}
}

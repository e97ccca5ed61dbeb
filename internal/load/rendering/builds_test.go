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

const (
	baseGenerator = "configMapGenerator: [{name: envoy, files: [eds.yaml, rds.yaml]}]"
	mergesHosts   = "configMapGenerator: [{name: envoy, behavior: merge, files: [eds.yaml]}]"
	includesBase  = "resources: [../base]\n"
)

// listingsOf writes a kustomization into each directory below top.
func listingsOf(t *testing.T, top string, kustomizations map[string]string) map[string]deployment.Listing {
	t.Helper()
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
	return rendering.Listings(input.Disk(nil), names)
}

func TestReplacements(t *testing.T) {
	t.Parallel()
	top := t.TempDir()
	found := listingsOf(t, top, map[string]string{
		"base":      baseGenerator,
		"merged":    includesBase + "configMapGenerator: [{name: envoy, behavior: merge, files: [eds.yaml=hosts.yaml]}]",
		"nested":    "resources: [../merged]\nconfigMapGenerator: [{name: envoy, behavior: merge, files: [eds.yaml.tmpl]}]",
		"replacing": includesBase + "configMapGenerator: [{name: envoy, behavior: replace, files: [eds.yaml]}]",
		"other":     includesBase + "configMapGenerator: [{name: app, files: [eds.yaml]}]",
		"cycle":     "resources: [../cycle]\n" + mergesHosts,
	})

	replaces := func(old, with string) deployment.Replacement {
		return deployment.Replacement{Old: filepath.Join(top, old), New: filepath.Join(top, with)}
	}
	for file, want := range map[string][]deployment.Replacement{
		"base/eds.yaml":        nil,
		"merged/hosts.yaml":    {replaces("base/eds.yaml", "merged/hosts.yaml")},
		"nested/eds.yaml.tmpl": {replaces("base/eds.yaml", "nested/eds.yaml.tmpl"), replaces("merged/hosts.yaml", "nested/eds.yaml.tmpl")},
		"replacing/eds.yaml":   {replaces("base/eds.yaml", "replacing/eds.yaml"), {Old: filepath.Join(top, "base/rds.yaml")}},
		"other/eds.yaml":       nil,
		"cycle/eds.yaml":       nil,
	} {
		if got := found[filepath.Join(top, file)].Own.Replacements; !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", file, got, want)
		}
	}
}

func TestDeployedBuilds(t *testing.T) {
	t.Parallel()
	const overlay = includesBase + mergesHosts
	const onTopOfA = "resources: [../a]\n" + mergesHosts
	for name, c := range map[string]struct {
		others         map[string]string
		kept, replaced int // the builds that have the base's hosts
	}{
		"base alone":                     {map[string]string{}, 1, 0},
		"overlays":                       {map[string]string{"a": overlay, "b": overlay}, 0, 2},
		"unchanged overlay":              {map[string]string{"a": overlay, "b": includesBase}, 1, 1},
		"nested overlay":                 {map[string]string{"a": overlay, "b": onTopOfA}, 0, 1},
		"canary":                         {map[string]string{"a": overlay, "a-canary": onTopOfA}, 0, 2},
		"canary and stable":              {map[string]string{"a": overlay, "canary": onTopOfA, "stable": onTopOfA}, 0, 2},
		"canary of a common layer":       {map[string]string{"common": overlay, "canary": "resources: [../common]\n" + mergesHosts}, 0, 1},
		"canary of an unchanged overlay": {map[string]string{"a": includesBase, "canary": onTopOfA}, 1, 1},
		"nested canary":                  {map[string]string{"a": overlay, "canary": onTopOfA, "canary-eu": "resources: [../canary]\n" + mergesHosts}, 0, 2},
		"collection":                     {map[string]string{"a": overlay, "b": includesBase, "all": "resources: [../a, ../b]"}, 1, 1},
		"collection with settings": {map[string]string{
			"a": overlay, "b": includesBase, "all": "resources: [../a, ../b]\nconfigMapGenerator: [{name: vars, behavior: merge, literals: [a=b]}]",
		}, 1, 1},
		"component": {map[string]string{"a": includesBase + "components: [../c]", "c": "kind: Component\n" + mergesHosts}, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			top := t.TempDir()
			c.others["base"] = baseGenerator
			hosts := filepath.Join(top, "base", "eds.yaml")

			builds := map[bool]int{}
			for _, b := range listingsOf(t, top, c.others)[hosts].Deployed {
				builds[b.Files[hosts].IsReplaced]++
			}
			if builds[false] != c.kept || builds[true] != c.replaced {
				t.Errorf("%d builds keep the file and %d replace it, want %d and %d", builds[false], builds[true], c.kept, c.replaced)
			}
		})
	}
}

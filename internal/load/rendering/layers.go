package rendering

import (
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/input"
)

// Layers returns, for each file that a configMapGenerator lists, all such files that are built with it. They are in the order in
// which Kustomize applies them, so a later one can replace an earlier one. Only the kustomizations among some files count.
func Layers(tree input.Tree, names []string) map[string][]string {
	c := &Catalog{tree: tree}
	own, includes := map[string][]string{}, map[string][]string{} // by directory
	for _, name := range names {
		if !isKustomization(name) {
			continue
		}

		dir, k := filepath.Dir(name), root(c.read(name))
		own[dir] = slices.Concat(generatorFiles(dir, k)...)
		for _, entry := range items(k, resourceKeys()...) {
			includes[dir] = append(includes[dir], resolve(dir, entry.Text()))
		}
	}

	built := map[string][]string{}
	var build func(dir string) []string
	build = func(dir string) []string {
		if _, isKnown := built[dir]; !isKnown {
			built[dir] = nil // ends a cycle
			built[dir] = grouping.Distinct(append(slices.Concat(grouping.Map(includes[dir], build)...), own[dir]...))
		}
		return built[dir]
	}

	layers := map[string][]string{}
	for dir, files := range own {
		for _, file := range files {
			if _, isShared := layers[file]; isShared { // no single build is its own
				layers[file] = nil
			} else {
				layers[file] = build(dir)
			}
		}
	}
	return layers
}

package rendering

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/k8s"
	"github.com/edsctl/edsctl/internal/read/placeholder"
)

// mapGenerator is an entry of configMapGenerator.
type mapGenerator struct {
	name, behavior string
	files          map[string]string // by key; a template has the key of its output
}

func mapGenerators(dir string, kustomization document.Node) (generators []*mapGenerator) {
	for _, n := range items(kustomization, "configMapGenerator") {
		g := &mapGenerator{name: k8s.Text(n, "name"), behavior: k8s.Text(n, "behavior"), files: map[string]string{}}
		for _, source := range k8s.Texts(k8s.Child(n, "files")) {
			key, file, hasKey := strings.Cut(source, "=")
			if !hasKey {
				key, file = filepath.Base(source), source
			}
			key, _ = placeholder.RenderedName(key)
			g.files[key] = resolve(dir, file)
		}
		generators = append(generators, g)
	}
	return generators
}

// Replacements is deployment.Inputs.Replacements for the kustomizations among some files.
func Replacements(tree input.Tree, names []string) map[string][]deployment.Replacement {
	c := &Catalog{tree: tree}
	own, includes := map[string][]*mapGenerator{}, map[string][]string{} // by directory
	for _, name := range names {
		if !isKustomization(name) {
			continue
		}

		dir, k := filepath.Dir(name), root(c.read(name))
		own[dir] = mapGenerators(dir, k)
		for _, entry := range items(k, resourceKeys()...) {
			includes[dir] = append(includes[dir], resolve(dir, entry.Text()))
		}
	}

	ordered := map[string][]*mapGenerator{}
	var inOrder func(dir string) []*mapGenerator
	inOrder = func(dir string) []*mapGenerator {
		if _, isKnown := ordered[dir]; !isKnown {
			ordered[dir] = nil // ends a cycle
			ordered[dir] = grouping.Distinct(append(slices.Concat(grouping.Map(includes[dir], inOrder)...), own[dir]...))
		}
		return ordered[dir]
	}

	found := map[string][]deployment.Replacement{}
	for _, dir := range slices.Sorted(maps.Keys(own)) {
		replacements := applyGenerators(inOrder(dir))
		for _, g := range own[dir] {
			for _, file := range g.files {
				if _, isListedTwice := found[file]; isListedTwice { // no single build is its own
					found[file] = nil
				} else {
					found[file] = replacements
				}
			}
		}
	}
	return found
}

// applyGenerators returns the files that later generators of the same ConfigMap replace or remove.
func applyGenerators(generators []*mapGenerator) (replacements []deployment.Replacement) {
	histories := map[string]map[string][]string{} // the files that each key has had, by the name of its ConfigMap
	for _, g := range generators {
		if changesEarlier := g.behavior == "merge" || g.behavior == "replace"; !changesEarlier || histories[g.name] == nil {
			histories[g.name] = map[string][]string{}
		}

		history := histories[g.name]
		for key := range history {
			if g.behavior == "replace" && g.files[key] == "" {
				history[key] = append(history[key], "")
			}
		}
		for key, file := range g.files {
			history[key] = append(history[key], file)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(histories)) {
		for _, key := range slices.Sorted(maps.Keys(histories[name])) {
			files := histories[name][key]
			last := files[len(files)-1]
			for _, file := range files {
				if file != last && file != "" {
					replacements = append(replacements, deployment.Replacement{Old: file, New: last})
				}
			}
		}
	}
	return replacements
}

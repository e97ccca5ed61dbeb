package rendering

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/load/kustomize"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/k8s"
	"github.com/edsctl/edsctl/internal/read/placeholder"
)

// This file works out which files Kustomize deploys together. It reads only configMapGenerator, and applies no patches.

// layer is a kustomization.
type layer struct {
	file        string
	generators  []mapGenerator
	includes    []*layer
	includedBy  []*layer
	isComponent bool

	order []*layer          // see inOrder
	built *deployment.Build // see build
}

// mapGenerator is an entry of configMapGenerator.
type mapGenerator struct {
	name, behavior string
	files          map[string]string // by key; a template has the key of its output
}

func (g mapGenerator) changesEarlier() bool { return g.behavior == "merge" || g.behavior == "replace" }

// Listings is deployment.Inputs.Listings for the kustomizations among some files.
func Listings(tree input.Tree, names []string) map[string]deployment.Listing {
	layers := readLayers(tree, names)
	listings := map[string]deployment.Listing{}

	for _, l := range layers {
		for _, g := range l.generators {
			for _, file := range g.files {
				if _, isListedTwice := listings[file]; isListedTwice { // no single build is its own
					listings[file] = deployment.Listing{}
				} else {
					listings[file] = deployment.Listing{Own: l.build()}
				}
			}
		}
	}

	for _, b := range deployedBuilds(layers) {
		for file := range b.Files {
			listing := listings[file]
			listing.Deployed = append(listing.Deployed, b)
			listings[file] = listing
		}
	}
	return listings
}

func readLayers(tree input.Tree, names []string) (layers []*layer) {
	c := &Catalog{tree: tree}
	byDir, includes := map[string]*layer{}, map[*layer][]string{}
	for _, name := range names {
		if !kustomize.IsFile(name) {
			continue
		}

		dir, k := filepath.Dir(name), root(c.read(name))
		l := &layer{file: name, generators: mapGenerators(dir, k), isComponent: k8s.Text(k, "kind") == "Component"}
		layers, byDir[dir] = append(layers, l), l
		for _, entry := range items(k, "resources", "bases", "components") {
			includes[l] = append(includes[l], resolve(dir, entry.Text()))
		}
	}

	for _, l := range layers {
		for _, dir := range includes[l] {
			if included := byDir[dir]; included != nil {
				l.includes, included.includedBy = append(l.includes, included), append(included.includedBy, l)
			}
		}
	}
	return layers
}

func mapGenerators(dir string, kustomization document.Node) (generators []mapGenerator) {
	for _, n := range items(kustomization, "configMapGenerator") {
		g := mapGenerator{name: k8s.Text(n, "name"), behavior: k8s.Text(n, "behavior"), files: map[string]string{}}
		for _, source := range sourcesOf(n) {
			key, _ := placeholder.RenderedName(source.key)
			g.files[key] = resolve(dir, source.file)
		}
		generators = append(generators, g)
	}
	return generators
}

// deployedBuilds returns those of the kustomizations that no other includes, apart from canaries. One that is no overlay may only
// collect separate deployments, so it stands for its own files and for each kustomization that it includes.
func deployedBuilds(layers []*layer) (builds []*deployment.Build) {
	isVisited := map[*layer]bool{}
	var visit func(l *layer)
	visit = func(l *layer) {
		if isVisited[l] {
			return
		}
		isVisited[l] = true

		if l.isOverlay() {
			builds = append(builds, l.build())
			return
		}
		builds = append(builds, buildOf([]*layer{l}))
		for _, included := range l.includes {
			visit(included)
		}
	}

	for _, l := range layers {
		if len(l.includedBy) == 0 || l.isBelowCanaries() {
			visit(l)
		}
	}
	return builds
}

// isBelowCanaries reports whether only canaries build on a kustomization. A canary runs beside the deployment that it varies,
// unless that is a common layer or another canary.
func (l *layer) isBelowCanaries() bool {
	if l.isComponent || deployment.IsInCommonDirectory(l.file) || deployment.IsInCanaryDirectory(l.file) {
		return false
	}
	return !slices.ContainsFunc(l.includedBy, func(above *layer) bool { return !deployment.IsInCanaryDirectory(above.file) })
}

// isOverlay reports whether a kustomization, or one of its components, gives files to a ConfigMap of another.
func (l *layer) isOverlay() bool {
	givesFiles := func(g mapGenerator) bool { return g.changesEarlier() && len(g.files) > 0 }
	changesMap := func(l *layer) bool { return slices.ContainsFunc(l.generators, givesFiles) }
	return changesMap(l) || slices.ContainsFunc(l.includes, func(c *layer) bool { return c.isComponent && changesMap(c) })
}

// inOrder returns a kustomization after all those that it includes.
func (l *layer) inOrder() []*layer {
	if l.order == nil {
		l.order = []*layer{} // ends a cycle
		included := slices.Concat(grouping.Map(l.includes, (*layer).inOrder)...)
		l.order = grouping.Distinct(append(included, l))
	}
	return l.order
}

func (l *layer) build() *deployment.Build {
	if l.built == nil {
		l.built = buildOf(l.inOrder())
	}
	return l.built
}

func buildOf(layers []*layer) *deployment.Build {
	b := &deployment.Build{Files: map[string]deployment.BuiltFile{}}
	var generators []mapGenerator
	for level, l := range layers {
		generators = append(generators, l.generators...)
		for _, g := range l.generators {
			for _, file := range g.files {
				b.Files[file] = deployment.BuiltFile{ConfigMap: g.name, Level: level}
			}
		}
	}

	for _, files := range keyHistories(generators) {
		last := files[len(files)-1]
		for _, file := range files {
			if file != last && file != "" {
				b.Replace(file, last)
			}
		}
	}
	return b
}

// keyHistories returns the files that each key of each ConfigMap has had. "" stands for the removal of the key.
func keyHistories(generators []mapGenerator) (histories [][]string) {
	byMap := map[string]map[string][]string{}
	for _, g := range generators {
		if !g.changesEarlier() || byMap[g.name] == nil {
			byMap[g.name] = map[string][]string{}
		}

		byKey := byMap[g.name]
		for key := range byKey {
			if g.behavior == "replace" && g.files[key] == "" {
				byKey[key] = append(byKey[key], "")
			}
		}
		for key, file := range g.files {
			byKey[key] = append(byKey[key], file)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(byMap)) {
		for _, key := range slices.Sorted(maps.Keys(byMap[name])) {
			histories = append(histories, byMap[name][key])
		}
	}
	return histories
}

// fileSource is a file that a generator lists as [KEY=]PATH.
type fileSource struct{ key, file string }

func sourcesOf(generator document.Node) []fileSource {
	return grouping.Map(items(generator, "files"), func(n document.Node) fileSource {
		if key, file, hasKey := strings.Cut(n.Text(), "="); hasKey {
			return fileSource{key, file}
		}
		return fileSource{filepath.Base(n.Text()), n.Text()}
	})
}

// items returns the items of the lists under some keys.
func items(n document.Node, keys ...string) (all []document.Node) {
	for _, key := range keys {
		all = append(all, k8s.Items(k8s.Child(n, key))...)
	}
	return all
}

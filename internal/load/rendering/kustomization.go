package rendering

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/k8s"
)

func kustomizationFiles() []string {
	return []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}
}

// resourceKeys returns the keys under which a kustomization lists its objects and the kustomizations that it includes.
func resourceKeys() []string { return []string{"resources", "bases", "components"} }

func isKustomization(path string) bool {
	return slices.Contains(kustomizationFiles(), filepath.Base(path))
}

// readKustomization fills in a bundle, and reports whether its directory holds a kustomization.
func (c *Catalog) readKustomization(b *bundle) bool {
	names := kustomizationFiles()
	i := slices.IndexFunc(names, func(name string) bool { return c.isFile(resolve(b.dir, name)) })
	if i < 0 {
		return false
	}

	b.kustomization = resolve(b.dir, names[i])
	data := c.read(b.kustomization)
	if _, err := k8s.Parse(data, document.Limits{}); errors.As(err, &b.syntaxErr) {
		c.includeMentioned(b, string(document.ToUTF8(data)))
		c.include(b, names[i], roleInstruction)
		return true
	}

	k := root(data)
	b.isComponent = k8s.Text(k, "kind") == "Component"
	b.namespace = k8s.Text(k, "namespace")
	b.sources = c.replacementSources(b.dir, k)
	b.edits = c.edits(b.dir, k)
	c.includeListed(b, k)
	c.include(b, names[i], roleInstruction)
	return true
}

// includeListed adds the files, directories and charts that the kustomization k lists, each in its role.
func (c *Catalog) includeListed(b *bundle, k document.Node) {
	add := func(r role, nodes ...document.Node) {
		for _, n := range nodes {
			c.include(b, cmp.Or(n.Text(), k8s.Text(n, "path")), r)
		}
	}

	add(roleResource, items(k, resourceKeys()...)...)
	for _, generator := range items(k, "configMapGenerator", "secretGenerator") {
		for _, source := range sourcesOf(generator) {
			c.include(b, source.file, roleContent)
		}
		add(roleInstruction, append(items(generator, "envs"), k8s.Child(generator, "env"))...)
	}

	add(rolePatch, items(k, "patches", "patchesStrategicMerge")...)
	add(roleInstruction, items(k, "patchesJson6902", "replacements", "configurations", "crds")...)
	add(roleInstruction, k8s.Child(k, "openapi"))
	for _, plugin := range items(k, "generators", "transformers", "validators") {
		settings := root(c.read(resolve(b.dir, plugin.Text())))
		add(roleInstruction, append(items(settings, "paths", "files", "envs"), plugin, k8s.Child(settings, "path"))...)
	}

	for _, chart := range items(k, "helmCharts") {
		b.flag = "--enable-helm"
		b.remoteProxy = b.remoteProxy || proxyChart.MatchString(k8s.Text(chart, "name")+k8s.Text(chart, "repo"))
		home := cmp.Or(k8s.Text(k, "helmGlobals", "chartHome"), "charts")
		c.include(b, filepath.Join(home, k8s.Text(chart, "name")), roleInstruction)
		add(roleInstruction, append(items(chart, "additionalValuesFiles"), k8s.Child(chart, "valuesFile"))...)
	}
}

// GeneratorFiles returns the files of each configMapGenerator, if a directory has a kustomization.
func GeneratorFiles(tree input.Tree, dir string) (groups [][]string) {
	c := &Catalog{tree: tree}
	for _, name := range kustomizationFiles() {
		for _, generator := range items(root(c.read(resolve(dir, name))), "configMapGenerator") {
			groups = append(groups, grouping.Map(sourcesOf(generator), func(s fileSource) string { return resolve(dir, s.file) }))
		}
	}
	return groups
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

// replacements returns those of a kustomization, and those in the files that it names.
func (c *Catalog) replacements(dir string, kustomization document.Node) (all []document.Node) {
	for _, entry := range items(kustomization, "replacements", "vars") {
		file := root(c.read(resolve(dir, k8s.Text(entry, "path"))))
		all = append(append(all, k8s.Items(file)...), file, entry)
	}
	return all
}

func (c *Catalog) replacementSources(dir string, kustomization document.Node) (ids []k8s.ID) {
	for _, n := range c.replacements(dir, kustomization) {
		if source := cmp.Or(k8s.Child(n, "source"), k8s.Child(n, "objref")); source.IsValid() {
			ids = append(ids, selectedBy(source))
		}
	}
	return ids
}

func selectedBy(selector document.Node) k8s.ID {
	return k8s.ID{Kind: k8s.Text(selector, "kind"), Name: k8s.Text(selector, "name")}
}

// edits returns the changes that a kustomization makes to objects, except for their images and namespace.
func (c *Catalog) edits(dir string, k document.Node) (edits []Edit) {
	for _, patch := range items(k, "patches", "patchesStrategicMerge", "patchesJson6902") {
		inline := cmp.Or(k8s.Text(patch, "patch"), patch.Text())
		text := cmp.Or(string(c.read(resolve(dir, cmp.Or(k8s.Text(patch, "path"), inline)))), inline)
		if target := k8s.Child(patch, "target"); target.IsValid() {
			edits = append(edits, Edit{Text: text, target: selectedBy(target)})
			continue
		}
		docs, _ := k8s.Parse([]byte(text), document.Limits{}) // the renderer reports a syntax error
		for _, o := range k8s.Objects(docs...) {
			edits = append(edits, Edit{Text: fmt.Sprint(k8s.Value(o.Node)), target: k8s.ID{Kind: o.Kind, Name: o.Name}})
		}
	}

	for _, replacement := range c.replacements(dir, k) {
		for _, target := range items(replacement, "targets") {
			paths := k8s.Texts(k8s.Child(target, "fieldPaths"))
			edits = append(edits, Edit{Text: strings.Join(paths, " "), target: selectedBy(k8s.Child(target, "select"))})
		}
	}
	for _, entry := range items(k, "replicas") {
		edits = append(edits, Edit{Text: "replicas", target: selectedBy(entry)})
	}

	fields := map[string]string{
		"namePrefix": "name", "nameSuffix": "name", "commonLabels": "labels", "labels": "labels", "transformers": "spec labels",
	}
	for _, f := range k8s.Fields(k) {
		if text := fields[f.Key.Text()]; text != "" {
			edits = append(edits, Edit{Text: text})
		}
	}
	return edits
}

// items returns the items of the lists under some keys.
func items(n document.Node, keys ...string) (all []document.Node) {
	for _, key := range keys {
		all = append(all, k8s.Items(k8s.Child(n, key))...)
	}
	return all
}

// ChangesOnlyImages reports whether a file is a kustomization whose two versions differ in nothing but their images.
func ChangesOnlyImages(name string, before, after []byte) bool {
	if !isKustomization(name) {
		return false
	}
	was, wasRead := k8s.Value(root(before)).(map[string]any)
	now, nowRead := k8s.Value(root(after)).(map[string]any)
	delete(was, "images")
	delete(now, "images")
	return wasRead && nowRead && maps.EqualFunc(was, now, reflect.DeepEqual)
}

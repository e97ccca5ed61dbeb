package rendering

import (
	"cmp"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

func kustomizationFiles() []string {
	return []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}
}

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
	k := root(c.read(b.kustomization))
	b.isComponent = k8s.Text(k, "kind") == "Component"
	b.sources = c.replacementSources(b.dir, k)
	add := func(r role, nodes ...document.Node) {
		for _, n := range nodes {
			c.include(b, cmp.Or(n.Text(), k8s.Text(n, "path")), r)
		}
	}
	add(roleResource, items(k, "resources", "bases", "components")...)
	for _, generator := range items(k, "configMapGenerator", "secretGenerator") {
		for _, file := range items(generator, "files") {
			source := file.Text() // [KEY=]PATH
			c.include(b, source[strings.IndexByte(source, '=')+1:], roleContent)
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
	c.include(b, names[i], roleInstruction)
	return true
}

func (c *Catalog) replacementSources(dir string, kustomization document.Node) (ids []k8s.ID) {
	for _, entry := range items(kustomization, "replacements", "vars") {
		file := root(c.read(resolve(dir, k8s.Text(entry, "path"))))
		for _, n := range append(k8s.Items(file), file, entry) {
			if source := cmp.Or(k8s.Child(n, "source"), k8s.Child(n, "objref")); source.IsValid() {
				ids = append(ids, k8s.ID{Kind: k8s.Text(source, "kind"), Name: k8s.Text(source, "name")})
			}
		}
	}
	return ids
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

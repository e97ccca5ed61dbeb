package workspace

import (
	"bytes"
	"encoding/base64"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/load/kustomize"
	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/k8s"
)

// This file decides which ConfigMaps and Secrets of a build belong to a bootstrap.

// builtMap is a ConfigMap or Secret of a build.
type builtMap struct {
	*kustomize.Object
	keys                           []*builtKey
	hasBootstrap, hasConfiguration bool
	mounts                         []kustomize.Mount // all those of the containers that mount it
}

// builtMaps are those of one build.
type builtMaps struct {
	all      []*builtMap
	byObject map[*kustomize.Object]*builtMap
	// shared has those without a bootstrap that no proxy's container mounts, and the copies that overlays make of each.
	shared [][]*builtMap
}

func (b *builds) mapsOf(build *kustomize.Build) builtMaps {
	maps := builtMaps{byObject: map[*kustomize.Object]*builtMap{}}
	for _, o := range build.Maps() {
		m := &builtMap{Object: o, keys: grouping.Map(o.Keys(), b.keyOf)}
		m.hasBootstrap = slices.ContainsFunc(m.keys, func(key *builtKey) bool { return key.isBootstrap })
		m.hasConfiguration = slices.ContainsFunc(m.keys, func(key *builtKey) bool { return key.isConfiguration })
		maps.all = append(maps.all, m)
		maps.byObject[o] = m
	}

	isOfProxy := map[*kustomize.Object]bool{}
	for _, workload := range build.Objects {
		for _, mounts := range grouping.By(workload.Mounts, func(mount kustomize.Mount) string { return mount.Container }) {
			isProxy := slices.ContainsFunc(mounts, func(mount kustomize.Mount) bool { return maps.byObject[mount.Object].hasBootstrap })
			for _, mount := range mounts {
				isOfProxy[mount.Object] = isOfProxy[mount.Object] || isProxy
				if m := maps.byObject[mount.Object]; m.mounts == nil {
					m.mounts = mounts
				}
			}
		}
	}

	others := slices.DeleteFunc(slices.Clone(maps.all), func(m *builtMap) bool { return m.hasBootstrap || isOfProxy[m.Object] })
	maps.shared = grouping.By(others, func(m *builtMap) k8s.ID { return m.FirstID() })
	return maps
}

// around returns the objects from which a bootstrap can get files, and where these are mounted. Its own comes first, then those
// that are mounted with it, and then those of its namespace that no other proxy mounts.
func (maps builtMaps) around(own *builtMap) ([]*builtMap, []kustomize.Mount) {
	visible := []*builtMap{own}
	for _, mount := range own.mounts {
		visible = append(visible, maps.byObject[mount.Object])
	}

	for _, copies := range maps.shared {
		isRenamedAlike := func(m *builtMap) bool { return m.Namespace == own.Namespace && m.Affixes == own.Affixes }
		if i := slices.IndexFunc(copies, isRenamedAlike); i >= 0 {
			visible = append(visible, copies[i])
		} else if only := copies[0]; len(copies) == 1 && only.MayShareNamespace(own.ID) && !areOfSiblings(only, own) {
			visible = append(visible, only)
		}
	}
	return grouping.Distinct(visible), own.mounts
}

// areOfSiblings reports whether two objects were renamed by different overlays, of which neither includes the other.
func areOfSiblings(a, b *builtMap) bool {
	return !strings.Contains(a.Affixes, b.Affixes) && !strings.Contains(b.Affixes, a.Affixes)
}

// unappliedEdits returns the patches, replacements and plugins that may change the keys, but were not applied.
func unappliedEdits(o *kustomize.Object) []*kustomize.Edit {
	return slices.DeleteFunc(slices.Clone(o.Edits), func(edit *kustomize.Edit) bool {
		switch edit.Means {
		case kustomize.MergePatch, kustomize.JSONPatch, kustomize.Plugin:
			return false
		}
		return !slices.ContainsFunc(edit.Paths, func(path string) bool { return !strings.HasPrefix(strings.TrimPrefix(path, "."), "metadata") })
	})
}

// textOf returns the text of a key, and marks one that is excluded, or cannot be read in its place, as unknown.
func (b *builds) textOf(k *builtKey, key *kustomize.Key) []byte {
	if b.inputs[key.File] == nil && b.w.isInExcluded(k.file) {
		k.form = kustomize.Unknown
		return nil
	}

	isSecret := key.Owner.Kind == "Secret"
	switch key.Form {
	case kustomize.WholeFile:
		text, _ := b.w.readRegular(key.File) // the loader reports the error
		return document.ToUTF8(text)

	case kustomize.Literal:
		if !isSecret {
			return literalAtItsLine(key)
		}

	case kustomize.Inline:
		doc := key.Value.Document()
		if patch := doc.Host(); patch.IsValid() {
			k.within = patch.Span().Start
		}

		// Only the manifest of a Secret is decoded, and kept out of reports.
		isInManifest := !doc.Host().IsValid() && k8s.Text(doc.Root, "kind") != ""
		switch {
		case isSecret && isInManifest && key.IsBase64:
			text, _ := base64.StdEncoding.DecodeString(key.Text)
			return text
		case isSecret && isInManifest, !isSecret && !key.IsBase64:
			return []byte(key.Text)
		}
	}

	k.form = kustomize.Unknown
	return nil
}

// literalAtItsLine returns the text of a literal after as many empty lines as stand before it in the kustomization.
func literalAtItsLine(key *kustomize.Key) []byte {
	start := len(key.Name + "=")
	line := key.Value.TextSpan(min(start, len(key.Value.Text())), len(key.Value.Text())).Start.Line
	return append(bytes.Repeat([]byte("\n"), max(line-1, 0)), key.Text...)
}

package workspace

import (
	"bytes"
	"cmp"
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
	containers                     []*kustomize.Container // that mount it, and may be Envoy's
	workload                       *kustomize.Object      // the first that mounts it
	companions                     []*kustomize.Object    // what the containers of that mount beside it
}

// builtMaps are those of one build.
type builtMaps struct {
	all []*builtMap
	// shared has those without a bootstrap that no proxy's container mounts, and the copies that overlays make of each.
	shared [][]*builtMap
}

func (b *builds) mapsOf(build *kustomize.Build) builtMaps {
	var maps builtMaps
	for _, o := range build.Maps() {
		m := &builtMap{Object: o, keys: grouping.Map(o.Keys(), b.keyOf)}
		m.hasBootstrap = slices.ContainsFunc(m.keys, func(key *builtKey) bool { return key.isBootstrap })
		m.hasConfiguration = slices.ContainsFunc(m.keys, func(key *builtKey) bool { return key.isConfiguration })
		maps.all = append(maps.all, m)
		b.maps[o] = m
	}

	isOfProxy := map[*kustomize.Object]bool{}
	for _, workload := range build.Objects {
		showsEnvoy := slices.ContainsFunc(workload.Containers, startsEnvoy)
		for _, c := range workload.Containers {
			mounted := grouping.Distinct(grouping.Map(c.Mounts(), func(mount kustomize.Mount) *kustomize.Object { return mount.Object }))
			for _, o := range mounted {
				m := b.maps[o]
				if !m.hasBootstrap {
					continue
				}

				if !showsEnvoy || startsEnvoy(c) {
					m.containers = append(m.containers, c)
				}
				if m.workload = cmp.Or(m.workload, workload); m.workload == workload {
					m.companions = append(m.companions, mounted...)
				}
				for _, other := range mounted {
					isOfProxy[other] = true
				}
			}
		}
	}

	others := slices.DeleteFunc(slices.Clone(maps.all), func(m *builtMap) bool { return m.hasBootstrap || isOfProxy[m.Object] })
	maps.shared = grouping.By(others, func(m *builtMap) k8s.ID { return m.FirstID() })
	return maps
}

// around returns the objects from which a bootstrap can get files. Its own comes first, then those that are mounted with it, and
// then those of its namespace that no other proxy mounts.
func (b *builds) around(own *builtMap, maps builtMaps) []*builtMap {
	visible := append([]*builtMap{own}, grouping.Map(own.companions, func(o *kustomize.Object) *builtMap { return b.maps[o] })...)
	for _, copies := range maps.shared {
		isRenamedAlike := func(m *builtMap) bool { return m.Namespace == own.Namespace && m.Affixes == own.Affixes }
		if i := slices.IndexFunc(copies, isRenamedAlike); i >= 0 {
			visible = append(visible, copies[i])
		} else if only := copies[0]; len(copies) == 1 && only.MayShareNamespace(own.ID) && !areOfSiblings(only, own) {
			visible = append(visible, only)
		}
	}
	return grouping.Distinct(visible)
}

// areOfSiblings reports whether two objects were renamed by different overlays, of which neither includes the other.
func areOfSiblings(a, b *builtMap) bool {
	return !strings.Contains(a.Affixes, b.Affixes) && !strings.Contains(b.Affixes, a.Affixes)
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

package buildkeys

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// This file decides which ConfigMaps and Secrets of a build belong to a bootstrap.

// builtMap is a ConfigMap or Secret of a build.
type builtMap struct {
	*kustomize.Object
	keys                           []*Key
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

func (x *Index) mapsOf(build *kustomize.Build) builtMaps {
	var maps builtMaps
	for _, o := range build.Maps() {
		m := &builtMap{Object: o, keys: grouping.Map(o.Keys(), x.KeyOf)}
		m.hasBootstrap = slices.ContainsFunc(m.keys, func(key *Key) bool { return key.IsBootstrap })
		m.hasConfiguration = slices.ContainsFunc(m.keys, func(key *Key) bool { return key.IsConfiguration })
		maps.all = append(maps.all, m)
		x.maps[o] = m
	}

	isOfProxy := map[*kustomize.Object]bool{}
	for _, workload := range build.Objects {
		showsEnvoy := slices.ContainsFunc(workload.Containers, startsEnvoy)
		for _, c := range workload.Containers {
			mounted := grouping.Distinct(grouping.Map(c.Mounts(), func(mount kustomize.Mount) *kustomize.Object { return mount.Object }))
			for _, o := range mounted {
				m := x.maps[o]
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
func (x *Index) around(own *builtMap, maps builtMaps) []*builtMap {
	visible := append([]*builtMap{own}, grouping.Map(own.companions, func(o *kustomize.Object) *builtMap { return x.maps[o] })...)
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

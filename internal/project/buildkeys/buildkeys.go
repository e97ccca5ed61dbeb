// Package buildkeys finds the proxies in Kustomize builds, and the keys of ConfigMaps and Secrets that each can see.
package buildkeys

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/kustomize"
)

// Files gives access to those of the project, by their real paths.
type Files struct {
	NameOf     func(file string) string // as reports name it
	IsExcluded func(file string) bool
	Read       func(file string) ([]byte, error)
}

// Index has the keys of the builds that it was asked about, each once.
type Index struct {
	// Inline has the keys that stand among other text, by real path.
	Inline map[string][]*Key

	files Files
	maps  map[*kustomize.Object]*builtMap
	keys  map[keyPlace]*Key
}

// NewIndex returns an empty index.
func NewIndex(files Files) *Index {
	return &Index{files: files, Inline: map[string][]*Key{}, maps: map[*kustomize.Object]*builtMap{}, keys: map[keyPlace]*Key{}}
}

// Proxy is one proxy of a build, or the Envoy configuration that a build has without a bootstrap.
type Proxy struct {
	Set
	// Object names the ConfigMap or Secret with the bootstrap as the build does, and FirstName as its generator or manifest does.
	Object, FirstName string
	Unapplied         []*kustomize.Edit // that may change its configuration
}

// Set is the keys of a proxy.
type Set struct {
	Signature    string                 // equal for the proxies of one version that have the same keys and mounts
	Keys         []*Key                 // that are read, even if nothing refers to them
	ByName       map[string][]*Key      // all that a path may mean, from the likeliest ConfigMap
	Containers   []*kustomize.Container // those that mount the bootstrap
	Removed      map[string]bool        // the names of keys that an overlay has removed
	HasBootstrap bool

	byKey          map[*kustomize.Key]*Key // for the keys of containers
	startsDirectly bool
	isUnneeded     map[string]bool // see unneededFiles
}

// Proxies returns those of a build.
func (x *Index) Proxies(build *kustomize.Build) (proxies []Proxy) {
	maps := x.mapsOf(build)
	isTaken := map[*builtMap]bool{}
	for _, m := range maps.all {
		if !m.hasBootstrap {
			continue
		}

		visible := x.around(m, maps)
		for _, other := range visible {
			isTaken[other] = true
		}
		proxies = append(proxies, x.newProxy(build, visible))
	}

	served := slices.DeleteFunc(slices.Clone(maps.all), func(m *builtMap) bool { return isTaken[m] || !m.hasConfiguration })
	for _, together := range grouping.By(served, func(m *builtMap) string { return m.Namespace + "/" + m.Affixes }) {
		proxies = append(proxies, x.newProxy(build, together))
	}
	return proxies
}

// OverridesConfiguration reports whether a build replaces a key of a build that it includes, and either has Envoy's configuration.
func (x *Index) OverridesConfiguration(build *kustomize.Build) bool {
	isInherited := map[*kustomize.Key]bool{}
	for _, inner := range build.Includes {
		for _, key := range keysOf(inner) {
			isInherited[key] = true
		}
	}

	for _, key := range keysOf(build) {
		if isInherited[key] {
			continue
		}
		for old := key.Replaces; old != nil; old = old.Replaces {
			if isInherited[old] && (x.KeyOf(old).IsConfiguration || x.KeyOf(key).IsConfiguration) {
				return true
			}
		}
	}
	return false
}

func keysOf(build *kustomize.Build) []*kustomize.Key {
	return slices.Concat(grouping.Map(build.Maps(), (*kustomize.Object).Keys)...)
}

func (x *Index) newProxy(build *kustomize.Build, maps []*builtMap) Proxy {
	p := Proxy{Set: x.newSet(build, maps), Object: maps[0].ID.String(), FirstName: maps[0].FirstID().Name}
	for _, m := range maps {
		if m.hasConfiguration {
			p.Unapplied = append(p.Unapplied, m.Unapplied()...)
		}
	}
	return p
}

func (x *Index) newSet(build *kustomize.Build, maps []*builtMap) Set {
	s := Set{ByName: map[string][]*Key{}, byKey: map[*kustomize.Key]*Key{}}
	s.Containers, s.HasBootstrap, s.startsDirectly = maps[0].containers, maps[0].hasBootstrap, maps[0].startsDirectly()
	s.Removed = grouping.Set(build.Removed, func(key *kustomize.Key) string { return key.Name })

	var signature strings.Builder
	for _, m := range maps {
		for _, key := range m.keys {
			s.ByName[key.Name] = append(s.ByName[key.Name], key)
			s.byKey[m.Key(key.Name)] = key
			if m.hasConfiguration {
				s.Keys = append(s.Keys, key)
			}
			fmt.Fprintln(&signature, key.Name, key.File, key.Span.Start)
		}
		signature.WriteString("\n")
	}

	for _, c := range s.Containers {
		file, isDirect := bootstrapPath(c)
		fmt.Fprintln(&signature, c.Name, file, isDirect)
		for _, v := range c.Volumes {
			fmt.Fprintln(&signature, v.Path, v.IsKnown)
			for _, mount := range v.Mounts {
				fmt.Fprintln(&signature, mount.Path, mount.Key, slices.Index(maps, x.maps[mount.Object]))
			}
		}
	}

	s.Signature, s.isUnneeded = signature.String(), s.unneededFiles()
	return s
}

// Digest is equal for two proxies whose configuration has the same text, wherever it is, and lacks the same files.
func (s *Set) Digest() uint64 {
	hash := fnv.New64a()
	for _, key := range s.Keys {
		if key.IsConfiguration {
			_, _ = fmt.Fprintln(hash, key.Name, key.digest)
		}
		for _, file := range key.References {
			_, whyAbsent := s.Find(file)
			_, _ = fmt.Fprint(hash, whyAbsent)
		}
	}
	return hash.Sum64()
}

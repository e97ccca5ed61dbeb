package workspace

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// This file decides which keys of builds are also planned with the rest of the project: those of a build without a bootstrap, and
// those of a proxy that needs more than its build has.

// markBuilt finds the files that have no use outside their builds. A whole file that is deployed without a bootstrap may be served
// to any proxy.
func (b *builds) markBuilt() {
	b.isKeyOnly, b.isOpen = map[string]bool{}, map[string]bool{}
	mayBeServed := map[string]bool{}
	for _, p := range b.proxies {
		needsMore := p.needsMore()
		for _, key := range p.keys {
			b.isOpen[key.File] = b.isOpen[key.File] || needsMore && !key.isHosts
			mayBeServed[key.File] = mayBeServed[key.File] || p.IsDeployed && !p.hasBootstrap
			b.isKeyOnly[key.File] = (b.isKeyOnly[key.File] || key.isConfiguration) && !mayBeServed[key.File]
		}
	}

	for _, g := range b.selected() {
		for _, name := range g.loaded.inputs {
			b.isBuilt[name] = !mayBeServed[b.w.scope.RealPath(name)]
		}
	}
}

// needsMore reports whether a deployed proxy asks a server, or loads a file that may come from outside its build.
func (g *keyGroup) needsMore() bool {
	isElsewhere := func(file string) bool {
		key, whyAbsent := g.find(file)
		return hasConfigExtension(file) && key == nil && whyAbsent == "" && g.byName[path.Base(file)] == nil
	}
	asks := func(key *builtKey) bool { return key.asksServer || slices.ContainsFunc(key.references, isElsewhere) }
	return g.IsDeployed && slices.ContainsFunc(g.keys, asks)
}

// openFiles returns the files of the selected proxies that need more than their builds have.
func (b *builds) openFiles() (files []*File) {
	for _, g := range b.selected() {
		if g.hasBootstrap && g.needsMore() {
			files = append(files, grouping.Where(g.loaded.files, (*File).isWrittenConfig)...)
		}
	}
	return files
}

// selectedKeys returns the names of those files in openFiles that the arguments select. They are reported with their builds, so the
// rest of the project has them as neighbours.
func (b *builds) selectedKeys() map[string]bool {
	names := map[string]bool{}
	for _, f := range b.openFiles() {
		for _, name := range withFollowed([]*File{f}) {
			names[name] = names[name] || f.group.selects(name)
		}
	}
	return names
}

// isKey reports whether a file is deployed only as a key of a proxy with a bootstrap, or not at all. b may be nil.
func (b *builds) isKey(name string) bool {
	return b != nil && len(b.isKeyOnly) > 0 && b.isKeyOnly[b.w.scope.RealPath(name)]
}

// isClosed reports whether a file is a key that cannot be a partner of the files outside its builds either. b may be nil.
func (b *builds) isClosed(name string) bool {
	return b.isKey(name) && !b.isOpen[b.w.scope.RealPath(name)]
}

// IsRedundant reports whether the files are all in one directory and linked with the other inputs, so that the build shows nothing more.
func (g *keyGroup) IsRedundant() bool {
	if g.hasBootstrap || g.loaded == nil {
		return false
	}
	isApart := func(key *builtKey) bool {
		return key.isConfiguration && (g.builds.isBuilt[key.file] || path.Dir(key.file) != path.Dir(g.keys[0].file))
	}
	return !slices.ContainsFunc(g.keys, isApart)
}

package workspace

import (
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/load/buildkeys"
	"github.com/edsctl/edsctl/internal/model/plan"
	"github.com/edsctl/edsctl/internal/read/skim"
)

// This file decides which files are read only with their builds.

// markKeys finds the files that have no use outside their builds. A whole file that is deployed without a bootstrap may be served
// to any proxy.
func (b *builds) markKeys() {
	b.isKeyOnly, b.mayBeServed = map[string]bool{}, map[string]bool{}
	for _, p := range b.proxies {
		for _, key := range p.Keys {
			if !p.served.has(key.Shown) {
				b.mayBeServed[key.File] = b.mayBeServed[key.File] || !p.IsIncluded && !p.HasBootstrap
				b.isKeyOnly[key.File] = (b.isKeyOnly[key.File] || key.IsConfiguration) && !b.mayBeServed[key.File]
			}
		}
	}

	for file, isExclusive := range b.isExclusive {
		b.isKeyOnly[file], b.mayBeServed[file] = isExclusive, !isExclusive
	}
}

// markBuilt finds the inputs that are read only with their builds, and the bootstraps that receive the clusters and listeners of others.
func (b *builds) markBuilt() {
	b.markKeys()
	b.isOpen = map[string]bool{}
	for _, p := range b.proxies {
		keys := grouping.Where(p.Keys, func(key *buildkeys.Key) bool { return key.IsConfiguration })
		if !p.IsIncluded && len(keys) == 1 && keys[0].AsksServer {
			b.isOpen[keys[0].File] = true
		}
	}

	for _, g := range b.selected() {
		for _, name := range g.loaded.inputs {
			b.isBuilt[name] = !b.mayBeServed[b.w.scope.RealPath(name)]
		}
	}
}

// isKey reports whether any file of the project has no partners but those that its builds give it.
func (b *builds) isKey(name string) bool {
	return len(b.isKeyOnly) > 0 && b.isKeyOnly[b.w.scope.RealPath(name)]
}

// isClosed reports whether a file is a key that cannot be a partner of the files outside its builds either. b may be nil.
func (b *builds) isClosed(name string) bool {
	return b != nil && b.isKey(name) && !b.isOpen[b.w.scope.RealPath(name)]
}

// IsRedundant reports whether the files are all in one directory and linked elsewhere, so that the build shows nothing more.
func (g *keyGroup) IsRedundant() bool {
	if g.HasBootstrap || g.loaded == nil {
		return false
	}
	isApart := func(key *buildkeys.Key) bool {
		return key.IsConfiguration && !g.builds.isExclusive[key.File] && (g.builds.isBuilt[key.Shown] || path.Dir(key.Shown) != path.Dir(g.Keys[0].Shown))
	}
	return !slices.ContainsFunc(g.Keys, isApart)
}

// keepComparable has both sides of a comparison read a served file among their other inputs too, if the builds take different parts
// of it. Its two versions would not meet otherwise.
func keepComparable(before, after *builds) {
	was, now := before.takenOnlyHere(after), after.takenOnlyHere(before)
	for _, file := range was {
		before.release(file)
		after.release(before.counterpart(file, after))
	}
	for _, file := range now {
		after.release(file)
		before.release(after.counterpart(file, before))
	}
}

// takenOnlyHere returns the served files of which the builds take a part that the other side has outside its builds.
func (b *builds) takenOnlyHere(other *builds) (files []string) {
	for file, isExclusive := range b.isExclusive {
		there := b.counterpart(file, other)
		if isExclusive && other.isExclusive[there] {
			continue
		}

		text, err := other.w.readRegular(there)
		isTakenThere := grouping.Set(other.onlyForBuilds[there], func(s plan.Spot) string { return s.Name })
		isOutsideThere := func(s plan.Spot) bool { return !isTakenThere[s.Name] && skim.ContainsWord(text, s.Name) }
		if err == nil && (isExclusive || slices.ContainsFunc(b.onlyForBuilds[file], isOutsideThere)) {
			files = append(files, file)
		}
	}
	return files
}

// counterpart returns the real path of a file on the other side.
func (b *builds) counterpart(file string, other *builds) string {
	inside, err := filepath.Rel(b.w.scope.RealPath(b.w.config.Directory), file)
	if err != nil || b.w.config.Change != nil {
		return file
	}
	return filepath.Join(other.w.scope.RealPath(other.w.config.Directory), inside)
}

// release has all of a served file read among the other inputs too.
func (b *builds) release(file string) {
	if _, isServed := b.isExclusive[file]; isServed {
		b.isExclusive[file] = false
		delete(b.onlyForBuilds, file)
	}
}

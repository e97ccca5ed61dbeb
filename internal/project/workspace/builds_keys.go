package workspace

import (
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/buildkeys"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/skim"
)

// This file decides which files are read only with their builds.

// fileUse says where a file is read.
type fileUse int

const (
	outsideBuilds fileUse = iota
	onlyInBuilds
	alsoOutside // with its builds, and with the rest of the project
)

// keyUses has the use of each file. The zero value is that of a project without builds.
type keyUses struct {
	hasProxies bool
	realPath   func(name string) string
	byPath     map[string]fileUse
	// isOpen has the bootstraps that receive the clusters and listeners of files outside their builds.
	isOpen map[string]bool
}

// ownKeys returns the uses of the proxies' own keys. A whole file that is deployed without a bootstrap may be served to any proxy.
func (b *builds) ownKeys() keyUses {
	uses := keyUses{hasProxies: len(b.proxies) > 0, realPath: b.w.scope.RealPath, byPath: map[string]fileUse{}}
	for _, p := range b.proxies {
		for _, key := range p.Keys {
			switch {
			case p.served.has(key.Shown):
			case !p.IsIncluded && !p.HasBootstrap:
				uses.byPath[key.File] = alsoOutside
			case key.IsConfiguration:
				uses.byPath[key.File] = max(uses.byPath[key.File], onlyInBuilds)
			}
		}
	}
	return uses
}

// allKeys adds the served files to ownKeys. A bootstrap is open if it asks a server, and is all that its build has.
func (b *builds) allKeys() keyUses {
	uses := b.ownKeys()
	maps.Copy(uses.byPath, b.serving.uses)

	uses.isOpen = map[string]bool{}
	for _, p := range b.proxies {
		keys := grouping.Where(p.Keys, func(key *buildkeys.Key) bool { return key.IsConfiguration })
		if !p.IsIncluded && len(keys) == 1 && keys[0].AsksServer {
			uses.isOpen[keys[0].File] = true
		}
	}
	return uses
}

func (u keyUses) of(name string) fileUse {
	if len(u.byPath) == 0 {
		return outsideBuilds
	}
	return u.byPath[u.realPath(name)]
}

// isKey reports whether a file has no partners but those that its builds give it.
func (u keyUses) isKey(name string) bool { return u.of(name) == onlyInBuilds }

// isClosed reports whether a file is a key that cannot be a partner of the files outside its builds either.
func (u keyUses) isClosed(name string) bool { return u.isKey(name) && !u.isOpen[u.realPath(name)] }

// ofInputs returns the uses of the inputs that some loaded groups have read, by their names.
func (u keyUses) ofInputs(groups []*keyGroup) map[string]fileUse {
	byName := map[string]fileUse{}
	for _, g := range groups {
		for _, name := range g.loaded.inputs {
			byName[name] = max(u.of(name), onlyInBuilds)
		}
	}
	return byName
}

// IsRedundant reports whether the files are all in one directory and linked elsewhere, so that the build shows nothing more.
func (g *keyGroup) IsRedundant() bool {
	if g.HasBootstrap || g.loaded == nil {
		return false
	}
	isApart := func(key *buildkeys.Key) bool {
		if !key.IsConfiguration || g.builds.serving.uses[key.File] == onlyInBuilds {
			return false
		}
		return g.builds.inputUses[key.Shown] == onlyInBuilds || path.Dir(key.Shown) != path.Dir(g.Keys[0].Shown)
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
	for file, use := range b.serving.uses {
		there, isExclusive := b.counterpart(file, other), use == onlyInBuilds
		if isExclusive && other.serving.uses[there] == onlyInBuilds {
			continue
		}

		text, err := other.w.readRegular(there)
		isTakenThere := grouping.Set(other.serving.onlyForBuilds[there], func(s plan.Spot) string { return s.Name })
		isOutsideThere := func(s plan.Spot) bool { return !isTakenThere[s.Name] && skim.ContainsWord(text, s.Name) }
		if err == nil && (isExclusive || slices.ContainsFunc(b.serving.onlyForBuilds[file], isOutsideThere)) {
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
	if b.serving.uses[file] != outsideBuilds {
		b.serving.uses[file] = alsoOutside
		delete(b.serving.onlyForBuilds, file)
	}
}

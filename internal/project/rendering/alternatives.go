package rendering

import (
	"path/filepath"
	"slices"
)

// Alternatives reports whether two files belong to different overlays of one base, and no kustomization uses both. It also
// reports whether one of them lies beside a kustomization that does not list it.
func (c *Catalog) Alternatives(a, b string) bool {
	first, second := c.buildsWith(a), c.buildsWith(b)
	isUnlisted := func(name string, builds []*bundle) bool { return len(builds) == 0 && c.isBesideKustomization(name) }
	if isUnlisted(a, first) || isUnlisted(b, second) {
		return true
	}
	if slices.ContainsFunc(first, func(build *bundle) bool { return slices.Contains(second, build) }) {
		return false
	}

	used := withIncluded(second...)
	return slices.ContainsFunc(withIncluded(first...), func(base *bundle) bool {
		return !base.isComponent() && slices.Contains(used, base)
	})
}

func (c *Catalog) isBesideKustomization(name string) bool {
	b := c.load(filepath.Dir(resolve(c.cwd, name)))
	if b == nil || IsName(name) {
		return false
	}
	return slices.Contains(c.all(), b) && !b.isChart()
}

// buildsWith returns the kustomizations that use a file, directly or through others.
func (c *Catalog) buildsWith(name string) []*bundle {
	paths := c.spellings(name)
	has := func(b *bundle) bool { return b.has(paths[len(paths)-1]) }
	return slices.DeleteFunc(slices.Clone(c.all()), func(b *bundle) bool {
		return b.isChart() || !slices.ContainsFunc(withIncluded(b), has)
	})
}

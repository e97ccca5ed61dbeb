package impact

import (
	"bytes"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// The settings deploy nothing. So an environment whose paths change is also compared at its old ones, or a change could hide harm
// there behind a new path with a sound copy.

// pairAtOldPaths returns that comparison, if the change does more at the old paths than to move their files.
func (d *division) pairAtOldPaths(e environment) []scopePair {
	if d.options.Checkout == nil || e[0] == nil || e[1] == nil || e[0].HasPathsOf(e[1]) {
		return nil
	}

	layers := d.layersAtOldPaths(e)
	if layers == nil {
		return nil
	}
	atOldPaths := environment{e[0], d.plain[1].ScopeOf(layers, e[1].Borrowed)}
	return []scopePair{{environments: e.names(), compare: func() (*result.Report, error) { return d.compareEnvironment(atOldPaths, nil) }}}
}

// layersAtOldPaths returns the new files at the old paths. If the environment leaves none of its files behind, some may have moved
// to its new paths, which then supply what the old ones lack.
func (d *division) layersAtOldPaths(e environment) [][]string {
	stays := func(name string) bool { return d.hasPlain[1]()[name] }
	differs := func(name string) bool {
		return !d.plain[0].Unnamed[name] && !bytes.Equal(d.sides[0].Text(name), d.sides[1].Text(name))
	}
	isLeftBehind := func(name string) bool { return stays(name) && e[0].Lists(name) && !e[1].Lists(name) }
	isEdited := func(name string) bool { return stays(name) && differs(name) }

	was := e[0].Layers()
	if names := slices.Concat(was...); slices.ContainsFunc(names, isLeftBehind) && slices.ContainsFunc(names, differs) {
		layers := make([][]string, len(was))
		for _, name := range slices.Sorted(maps.Keys(d.hasPlain[1]())) {
			if i := e[0].LayerOf(name); i >= 0 {
				layers[i] = append(layers[i], name)
			}
		}
		return layers
	}

	first := slices.IndexFunc(was, func(names []string) bool { return slices.ContainsFunc(names, isEdited) })
	if first < 0 {
		return nil
	}
	return append(e[1].Layers(), grouping.Map(was[first:], func(names []string) []string { return d.counterparts(0, names) })...)
}

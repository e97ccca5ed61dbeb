package diff

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/eds"
)

// Match pairs the assignments of two sides by name. Two sides with one assignment each are a pair whatever their names. Where
// a name is repeated, assignments with the same cluster and the longest common path suffix are paired first, so that
// old/prod/eds.yaml is compared with new/prod/eds.yaml. The order is that of the new side, then what only the old side has.
func Match(before, after []*eds.Resource) []Pair {
	if len(before) == 1 && len(after) == 1 {
		return []Pair{{before[0], after[0]}}
	}
	pairs, deepest := make([]Pair, len(after)), 0
	for i, r := range after {
		pairs[i].New, deepest = r, max(deepest, strings.Count(r.File, "/")+1)
	}
	before = slices.Clone(before)
	for depth := deepest; depth >= 0; depth-- {
		before = matchBy(pairs, before, func(r *eds.Resource) matchKey {
			key := matchKey{name: r.Name, file: pathSuffix(r.File, depth)}
			if r.Cluster != nil {
				key.cluster = r.Cluster.Message.GetName()
			}
			return key
		})
		before = matchBy(pairs, before, func(r *eds.Resource) matchKey { return matchKey{name: r.Name, file: pathSuffix(r.File, depth)} })
	}
	for _, r := range before {
		pairs = append(pairs, Pair{Old: r})
	}
	return pairs
}

type matchKey struct{ name, cluster, file string }

// matchBy completes each open pair with the first old resource that has the same key, and returns the unmatched ones.
func matchBy(pairs []Pair, old []*eds.Resource, keyOf func(*eds.Resource) matchKey) []*eds.Resource {
	waiting := map[matchKey][]int{}
	for i, p := range pairs {
		if p.Old == nil {
			key := keyOf(p.New)
			waiting[key] = append(waiting[key], i)
		}
	}
	return slices.DeleteFunc(old, func(r *eds.Resource) bool {
		key := keyOf(r)
		open := waiting[key]
		if len(open) > 0 {
			pairs[open[0]].Old, waiting[key] = r, open[1:]
		}
		return len(open) > 0
	})
}

func pathSuffix(path string, elements int) string {
	parts := strings.Split(path, "/")
	return strings.Join(parts[max(0, len(parts)-elements):], "/")
}

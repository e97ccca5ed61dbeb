package diff

import (
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Match pairs the assignments of two sides by name. Two sides with one assignment each are a pair whatever their names. Where
// a name is repeated, assignments with the same cluster and the longest common path suffix are paired first, so that
// old/prod/eds.yaml is compared with new/prod/eds.yaml. The order is that of the new side, then what only the old side has.
func Match(before, after []*eds.Resource) []Pair {
	matched := pairing.Match(before, after, func(r *eds.Resource) pairing.Key {
		key := pairing.Key{Name: r.Name, File: r.File}
		if r.Cluster != nil {
			key.Owner = r.Cluster.Message.GetName()
		}
		return key
	})
	pairs := make([]Pair, len(matched))
	for i, p := range matched {
		pairs[i] = Pair(p)
	}
	return pairs
}

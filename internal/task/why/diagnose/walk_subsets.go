package diagnose

import (
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// servedSubset is a subset whose first priority serves all of its requests. Examining it can find only the causes of its whole
// cluster, and its notes. So if 500 routes select 500 healthy subsets of one cluster, and their notes are equal, the walk examines
// only the first.
type servedSubset struct {
	use   clusterUse
	notes diag.Notes
}

// clusterUse is what the causes of a whole cluster depend on.
type clusterUse struct {
	resource *eds.Resource
	proxy    string
	isTCP    bool
}

// findServedSubset simulates the subset that a target selects, without the other hosts. It returns nil unless the subset's first
// priority serves all requests.
func (w *walk) findServedSubset(t simulate.Target, r *eds.Resource, o simulate.Options, from origin) *servedSubset {
	if len(t.MetadataMatch) == 0 || r == nil || r.IsAggregate() || w.Endpoints != nil {
		return nil
	}

	o.OnlySubset = &w.labels
	result, err := simulate.FromSplit(&simulate.Split{Name: t.Cluster, Targets: []simulate.Target{t}}, w.Client, &o)
	if err != nil || result.Subset == nil { // the examination reports the error
		return nil
	}

	loss := outage.LossOf(result)
	spills := slices.ContainsFunc(result.Priorities, func(p simulate.Priority) bool { return p.Priority > 0 && p.Share > 0 })
	if loss.Failed+loss.Draining > 0 || spills {
		return nil
	}
	return &servedSubset{clusterUse{r, from.proxy, t.TCP}, result.Notes}
}

// examinedSubsets has the notes of each served subset that the walk has examined.
type examinedSubsets map[clusterUse][]diag.Notes

// hasLike reports whether examining a subset would only repeat an earlier one.
func (e examinedSubsets) hasLike(s *servedSubset) bool {
	return slices.ContainsFunc(e[s.use], func(notes diag.Notes) bool { return slices.Equal(notes, s.notes) })
}

func (e examinedSubsets) add(s *servedSubset) { e[s.use] = append(e[s.use], s.notes) }

package diagnose

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// servedSubset is equal for the served subsets whose examination finds the same: the causes of their whole cluster.
type servedSubset struct {
	resource *eds.Resource
	proxy    string
	isTCP    bool
	notes    string
}

// repeatsServedSubset reports whether the first priority serves a target's subset without a loss, as it does one that was examined
// before. It records the first such subset.
func (w *walk) repeatsServedSubset(t simulate.Target, r *eds.Resource, o simulate.Options, from origin) bool {
	if len(t.MetadataMatch) == 0 || r == nil || r.IsAggregate() || w.Endpoints != nil {
		return false
	}

	o.OnlySubset = &w.labels
	result, err := simulate.FromSplit(&simulate.Split{Name: t.Cluster, Targets: []simulate.Target{t}}, w.Client, &o)
	if err != nil || result.Subset == nil { // the examination reports the error
		return false
	}

	loss := hostload.LossOf(result)
	spills := slices.ContainsFunc(result.Priorities, func(p simulate.Priority) bool { return p.Priority > 0 && p.Share > 0 })
	if loss.Failed+loss.Draining > 0 || spills {
		return false
	}

	key := servedSubset{r, from.proxy, t.TCP, strings.Join(result.Notes, "\n")}
	isKnown := w.servedSubsets[key]
	w.servedSubsets[key] = true
	return isKnown
}

package impact

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// accepted reports whether the client uses the new version, or has no use for either.
func accepted(t *diff.Traffic) bool {
	return t.NewVerdict == string(diag.Accept) || t.NewVerdict == string(diag.NotApplicable)
}

// isRejected reports whether any client does not accept the new version.
func (r *Result) isRejected() bool {
	return slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return !accepted(&t) })
}

func failsMore(t diff.Traffic) bool {
	return accepted(&t) && hostload.CompareFailures(t.Before, t.After).Rise()
}

// differs reports whether any request has another outcome.
func differs(t diff.Traffic) bool {
	hostsDiffer := slices.ContainsFunc(t.Endpoints, func(e diff.EndpointShift) bool { return e.Delta != 0 })
	if !accepted(&t) || hostsDiffer || len(t.Clusters)+t.Others.Count > 0 {
		return true
	}

	failureChange := math.Abs(hostload.LossOf(t.After).Total() - hostload.LossOf(t.Before).Total())
	return movesOf(&t).total() > negligible || failureChange > negligible
}

// movedShare is the share of the traffic that counts as a shift.
func (r *Result) movedShare(t *diff.Traffic) float64 {
	m := movesOf(t)
	if r.hasFactors && !r.movesKeys(t) && noLoadRises(t) {
		m.joinSuccessors()
	}
	switch {
	case t.KeysMoved != nil && (onlyReplacesHosts(r.Changes, t) || !r.unhashed):
		return r.movedKeys(t, m.total())
	case slices.ContainsFunc(t.After.Clusters, hashes): // the shares of a route stand in for the keys that move
		return m.total()
	case slices.ContainsFunc(r.Changes, r.reweights):
		return m.withoutAdditions().total()
	}
	return m.concentrated()
}

// movesKeys reports whether a request's host depends on its hash key, so that a move ends sessions and empties caches.
func (r *Result) movesKeys(t *diff.Traffic) bool {
	isHashed := t.KeysMoved != nil && !r.unhashed
	return isHashed || slices.ContainsFunc(t.After.Clusters, hashes)
}

func noLoadRises(t *diff.Traffic) bool {
	load, ok := hostload.Highest(t.Before, t.After)
	return ok && !load.Exceeds(1)
}

func hashes(c simulate.ClusterShare) bool {
	return strings.Contains(c.Policy, "ring_hash") || strings.Contains(c.Policy, "maglev")
}

// reweights reports whether a change divides the traffic of a cluster differently between its hosts, localities or subsets.
func (r *Result) reweights(c diff.Change) bool {
	selectsSubset := c.Kind == diff.Route && r.settings[c.Field] == route.SubsetTarget
	return c.Kind == diff.Weight || c.Kind == diff.LocalityWeight || selectsSubset
}

// movedKeys is the shift under a hash policy. Settings and new hosts can move more keys than the shares show. Replacing a
// host changes the shares of its neighbours on the ring, which does not count.
func (r *Result) movedKeys(t *diff.Traffic, shares float64) float64 {
	switch {
	case onlyReplacesHosts(r.Changes, t):
		return 0
	case slices.ContainsFunc(r.Changes, func(c diff.Change) bool {
		return c.Kind == diff.Removed || c.Kind == diff.Moved || c.Kind == diff.Health || r.reweights(c)
	}):
		return shares
	}
	return max(shares, *t.KeysMoved)
}

// onlyReplacesHosts reports whether the only computed changes put new hosts in the places of others.
func onlyReplacesHosts(changes []diff.Change, t *diff.Traffic) bool {
	other := func(c diff.Change) bool {
		return c.Kind != diff.Added && c.Kind != diff.Removed && c.Effect == diff.Computed
	}
	if slices.ContainsFunc(changes, other) || !slices.ContainsFunc(changes, movesEndpoints) {
		return false
	}
	placeOf := func(e simulate.Endpoint) string { return fmt.Sprint(e.Priority, e.Locality, e.Weight, e.Health) }
	return len(grouping.Growth(t.Before.Endpoints, t.After.Endpoints, placeOf)) == 0
}

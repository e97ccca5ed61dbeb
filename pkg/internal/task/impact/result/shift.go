package result

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// MovedShare is the share of the traffic that counts as a shift.
func (r *Result) MovedShare(t *diff.Traffic) float64 {
	m := MovesOf(t)
	if r.HasFactors && !r.MovesKeys(t) && noLoadRises(t) {
		m.joinSuccessors()
	}
	switch {
	case t.KeysMoved != nil && (onlyReplacesHosts(r.Changes, t) || !r.Unhashed):
		return r.movedKeys(t, m.Total())
	case slices.ContainsFunc(t.After.Clusters, hashes): // the shares of a route stand in for the keys that move
		return m.Total()
	case slices.ContainsFunc(r.Changes, r.Reweights):
		return m.withoutAdditions().Total()
	}
	return m.concentrated()
}

// MovesKeys reports whether a request's host depends on its hash key, so that a move ends sessions and empties caches.
func (r *Result) MovesKeys(t *diff.Traffic) bool {
	isHashed := t.KeysMoved != nil && !r.Unhashed
	return isHashed || slices.ContainsFunc(t.After.Clusters, hashes)
}

func noLoadRises(t *diff.Traffic) bool {
	load, ok := hostload.Highest(t.Before, t.After)
	return ok && !load.Exceeds(1)
}

func hashes(c simulate.ClusterShare) bool {
	return strings.Contains(c.Policy, "ring_hash") || strings.Contains(c.Policy, "maglev")
}

// Reweights reports whether a change divides the traffic of a cluster differently between its hosts, localities or subsets.
func (r *Result) Reweights(c diff.Change) bool {
	selectsSubset := c.Kind == diff.Route && r.Settings[c.Field] == route.SubsetTarget
	return c.Kind == diff.Weight || c.Kind == diff.LocalityWeight || selectsSubset
}

// movedKeys is the shift under a hash policy. Settings and new hosts can move more keys than the shares show. Replacing a
// host changes the shares of its neighbours on the ring, which does not count.
func (r *Result) movedKeys(t *diff.Traffic, shares float64) float64 {
	switch {
	case onlyReplacesHosts(r.Changes, t):
		return 0
	case slices.ContainsFunc(r.Changes, func(c diff.Change) bool {
		return c.Kind == diff.Removed || c.Kind == diff.Moved || c.Kind == diff.Health || r.Reweights(c)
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
	if slices.ContainsFunc(changes, other) || !slices.ContainsFunc(changes, MovesEndpoints) {
		return false
	}
	placeOf := func(e simulate.Endpoint) string { return fmt.Sprint(e.Priority, e.Locality, e.Weight, e.Health) }
	return len(grouping.Growth(t.Before.Endpoints, t.After.Endpoints, placeOf)) == 0
}

// MovesEndpoints reports whether a change adds or removes a host, or moves it to another locality or priority.
func MovesEndpoints(c diff.Change) bool {
	return c.Kind == diff.Added || c.Kind == diff.Removed || c.Kind == diff.Moved
}

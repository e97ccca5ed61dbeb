package result

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Shift says how much of some traffic a change moves. All figures are shares of that traffic.
//
// These are all the verdicts that depend on it:
//
//	Limits             Figure       Verdict
//	none               Share        REVIEW if it is above 0
//	--max-load alone   BeyondLoads  REVIEW if it is above 0
//	--max-shift        Share        FAIL if it is above the limit
//	--max-shift        Share        advisory REVIEW if it is above the limit only for the traffic UnderLoad
//	--max-shift        ToNewHosts   unchanged, but "not checked" if this is above the limit and Share is not
//
// A shift that is no larger than the rise in failures is reported only as those. A result with a Doubt or a ReviewedShift gets a
// review in place of the failure, and a ReviewedShift within the limit gets an advisory one. A route to a renamed cluster has a
// ReviewedShift if its Share would be 0 under the old name.
type Shift struct {
	Share       float64 // that counts as moved; the verdict also prints the largest
	BeyondLoads float64 // the part of Share that the load factors of the hosts do not describe
	ToNewHosts  float64 // what hosts get that the old version lacks, whether or not that counts as moved
}

// Shift measures one locality mode of one client's traffic.
func (r *Result) Shift(t *diff.Traffic) Shift {
	moves := MovesOf(t)
	moved := r.movedAmongHosts(t, moves)

	// Load factors describe the drain of one of four hosts, but not the loss of a region or of the sessions on a hash ring.
	beyondLoads := moved
	if r.HasFactors && !r.movesKeys(t) {
		beyondLoads = min(moved, moves.BetweenRegions())
	}

	// A route that switches from version=v1 to version=v2 moves 100%, although the hosts of v2 look like replacements.
	betweenSubsets := 0.0
	if ClientOf(t) == diag.Envoy {
		betweenSubsets = r.SubsetShift
	}

	// Requests that found no host lose nothing, so the first hosts of an empty cluster are no shift.
	recovered := max(0, -t.Unavailable.Delta)
	counted := func(share float64) float64 { return max(0, max(share, betweenSubsets)-recovered) }

	return Shift{Share: counted(moved), BeyondLoads: counted(beyondLoads), ToNewHosts: shareOfNewHosts(t)}
}

// movedAmongHosts chooses the formula for a change. No single one will do: the plain difference of the shares fails every rolling
// update, and a formula that excuses those also excuses a new weight or the loss of sessions.
//
// In all of them, a new host takes the place of a removed one in its locality, so replacing one of four hosts moves nothing.
func (r *Result) movedAmongHosts(t *diff.Traffic, m Moves) float64 {
	// If no load rises, the old host may also be only drained, or be in another zone of the region. Draining one of four hosts
	// moves 25%, but nothing if the change adds a fifth.
	if r.HasFactors && !r.movesKeys(t) && noLoadRises(t) {
		m = m.withSuccessors()
	}

	switch {
	// Under a hash policy, growth is not free: a fifth host takes 20% of the keys, with their sessions.
	case t.KeysMoved != nil && (onlyReplacesHosts(r.Changes, t) || !r.Unhashed):
		return r.movedKeys(t, m.Total())

	// The traffic of a route has no figure for the keys, so the shares stand in for them. That fifth host moves 20% too.
	case slices.ContainsFunc(t.After.Clusters, hashes):
		return m.Total()

	// New hosts must not hide new weights. Weights of 3 and 1 for two equal hosts move 25%, even if a third host dilutes them.
	case slices.ContainsFunc(r.Changes, r.Reweights):
		return m.withoutAdditions().Total()
	}

	// Otherwise growth is free. A third host beside two equal ones moves nothing, but with twice their weight it moves 50%.
	return m.concentrated()
}

// movesKeys reports whether a request's host depends on its hash key, so that a move ends sessions and empties caches.
func (r *Result) movesKeys(t *diff.Traffic) bool {
	isHashed := t.KeysMoved != nil && !r.Unhashed
	return isHashed || slices.ContainsFunc(t.After.Clusters, hashes)
}

func shareOfNewHosts(t *diff.Traffic) float64 {
	isOld := grouping.Set(t.Before.Endpoints, func(e simulate.Endpoint) string { return e.Address })
	share := 0.0
	for _, e := range t.After.Endpoints {
		if !isOld[e.Address] {
			share += e.Share
		}
	}
	return RoundShare(share)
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

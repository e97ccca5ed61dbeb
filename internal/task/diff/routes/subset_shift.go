package routes

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// subsetMove has the shares of a route's requests that one subset gets before and after a change.
type subsetMove struct {
	simulate.Target
	before, after float64
}

// subsetShift returns the share of Envoy's traffic that a flow moves if it divides its requests differently among subsets.
// The shares of the hosts cannot show that, because new hosts look like growth and unknown ones have no shares.
func (c *chainComparison) subsetShift(was, now *route.Flow, traffic []diff.Traffic) (float64, error) {
	i := slices.IndexFunc(traffic, result.EnvoyAcceptsBoth)
	if i < 0 || now == nil || len(c.proxies.New.Options.MetadataMatch) > 0 {
		return 0, nil
	}

	targets := c.proxies.New.TargetsOf(now, diag.Envoy)
	moves := subsetMoves(c.proxies.Old.TargetsOf(was, diag.Envoy), targets)
	isVariable := func(labels string) bool {
		return c.Old.HasVariable(was.File(), labels) || c.New.HasVariable(now.File(), labels)
	}
	total, changesSubset := 0.0, false
	for _, ofCluster := range grouping.By(moves, func(m *subsetMove) string { return m.Cluster }) {
		if err := joinReplacedSubsets(c.proxies, ofCluster, isVariable); err != nil {
			return 0, err
		}

		var gained, lost float64
		for _, m := range ofCluster {
			gained += max(0, m.after-m.before)
			lost += max(0, m.before-m.after)
		}
		total += gained
		if min(gained, lost) > result.Negligible && mayHaveSubsets(c.proxies.New.Assignment(ofCluster[0].Cluster)) {
			changesSubset = true
		}
	}

	if !changesSubset {
		return c.regroupedShare(targets, traffic), nil
	}
	return result.RoundShare(min(total, measure.ShareChangingAddress(&traffic[i]))), nil
}

// regroupedShare returns the share of Envoy's traffic that moves because its subsets start or stop reaching other hosts.
func (c *chainComparison) regroupedShare(targets []simulate.Target, traffic []diff.Traffic) (share float64) {
	for _, t := range targets {
		if c.effects.Regrouped[match.ProxyCluster{Proxy: c.proxies.New, Name: t.Cluster}][route.SubsetName(t.MetadataMatch)] {
			share += t.Share
		}
	}

	i := slices.IndexFunc(traffic, result.EnvoyAcceptsBoth)
	if i < 0 || share == 0 {
		return 0
	}
	return result.RoundShare(min(share, measure.ShareChangingAddress(&traffic[i])))
}

func mayHaveSubsets(r *eds.Resource) bool { return r == nil || r.HasSubsets() || r.IsAggregate() }

// subsetMoves joins the targets of two versions of a route, and puts the busiest first.
func subsetMoves(before, after []simulate.Target) (moves []*subsetMove) {
	byKey := map[[2]string]*subsetMove{}
	moveOf := func(t simulate.Target) *subsetMove {
		key := [2]string{t.Cluster, side.LabelText(t)}
		if byKey[key] == nil {
			byKey[key] = &subsetMove{Target: t}
			moves = append(moves, byKey[key])
		}
		return byKey[key]
	}

	for _, t := range before {
		moveOf(t).before += t.Share
	}
	for _, t := range after {
		moveOf(t).after += t.Share
	}
	slices.SortStableFunc(moves, func(a, b *subsetMove) int { return cmp.Compare(b.before+b.after, a.before+a.after) })
	return moves
}

// joinReplacedSubsets gives each new subset of a cluster the past of the one that it replaces, as in a rolling update.
func joinReplacedSubsets(p match.ProxyPair, moves []*subsetMove, isVariable func(labels string) bool) error {
	for _, old := range moves {
		for _, next := range moves {
			isAbandoned := old.before > 0 && old.after == 0
			isNew := next.before == 0 && next.after > 0
			if !isAbandoned || !isNew {
				continue
			}

			same, err := mayBeSameSubset(p, old.Target, next.Target)
			if err != nil {
				return err
			}
			if same || isVariable(route.SubsetName(old.MetadataMatch)+" "+route.SubsetName(next.MetadataMatch)) {
				next.before, old.before = old.before, 0
			}
		}
	}
	return nil
}

// mayBeSameSubset is false if the requests leave hosts that stay in service, as in a switch from blue to green.
// It is true if a relabelled host keeps serving the route, or if all old hosts leave service, as in a rolling update.
func mayBeSameSubset(p match.ProxyPair, was, now simulate.Target) (bool, error) {
	before, oldErr := p.Old.SimulateTarget(was, diag.Envoy)
	after, err := p.New.SimulateTarget(now, diag.Envoy)
	if err := errors.Join(oldErr, err); err != nil {
		return false, err
	}
	if len(before.Endpoints) == 0 || len(after.Endpoints) == 0 { // other keys may select the same unknown hosts
		return !slices.Equal(slices.Sorted(maps.Keys(was.MetadataMatch)), slices.Sorted(maps.Keys(now.MetadataMatch))), nil
	}

	served := measure.SharesByAddress(before)
	isShared := func(e simulate.Endpoint) bool { return served[e.Address] > 0 && e.Share > 0 }
	staysInService := func(e simulate.Endpoint) bool { return served[e.Address] > 0 && !outage.IsDown(e.Health) }
	return slices.ContainsFunc(after.Endpoints, isShared) || !slices.ContainsFunc(after.Endpoints, staysInService), nil
}

package routes

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxCanaryStep is the share of a route's requests that a step may move away from the busiest destination.
const maxCanaryStep = 0.1

// markCanaryStep records for which clients the new weights of a route are a canary's step.
func (c *chainComparison) markCanaryStep(r *result.Result, was, now *route.Flow) error {
	for _, client := range match.ClientsOfProxies(c.proxies) {
		moves := subsetMoves(c.proxies.Old.TargetsOf(was, client), c.proxies.New.TargetsOf(now, client))
		if !isStepOrRollback(moves) || c.joinsOtherRoute(moves) || c.changesConnections(moves) {
			continue
		}

		isRedirected, err := c.redirectsWithin(moves, client)
		if err != nil {
			return err
		}
		r.IsCanaryStep[client] = !isRedirected
	}
	return nil
}

// isStepOrRollback reports whether requests move only among the destinations of a route, and either few of them do, or all go
// to the busiest.
func isStepOrRollback(moves []*subsetMove) bool {
	var gained, lost, busiest float64
	for _, m := range moves {
		gained += max(0, m.after-m.before)
		lost += max(0, m.before-m.after)
		busiest = max(busiest, m.before)
	}
	if gained <= result.Negligible || math.Abs(gained-lost) > result.Negligible {
		return false
	}

	isRisingCanary := func(m *subsetMove) bool {
		return m.after > m.before+result.Negligible && m.before < busiest-result.Negligible
	}
	return gained <= maxCanaryStep+result.Negligible || !slices.ContainsFunc(moves, isRisingCanary)
}

// redirectsWithin reports whether the same change also sends the requests for one destination to a standby, to another region
// or out of their subset. For a subset, only the result of the route shows that.
func (c *chainComparison) redirectsWithin(moves []*subsetMove, client diag.Client) (bool, error) {
	for _, m := range moves {
		if m.before == 0 || m.after == 0 {
			continue
		}

		before, oldErr := c.proxies.Old.SimulateTarget(m.Target, client)
		after, err := c.proxies.New.SimulateTarget(m.Target, client)
		if err := errors.Join(oldErr, err); err != nil {
			return false, err
		}
		if result.MovesOf(new(diff.Between(client, before, after))).Redirected() > result.Negligible {
			return true, nil
		}
	}
	return false, nil
}

// joinsOtherRoute reports whether a route gives its first share to a destination that another route, a mirror or a filter
// reaches, and which is therefore more likely another service than a canary. Routes that start the same canary together do not
// count, because listeners and proxies often repeat a route.
func (c *chainComparison) joinsOtherRoute(moves []*subsetMove) bool {
	formerClusters := map[string]bool{}
	for _, m := range moves {
		formerClusters[m.Cluster] = formerClusters[m.Cluster] || m.before > 0
	}

	return slices.ContainsFunc(moves, func(m *subsetMove) bool {
		if m.before > 0 {
			return false
		}

		d := reachedDestination{cluster: m.Cluster, isWhole: true}
		if formerClusters[m.Cluster] {
			d = reachedDestination{cluster: m.Cluster, labels: side.LabelText(m.Target)}
		} else if c.proxies.New.Calls(m.Cluster) {
			return true
		}
		return len(c.routesTo(d, c.Old, c.proxies.Old)) > 0 || len(c.routesTo(d, c.New, c.proxies.New)) > 1
	})
}

// changesConnections reports whether requests move to a cluster with other TLS or protocol settings. A first share has a review of
// its own for that.
func (c *chainComparison) changesConnections(moves []*subsetMove) bool {
	losers := grouping.Where(moves, func(m *subsetMove) bool { return m.after < m.before })
	return slices.ContainsFunc(moves, func(to *subsetMove) bool {
		differs := func(from *subsetMove) bool {
			return from.Cluster != to.Cluster && !measure.ConnectAlike(c.proxies.Old.Assignment(from.Cluster), c.proxies.New.Assignment(to.Cluster))
		}
		return to.before > 0 && to.after > to.before && slices.ContainsFunc(losers, differs)
	})
}

// reachedDestination is a whole cluster, or the subset that some labels select.
type reachedDestination struct {
	cluster, labels string
	isWhole         bool
}

// routesByDestination has, for each destination of a proxy, the distinct sets of destinations of the routes that reach it.
type routesByDestination map[reachedDestination]map[string]bool

// routesTo returns the kinds of routes that reach a destination of a proxy, in any proxy that shares its hosts.
func (c *Comparer) routesTo(d reachedDestination, in *side.Index, p *side.Proxy) map[string]bool {
	kinds := map[string]bool{}
	maps.Copy(kinds, c.destinationsOf(p)[d])

	hosts := p.Assignment(d.cluster)
	if hosts == nil {
		return kinds
	}
	for _, user := range in.SharedHostsOf(hosts).Users {
		if other := in.ProxyOf[user.Proxy]; other != nil {
			d.cluster = user.Name
			maps.Copy(kinds, c.destinationsOf(other)[d])
		}
	}
	return kinds
}

func (c *Comparer) destinationsOf(p *side.Proxy) routesByDestination {
	if known, found := c.destinations[p]; found {
		return known
	}

	all := routesByDestination{}
	add := func(d reachedDestination, kind string) {
		if all[d] == nil {
			all[d] = map[string]bool{}
		}
		all[d][kind] = true
	}
	for _, split := range p.Splits() {
		targets := slices.DeleteFunc(slices.Clone(split.Targets), func(t simulate.Target) bool { return t.Share == 0 })
		names := grouping.Map(targets, func(t simulate.Target) string { return t.Cluster + side.LabelText(t) })
		kind := fmt.Sprintf("%q", slices.Sorted(slices.Values(names)))

		for _, t := range targets {
			for _, cluster := range append([]string{t.Cluster}, p.MembersOf(t.Cluster)...) {
				add(reachedDestination{cluster: cluster, isWhole: true}, kind)
				add(reachedDestination{cluster: cluster, labels: side.LabelText(t)}, kind)
			}
		}
	}

	c.destinations[p] = all
	return all
}

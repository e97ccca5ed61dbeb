package measure

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// HostGroup is a whole cluster, one of its subsets or the hosts behind a route, with the traffic of one client.
type HostGroup struct {
	Subset  string            // "" unless the group is one
	Traffic *diff.Traffic     // to its hosts, before and after the change
	Options *simulate.Options // of the new version
	Origin  GroupOrigin

	Old, New *Dispatch // set for a route or an aggregate cluster
}

// GroupOrigin says what shows that requests reach a group.
type GroupOrigin uint8

// The origins of groups.
const (
	BothSides  GroupOrigin = iota
	LentRoutes             // only the old side has routes, which are assumed to stay
	EarlyHosts             // a proxy has the new hosts, but still the old cluster and routes
	Labels                 // a filter or a route outside the input may select it, so its load is an estimate
)

func (g HostGroup) isRouted() bool { return g.New != nil }

// AddLoads records the highest load factor of the groups, and the highest estimate. If hosts gain traffic and have neither, it
// records why.
func AddLoads(c *match.Comparison, r *result.Result, groups []HostGroup) {
	var highest *result.HostLoad
	for _, g := range groups {
		var byDefault, busyByDefault hostload.Load // that mode comes first
		for _, t := range g.Traffic.Modes() {
			if gap := loadGapOf(c, g, t); gap != "" {
				if needsFactors(r, t) {
					r.LoadGap = cmp.Or(r.LoadGap, gap)
				}
				continue
			}
			load, ok := g.highestLoad(t.Before, t.After)
			if !ok { // the hosts are the first, or none is left
				continue
			}

			if g.Origin == Labels || g.isRouted() && !g.standsForAll(t, c.Routing) {
				r.Estimate = higher(r.Estimate, g.newLoad(r.Name, t, load, byDefault))
				byDefault = load
				continue
			}

			own := g.newLoad(r.Name, t, load, byDefault)
			if g.isRouted() {
				own.IsRouted, own.Cluster = true, g.OnlyCluster()
				own.Assignment = g.New.assignmentAt(load.Address, t.After)
			}
			highest, byDefault = higher(highest, own), load

			if busy := result.UnderLoad(t); busy != nil {
				underLoad := *own
				underLoad.ByDefault = busyByDefault
				underLoad.Load, _ = g.highestLoad(busy.Before, busy.After)
				r.BusyLoad, busyByDefault = higher(r.BusyLoad, &underLoad), underLoad.Load
			}
		}
	}

	if highest != nil {
		reason := result.NewReason(result.ReasonLoad, highest.Assignment, r.ChangeOfHost(highest.Address), "").WithFigure(highest.Factor)
		reason.Load = highest
		r.AddReason(reason) // the policy decides whether it stays one
	}
}

// higher returns the first load, which may be nil, unless the second is higher.
func higher(first, second *result.HostLoad) *result.HostLoad {
	if first != nil && second.Factor <= first.Factor+result.Negligible {
		return first
	}
	return second
}

// needsFactors is false if ordinary hosts are only added or restored, and if the only requests that move are those that fail.
func needsFactors(r *result.Result, t *diff.Traffic) bool {
	if !result.IsAccepted(t) || t.After.Unavailable+t.After.Dropped+t.After.LocalReply > 1-result.Negligible {
		return false
	}

	shift := r.Shift(t)
	isRedirected := len(t.After.Clusters) > 0 && shift.Redirected > max(0, t.Unavailable.Delta+t.Dropped.Delta)+result.Negligible
	moves := result.MovesOf(t)
	if isRedirected || moves.HasHeavyNewcomer() {
		return true
	}
	if r.OnlyAddsHosts() { // old hosts can gain a little even then, as when a hash ring is rebuilt
		return false
	}
	return shift.Share > result.Negligible && !moves.NoHostGains()
}

func (g HostGroup) newLoad(name string, t *diff.Traffic, load, byDefault hostload.Load) *result.HostLoad {
	return &result.HostLoad{
		Cluster: name, Subset: g.Subset, Client: t.Client, LocalityWeighted: t != g.Traffic, Load: load,
		ByDefault: byDefault, Assignment: name, IsEarly: g.Origin == EarlyHosts,
	}
}

func (g HostGroup) highestLoad(before, after *simulate.Result) (load hostload.Load, ok bool) {
	if g.isRouted() {
		return hostload.HighestAcross(before, after)
	}
	return hostload.Highest(before, after)
}

// HasAssumedPods reports whether some hosts are Pods that a mesh's translation has made up.
func HasAssumedPods(c *match.Comparison, r *simulate.Result) bool {
	return c.Meshes.Translated() && slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool {
		address, err := netip.ParseAddrPort(e.Address)
		return err == nil && istio.IsAssumedAddress(address.Addr())
	})
}

// loadGapOf returns the reason why some traffic has no load factors, or "".
func loadGapOf(c *match.Comparison, g HostGroup, t *diff.Traffic) result.LoadGap {
	switch {
	case hostload.UsesDNSNames(t.Before) || hostload.UsesDNSNames(t.After):
		return result.GapDNSNames
	case HasAssumedPods(c, t.Before) || HasAssumedPods(c, t.After):
		return result.GapAssumedPods
	case g.isRouted() && t.Before.Untraced+t.After.Untraced > result.Negligible:
		return result.GapUnknownHosts
	case g.isRouted() && t.Before.LocalReply > 1-result.Negligible:
		return result.GapUnknownHosts
	}
	return ""
}

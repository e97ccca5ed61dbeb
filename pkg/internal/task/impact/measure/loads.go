package measure

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/internal/task/impact/match"
	"github.com/edsctl/edsctl/pkg/internal/task/impact/result"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// HostGroup is a whole cluster, one of its subsets or the hosts behind a route, with the traffic of one client.
type HostGroup struct {
	Subset  string            // "" unless the group is one
	Traffic *diff.Traffic     // to its hosts, before and after the change
	Options *simulate.Options // of the new version
	IsLent  bool              // only the old side has its routes, so it counts only for the load factors

	Old, New *Dispatch // set for a route or an aggregate cluster
}

func (g HostGroup) isRouted() bool { return g.New != nil }

// AddLoads records the highest load factor of the groups, and reports whether factors describe every move within them.
func AddLoads(c *match.Comparison, r *result.Result, groups []HostGroup) (complete bool) {
	complete = slices.ContainsFunc(groups, func(g HostGroup) bool { return !g.IsLent })
	var highest *result.HostLoad
	for _, g := range groups {
		hasAllFactors := !g.isRouted()             // a move between subsets or members stays a shift
		var byDefault, busyByDefault hostload.Load // that mode comes first
		for _, t := range g.Traffic.Modes() {
			if gap := loadGapOf(c, g, t); gap != result.NoLoadGap {
				hasAllFactors = false
				addLoadGap(r, gap, g, t)
				continue
			}

			raise := func(highest *result.HostLoad, load, byDefault hostload.Load) *result.HostLoad {
				if highest != nil && load.Factor <= highest.Factor+result.Negligible {
					return highest
				}
				return g.newLoad(r.Name, t, load, byDefault)
			}

			if busy := result.UnderLoad(t); busy != nil {
				if load, ok := g.highestLoad(busy.Before, busy.After); ok {
					r.BusyLoad = raise(r.BusyLoad, load, busyByDefault)
					busyByDefault = load
				}
			}

			load, ok := g.highestLoad(t.Before, t.After)
			if !ok {
				hasAllFactors = false
				if servesRequests(t.After) {
					addLoadGap(r, result.GapFirstHosts, g, t)
				}
				continue
			}
			if was, now := t.Before.Subset, t.After.Subset; was != nil && now != nil && was.Kind != now.Kind {
				hasAllFactors = false // requests start or stop falling back to the hosts of other subsets
			}
			highest = raise(highest, load, byDefault)
			byDefault = load
		}
		if !hasAllFactors && !g.IsLent {
			complete = false
		}
	}

	if highest != nil {
		reason := result.NewReason(result.ReasonLoad, highest.Assignment, r.ChangeOfHost(highest.Address), "").WithFigure(highest.Factor)
		reason.Load = highest
		r.AddReason(reason) // the policy decides whether it stays one
	}
	return complete
}

func servesRequests(r *simulate.Result) bool {
	return slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.Share > 0 })
}

func (g HostGroup) newLoad(name string, t *diff.Traffic, load, byDefault hostload.Load) *result.HostLoad {
	l := &result.HostLoad{
		Cluster: name, Subset: g.Subset, Client: t.Client, LocalityWeighted: t != g.Traffic, Load: load,
		ByDefault: byDefault, Assignment: name, IsRouted: g.isRouted(),
	}
	if l.IsRouted {
		l.Cluster = g.OnlyCluster()
		l.Assignment = g.New.assignmentAt(load.Address, t.After)
	}
	return l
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

// loadGapOf returns the reason why the load factors of a group's traffic do not count.
// The factors within each subset still apply if a route's weights are placeholders. A change of a runtime_fraction is checked,
// but a change of only the subset that such a route selects is not.
func loadGapOf(c *match.Comparison, g HostGroup, t *diff.Traffic) result.LoadGap {
	switch {
	case hostload.UsesDNSNames(t.Before) || hostload.UsesDNSNames(t.After):
		return result.GapDNSNames
	case HasAssumedPods(c, t.Before) || HasAssumedPods(c, t.After):
		return result.GapAssumedPods
	case !g.isRouted():
		return result.NoLoadGap
	case g.OnlyCluster() == "":
		return result.GapOtherCluster
	}
	return cmp.Or(g.Old.gap(t.Before, c.Routing), g.New.gap(t.After, c.Routing))
}

// addLoadGap records the first gap under which any traffic moves.
func addLoadGap(r *result.Result, gap result.LoadGap, g HostGroup, t *diff.Traffic) {
	switch {
	case r.LoadGap != result.NoLoadGap:
	case g.isRouted() && ShareChangingAddress(t) > result.Negligible:
		r.LoadGap = gap
		r.UncheckedClusters = g.New.Clusters()
	case !g.isRouted() && ChangesShares(t):
		r.LoadGap = gap
	}
}

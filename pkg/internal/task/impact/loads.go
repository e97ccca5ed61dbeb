package impact

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/labelindex"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// HostLoad is the highest load factor in a cluster, a subset or an aggregate cluster.
type HostLoad struct {
	Cluster string `json:"cluster"`
	Subset  string `json:"subset,omitempty"` // such as "version=v2"
	Client  string `json:"client"`
	// LocalityWeighted is set if the cluster is not in the input, and the figures assume that it uses locality weights.
	LocalityWeighted bool `json:"locality_weighted,omitempty"`
	hostload.Load

	byDefault  hostload.Load // if LocalityWeighted: the highest load without locality weights
	assignment string        // of the host; its name approves the load
	isRouted   bool          // the shares are those of a route or an aggregate cluster
}

// Sentence describes the load, with enough digits to compare it with a limit.
func (l *HostLoad) Sentence(limit float64) string { return l.sentenceAbout(l.Cluster, limit) }

// message is Sentence for a reason. That of a route is about its cluster, because all routes to it have the same load.
func (l *HostLoad) message(limit float64) string {
	if l.isRouted {
		return l.Sentence(limit)
	}
	return l.sentenceAbout(theSubject, limit)
}

func (l *HostLoad) sentenceAbout(cluster string, limit float64) string {
	where := "in " + subsetOf(cluster, l.Subset) + ", "
	switch {
	case l.Client != diag.Envoy.String():
		return where + l.Describe(limit) + " with gRPC"
	case !l.LocalityWeighted:
		return where + l.Describe(limit)
	case l.byDefault.Exceeds(limit):
		return where + l.byDefault.Describe(limit) + withLocalityWeights + l.Describe(limit)
	}
	return ifLocalityWeighted + where + l.Describe(limit)
}

func subsetOf(cluster, subset string) string {
	if subset == "" {
		return cluster
	}
	return "subset " + subset + " of " + cluster
}

// hostGroup is a whole cluster, one of its subsets or the hosts behind a route, with the traffic of one client.
type hostGroup struct {
	subset  string
	traffic *diff.Traffic
	options *simulate.Options // of the new version
	isLent  bool              // only the old side has its routes, so it counts only for the load factors

	was, now *dispatch // set for a route or an aggregate cluster
}

func (g hostGroup) isRouted() bool { return g.now != nil }

// hostGroups returns the cluster, if requests reach it without metadata, and the subsets that the routes of both sides
// select.
func (c *clusterComparer) hostGroups(r *Result, u *update) ([]hostGroup, error) {
	var groups []hostGroup
	for i := range r.Traffic {
		g := hostGroup{traffic: &r.Traffic[i], options: u.after}
		if len(g.traffic.After.Clusters) > 0 {
			aggregate := []simulate.Target{{Cluster: u.New.ClusterName(), Share: 1}}
			g.was, g.now = &dispatch{c.was, u.was.Deployment, aggregate}, &dispatch{c.now, u.now.Deployment, aggregate}
		}
		groups = append(groups, g)
	}

	subsets, err := c.subsetGroups(u)
	return append(groups, subsets...), err
}

// simulateSubset simulates Envoy's requests with some metadata in both versions. labels, which may be nil, is for
// simulate.Options.OnlySubset.
func (u *update) simulateSubset(p diff.Pair, match map[string]any, labels *labelindex.Cache) (was, now *simulate.Result, _ error) {
	before, after := withMatch(*u.before, match), withMatch(*u.after, match)
	before.OnlySubset, after.OnlySubset = labels, labels
	if u.isApplied {
		before, after = hostload.WithoutValidation(before), hostload.WithoutValidation(after)
	}

	was, oldErr := simulate.FromResource(p.Old, diag.Envoy, before)
	now, err := simulate.FromResource(p.New, diag.Envoy, after)
	return was, now, errors.Join(oldErr, err)
}

func withMatch(o simulate.Options, match map[string]any) *simulate.Options {
	o.MetadataMatch = match
	return &o
}

// addLoads records the highest load factor of the groups, and reports whether factors describe every move within them.
func (c *comparison) addLoads(r *Result, groups []hostGroup) (complete bool) {
	complete = slices.ContainsFunc(groups, func(g hostGroup) bool { return !g.isLent })
	var highest *HostLoad
	for _, g := range groups {
		hasAllFactors := !g.isRouted()             // a move between subsets or members stays a shift
		var byDefault, busyByDefault hostload.Load // that mode comes first
		for _, t := range g.traffic.Modes() {
			if gap := c.loadGapOf(g, t); gap != noLoadGap {
				hasAllFactors = false
				r.addLoadGap(gap, g, t)
				continue
			}

			raise := func(highest *HostLoad, load, byDefault hostload.Load) *HostLoad {
				if highest != nil && load.Factor <= highest.Factor+negligible {
					return highest
				}
				return g.newLoad(r.Name, t, load, byDefault)
			}

			if busy := underLoad(t); busy != nil {
				if load, ok := g.highestLoad(busy.Before, busy.After); ok {
					r.busyLoad = raise(r.busyLoad, load, busyByDefault)
					busyByDefault = load
				}
			}

			load, ok := g.highestLoad(t.Before, t.After)
			if !ok {
				hasAllFactors = false
				continue
			}
			if was, now := t.Before.Subset, t.After.Subset; was != nil && now != nil && was.Kind != now.Kind {
				hasAllFactors = false // requests start or stop falling back to the hosts of other subsets
			}
			highest = raise(highest, load, byDefault)
			byDefault = load
		}
		if !hasAllFactors && !g.isLent {
			complete = false
		}
	}

	if highest != nil {
		reason := newReason(reasonLoad, highest.assignment, r.changeOfHost(highest.Address), "").withFigure(highest.Factor)
		reason.Load = highest
		r.addReason(reason) // the policy decides whether it stays one
	}
	return complete
}

func (g hostGroup) newLoad(name string, t *diff.Traffic, load, byDefault hostload.Load) *HostLoad {
	l := &HostLoad{
		Cluster: name, Subset: g.subset, Client: t.Client, LocalityWeighted: t != g.traffic, Load: load,
		byDefault: byDefault, assignment: name, isRouted: g.isRouted(),
	}
	if l.isRouted {
		l.Cluster = g.onlyCluster()
		l.assignment = g.now.assignmentAt(load.Address, t.After)
	}
	return l
}

func (g hostGroup) highestLoad(before, after *simulate.Result) (load hostload.Load, ok bool) {
	if g.isRouted() {
		return hostload.HighestAcross(before, after)
	}
	return hostload.Highest(before, after)
}

func (c *comparison) hasAssumedPods(r *simulate.Result) bool {
	return c.meshes.Translated() && slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool {
		address, err := netip.ParseAddrPort(e.Address)
		return err == nil && istio.IsAssumedAddress(address.Addr())
	})
}

// changeOfHost returns the change of a host, or else the first change whose effect is computed.
func (r *Result) changeOfHost(address string) diff.Change {
	if i := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Address == address }); i >= 0 {
		return r.Changes[i]
	}
	return r.firstComputedChange()
}

// judgeLoad applies a policy to the reason for the highest load of a result, if it has one.
func (r *Result) judgeLoad(reasons []Reason, p Policy) (highest *HostLoad, judged []Reason) {
	i := slices.IndexFunc(reasons, func(reason Reason) bool { return reason.Kind == reasonLoad })
	if i < 0 {
		return nil, reasons
	}
	load := reasons[i]
	reasons = slices.Delete(reasons, i, i+1)
	if p.MaxLoad == nil && load.isRoutedLoad() { // only a limit applies to routes and aggregate clusters
		return nil, reasons
	}

	limit := *cmp.Or(p.MaxLoad, new(hostload.DefaultLimit))
	if !load.Load.Exceeds(limit) {
		return load.Load, r.withBusyLoad(reasons, p.MaxLoad)
	}
	load.Message = load.Load.message(limit) + r.whenSettled()
	shift := slices.IndexFunc(reasons, func(reason Reason) bool { return reason.Kind == reasonShift })
	switch {
	case p.MaxLoad != nil && load.Load.Subset != "" && shift < 0 && r.routeFailsLike(load, limit):
		return load.Load, reasons // the route's reason has the same approval, and there is no shift for that to cover
	case p.MaxLoad != nil:
		load.Message += fmt.Sprintf("; the limit is %g", limit)
		load.edit = newEdit(editShares, r, "")
		if shift >= 0 && !load.isRoutedLoad() { // the name of an assignment must not approve the shift of a route
			reasons[shift].edit = load.edit
		}
	case shift >= 0: // a released approval of the shift must remain enough
		reasons[shift].Message += "; " + load.Load.Describe(limit)
		reasons[shift].Load = load.Load
		return load.Load, reasons
	default:
		load = load.asAdvice("that endpoint can serve it")
	}
	return load.Load, append(reasons, load)
}

// reviewUnmarked reports the hosts that lose the mark UNHEALTHY. The mark is often lost by accident, and its loss lowers the
// load of all other hosts.
func (r *Result) reviewUnmarked(p diff.Pair) {
	var addresses []string
	var first diff.Change
	for _, change := range r.Changes {
		if change.Kind != diff.Health {
			continue
		}
		was, now := hostload.HostAt(p.Old, change.OldPath).GetHealthStatus(), hostload.HostAt(p.New, change.NewPath).GetHealthStatus()
		if was == corev3.HealthStatus_DRAINING || !hostload.IsDown(was.String()) || hostload.IsDown(now.String()) {
			continue
		}
		if len(addresses) == 0 {
			first = change
		}
		addresses = append(addresses, change.Address)
	}
	if len(addresses) > 0 {
		message := fmt.Sprintf("%s no longer marks %s as unhealthy", theSubject, phrase.List(addresses, phrase.Few))
		r.advise(reasonUnmarked, first, message, "each of these hosts has recovered")
	}
}

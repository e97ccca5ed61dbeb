package route

import (
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Subset is the requests of a route that reach a cluster with the same metadata.
type Subset struct {
	Match map[string]any // under envoy.lb; empty if the route gives none
	Share float64        // of the route's requests to the cluster
}

// SubsetName returns a name such as "version=v2". It is empty for requests without metadata.
func SubsetName(match map[string]any) string { return strings.Join(redact.Pairs(match), ",") }

// Selections are those of all routes to a cluster.
type Selections struct {
	Routes []Selection // that send it requests
	// Matches has the metadata of every route, even with a weight of 0.
	Matches []map[string]any
	// IsComplete is set if no request can have other metadata, through a filter or a route that the input lacks.
	IsComplete bool

	cluster string
	entries map[string]bool // the names under which routes reach the cluster: its own, and those of aggregate clusters
	users   []*deployment.Deployment
	routing deployment.Routing
	runtime map[string]*structpb.Value
}

// SelectedSubsets finds the subsets of a cluster that Envoy's routes select. It reads only the routes to that cluster, so it
// can be called for every cluster of a large deployment. d may be nil.
func SelectedSubsets(d *deployment.Deployment, cluster string, o *simulate.Options) Selections {
	if d == nil {
		return Selections{}
	}
	return selectedBy(d.RoutingTo(cluster), cluster, o)
}

// SelectedIn is SelectedSubsets for the cluster of an assignment, which may be one of several. d may be nil.
func SelectedIn(d *deployment.Deployment, r *eds.Resource, o *simulate.Options) Selections {
	if d == nil || r.Cluster == nil {
		return Selections{}
	}
	return selectedBy(d.RoutingOf(r), r.ClusterName(), o)
}

func selectedBy(routing deployment.Routing, cluster string, o *simulate.Options) Selections {
	users, senders := routing.Users, sendersOf(routing, cluster)

	all := Selections{
		Matches: grouping.Map(senders, matchOf),
		cluster: cluster,
		entries: grouping.Set(senders, func(s deployment.Sender) string { return s.Cluster }),
		users:   users,
		routing: routing,
		runtime: Runtime(users[0].Bootstrap, o),
	}
	all.Routes = all.selectionsOf(senders, ownRequests)

	mayLackRoutes := slices.ContainsFunc(users, (*deployment.Deployment).MayLackSenders)
	all.IsComplete = !mayLackRoutes && !slices.ContainsFunc(all.Routes, Selection.FilterMayChooseSubset)
	return all
}

// selectionsOf returns a selection for each route that has a sender with a weight.
func (all Selections) selectionsOf(senders []deployment.Sender, kind selectionKind) (selections []Selection) {
	type origin struct {
		chain *deployment.Chain
		route *routev3.Route
	}
	targetOf := func(s deployment.Sender) simulate.Target {
		return simulate.Target{Cluster: s.Cluster, MetadataMatch: matchOf(s), Share: float64(weightOf(s, all.runtime))}
	}

	for _, ofRoute := range grouping.By(senders, func(s deployment.Sender) origin { return origin{s.Chain, s.Route} }) {
		selections = append(selections, all.selectionOf(flowOf(ofRoute[0]), kind, grouping.Map(ofRoute, targetOf)))
	}
	return slices.DeleteFunc(selections, Selection.isIdle)
}

// selectionOf returns the selection for the targets of a flow. Their shares may have any sum.
func (all Selections) selectionOf(flow *Flow, kind selectionKind, targets []simulate.Target) Selection {
	s := newSelection(flow, kind, grouping.Map(targets, subsetOf))
	isAggregate := func(t simulate.Target) bool { return t.Cluster != all.cluster && t.Share > 0 }
	if kind == mirrored || !slices.ContainsFunc(targets, isAggregate) {
		return s
	}

	total := 0.0
	for _, t := range targets {
		total += t.Share
	}
	s.Entries = grouping.Map(targets, func(t simulate.Target) simulate.Target {
		return simulate.Target{Cluster: t.Cluster, MetadataMatch: t.MetadataMatch, Share: t.Share / total}
	})
	return s
}

// sendersOf leaves out a route configuration on its own if a listener in another file uses it.
func sendersOf(routing deployment.Routing, cluster string) (senders []deployment.Sender) {
	hasListener := map[*routev3.Route]bool{}
	for _, d := range routing.Users {
		for _, s := range routing.SendersIn(d, cluster) {
			senders = append(senders, s)
			hasListener[s.Route] = hasListener[s.Route] || s.Chain.Listener != nil
		}
	}
	return slices.DeleteFunc(senders, func(s deployment.Sender) bool { return s.Chain.Listener == nil && hasListener[s.Route] })
}

// AlwaysSelect reports whether all routes to the cluster are known, and each of them selects a subset.
func (all Selections) AlwaysSelect() bool {
	return all.IsComplete && len(all.Routes) > 0 && !slices.ContainsFunc(all.Routes, lacksMatch)
}

// AreKnown reports whether the input says how requests reach the cluster: it has a route or mirror to it, or all routes of its proxy.
func (all Selections) AreKnown() bool {
	isMirrored := func(d *deployment.Deployment) bool { return len(d.Mirrors(all.cluster)) > 0 }
	return len(all.Matches) > 0 || slices.ContainsFunc(all.users, isMirrored) || all.HasAllRoutes()
}

// HasAllRoutes reports whether the input has routes, and lacks none that could lead to the cluster.
func (all Selections) HasAllRoutes() bool {
	hasRoutes := slices.ContainsFunc(all.users, (*deployment.Deployment).HasAllSenders)
	return hasRoutes && !slices.ContainsFunc(all.users, (*deployment.Deployment).HasUnknownRoutes)
}

// HasUnreadProxy reports whether several proxies use the cluster's hosts, and the routes of one of them are unknown.
func (all Selections) HasUnreadProxy() bool {
	proxies := slices.DeleteFunc(slices.Clone(all.users), func(d *deployment.Deployment) bool { return d.Bootstrap == nil })
	return len(proxies) > 1 && slices.ContainsFunc(proxies, func(d *deployment.Deployment) bool { return d.LacksRoutesTo(all.cluster) })
}

// Clusters returns those of the cluster's proxy, including the ones that the input was not narrowed to.
func (all Selections) Clusters() simulate.ClusterSet { return all.users[0] }

// IsIdle reports whether the routes are known, and none of them gives the cluster a request or a copy.
func (all Selections) IsIdle() bool {
	getsRequests := func(s Selection) bool { return !all.withFractions(s).isIdle() }
	return all.AreKnown() && !slices.ContainsFunc(all.Routes, getsRequests) && len(all.allMirrors()) == 0
}

// FilterChoosesAll reports whether every request to the cluster passes a filter that can set its subset.
func (all Selections) FilterChoosesAll() bool {
	isUnfiltered := func(s Selection) bool { return !s.FilterMayChooseSubset() }
	return len(all.Routes) > 0 && !slices.ContainsFunc(all.Routes, isUnfiltered)
}

// Equal reports whether the routes of two proxies divide their requests alike.
func (all Selections) Equal(other Selections) bool {
	divisions := func(s Selections) []Selection {
		return slices.Concat(s.Routes, grouping.Map(s.Routes, s.withFractions), s.mirrors())
	}
	return all.IsComplete == other.IsComplete && slices.EqualFunc(divisions(all), divisions(other), Selection.dividesLike)
}

// withFractions returns how the cluster gets all requests that meet the conditions of a route, whichever route a
// runtime_fraction gives them to.
func (all Selections) withFractions(s Selection) Selection {
	if !s.meetsFraction() {
		return s
	}

	// The result of a cluster leaves out what filters do to its requests.
	withoutFilters := &deployment.Chain{Parts: s.chain.Parts, Config: s.chain.Config}
	flow, _ := flowOf(deployment.Sender{Chain: withoutFilters, Host: s.host, Route: s.route(), Index: s.index}).widen()
	split := flow.Split(diag.Envoy, all.runtime, &simulate.Options{})

	targets := slices.DeleteFunc(split.Targets, func(t simulate.Target) bool { return !all.entries[t.Cluster] })
	wide := all.selectionOf(s.Flow, withFraction, targets)
	if wide.dividesLike(s) {
		return s
	}
	wide.notes = slices.DeleteFunc(split.Notes, func(n diag.Note) bool { return n.Needs != diag.NeedsRuntime && n.Code != "shared-number" })
	return wide
}

// mirrors returns the selections of the routes that copy requests to the cluster, unless a filter may set their metadata.
func (all Selections) mirrors() []Selection {
	return slices.DeleteFunc(all.allMirrors(), Selection.FilterMayChooseSubset)
}

func (all Selections) allMirrors() []Selection {
	var senders []deployment.Sender
	for _, d := range all.users {
		for _, mirror := range d.Mirrors(all.cluster) {
			fraction := mirror.Policy.GetRuntimeFraction()
			if all.routing.Has(mirror.Chain) && (fraction == nil || readFraction(fraction, all.runtime).value() > 0) {
				senders = append(senders, mirror.Sender)
			}
		}
	}
	return all.selectionsOf(senders, mirrored)
}

func flowOf(s deployment.Sender) *Flow {
	c := &chain{Chain: s.Chain}
	if s.Route == nil {
		return &Flow{Name: c.Name, chain: c}
	}
	return c.routeFlow(s.Host, s.Index)
}

func matchOf(s deployment.Sender) map[string]any {
	if s.Route == nil {
		return SubsetCriteria(s.Chain.TCP.GetMetadataMatch(), s.WeightedTCP.GetMetadataMatch())
	}
	return SubsetCriteria(s.Route.GetRoute().GetMetadataMatch(), s.Weighted.GetMetadataMatch())
}

func weightOf(s deployment.Sender, runtime map[string]*structpb.Value) uint64 {
	switch {
	case s.Weighted != nil:
		weight, _ := RuntimeWeight(s.Route.GetRoute().GetWeightedClusters(), s.Weighted, runtime)
		return weight
	case s.WeightedTCP != nil:
		return uint64(s.WeightedTCP.GetWeight())
	}
	return 1
}

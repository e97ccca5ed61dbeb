package routes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// chainComparison collects the differences between two versions of a filter chain.
type chainComparison struct {
	*Comparer
	proxies match.ProxyPair
	// affected holds the unchanged routes whose traffic changes with their clusters, by destination.
	affected map[string]*affectedRoutes
	// simulationsUsed counts how often traffic was simulated, or was found in affected.
	simulationsUsed int
}

// compareChains compares the filters and the routes of a chain. One of its versions may be nil.
func (c *Comparer) compareChains(p match.ProxyPair, was, now *chain, selectedByName bool) error {
	cc := &chainComparison{Comparer: c, proxies: p, affected: map[string]*affectedRoutes{}}
	if was == nil || now == nil {
		return cc.compare(was.node(), now.node())
	}
	r := now.node().newResult(was.at.File, now.at.File)
	if was.filters != nil && now.filters != nil {
		skip := []string{"HttpConnectionManager.route_config"}
		if was.loadsRoutes() && now.hasInlineRoutes() || was.hasInlineRoutes() && now.loadsRoutes() {
			skip = append(skip, "HttpConnectionManager.rds")
		}
		found := c.differences(p, was.filters, now.filters, protodiff.Options{Skip: skip})
		if was.tcp != nil && now.tcp != nil { // it is compared as a route
			found = slices.DeleteFunc(found, func(d protodiff.Difference) bool {
				return slices.ContainsFunc(d.Fields, func(f protoreflect.FieldDescriptor) bool { return f.Parent().Name() == "TcpProxy" })
			})
		}
		r.Changes = c.changesOf(result.KindListener, found, was.at, now.at)
		checkSilenced(r, was, now)
	}
	if !selectedByName {
		ignoreName(r)
	}
	c.Add(r)
	if !was.Known || !now.Known {
		return nil
	}
	if was.First != nil && now.First != nil {
		return cc.compareSharedRoutes(was, now)
	}
	return cc.compare(was.node(), now.node())
}

// compareVersions fills in the result for a node that both sides have. order is the change in the order of its routes, if any.
func (c *chainComparison) compareVersions(r *result.Result, was, now node, order []diff.Change) error {
	r.Settings = settingKinds(was.Settings, now.Settings)
	described := append(c.changes(was.Settings, now.Settings), order...)
	settings := c.settingChanges(was, now)
	if len(described)+len(settings) == 0 {
		settings = c.hiddenDestinationChanges(was, now)
	}

	for i, change := range described {
		change.Effect = diff.NotComputed
		if slices.Contains([]string{"domains", "order", route.MatchSetting}, change.Field) {
			change.Effect = c.reroutedEffect()
		}
		at := now.at
		if change.Field == "domains" {
			at = at.Field("domains")
		} else if kind := r.Settings[change.Field]; kind == route.ClusterTarget || kind == route.SubsetTarget {
			at = at.Field("route")
		}
		described[i] = c.Located(change, was.at, at)
	}

	r.Changes = described
	if now.Flow != nil {
		if err := c.addTraffic(r, was, now); err != nil {
			return err
		}
	}

	r.Changes = append(r.Changes, settings...)
	checkAnswer(r, was, now)
	c.checkRouteAffinity(r, was, now)
	ignoreName(r) // RDS asks for a name, but the listener then changes too
	return c.checkAborts(r, was, now)
}

// hiddenDestinationChanges finds the changes to the clusters of a route or TCP proxy that its shares do not show: their order, or
// any change if a filter may answer first or choose another cluster.
func (c *chainComparison) hiddenDestinationChanges(was, now node) (changes []diff.Change) {
	before, after := proto.Message(was.route().GetRoute()), proto.Message(now.route().GetRoute())
	oldPlace, newPlace := was.at.Field("route"), now.at.Field("route")
	_, wasTCP := was.Message.(*tcpv3.TcpProxy)
	if _, isTCP := now.Message.(*tcpv3.TcpProxy); isTCP && wasTCP && now.Flow.FilterMayChooseCluster() {
		before, after, oldPlace, newPlace = was.Message, now.Message, was.at, now.at
	}

	for _, d := range c.differences(c.proxies, before, after, protodiff.Options{}) {
		isRenamed := d.Name() == "cluster" && d.Old != "" && d.New != ""
		if (isRenamed || d.Through("weighted_clusters", "metadata_match")) && measure.EffectOf(&d) != diff.NoEffect {
			change := measure.ChangeOf(c.Comparison, diff.Route, &d, oldPlace, newPlace)
			change.Field = string(d.Fields[0].Name())
			changes = append(changes, change)
		}
	}
	return changes
}

// reroutedEffect is the effect of a change to the requests that a node takes. In the full comparison, reroute and
// checkDomains find where they go.
func (c *Comparer) reroutedEffect() diff.Effect {
	if c.AssignmentsOnly {
		return diff.NotComputed
	}
	return diff.Computed
}

// compare adds the differences of two nodes and of their children. One of them may be missing.
//
// Chains that share their routes skip a virtual host for which the first added nothing. A check that depends on more of the
// listener than its HTTP filters, or that changes an earlier result, must therefore count in activity.
func (c *chainComparison) compare(was, now node) error {
	if !c.concerns(was, now) || c.LeavesWithService(cmp.Or(now.virtualHost(), was.virtualHost()).GetName()) {
		return nil
	}
	if now.Node != nil && now.Flow != nil && c.ComparesAll() {
		c.ComparedFlows[now.Flow.ID()] = true
	}

	before, after := was.children(), now.children()
	pairs := pairNodes(before, after)
	if err := c.compareOwn(was, now, pairs, reordered(before, pairs)); err != nil {
		return err
	}

	for _, p := range pairs {
		if err := c.compare(*cmp.Or(p.Old, &node{}), *cmp.Or(p.New, &node{})); err != nil {
			return err
		}
	}

	_, isHost := now.Message.(*routev3.VirtualHost)
	if !isHost || was.Node == nil || c.AssignmentsOnly || proto.Equal(was.Message, now.Message) {
		return nil
	}
	if err := c.reroute(before, after, pairs); err != nil {
		return err
	}
	return c.failHiddenRoutes(before, after, pairs)
}

// compareOwn adds the differences of two nodes, apart from those within their children.
func (c *chainComparison) compareOwn(was, now node, children []nodePair, order []diff.Change) error {
	either := now
	if now.Node == nil {
		either = was
	}
	if c.LeavesWithService(either.Path) {
		return nil
	}

	r := either.newResult(was.at.File, now.at.File)
	rerouted := c.reroutedEffect()

	switch {
	case was.Node != nil && now.Node != nil:
		if err := c.compareVersions(r, was, now, order); err != nil {
			return fmt.Errorf("%s: %w", r.Name, err)
		}
	case either.Flow == nil:
		for _, change := range c.changes(cmp.Or(was.Node, &route.Node{}).Settings, cmp.Or(now.Node, &route.Node{}).Settings) {
			change.Effect = rerouted
			r.Changes = append(r.Changes, c.Located(change, was.at, now.at))
		}
	case was.Node == nil:
		r.Changes = []diff.Change{c.Located(diff.Change{Kind: diff.RouteAdded, New: now.Selector, Effect: rerouted}, was.at, now.at)}
		r.Changes[0].Summary = now.asNewRoute() + now.otherSettings()
		r.DisplayName = now.parent
		c.reviewUnknownClusters(r, now)
		c.addedTargets = append(c.addedTargets, c.newTargetsOf(&now, c.proxies, r)...)
	default:
		r.Changes = []diff.Change{c.Located(diff.Change{Kind: diff.RouteRemoved, Old: was.Selector, Effect: rerouted}, was.at, now.at)}
		r.Changes[0].Summary = "route " + was.requests() + " to " + actionOf(&was) + " removed"
		r.DisplayName = was.parent
	}

	_, isHost := either.Message.(*routev3.VirtualHost)
	both := was.Node != nil && now.Node != nil && !c.AssignmentsOnly
	if both && either.Flow == nil && !isHost {
		if err := c.checkDomains(r, was, now, children); err != nil {
			return err
		}
	}
	c.Add(r)
	return nil
}

// reviewUnknownClusters reports the clusters of a new route that do not exist. The route may take no existing traffic, but
// it will not work.
func (c *chainComparison) reviewUnknownClusters(r *result.Result, added node) {
	p := c.proxies.New
	if !p.Complete() {
		return
	}
	for _, t := range added.Flow.Split(diag.Envoy, p.Runtime, p.Options).Targets {
		if t.Cluster != "" && p.Lacks(t.Cluster) {
			problem := fmt.Sprintf(": the new route sends requests to the unknown cluster %q", t.Cluster)
			c.Notef("cluster-missing", "%s%s", r.Name, problem)
			if !slices.Contains(c.Old.OutsideClusters, t.Cluster) { // routes that lead there already show that it exists
				reason := result.NewReason(result.ReasonUnknownCluster, r.Name, r.Changes[0], result.TheSubject+problem)
				r.AddReason(reason.ForReview("its name is right").CausedBy(r.Edit))
			}
		}
	}
}

// settingChanges describes the differences in two nodes' settings. A route's timeout neither lowers nor lifts a limit of gRPC,
// which ignores it.
func (c *chainComparison) settingChanges(was, now node) []diff.Change {
	settings := c.changesOf(diff.Route, c.settingDifferences(was, now), was.at, now.at)
	for i, change := range settings {
		isIgnored := change.Field == "route.timeout" && !match.IncludesEnvoy(match.ClientsOfProxies(c.proxies))
		switch {
		case isIgnored && change.Limit == diff.Lowered:
			settings[i].Limit = ""
		case isIgnored && change.Limit == diff.Lifted:
			settings[i].Limit = diff.Raised
		}
	}
	return settings
}

// settingDifferences compares what two nodes do to a request, apart from selecting it and choosing its cluster.
func (c *chainComparison) settingDifferences(was, now node) []protodiff.Difference {
	areSameType := was.Message != nil && now.Message != nil && proto.MessageName(was.Message) == proto.MessageName(now.Message)
	if !areSameType || proto.Equal(was.Message, now.Message) {
		return nil
	}

	o := protodiff.Options{Skip: []string{"RouteConfiguration.virtual_hosts", "VirtualHost.domains", "VirtualHost.routes", "Route.match"}}
	if was.corsFilter == now.corsFilter {
		o.CORSFilter = now.corsFilter
	}
	found := c.differences(c.proxies, withoutDestination(was.Message), withoutDestination(now.Message), o)

	// If only one version forwards requests, the action of the other is a difference, and one is enough.
	return slices.DeleteFunc(found, func(d protodiff.Difference) bool {
		return d.Name() == "route" && slices.ContainsFunc(found, func(other protodiff.Difference) bool {
			return other.Through("direct_response", "redirect")
		})
	})
}

// withoutDestination returns a route or TCP proxy without the fields whose effect the shares show. A weighted cluster
// stays if it has other settings.
func withoutDestination(m proto.Message) proto.Message {
	switch m := m.(type) {
	case *tcpv3.TcpProxy:
		m = proto.CloneOf(m)
		m.ClusterSpecifier, m.MetadataMatch = nil, nil
		return m
	case *routev3.Route:
		m = proto.CloneOf(m)
		action := m.GetRoute()
		if action == nil {
			return m
		}

		action.MetadataMatch = nil
		if weighted := action.GetWeightedClusters(); weighted != nil {
			weighted.TotalWeight = nil //nolint:staticcheck // Envoy ignores it
			for _, c := range weighted.Clusters {
				c.Weight, c.MetadataMatch = nil, nil
			}
			weighted.Clusters = slices.DeleteFunc(weighted.Clusters, func(c *routev3.WeightedCluster_ClusterWeight) bool {
				return proto.Equal(c, &routev3.WeightedCluster_ClusterWeight{Name: c.GetName()})
			})
		}

		hadOnlyWeights := action.GetWeightedClusters() != nil && proto.Size(action.GetWeightedClusters()) == 0
		if action.GetCluster() != "" || hadOnlyWeights {
			action.ClusterSpecifier = nil
		}
		return m
	}
	return m
}

// settingKinds returns the kind of each setting that either version has.
func settingKinds(was, now route.Settings) map[string]route.SettingKind {
	kinds := map[string]route.SettingKind{}
	for _, settings := range []route.Settings{was, now} {
		for name, setting := range settings {
			kinds[name] = setting.Kind
		}
	}
	return kinds
}

// changes lists the settings that differ.
func (c *Comparer) changes(was, now route.Settings) (changes []diff.Change) {
	for _, field := range slices.Sorted(maps.Keys(settingKinds(was, now))) {
		if was[field] == now[field] {
			continue
		}
		change := diff.Change{Kind: diff.Route, Field: field}
		if was[field].Text != now[field].Text {
			change.Old, change.New = protodiff.Excerpts(was[field].Text, now[field].Text)
		}
		if c.AssignmentsOnly && field == "domains" && c.Caller.IsRoutineDomain(change.Old) { // checkDomains does not run then
			continue
		}
		changes = append(changes, change)
	}
	return changes
}

// checkRouteAffinity fails the gate if a route stops giving a hash to a cluster that balanced by it.
func (c *chainComparison) checkRouteAffinity(r *result.Result, was, now node) {
	i := slices.IndexFunc(r.Changes, func(change diff.Change) bool { return change.Field == "hash_policy" })
	if i < 0 || was.Flow == nil || now.Flow == nil {
		return
	}

	before, after := c.proxies.Old, c.proxies.New
	oldTargets := was.Flow.Split(diag.Envoy, before.Runtime, before.Options).Targets
	hadAffinity := slices.ContainsFunc(oldTargets, func(t simulate.Target) bool {
		return !t.RandomHash && measure.UsesHashes(side.ClusterOf(before.Assignment(t.Cluster)))
	})

	for _, t := range now.Flow.Split(diag.Envoy, after.Runtime, after.Options).Targets {
		if hadAffinity && t.RandomHash && !measure.HashesItself(side.ClusterOf(after.Assignment(t.Cluster))) {
			r.AddReason(measure.AffinityReason(r, &r.Changes[i], after.Deployment, t.Cluster))
			return
		}
	}
}

// ignoreName records that a new name of the subject has no effect.
func ignoreName(r *result.Result) {
	for i := range r.Changes {
		if r.Changes[i].Field == "name" {
			r.Changes[i].Effect = diff.NoEffect
		}
	}
}

// changesOf describes the differences between two listeners or routes that are in the scope of the comparison.
func (c *Comparer) changesOf(kind diff.Kind, found []protodiff.Difference, was, now side.Place) (changes []diff.Change) {
	for _, d := range found {
		selecting := slices.IndexFunc(d.Fields, fieldclass.Selects)
		if c.AssignmentsOnly && selecting < 0 {
			continue
		}
		change := measure.ChangeOf(c.Comparison, kind, &d, was, now)
		if selecting >= 0 && !d.Through("filter_chain_match", "filter_chain_matcher") { // it is a setting of the routing
			change.Kind = diff.Route
			change.Field = string(d.Fields[selecting].Name())
		}
		changes = append(changes, change)
	}
	return changes
}

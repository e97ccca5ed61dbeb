package impact

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
)

// node is a filter chain, virtual host, route or TCP proxy with its place. Its Node is nil on the side that lacks it.
type node struct {
	*route.Node
	Message proto.Message // for a filter chain, its route configuration if it has one
	at      place
	alias   string           // its path, with as few indexes as possible
	label   string           // its path for people, which shows the match of a route without a name
	parent  string           // the label of the node that contains it
	tcp     *tcpv3.TcpProxy  // of a filter chain
	outline *route.Outline   // of a filter chain with routes
	later   []*routev3.Route // for a route, those after it
	// corsFilter is the key of typed_per_filter_config that does the same as the field cors here, or "".
	corsFilter string
	// inheritsRetries is set for a route whose virtual host has a retry policy, which applies unless the route has its own.
	inheritsRetries bool
}

func (ch *chain) node() node {
	switch {
	case ch == nil:
		return node{}
	case ch.config == nil:
		return node{Node: &ch.Node, at: ch.routes, alias: ch.alias, label: ch.alias, tcp: ch.tcp}
	}
	return node{Node: &ch.Node, Message: ch.config, outline: ch.Outline, at: ch.routes, alias: ch.alias, label: ch.alias, corsFilter: ch.corsFilter}
}

// route returns the message of a route, and nil for any other node.
func (n node) route() *routev3.Route {
	r, _ := n.Message.(*routev3.Route)
	return r
}

// virtualHost returns the message of a virtual host, and nil for any other node.
func (n node) virtualHost() *routev3.VirtualHost {
	host, _ := n.Message.(*routev3.VirtualHost)
	return host
}

// children returns the TCP proxy or the virtual hosts of a chain, or the routes of a virtual host.
func (n node) children() (children []*node) {
	switch m := n.Message.(type) {
	case *routev3.RouteConfiguration:
		for i, host := range m.GetVirtualHosts() {
			child := &node{Node: n.outline.Host(host), Message: host, at: n.at.element("virtual_hosts", i)}
			if !mixesCORS(m, host, n.corsFilter) {
				child.corsFilter = n.corsFilter
			}
			children = append(children, child)
		}
	case *routev3.VirtualHost:
		for i, r := range m.GetRoutes() {
			children = append(children, &node{
				Node: n.Children[i], Message: r, at: n.at.element("routes", i), later: m.GetRoutes()[i+1:],
				corsFilter: n.corsFilter, inheritsRetries: m.GetRetryPolicy() != nil,
			})
		}
	}
	if n.tcp != nil {
		n.at.path = n.at.path[:len(n.at.path)-1] // the filter's typed_config
		children = append(children, &node{Node: n.Children[0], Message: n.tcp, at: n.at})
	}
	n.nameChildren(children)
	return children
}

// nameChildren sets the aliases of the children. A route without a name is known by its path, if that is its only condition.
func (n node) nameChildren(children []*node) {
	const maxLength = 60
	byKey := map[string][]*node{}
	for _, child := range children {
		child.alias = n.alias + strings.TrimPrefix(child.Path, n.Path)
		child.setLabel(n)
		if child.route() == nil || child.Name != "" {
			continue
		}
		if key := route.PathKey(child.route().GetMatch()); key != "" && len(key) <= maxLength {
			byKey[word(key)] = append(byKey[word(key)], child)
		}
	}
	for key, routes := range byKey {
		if len(routes) == 1 {
			routes[0].alias = n.alias + " > " + key
		}
	}
}

// newResult returns an empty result with the name of the node.
func (n node) newResult(oldFile, newFile string) *Result {
	r := newResult(n.Path, oldFile, newFile)
	r.alias = n.alias
	r.label = n.label
	r.inheritsRetries = n.inheritsRetries
	if n.Flow != nil {
		r.edit = newEdit(editDestination, n.Node, "")
	}
	return r
}

// chainComparison collects the differences between two versions of a filter chain.
type chainComparison struct {
	*routeComparer
	proxies proxyPair
	// affected holds the unchanged routes whose traffic changes with their clusters, by destination.
	affected map[string]*affectedRoutes
	// simulationsUsed counts how often traffic was simulated, or was found in affected.
	simulationsUsed int
}

// compareChains compares the filters and the routes of a chain. One of its versions may be nil.
func (c *routeComparer) compareChains(p proxyPair, was, now *chain, selectedByName bool) error {
	cc := &chainComparison{routeComparer: c, proxies: p, affected: map[string]*affectedRoutes{}}
	if was == nil || now == nil {
		return cc.compare(was.node(), now.node())
	}
	r := now.node().newResult(was.at.file, now.at.file)
	if was.filters != nil && now.filters != nil {
		found := c.differences(p, was.filters, now.filters, protodiff.Options{Skip: []string{"HttpConnectionManager.route_config"}})
		if was.tcp != nil && now.tcp != nil { // it is compared as a route
			found = slices.DeleteFunc(found, func(d protodiff.Difference) bool {
				return slices.ContainsFunc(d.Fields, func(f protoreflect.FieldDescriptor) bool { return f.Parent().Name() == "TcpProxy" })
			})
		}
		r.Changes = c.changesOf(kindListener, found, was.at, now.at)
		r.checkSilenced(was, now)
	}
	if !selectedByName {
		r.ignoreName()
	}
	c.add(r)
	if !was.Known || !now.Known {
		return nil
	}
	if was.First != nil && now.First != nil {
		return cc.compareSharedRoutes(was, now)
	}
	return cc.compare(was.node(), now.node())
}

// compareVersions fills in the result for a node that both sides have. order is the change in the order of its routes, if any.
func (c *chainComparison) compareVersions(r *Result, was, now node, order []diff.Change) error {
	r.settings = settingKinds(was.Settings, now.Settings)
	described := append(changes(was.Settings, now.Settings), order...)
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
			at = at.field("domains")
		} else if kind := r.settings[change.Field]; kind == route.ClusterTarget || kind == route.SubsetTarget {
			at = at.field("route")
		}
		described[i] = c.located(change, was.at, at)
	}

	r.Changes = described
	if now.Flow != nil {
		if err := c.addTraffic(r, was, now); err != nil {
			return err
		}
	}

	r.Changes = append(r.Changes, settings...)
	r.checkAnswer(was, now)
	c.checkRouteAffinity(r, was, now)
	r.ignoreName() // RDS asks for a name, but the listener then changes too
	return c.checkAborts(r, was, now)
}

// hiddenDestinationChanges finds the changes to a route's clusters that its shares do not show, such as their order.
func (c *chainComparison) hiddenDestinationChanges(was, now node) (changes []diff.Change) {
	for _, d := range c.differences(c.proxies, was.route().GetRoute(), now.route().GetRoute(), protodiff.Options{}) {
		if d.Through("weighted_clusters", "metadata_match") && effectOf(&d) != diff.NoEffect {
			change := c.changeOf(diff.Route, &d, was.at.field("route"), now.at.field("route"))
			change.Field = string(d.Fields[0].Name())
			changes = append(changes, change)
		}
	}
	return changes
}

// reroutedEffect is the effect of a change to the requests that a node takes. In the full comparison, reroute and
// checkDomains find where they go.
func (c *routeComparer) reroutedEffect() diff.Effect {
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
	if now.Node != nil && now.Flow != nil && !c.AssignmentsOnly {
		c.comparedFlows[now.Flow.ID()] = true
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
	if isHost && was.Node != nil && !c.AssignmentsOnly {
		return c.reroute(before, after, pairs)
	}
	return nil
}

// compareOwn adds the differences of two nodes, apart from those within their children.
func (c *chainComparison) compareOwn(was, now node, children []nodePair, order []diff.Change) error {
	either := now
	if now.Node == nil {
		either = was
	}
	r := either.newResult(was.at.file, now.at.file)
	rerouted := c.reroutedEffect()

	switch {
	case was.Node != nil && now.Node != nil:
		if err := c.compareVersions(r, was, now, order); err != nil {
			return fmt.Errorf("%s: %w", r.Name, err)
		}
	case either.Flow == nil:
		for _, change := range changes(cmp.Or(was.Node, &route.Node{}).Settings, cmp.Or(now.Node, &route.Node{}).Settings) {
			change.Effect = rerouted
			r.Changes = append(r.Changes, c.located(change, was.at, now.at))
		}
	case was.Node == nil:
		r.Changes = []diff.Change{c.located(diff.Change{Kind: diff.RouteAdded, New: now.Selector, Effect: rerouted}, was.at, now.at)}
		r.Changes[0].Summary = now.asNewRoute() + now.otherSettings()
		r.label = now.parent
		c.reviewUnknownClusters(r, now)
		c.addedTargets = append(c.addedTargets, c.newTargetsOf(&now, c.proxies, r)...)
	default:
		r.Changes = []diff.Change{c.located(diff.Change{Kind: diff.RouteRemoved, Old: was.Selector, Effect: rerouted}, was.at, now.at)}
		r.Changes[0].Summary = "route " + was.requests() + " to " + actionOf(&was) + " removed"
		r.label = was.parent
	}

	_, isHost := either.Message.(*routev3.VirtualHost)
	both := was.Node != nil && now.Node != nil && !c.AssignmentsOnly
	if both && either.Flow == nil && !isHost {
		if err := c.checkDomains(r, was, now, children); err != nil {
			return err
		}
	}
	c.add(r)
	return nil
}

// reviewUnknownClusters reports the clusters of a new route that do not exist. The route may take no existing traffic, but
// it will not work.
func (c *chainComparison) reviewUnknownClusters(r *Result, added node) {
	p := c.proxies.New
	if !p.Complete() {
		return
	}
	for _, t := range added.Flow.Split(diag.Envoy, p.runtime, p.options).Targets {
		if t.Cluster != "" && p.Assignment(t.Cluster) == nil {
			problem := fmt.Sprintf(": the new route sends requests to the unknown cluster %q", t.Cluster)
			c.note("cluster-missing", "%s%s", r.Name, problem)
			reason := newReason(reasonUnknown, r.Name, r.Changes[0], theSubject+problem)
			reason.cluster = t.Cluster
			r.addReason(reason.asAdvice("its name is right").causedBy(r.edit))
		}
	}
}

// settingChanges describes the differences in two nodes' settings. A route's timeout lowers no limit of gRPC, which ignores it.
func (c *chainComparison) settingChanges(was, now node) []diff.Change {
	settings := c.changesOf(diff.Route, c.settingDifferences(was, now), was.at, now.at)
	for i, change := range settings {
		lowersTimeout := change.Field == "route.timeout" && change.Limit == diff.Lowered
		if lowersTimeout && !includesEnvoy(clientsOfProxies(c.proxies)) {
			settings[i].Limit = ""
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
		return d.Name() == "route" && slices.ContainsFunc(found, func(other protodiff.Difference) bool { return other.Through("direct_response", "redirect") })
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
func changes(was, now route.Settings) (changes []diff.Change) {
	for _, field := range slices.Sorted(maps.Keys(settingKinds(was, now))) {
		if was[field] == now[field] {
			continue
		}
		change := diff.Change{Kind: diff.Route, Field: field}
		if was[field].Text != now[field].Text {
			change.Old, change.New = protodiff.Excerpts(was[field].Text, now[field].Text)
		}
		changes = append(changes, change)
	}
	return changes
}

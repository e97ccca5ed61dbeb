package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file sorts the served resources into proxies. That decides how reports divide them, and not what is checked against what.
// They join the nearest bootstrap that asks for them, or else the other files of their directory, as long as no name gets a second
// meaning there.

// grouper places the served items.
type grouper struct {
	homes  map[proto.Message]deployment.Home
	claims map[deployment.Group]claims
	// isOneScope makes all items prefer one group to that of their directory.
	isOneScope bool

	routesOf   map[*item][]*item // of each listener
	requesters map[*item][]*item // the reverse
	targets    map[*item]claims
	linksOf    map[*item][][]link // of each listener or routes, by the name of the cluster
}

// claims says what some names mean. Those of hostsKind are the names of clusters as routes use them.
type claims map[identity]string

// unit is the served items of one kind in one file, or in one of its documents.
type unit struct {
	items     []*item
	receivers []*item // the nearest bootstraps that ask for them
	near      nearness
}

// group adds the homes to some links.
func (x *index) group(all pairs, links *deployment.Links) {
	if !slices.ContainsFunc(x.items, func(i *item) bool { return i.isServed() && i.kind != hostsKind }) {
		return
	}

	g := newGrouper(all)
	g.isOneScope = x.isOneScope
	for _, i := range x.openItems() {
		if i.home != nil {
			g.claim(deployment.Group{Bootstrap: i.home.bootstrap}, g.claimsOf(i))
		}
	}

	clusters, listeners := x.unitsOf(clusterKind), x.unitsOf(listenerKind)
	for _, u := range clusters {
		g.place(u.items, u.receivers)
	}

	hasServedListeners := map[*eds.Bootstrap]bool{}
	withListeners := map[string]deployment.Group{} // by directory
	for _, u := range listeners {
		joined := g.place(u.items, u.receivers)
		if _, isKnown := withListeners[u.items[0].at.directory]; !isKnown {
			withListeners[u.items[0].at.directory] = joined
		}
		for _, proxy := range u.receivers {
			hasServedListeners[proxy.bootstrap] = true
		}
	}
	for _, l := range all.links {
		if l.routes.kind == listenerKind && l.routes.home == nil && l.cluster.home != nil {
			hasServedListeners[l.cluster.home.bootstrap] = true
		}
	}

	routes := grouping.Where(ofKind(x.items, routesKind), func(r *item) bool { return r.home == nil })
	slices.SortStableFunc(routes, func(a, b *item) int {
		return cmp.Or(cmp.Compare(len(g.requesters[b]), len(g.requesters[a])), comparePreference(a, b))
	})
	for _, r := range routes {
		g.placeRoutes(r, withListeners)
	}

	links.HasRival = tiedReceivers(slices.Concat(clusters, listeners))
	links.Suppliers = g.findSuppliers(clusters, grouping.Where(ofKind(x.items, listenerKind, routesKind), (*item).isServed))
	links.Homes, links.HasServedListeners, links.HomesOfEmpty = g.homes, hasServedListeners, map[string]deployment.Group{}
	for _, file := range x.empty {
		at := x.positionOf(file)
		links.HomesOfEmpty[file] = cmp.Or(withListeners[at.directory], g.defaultGroup(at))
	}
}

func newGrouper(all pairs) *grouper {
	g := &grouper{
		homes: map[proto.Message]deployment.Home{}, claims: map[deployment.Group]claims{},
		routesOf: map[*item][]*item{}, requesters: map[*item][]*item{}, targets: map[*item]claims{},
		linksOf: map[*item][][]link{},
	}
	for _, r := range all.preferredRequests() {
		if !slices.ContainsFunc(g.routesOf[r.listener], func(other *item) bool { return other.name == r.routes.name }) {
			g.routesOf[r.listener] = append(g.routesOf[r.listener], r.routes)
			g.requesters[r.routes] = append(g.requesters[r.routes], r.listener)
		}
	}

	for _, links := range grouping.By(all.links, func(l link) want { return wantOf(l.routes, l.cluster) }) {
		routes := links[0].routes
		g.linksOf[routes] = append(g.linksOf[routes], links)
		if g.targets[routes] == nil {
			g.targets[routes] = claims{}
		}
		ends := slices.Sorted(slices.Values(grouping.Map(links, func(l link) int { return l.end().order })))
		g.targets[routes][identity{hostsKind, links[0].cluster.name}] = fmt.Sprint(slices.Compact(ends))
	}
	return g
}

// unitsOf returns the served items of a kind. Those that are nearest to their bootstrap come first.
func (x *index) unitsOf(k kind) []unit {
	// A gRPC client asks for clusters too, so they are no Envoy's if its listener is nearer.
	askers := newFinder(grouping.Where(x.items, func(i *item) bool {
		return k == clusterKind && (i.asksClusters || i.isAPIListener) || k == listenerKind && i.asksListeners
	}))

	served := grouping.Where(ofKind(x.items, k), (*item).isServed)
	units := grouping.Map(grouping.By(served, func(i *item) string { return i.at.areas[len(i.at.areas)-1] }), func(items []*item) unit {
		first := items[0]
		near, found := askers.nearest(first, func(asker *item) bool { return canPair(asker, first) && mayShareEnvironment(asker, first) })
		found = grouping.Where(found, func(asker *item) bool { return asker.kind == proxyKind && !first.isAPIListener })
		slices.SortStableFunc(found, comparePreference)
		return unit{items, found, near}
	})
	slices.SortStableFunc(units, func(a, b unit) int { return cmp.Or(b.near.compare(a.near), comparePreference(a.items[0], b.items[0])) })
	return units
}

// tiedReceivers returns the bootstraps that are no nearer to some unit than one with other static clusters is.
func tiedReceivers(units []unit) map[*eds.Bootstrap]bool {
	isTied := map[*eds.Bootstrap]bool{}
	for _, u := range units {
		differ := len(u.receivers) > 1 && len(grouping.Set(u.receivers, staticNames)) > 1
		for _, proxy := range u.receivers {
			isTied[proxy.bootstrap] = isTied[proxy.bootstrap] || differ
		}
	}
	return isTied
}

// staticNames is equal for the proxies whose static clusters have the same names.
func staticNames(proxy *item) string {
	names := grouping.Map(proxy.bootstrap.Clusters, func(c *eds.Cluster) string { return c.Message.GetName() })
	slices.Sort(names)
	return strings.Join(names, "\x00")
}

// mayShareEnvironment is false for two items that are listed only in different environments.
func mayShareEnvironment(a, b *item) bool {
	environments := grouping.Set(b.root.Listings, func(l Listing) string { return l.Environment })
	isShared := func(l Listing) bool { return environments[l.Environment] }
	return len(a.root.Listings) == 0 || len(environments) == 0 || slices.ContainsFunc(a.root.Listings, isShared)
}

// place puts some items into the first group that has room for them all.
func (g *grouper) place(items, receivers []*item, preferred ...deployment.Group) deployment.Group {
	var home deployment.Home
	if len(receivers) > 0 {
		home.Receiver = receivers[0].bootstrap
		preferred = append(preferred, deployment.Group{Bootstrap: home.Receiver})
	}

	wanted := claims{}
	for _, i := range items {
		maps.Copy(wanted, g.claimsOf(i))
	}

	at := items[0].at
	home.Group = deployment.Group{Key: at.areas[len(at.areas)-1]}
	options := append(preferred, g.defaultGroup(at), directoryGroup(at))
	if i := slices.IndexFunc(options, func(option deployment.Group) bool { return g.hasRoom(option, wanted) }); i >= 0 {
		home.Group = options[i]
	}

	g.claim(home.Group, wanted)
	for _, i := range items {
		g.homes[i.message] = home
	}
	return home.Group
}

// defaultGroup is the first choice of an item that nothing asks for.
func (g *grouper) defaultGroup(at *position) deployment.Group {
	if g.isOneScope {
		return deployment.Group{Key: "\x00" + at.namespace}
	}
	return directoryGroup(at)
}

func directoryGroup(at *position) deployment.Group {
	return deployment.Group{Key: at.directory + "/\x00" + at.namespace}
}

// placeRoutes prefers the only proxy that requests some routes, unless they would lose a cluster there, and then the one with the
// listeners of their directory.
func (g *grouper) placeRoutes(routes *item, withListeners map[string]deployment.Group) {
	preferred := grouping.Distinct(grouping.Map(g.requesters[routes], g.groupOf))
	if len(preferred) != 1 || g.wouldLoseCluster(routes, g.requesters[routes][0].home) {
		preferred = nil
	}
	beside, hasListeners := withListeners[routes.at.directory]
	if hasListeners {
		preferred = append(preferred, beside)
	}

	joined := g.place([]*item{routes}, nil, preferred...)
	isRequested := len(preferred) > 0 && joined == preferred[0] && joined != beside && joined != g.defaultGroup(routes.at)
	g.homes[routes.message] = deployment.Home{Group: joined, IsRequested: isRequested}
}

// wouldLoseCluster reports whether some routes lead to a served cluster that a proxy, which may be nil, cannot receive.
func (g *grouper) wouldLoseCluster(routes, proxy *item) bool {
	return proxy != nil && slices.ContainsFunc(g.linksOf[routes], func(links []link) bool {
		isServed := slices.ContainsFunc(links, func(l link) bool { return l.cluster.isServed() })
		hasOwn := slices.ContainsFunc(links, func(l link) bool { return l.cluster.home == proxy })
		return isServed && (hasOwn || !proxy.asksClusters)
	})
}

// findSuppliers returns deployment.Links.Suppliers. A bootstrap could have had the clusters that it is nearest to, and the served
// listeners and routes outside any bootstrap those of their defaultGroup.
func (g *grouper) findSuppliers(clusters []unit, senders []*item) map[deployment.Group][]deployment.Group {
	suppliers := map[deployment.Group][]deployment.Group{}
	isKnown := map[[2]deployment.Group]bool{}
	add := func(to deployment.Group, cluster *item) {
		from := g.groupOf(cluster)
		if ends := [2]deployment.Group{to, from}; from != to && !isKnown[ends] {
			isKnown[ends] = true
			suppliers[to] = append(suppliers[to], from)
		}
	}

	for _, u := range clusters {
		for _, proxy := range u.receivers {
			add(deployment.Group{Bootstrap: proxy.bootstrap}, u.items[0])
		}
	}

	beside := map[deployment.Group][]*item{}
	for _, c := range g.oneOfEachPlace(grouping.Map(clusters, func(u unit) *item { return u.items[0] })) {
		beside[g.defaultGroup(c.at)] = append(beside[g.defaultGroup(c.at)], c)
	}
	for _, sender := range g.oneOfEachPlace(senders) {
		for _, c := range beside[g.defaultGroup(sender.at)] {
			if home := g.groupOf(sender); home.Bootstrap == nil && canPair(sender, c) && mayShareEnvironment(sender, c) {
				add(home, c)
			}
		}
	}
	return suppliers
}

// oneOfEachPlace returns the first of some served items that each group has from each defaultGroup.
func (g *grouper) oneOfEachPlace(items []*item) []*item {
	places := grouping.By(items, func(i *item) [2]deployment.Group { return [2]deployment.Group{g.groupOf(i), g.defaultGroup(i.at)} })
	return grouping.Map(places, func(same []*item) *item { return same[0] })
}

func (g *grouper) groupOf(i *item) deployment.Group {
	if i.home != nil {
		return deployment.Group{Bootstrap: i.home.bootstrap}
	}
	return g.homes[i.message].Group
}

// claimsOf returns the names that an item brings to a proxy. Those of a listener include those of its routes.
func (g *grouper) claimsOf(i *item) claims {
	own := claims{}
	if i.kind == hostsKind {
		return own
	}
	for _, part := range append([]*item{i}, g.routesOf[i]...) {
		own[identity{part.kind, part.name}] = fmt.Sprintf("%p", part.message)
		maps.Copy(own, g.targets[part])
	}
	return own
}

func (g *grouper) hasRoom(group deployment.Group, wanted claims) bool {
	for name, meaning := range wanted {
		if known, isTaken := g.claims[group][name]; isTaken && known != meaning {
			return false
		}
	}
	return true
}

func (g *grouper) claim(group deployment.Group, wanted claims) {
	if g.claims[group] == nil {
		g.claims[group] = claims{}
	}
	maps.Copy(g.claims[group], wanted)
}

package plan

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
)

// use is a cluster with an assignment. hosts is nil if it has none.
type use struct {
	cluster, hosts *item
	deployment.Evidence
}

// link leads from a listener, some routes or an aggregate cluster to a use.
type link struct {
	routes *item
	use
	evidence deployment.Evidence // the weakest on the way
}

// request gives a listener its routes.
type request struct {
	listener, routes *item
	deployment.Evidence
}

// pairs is what is deployed together.
type pairs struct {
	uses     []use
	requests []request
	links    []link

	// These are as in deployment.Links.
	replaced, withoutHosts map[*item]bool
}

// terms apply to a whole inference. The zero value refuses no pair.
type terms struct {
	withDoubts bool
	lost       losses
	blindSpots blindSpots
}

// inference finds the pairs among some items.
type inference struct {
	pairs
	terms
	items []*item

	usesOf     map[*item][]use     // by cluster
	requesters map[*item][]*item   // the listeners of some routes
	ownCluster map[ownedName]*item // those of each bootstrap
}

type ownedName struct {
	home *item
	name string
}

func infer(items []*item, t terms) pairs {
	n := &inference{items: items, terms: t, usesOf: map[*item][]use{}, requesters: map[*item][]*item{}, ownCluster: map[ownedName]*item{}}
	n.pairHosts()
	n.pairRequests()

	clusters := ofKind(items, clusterKind)
	for _, c := range slices.Backward(clusters) { // the static ones come first, and CDS cannot replace them
		n.ownCluster[ownedName{c.home, c.name}] = c
	}
	namesakes := byName(clusters, ownName)
	senders := byName(ofKind(items, listenerKind, routesKind, clusterKind), withMembers(namesakes))
	for _, name := range slices.Sorted(maps.Keys(senders)) {
		n.pairRoutes(senders[name], namesakes[name], name)
	}
	return n.pairs
}

// withMembers returns the function for the clusters that an item leads to, directly or through an aggregate cluster.
func withMembers(clusters map[string][]*item) func(*item) []string {
	members := map[string][]string{}
	for name, namesakes := range clusters {
		members[name] = grouping.Distinct(slices.Concat(grouping.Map(namesakes, (*item).clusters)...))
	}
	return func(i *item) []string {
		names := slices.Clone(i.clusters())
		for _, name := range i.clusters() {
			names = append(names, members[name]...)
		}
		return grouping.Distinct(names)
	}
}

// pairHosts gives the clusters their assignments.
func (n *inference) pairHosts() {
	hosts := ofKind(n.items, hostsKind)
	for _, h := range hosts {
		if h.isLoaded {
			n.usesOf[h.loader] = append(n.usesOf[h.loader], use{cluster: h.loader, hosts: h})
		}
	}

	clusters := ofKind(n.items, clusterKind)
	hasOwn := grouping.Set(hosts, func(h *item) *item { return h.loader })
	answers := byName(grouping.Where(hosts, func(h *item) bool { return !h.isLoaded }), ownName)
	for service, askers := range byName(clusters, func(c *item) []string { return []string{c.service} }) {
		if service == "" {
			continue
		}
		m := matching{askers: askers, answers: answers[service], isSettled: hasOwn}
		for _, p := range m.run(n.lost, n.withDoubts) {
			if !n.blindSpots.ruleOut(p, service) {
				n.usesOf[p.asker] = append(n.usesOf[p.asker], use{p.asker, p.answer, deployment.Evidence{Origin: p.origin}})
			}
		}
	}

	for _, c := range clusters {
		if len(n.usesOf[c]) == 0 {
			n.usesOf[c] = []use{{cluster: c}}
		}
		n.uses = append(n.uses, n.usesOf[c]...)
	}
}

// pairRequests gives the listeners their route configurations.
func (n *inference) pairRequests() {
	type loaded struct {
		root *position
		ownedName
	}
	routes, own := ofKind(n.items, routesKind), map[loaded]*item{}
	for _, r := range slices.Backward(routes) {
		if r.isLoaded {
			own[loaded{r.root, ownedName{r.home, r.name}}] = r
		}
	}

	answers := byName(grouping.Where(routes, (*item).isServed), ownName)
	listeners := byName(ofKind(n.items, listenerKind), (*item).requests)
	for _, name := range slices.Sorted(maps.Keys(listeners)) {
		m := matching{answers: answers[name]}
		for _, l := range listeners[name] {
			if r := own[loaded{l.root, ownedName{l.home, name}}]; r != nil {
				n.addRequest(pair{l, r, deployment.Reference})
			} else {
				m.askers = append(m.askers, l)
			}
		}
		for _, p := range m.run(n.lost, false) {
			n.addRequest(p)
		}
	}
}

func (n *inference) addRequest(p pair) {
	n.requests = append(n.requests, request{p.asker, p.answer, deployment.Evidence{Origin: p.origin}})
	n.requesters[p.answer] = append(n.requesters[p.answer], p.asker)
}

// proxiesOf returns the bootstraps in which the routes of an item are used. nil stands for any that asks a server for listeners.
func (n *inference) proxiesOf(sender *item) []*item {
	if sender.home != nil || len(n.requesters[sender]) == 0 {
		return []*item{sender.home}
	}
	return grouping.Distinct(grouping.Map(n.requesters[sender], func(l *item) *item { return l.home }))
}

// pairRoutes leads the senders to the clusters of one name, and then to the assignments of those.
func (n *inference) pairRoutes(senders, clusters []*item, name string) {
	if len(clusters) == 0 {
		return
	}

	// A bootstrap's own routes go with all the hosts of its own cluster.
	reached, hasRoutes := map[*item][]pair{}, map[*item]bool{}
	takesServed := map[*item]bool{} // the senders with a proxy that asks a server for the cluster
	isUnowned := map[*item]bool{}   // those of them that any proxy may get
	for _, sender := range senders {
		for _, proxy := range n.proxiesOf(sender) {
			switch own := n.ownCluster[ownedName{proxy, name}]; {
			case proxy == nil, own == nil && proxy.asksClusters:
				takesServed[sender] = true
				isUnowned[sender] = isUnowned[sender] || proxy == nil
			case own == nil:
			case sender.home == proxy:
				hasRoutes[own] = true
				n.addLinks(sender, own)
			default:
				hasRoutes[own] = true
				reached[sender] = append(reached[sender], pair{sender, own, deployment.Nearest})
			}
		}
	}

	canReceive := func(sender, cluster *item) bool {
		if cluster.home == nil {
			return takesServed[sender] || !hasNearerOwn(reached[sender], cluster)
		}
		asksForSender := cluster.home.asksListeners && !sender.isAPIListener
		if sender.kind == clusterKind {
			asksForSender = cluster.home.asksClusters
		}
		return asksForSender && isUnowned[sender]
	}

	// Served routes keep the served clusters, even if no proxy that asks for those routes can receive them.
	askers := grouping.Where(senders, func(sender *item) bool { return takesServed[sender] || sender.isServed() })
	m := matching{askers: askers, answers: clusters, allows: canReceive, isSettled: hasRoutes}
	for _, p := range m.run(n.lost, n.withDoubts) {
		reached[p.asker] = append(reached[p.asker], p)
	}

	n.pairRoutesWithHosts(grouping.Where(senders, func(sender *item) bool { return len(reached[sender]) > 0 }), clusters, reached)
}

// hasNearerOwn reports whether one of the pairs of some routes with the cluster of a proxy is nearer than a served cluster would be.
func hasNearerOwn(own []pair, served *item) bool {
	return slices.ContainsFunc(own, func(p pair) bool {
		return nearnessOf(p.asker.at, p.answer.at).compare(nearnessOf(p.asker.at, served.at)) > 0
	})
}

func (n *inference) addLinks(sender, cluster *item) {
	for _, u := range n.usesOf[cluster] {
		n.links = append(n.links, link{sender, u, u.Evidence})
	}
}

// pairRoutesWithHosts chooses among the assignments of the clusters that each sender reaches.
func (n *inference) pairRoutesWithHosts(senders, clusters []*item, reached map[*item][]pair) {
	usesAt := map[[2]*item]use{} // by the cluster and by the hosts, for which a cluster without any stands itself
	var ends []*item
	for _, c := range clusters {
		for _, u := range n.usesOf[c] {
			end := u.end()
			usesAt[[2]*item{c, end}] = u
			ends = append(ends, end)
		}
	}

	linksOf := func(sender, end *item) (links []link) {
		for _, p := range reached[sender] {
			if u, isUsed := usesAt[[2]*item{p.answer, end}]; isUsed {
				links = append(links, link{sender, u, deployment.Evidence{Origin: max(p.origin, u.Origin)}})
			}
		}
		return links
	}
	isJoined := func(sender, end *item) bool { return len(linksOf(sender, end)) > 0 }
	m := matching{askers: senders, answers: grouping.Distinct(ends), allows: isJoined}
	for _, p := range m.run(n.lost, n.withDoubts) {
		for _, l := range linksOf(p.asker, p.answer) {
			l.evidence.Origin = max(l.evidence.Origin, p.origin)
			if l.hosts == nil || !n.blindSpots.ruleOut(pair{l.routes, l.hosts, l.evidence.Origin}, l.cluster.name) {
				n.links = append(n.links, l)
			}
		}
	}
}

// end is where the requests of a use end.
func (u use) end() *item {
	if u.hosts == nil {
		return u.cluster
	}
	return u.hosts
}

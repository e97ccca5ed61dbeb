package routes

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"

	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// concerns reports whether the comparison is about any of some nodes, which may be missing. With a name, it is only about those
// that lead to the named cluster.
func (c *Comparer) concerns(nodes ...node) bool {
	return c.Name == "" || slices.ContainsFunc(nodes, c.leadsToNamed)
}

// concernsListener is concerns for a listener, which may be nil.
func (c *Comparer) concernsListener(l *listener) bool {
	return c.Name == "" || l != nil && slices.ContainsFunc(l.chains, func(ch *chain) bool { return c.leadsToNamed(ch.node()) })
}

// NamedRouting lists the listeners, filter chains, route configurations, virtual hosts and routes of a side that lead to the named
// cluster. It passes each name that their results can have, with the file that holds them.
func (c *Comparer) NamedRouting(s *side.Index, add func(name, file string)) {
	var walk func(n node)
	walk = func(n node) {
		add(n.alias, n.at.File)
		for _, child := range n.children() {
			if c.leadsToNamed(*child) {
				walk(*child)
			}
		}
	}

	for _, p := range s.AllProxies {
		for _, l := range listenersOf(s, p) {
			for _, ch := range l.chains {
				if !c.leadsToNamed(ch.node()) {
					continue
				}
				add(l.name, l.at.File)
				add(ch.alias, ch.at.File)
				add(ch.config.GetName(), ch.routes.File)
				walk(ch.node())
			}
		}
	}
}

func (c *Comparer) leadsToNamed(n node) bool {
	switch m := n.Message.(type) {
	case *routev3.RouteConfiguration:
		return slices.ContainsFunc(m.GetVirtualHosts(), c.hostLeadsToNamed)
	case *routev3.VirtualHost:
		return c.hostLeadsToNamed(m)
	case *routev3.Route:
		return c.routeLeadsToNamed(m)
	case *tcpv3.TcpProxy:
		return c.proxyLeadsToNamed(m)
	}
	return c.proxyLeadsToNamed(n.tcp)
}

func (c *Comparer) hostLeadsToNamed(host *routev3.VirtualHost) bool {
	return slices.ContainsFunc(host.GetRoutes(), c.routeLeadsToNamed)
}

func (c *Comparer) routeLeadsToNamed(r *routev3.Route) bool {
	isNamed := func(w *routev3.WeightedCluster_ClusterWeight) bool { return c.IsNamed(w.GetName()) }
	return c.IsNamed(r.GetRoute().GetCluster()) || slices.ContainsFunc(r.GetRoute().GetWeightedClusters().GetClusters(), isNamed)
}

func (c *Comparer) proxyLeadsToNamed(p *tcpv3.TcpProxy) bool {
	isNamed := func(w *tcpv3.TcpProxy_WeightedCluster_ClusterWeight) bool { return c.IsNamed(w.GetName()) }
	return c.IsNamed(p.GetCluster()) || slices.ContainsFunc(p.GetWeightedClusters().GetClusters(), isNamed)
}

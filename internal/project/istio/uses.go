package istio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/eds"
)

// use is a generated route or TCP proxy.
type use struct {
	host           string // that it serves; empty for TCP
	virtualService string // NAMESPACE/NAME of the one that it comes from, if any
	sources        []*Object
	clusters       []string
	mirrors        []string

	virtualHost *routev3.VirtualHost // nil for TCP
	message     proto.Message
	domains     []string
	place       string // the name of its virtual host or listener
}

// isFor reports whether a rule is written for a proxy.
func (c *cluster) isFor(o *Object, s *Sidecar) bool {
	a := c.audiences[o]
	if !s.caller.gateway {
		return a.sidecars
	}
	return slices.ContainsFunc(a.gateways, func(gateway *Object) bool { return slices.Contains(s.caller.gateways, gateway) })
}

// usesIn returns the routes and TCP proxies in a proxy's loaded Config, with the objects that they come from.
func (c *cluster) usesIn(s *Sidecar, f *eds.File) []use {
	var rules []*Object
	byRouteName := map[string][]*Object{}
	for _, rule := range all[*opaque](c) {
		if o := rule.source; o.hasRoutes() && c.isFor(o, s) {
			rules = append(rules, o)
			for _, name := range o.routeNames() {
				byRouteName[name] = append(byRouteName[name], o)
			}
		}
	}

	var uses []use
	spare := s.spareHostsIn(f)
	for _, config := range f.RouteConfigs() {
		for _, host := range spare.RemoveFrom(config.Message).GetVirtualHosts() {
			for _, route := range host.GetRoutes() {
				u := routeUse(host, route)
				u.sources = byRouteName[route.GetName()]
				if vs := c.object("VirtualService", u.virtualService); vs != nil {
					u.sources = c.withDelegates(vs)
				}
				uses = append(uses, u)
			}
		}
	}

	for _, l := range f.Listeners() {
		for _, u := range tcpUses(l.Message) {
			if vs := c.object("VirtualService", u.virtualService); vs != nil {
				u.sources = []*Object{vs}
			} else if s.caller.gateway || u.virtualService != "" { // istiod does not record which object it used
				u.sources = slices.DeleteFunc(slices.Clone(rules), func(o *Object) bool { return !o.proxiesTo(u.clusters) })
			}
			uses = append(uses, u)
		}
	}
	return uses
}

func (s *Sidecar) spareHostsIn(f *eds.File) controlplane.SpareHosts {
	var hosts []controlplane.VirtualHost
	for _, config := range f.RouteConfigs() {
		hosts = append(hosts, controlplane.VirtualHosts(config.Message)...)
	}
	return controlplane.FindSpareHosts(hosts, func() []string { return grouping.Map(f.Resources, (*eds.Resource).ClusterName) }, s.ServicePorts)
}

func routeUse(host *routev3.VirtualHost, route *routev3.Route) use {
	u := use{virtualService: virtualServiceOf(route.GetMetadata()), message: route, place: host.GetName(), domains: host.GetDomains()}
	u.virtualHost = host
	u.host, _, _ = strings.Cut(host.GetName(), ":")
	u.clusters = []string{route.GetRoute().GetCluster()}
	for _, mirror := range route.GetRoute().GetRequestMirrorPolicies() {
		u.mirrors = append(u.mirrors, mirror.GetCluster())
	}
	for _, weighted := range route.GetRoute().GetWeightedClusters().GetClusters() {
		u.clusters = append(u.clusters, weighted.GetName())
	}
	return u
}

func chainsOf(l *listenerv3.Listener) []*listenerv3.FilterChain {
	if l.GetDefaultFilterChain() == nil {
		return l.GetFilterChains()
	}
	return append(slices.Clip(l.GetFilterChains()), l.GetDefaultFilterChain())
}

func tcpUses(l *listenerv3.Listener) []use {
	var uses []use
	for _, chain := range chainsOf(l) {
		for _, filter := range chain.GetFilters() {
			var proxy tcpv3.TcpProxy
			if filter.GetTypedConfig().UnmarshalTo(&proxy) != nil {
				continue
			}
			u := use{virtualService: virtualServiceOf(chain.GetMetadata()), clusters: []string{proxy.GetCluster()}, message: chain, place: l.GetName()}
			for _, weighted := range proxy.GetWeightedClusters().GetClusters() {
				u.clusters = append(u.clusters, weighted.GetName())
			}
			uses = append(uses, u)
		}
	}
	return uses
}

// virtualServiceOf reads the path that istiod records in what it generates: /apis/GROUP/VERSION/namespaces/NS/virtual-service/NAME.
func virtualServiceOf(m *corev3.Metadata) string {
	_, rest, _ := strings.Cut(m.GetFilterMetadata()["istio"].GetFields()["config"].GetStringValue(), "/namespaces/")
	return strings.Replace(rest, "/virtual-service/", "/", 1)
}

// routeNames returns the names that istiod gives to the rules of a Gateway API route.
func (o *Object) routeNames() []string {
	var names []string
	for i, rule := range k8s.Items(k8s.Child(o.spec(), "rules")) {
		names = append(names, cmp.Or(k8s.Text(rule, "name"), fmt.Sprintf("%s.%s.%d", o.Namespace, o.Name, i)))
	}
	return names
}

// proxiesTo reports whether an object has TCP or TLS routes, and names one of the clusters.
func (o *Object) proxiesTo(clusters []string) bool {
	hasRoutes := o.Is(groupGatewayAPI, "TCPRoute", "TLSRoute") || k8s.Child(o.spec(), "tcp").IsValid() || k8s.Child(o.spec(), "tls").IsValid()
	return hasRoutes && slices.ContainsFunc(clusters, func(name string) bool {
		d, ok := parseDestination(name)
		return ok && o.leadsTo(d)
	})
}

// leadsTo reports whether a VirtualService or a route of Gateway API names a destination.
func (o *Object) leadsTo(d destination) bool {
	return len(o.destinations(d))+len(o.backendsFor(d)) > 0
}

// withDelegates returns a VirtualService and those to which it delegates.
func (c *cluster) withDelegates(vs *Object) []*Object {
	owners := []*Object{vs}
	for _, route := range k8s.Items(k8s.Child(vs.spec(), "http")) {
		if delegate := c.delegateOf(vs, route); delegate != nil {
			owners = append(owners, delegate)
		}
	}
	return owners
}

// delegateOf returns the VirtualService to which a route delegates, or nil.
func (c *cluster) delegateOf(vs *Object, route document.Node) *Object {
	namespace := cmp.Or(k8s.Text(route, "delegate", "namespace"), vs.Namespace)
	return c.object("VirtualService", namespace+"/"+k8s.Text(route, "delegate", "name"))
}

package istio

import (
	"net/netip"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/shallow"
	"github.com/edsctl/edsctl/pkg/eds"
)

// RemoveIncidental removes from the proxy's loaded Config what changes with routine edits but affects no request to a service:
// the caller's own identity, and what istiod records about the origin of rules and endpoints.
func (s *Sidecar) RemoveIncidental(f *eds.File) {
	for _, b := range f.Bootstraps() {
		if node := b.Message.GetNode(); node != nil {
			node.Id = "sidecar~"
			node.Cluster = ""
			node.Metadata = nil
		}
	}
	for _, config := range f.RouteConfigs() {
		for _, host := range config.Message.GetVirtualHosts() {
			if short, _, _ := strings.Cut(host.GetName(), "."); strings.Contains(host.GetName(), serviceSuffix+":") && !s.IsGateway() {
				// Only callers in the service's own namespace have these.
				host.Domains = slices.DeleteFunc(host.Domains, func(domain string) bool { return strings.TrimPrefix(domain, "*.") == short })
				slices.Sort(host.Domains)
			}
			for _, route := range host.GetRoutes() {
				route.Metadata = without("config", route.GetMetadata())
			}
		}
	}
	for _, l := range f.Listeners() {
		for _, chain := range chainsOf(l.Message) {
			chain.Metadata = without("config", chain.GetMetadata())
		}
	}
	for _, r := range f.Resources {
		if r.Cluster != nil {
			r.Cluster.Message.Metadata = without("config", r.Cluster.Message.GetMetadata())
		}
		for g, group := range r.Assignment.GetEndpoints() {
			for i := range group.GetLbEndpoints() {
				e := shallow.Endpoint(r.Assignment, g, i)   // versions share equal endpoints
				e.Metadata = proto.CloneOf(e.GetMetadata()) // endpoints share equal metadata

				address, _ := netip.ParseAddr(e.GetEndpoint().GetAddress().GetSocketAddress().GetAddress()) // a name is not assumed
				if IsAssumedAddress(address) {
					// A change of injection has a reason of its own, which every cluster would repeat.
					delete(e.GetMetadata().GetFilterMetadata(), "envoy.transport_socket_match")
				}
				e.Metadata = without("workload", e.GetMetadata())
			}
		}
	}
}

// without removes one of Istio's keys.
func without(key string, m *corev3.Metadata) *corev3.Metadata {
	own := m.GetFilterMetadata()["istio"].GetFields()
	delete(own, key)
	if len(own) == 0 {
		delete(m.GetFilterMetadata(), "istio")
	}
	if len(m.GetFilterMetadata())+len(m.GetTypedFilterMetadata()) == 0 {
		return nil
	}
	return m
}

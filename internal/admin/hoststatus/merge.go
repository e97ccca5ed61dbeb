package hoststatus

import (
	"cmp"
	"net"
	"net/netip"
	"strconv"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/canonical"
)

func withPort(host string, a *corev3.Address) string {
	return net.JoinHostPort(host, strconv.Itoa(int(a.GetSocketAddress().GetPortValue())))
}

// Merge returns a copy of an assignment that has exactly the given hosts, with their health. A host keeps the locality, weight
// and metadata of the endpoint with its address, or with the name that it was resolved from. same reports whether every host
// had such an endpoint, and every endpoint with an IP address a host.
func Merge(cla *endpointv3.ClusterLoadAssignment, hosts []*adminv3.HostStatus, health func(*adminv3.HostStatus) corev3.HealthStatus) (merged *endpointv3.ClusterLoadAssignment, same bool) {
	copies := CopiesOf(hosts)
	byName := map[string][]*adminv3.HostStatus{}
	for _, host := range hosts {
		name := withPort(host.GetHostname(), host.GetAddress())
		byName[name] = append(byName[name], host)
	}

	merged, same = proto.CloneOf(cla), true
	placed := map[*adminv3.HostStatus]bool{}
	for _, group := range merged.GetEndpoints() {
		endpoints := group.GetLbEndpoints()
		group.LbEndpoints = nil
		for _, e := range endpoints {
			address := e.GetEndpoint().GetAddress()
			if host := copies.Take(canonical.Address(address)); host != nil {
				e.HealthStatus = cmp.Or(health(host), corev3.HealthStatus_HEALTHY)
				placed[host] = true
				group.LbEndpoints = append(group.LbEndpoints, e)
				continue
			}

			socket := address.GetSocketAddress()
			if _, err := netip.ParseAddr(socket.GetAddress()); err == nil || socket == nil {
				same = false
				continue
			}

			name := cmp.Or(e.GetEndpoint().GetHostname(), socket.GetAddress())
			for _, host := range byName[withPort(name, address)] {
				if !placed[host] {
					resolved := lbEndpoint(host, health)
					resolved.Metadata = e.GetMetadata()
					placed[host] = true
					group.LbEndpoints = append(group.LbEndpoints, resolved)
				}
			}
		}
	}

	for _, host := range hosts {
		if !placed[host] {
			group := groupOf(merged, host)
			group.LbEndpoints = append(group.LbEndpoints, lbEndpoint(host, health))
			same = false
		}
	}
	return merged, same
}

// groupOf finds or adds the group of a host's priority and locality.
func groupOf(cla *endpointv3.ClusterLoadAssignment, host *adminv3.HostStatus) *endpointv3.LocalityLbEndpoints {
	for _, g := range cla.GetEndpoints() {
		if canonical.KeyOf(g) == canonical.KeyOf(host) {
			return g
		}
	}
	group := &endpointv3.LocalityLbEndpoints{Priority: host.GetPriority(), Locality: host.GetLocality()}
	cla.Endpoints = append(cla.Endpoints, group)
	return group
}

func lbEndpoint(host *adminv3.HostStatus, health func(*adminv3.HostStatus) corev3.HealthStatus) *endpointv3.LbEndpoint {
	e := &endpointv3.LbEndpoint{
		HostIdentifier: &endpointv3.LbEndpoint_Endpoint{Endpoint: &endpointv3.Endpoint{Address: host.GetAddress(), Hostname: host.GetHostname()}},
		HealthStatus:   health(host),
	}
	if host.GetWeight() > 0 {
		e.LoadBalancingWeight = wrapperspb.UInt32(host.GetWeight())
	}
	return e
}

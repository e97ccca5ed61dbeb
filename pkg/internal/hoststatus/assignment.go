package hoststatus

import (
	"cmp"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Assignment groups all hosts of a cluster by priority and locality, under the cluster's EDS service name. health is
// EDSHealth or EffectiveHealth. The result shares its addresses with c.
func Assignment(c *adminv3.ClusterStatus, health func(*adminv3.HostStatus) corev3.HealthStatus) *endpointv3.ClusterLoadAssignment {
	type groupKey struct {
		priority              uint32
		region, zone, subZone string
	}
	cla := &endpointv3.ClusterLoadAssignment{ClusterName: cmp.Or(c.GetEdsServiceName(), c.GetName())}
	groups := map[groupKey]*endpointv3.LocalityLbEndpoints{}
	for _, host := range c.GetHostStatuses() {
		l := host.GetLocality()
		key := groupKey{host.GetPriority(), l.GetRegion(), l.GetZone(), l.GetSubZone()}
		group := groups[key]
		if group == nil {
			group = &endpointv3.LocalityLbEndpoints{Priority: key.priority, Locality: l}
			groups[key] = group
			cla.Endpoints = append(cla.Endpoints, group)
		}
		endpoint := &endpointv3.LbEndpoint{
			HostIdentifier: &endpointv3.LbEndpoint_Endpoint{Endpoint: &endpointv3.Endpoint{Address: host.GetAddress(), Hostname: host.GetHostname()}},
			HealthStatus:   health(host),
		}
		if host.GetWeight() > 0 {
			endpoint.LoadBalancingWeight = wrapperspb.UInt32(host.GetWeight())
		}
		group.LbEndpoints = append(group.LbEndpoints, endpoint)
	}
	return cla
}

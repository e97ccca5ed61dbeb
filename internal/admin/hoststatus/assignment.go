package hoststatus

import (
	"cmp"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
)

// Assignment groups all hosts of a cluster by priority and locality, under the cluster's EDS service name. health is
// EDSHealth or EffectiveHealth. The result shares its addresses with c.
func Assignment(c *adminv3.ClusterStatus, health func(*adminv3.HostStatus) corev3.HealthStatus) *endpointv3.ClusterLoadAssignment {
	cla := &endpointv3.ClusterLoadAssignment{ClusterName: cmp.Or(c.GetEdsServiceName(), c.GetName())}
	groups := map[canonical.GroupKey]*endpointv3.LocalityLbEndpoints{}
	for _, host := range c.GetHostStatuses() {
		l := host.GetLocality()
		key := canonical.KeyOf(host)
		group := groups[key]
		if group == nil {
			group = &endpointv3.LocalityLbEndpoints{Priority: key.Priority, Locality: l}
			groups[key] = group
			cla.Endpoints = append(cla.Endpoints, group)
		}
		group.LbEndpoints = append(group.LbEndpoints, lbEndpoint(host, health))
	}
	return cla
}

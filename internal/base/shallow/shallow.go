// Package shallow copies only the parts of an assignment that a what-if or a trial of weights changes. A deep copy of 100,000
// endpoints takes longer than balancing over them.
package shallow

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
)

// Assignment returns a copy with its own policy, groups and lists of endpoints. The endpoints are shared until Endpoint copies
// one. Weights are shared too, so replace them instead of changing their values.
func Assignment(cla *endpointv3.ClusterLoadAssignment) *endpointv3.ClusterLoadAssignment {
	out := &endpointv3.ClusterLoadAssignment{}
	CopyAssignment(out, cla)
	return out
}

// CopyAssignment is Assignment for a message that exists already, and is empty.
func CopyAssignment(out, cla *endpointv3.ClusterLoadAssignment) {
	out.ClusterName, out.NamedEndpoints, out.Policy = cla.ClusterName, cla.NamedEndpoints, proto.CloneOf(cla.Policy)
	out.Endpoints = make([]*endpointv3.LocalityLbEndpoints, len(cla.Endpoints))
	keepUnknown(out, cla)
	for i, g := range cla.Endpoints {
		group := &endpointv3.LocalityLbEndpoints{
			Locality: g.Locality, Metadata: g.Metadata, LbEndpoints: slices.Clone(g.LbEndpoints), LbConfig: g.LbConfig,
			LoadBalancingWeight: g.LoadBalancingWeight, Priority: g.Priority, Proximity: g.Proximity,
		}
		keepUnknown(group, g)
		out.Endpoints[i] = group
	}
}

// WithEndpoints is Assignment with a copy of every endpoint.
func WithEndpoints(cla *endpointv3.ClusterLoadAssignment) *endpointv3.ClusterLoadAssignment {
	out := Assignment(cla)
	for g, group := range out.Endpoints {
		for i := range group.LbEndpoints {
			Endpoint(out, g, i)
		}
	}
	return out
}

// Endpoint puts a copy of an endpoint into its place, whose health and weight are its own.
func Endpoint(cla *endpointv3.ClusterLoadAssignment, group, index int) *endpointv3.LbEndpoint {
	e := cla.Endpoints[group].LbEndpoints[index]
	out := &endpointv3.LbEndpoint{
		HostIdentifier: e.HostIdentifier, HealthStatus: e.HealthStatus, Metadata: e.Metadata, LoadBalancingWeight: e.LoadBalancingWeight,
	}
	keepUnknown(out, e)
	cla.Endpoints[group].LbEndpoints[index] = out
	return out
}

func keepUnknown(to, from proto.Message) {
	if unknown := from.ProtoReflect().GetUnknown(); len(unknown) > 0 {
		to.ProtoReflect().SetUnknown(unknown)
	}
}

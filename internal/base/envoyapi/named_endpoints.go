package envoyapi

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
)

// InlineNamedEndpoints returns a copy of an assignment in which each endpoint_name is replaced by its entry of named_endpoints,
// as the API documents it. No client does that. Entries that were used are removed; unused entries and undefined names stay. If
// no name is replaced, the result is cla itself.
func InlineNamedEndpoints(cla *endpointv3.ClusterLoadAssignment) *endpointv3.ClusterLoadAssignment {
	if len(cla.GetNamedEndpoints()) == 0 {
		return cla
	}
	out := proto.CloneOf(cla)
	for _, group := range out.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			reference, isNamed := e.GetHostIdentifier().(*endpointv3.LbEndpoint_EndpointName)
			if !isNamed {
				continue
			}
			if endpoint, isDefined := cla.NamedEndpoints[reference.EndpointName]; isDefined {
				e.HostIdentifier = &endpointv3.LbEndpoint_Endpoint{Endpoint: proto.CloneOf(endpoint)}
				delete(out.NamedEndpoints, reference.EndpointName)
			}
		}
	}
	if len(out.NamedEndpoints) == len(cla.NamedEndpoints) {
		return cla
	}
	return out
}

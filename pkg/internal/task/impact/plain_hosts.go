package impact

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
)

// differOnlyInPlainHosts reports whether two assignments are equal apart from hosts that diff.Compare covers completely. Most
// are, and comparing their hosts again by reflection would take half as long as reading them.
func differOnlyInPlainHosts(was, now *endpointv3.ClusterLoadAssignment) bool {
	return hasPlainHosts(was) && hasPlainHosts(now) && proto.Equal(withoutHosts(was), withoutHosts(now))
}

func hasPlainHosts(cla *endpointv3.ClusterLoadAssignment) bool {
	for _, group := range cla.GetEndpoints() {
		for _, host := range group.GetLbEndpoints() {
			if !isPlainHost(host) {
				return false
			}
		}
	}
	return true
}

// isPlainHost reports whether a host has an address and a port, and otherwise only the fields in comparedByDiff.
func isPlainHost(host *endpointv3.LbEndpoint) bool {
	address := host.GetEndpoint().GetAddress()
	socket := address.GetSocketAddress()
	if socket.GetPortValue() == 0 {
		return false
	}

	hasUnknownFields := func(m proto.Message) bool { return len(m.ProtoReflect().GetUnknown()) > 0 }
	return !slices.ContainsFunc([]proto.Message{host, host.GetEndpoint(), address, socket}, hasUnknownFields)
}

func withoutHosts(cla *endpointv3.ClusterLoadAssignment) *endpointv3.ClusterLoadAssignment {
	out := envoyapi.ShallowCopy(cla)
	out.Endpoints = grouping.Map(cla.GetEndpoints(), envoyapi.ShallowCopy)
	for _, group := range out.Endpoints {
		group.LbEndpoints = nil
	}
	return out
}

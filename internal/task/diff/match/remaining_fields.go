package match

import (
	"slices"
	"sync"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/shallow"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// remainingDifferences returns a function that finds, once, what diff.Compare does not look at. Any goroutine may call it.
func (c *Comparison) remainingDifferences(p diff.Pair) func() []protodiff.Difference {
	isConfigured := func(r *eds.Resource) bool { return r != nil && !r.Reported() }
	if c.AssignmentsOnly || !isConfigured(p.Old) || !isConfigured(p.New) {
		return func() []protodiff.Difference { return nil }
	}

	was, now := remainingFields(p.Old), remainingFields(p.New)
	return sync.OnceValue(func() []protodiff.Difference {
		if differOnlyInPlainHosts(was, now) {
			return nil
		}
		return protodiff.Options{Skip: comparedByDiff(), OnlyKept: "LocalityLbEndpoints.lb_endpoints"}.Compare(was, now)
	})
}

// remainingFields returns an assignment with a policy. It leaves out disable_overprovisioning, which diff.Compare reports by
// name, and the named endpoints that a resolved assignment does not use.
func remainingFields(r *eds.Resource) *endpointv3.ClusterLoadAssignment {
	cla := r.Assignment
	if oldapi.IsResolved(r) || envoyapi.DisablesOverprovisioning(cla.GetPolicy()) {
		cla = proto.CloneOf(cla)
		envoyapi.SetDisableOverprovisioning(cla.Policy, false)
	}
	if oldapi.IsResolved(r) {
		cla.NamedEndpoints = nil
	}
	return side.WithContainers(cla, "policy").(*endpointv3.ClusterLoadAssignment)
}

// comparedByDiff lists the fields whose changes diff.Compare reports in its own terms.
func comparedByDiff() []string {
	return []string{
		"ClusterLoadAssignment.cluster_name",
		"Policy.drop_overloads", "Policy.overprovisioning_factor", "Policy.endpoint_stale_after", "Policy.weighted_priority_health",
		"LocalityLbEndpoints.locality", "LocalityLbEndpoints.load_balancing_weight", "LocalityLbEndpoints.metadata",
		"LocalityLbEndpoints.proximity", "LocalityLbEndpoints.leds_cluster_locality_config",
		"LbEndpoint.health_status", "LbEndpoint.metadata", "LbEndpoint.load_balancing_weight",
		"Endpoint.hostname", "Endpoint.health_check_config", "Endpoint.additional_addresses", "Endpoint.observability_name",
		"SocketAddress.protocol", "SocketAddress.resolver_name", "SocketAddress.named_port",
		"SocketAddress.network_namespace_filepath", "SocketAddress.ipv4_compat", "EnvoyInternalAddress.endpoint_id",
	}
}

// differOnlyInPlainHosts reports whether two assignments are equal apart from hosts that diff.Compare covers completely. Most
// are, and comparing their hosts again by reflection would take half as long as reading them.
func differOnlyInPlainHosts(was, now *endpointv3.ClusterLoadAssignment) bool {
	areHostsCovered := sharesHosts(was, now) || hasPlainHosts(was) && hasPlainHosts(now)
	return areHostsCovered && proto.Equal(withoutHosts(was), withoutHosts(now))
}

// sharesHosts is true for an unchanged file, which is decoded only once.
func sharesHosts(was, now *endpointv3.ClusterLoadAssignment) bool {
	return slices.EqualFunc(was.GetEndpoints(), now.GetEndpoints(), func(a, b *endpointv3.LocalityLbEndpoints) bool {
		return slices.Equal(a.GetLbEndpoints(), b.GetLbEndpoints())
	})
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
	out := shallow.Assignment(cla)
	for _, group := range out.Endpoints {
		group.LbEndpoints = nil
	}
	return out
}

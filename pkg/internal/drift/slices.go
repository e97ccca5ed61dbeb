package drift

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/endpointslice"
)

// services is a reference made of EndpointSlices: the Kubernetes services by name, then by namespace.
type services map[string]map[string]service

// service holds the ready endpoints of each port, by port name and address type.
type service map[string]*endpointSet

func newServices(all []endpointslice.Slice) services {
	type key struct{ name, namespace, port string }
	groups := map[key][]*endpointv3.LocalityLbEndpoints{}
	out := services{}
	for _, slice := range all {
		name, namespace := cmp.Or(slice.Service(), slice.Metadata.Name), slice.Metadata.Namespace
		if out[name] == nil {
			out[name] = map[string]service{}
		}
		out[name][namespace] = service{}
		for _, port := range slice.Ports {
			k := key{name, namespace, port.Name + " " + slice.AddressType}
			groups[k] = append(groups[k], readyEndpoints(slice, uint32(port.Port))...)
		}
	}
	for k, endpoints := range groups {
		out[k.name][k.namespace][k.port] = newEndpointSet(&endpointv3.ClusterLoadAssignment{Endpoints: endpoints}, eds.ShowsHealth)
	}
	return out
}

// readyEndpoints omits the others, since control planes either omit them too or send them as unhealthy.
func readyEndpoints(slice endpointslice.Slice, port uint32) []*endpointv3.LocalityLbEndpoints {
	var out []*endpointv3.LocalityLbEndpoints
	for _, e := range slice.Endpoints {
		if len(e.Addresses) == 0 || e.Health() != corev3.HealthStatus_HEALTHY {
			continue
		}
		region, zone := e.Locality()
		socket := &corev3.SocketAddress{Address: e.Addresses[0], PortSpecifier: &corev3.SocketAddress_PortValue{PortValue: port}}
		host := &endpointv3.Endpoint{Address: &corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: socket}}}
		out = append(out, &endpointv3.LocalityLbEndpoints{
			Locality:    &corev3.Locality{Region: region, Zone: zone},
			LbEndpoints: []*endpointv3.LbEndpoint{{HostIdentifier: &endpointv3.LbEndpoint_Endpoint{Endpoint: host}}},
		})
	}
	return out
}

func (all services) expect(_ context.Context, s *snapshot) error {
	for _, c := range s.candidates() {
		svc := all.find(c.service)
		if svc == nil {
			svc = all.find(c.name)
		}
		if svc == nil && len(s.names) == 1 { // the user has paired one cluster with one service
			svc = only(only(all))
		}
		switch {
		case svc == nil && !c.isEDS() && !c.viaCDS:
		case svc == nil:
			s.note("not compared, because no service in the EndpointSlices matches the name", c.name)
		case slices.ContainsFunc(c.endpoints, func(e endpoint) bool { return e.host.GetAddress().GetSocketAddress() == nil }):
			s.note("not compared, because some endpoints are not IP addresses", c.name)
		default:
			s.expected[c.name] = svc.closestPort(c)
		}
	}
	return nil
}

// only returns the value of a map with one entry, and otherwise the zero value.
func only[V any](m map[string]V) (value V) {
	if len(m) == 1 {
		return slices.Collect(maps.Values(m))[0]
	}
	return value
}

// find returns the service that a cluster is named after, or nil.
func (all services) find(name string) service {
	if parts := strings.Split(name, "|"); len(parts) == 4 { // Istio: outbound|PORT|SUBSET|HOST
		if parts[0] != "outbound" || parts[2] != "" {
			return nil // a subset selects by pod labels, which slices do not have
		}
		name = parts[3]
	}
	if parts := strings.Split(name, "/"); len(parts) > 1 { // Contour: NAMESPACE/SERVICE/PORT
		return all.lookup(parts[1], parts[0])
	}
	name, _, _ = strings.Cut(name, ":")
	parts := strings.Split(strings.ReplaceAll(name, "_", "."), ".") // DNS, or Kuma's SERVICE_NAMESPACE_svc_PORT
	switch {
	case len(parts) == 1:
		return only(all[name])
	case len(parts) == 2 || parts[2] == "svc":
		return all.lookup(parts[0], parts[1])
	}
	return nil
}

// lookup falls back to slices without a namespace, as in a manifest that has not been applied.
func (all services) lookup(name, namespace string) service {
	if svc := all[name][namespace]; svc != nil {
		return svc
	}
	return all[name][""]
}

var noEndpoints = &endpointSet{detail: eds.ShowsHealth}

// closestPort picks the port and address type that the cluster's endpoints use. The cluster's name does not help: it has
// the port of the service, while slices have that of the pods.
func (svc service) closestPort(c *cluster) *endpointSet {
	type listener struct {
		port uint32
		ipv6 bool
	}
	listenerOf := func(e endpoint) listener {
		return listener{e.host.GetAddress().GetSocketAddress().GetPortValue(), strings.HasPrefix(e.address, "[")}
	}
	used := map[listener]int{}
	for _, e := range c.endpoints {
		used[listenerOf(e)]++
	}
	best, bestScore := noEndpoints, -1
	for _, port := range slices.Sorted(maps.Keys(svc)) {
		for _, e := range svc[port].endpoints {
			if score := used[listenerOf(e)]; score > bestScore {
				best, bestScore = svc[port], score
			}
		}
	}
	return best
}

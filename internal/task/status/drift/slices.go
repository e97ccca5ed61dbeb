package drift

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/eds"
)

// sliceReference is a reference made of EndpointSlices.
type sliceReference struct {
	services
	routes *gatewayRoutes
}

// services has the Kubernetes services by name, then by namespace.
type services map[string]map[string]*service

type service struct {
	slices []k8s.Slice
	ports  portEndpoints
	spec   k8s.ServiceSpec
}

// portEndpoints holds the ready endpoints of each port, by port name and address type.
type portEndpoints map[servicePort]*endpointSet

type servicePort struct{ name, addressType string }

// Slices returns a reference made of EndpointSlices alone.
func Slices(all []k8s.Slice) (Reference, error) {
	return newSliceReference(all, &gatewayRoutes{inFiles: routeObjects{}})
}

func newSliceReference(all []k8s.Slice, routes *gatewayRoutes) (Reference, error) {
	all, err := k8s.MergeSlices(all)
	if err != nil {
		return nil, err
	}
	out := services{}
	for _, slice := range all {
		name := cmp.Or(slice.Service, slice.Name)
		if out[name] == nil {
			out[name] = map[string]*service{}
		}
		svc := cmp.Or(out[name][slice.Namespace], &service{})
		svc.slices = append(svc.slices, slice)
		if slice.InternalTrafficPolicy != "" {
			svc.spec = slice.ServiceSpec
		}
		out[name][slice.Namespace] = svc
	}
	for _, namespaces := range out {
		for _, svc := range namespaces {
			svc.ports = svc.endpointsOn("")
		}
	}
	return &sliceReference{out, routes}, nil
}

// endpointsOn returns the endpoints on a node, or on all if it is empty.
func (svc *service) endpointsOn(node string) portEndpoints {
	groups := map[servicePort][]*endpointv3.LocalityLbEndpoints{}
	for _, slice := range svc.slices {
		for _, port := range slice.Ports {
			key := servicePort{port.Name, slice.AddressType}
			groups[key] = append(groups[key], readyEndpoints(slice, uint32(port.Port), node)...)
		}
	}
	ports := portEndpoints{}
	for key, endpoints := range groups {
		ports[key] = newEndpointSet(&endpointv3.ClusterLoadAssignment{Endpoints: endpoints}, eds.ShowsHealth)
	}
	return ports
}

// readyEndpoints omits the others, since control planes either omit them too or send them as unhealthy.
func readyEndpoints(slice k8s.Slice, port uint32, node string) []*endpointv3.LocalityLbEndpoints {
	var out []*endpointv3.LocalityLbEndpoints
	for _, e := range slice.Endpoints {
		onOtherNode := node != "" && e.NodeName != node
		if len(e.Addresses) == 0 || e.Health() != corev3.HealthStatus_HEALTHY || onOtherNode {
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

func (r *sliceReference) expect(ctx context.Context, s *snapshot) error {
	for _, c := range s.candidates() {
		switch expected, err := r.endpointsFor(ctx, s, c); {
		case err != nil:
			s.note("not compared, because "+err.Error(), c.name)
		case expected != nil:
			s.expected[c.name] = expected
		}
	}
	return nil
}

// endpointsFor returns the endpoints that a cluster should have, or nil if it is not expected to belong to a service.
func (r *sliceReference) endpointsFor(ctx context.Context, s *snapshot, c *cluster) (*endpointSet, error) {
	var paired *service // by the user, who has given one cluster and one service
	if len(s.names) == 1 {
		paired = only(only(r.services))
	}
	if rule, ok := controlplane.ParseRuleCluster(c.name); ok {
		if _, err := r.routes.find(ctx, rule.Route); err == nil || paired == nil {
			return r.ruleEndpoints(ctx, s, c, rule)
		}
	}

	if paired == nil && s.listsGatewayProxies(c) { // a service may have the same name
		return nil, nil
	}

	for _, name := range []string{c.service, c.name} {
		if svc, port := r.find(name); svc != nil {
			return svc.endpointsFor(s, c, port)
		}
	}
	switch {
	case paired != nil:
		return paired.endpointsFor(s, c, "")
	case c.isEDS() || c.viaCDS:
		return nil, errors.New("no service in the EndpointSlices matches the name")
	}
	return nil, nil
}

// listsGatewayProxies recognizes the cluster NAMESPACE/GATEWAY, in which Envoy Gateway lists the proxies themselves.
func (s *snapshot) listsGatewayProxies(c *cluster) bool {
	isEnvoyGateway := s.clusters["xds_cluster"] != nil
	mayBeLocal := !c.viaCDS || c.name == s.node.GetCluster()
	return isEnvoyGateway && mayBeLocal && strings.Count(c.name, "/") == 1
}

// endpointsFor returns the endpoints that a cluster of the service should have. port is a name, a number or empty.
func (svc *service) endpointsFor(s *snapshot, c *cluster, port string) (*endpointSet, error) {
	if names := svc.spec.PortNames[port]; len(names) == 1 {
		port = names[0]
	}
	ports := svc.ports.named(port)

	// Of the control planes whose names are known, only istiod applies internalTrafficPolicy. It uses this node.
	fromIstio := controlplane.IsOutbound(c.name)
	node := s.node.GetMetadata().GetFields()["NODE_NAME"].GetStringValue()
	isLocal := fromIstio && svc.spec.InternalTrafficPolicy == "Local"
	switch {
	case slices.ContainsFunc(c.endpoints, func(e endpoint) bool { return e.host.GetAddress().GetSocketAddress() == nil }):
		return nil, errors.New("some endpoints are not IP addresses")
	case slices.ContainsFunc(c.endpoints, func(e endpoint) bool {
		return e.host.GetAddress().GetSocketAddress().GetAddress() == svc.spec.ClusterIP
	}):
		return nil, errors.New("the proxy uses the service's cluster IP instead of its pods")
	case len(ports) == 0 && len(svc.ports) > 0:
		return nil, errors.New("the service has no port with the name that the cluster ends in")
	case isLocal && node == "":
		return nil, errors.New("the service has internalTrafficPolicy: Local and the proxy's node is unknown")
	case isLocal:
		ports = svc.endpointsOn(node).named(port)
	}

	expected := ports.closestPort(c)
	if svc.ports.usesPort(port) && len(c.endpoints) > 0 && !c.usesPort(port) {
		s.note("the name and the endpoints have different ports of the service's pods; the port of the endpoints is assumed to be right", c.name)
	}
	mayBeLocal := fromIstio && svc.spec.InternalTrafficPolicy == "" && node != ""
	if mayBeLocal && len(c.endpoints) < len(expected.endpoints) {
		if local := svc.endpointsOn(node).named(port).closestPort(c); slices.Equal(local.addresses(), c.addresses()) {
			s.note("the proxy has just the endpoints of its node, which is right for internalTrafficPolicy: Local; "+
				"the Service, which would tell, was not read with the EndpointSlices", c.name)
		}
	}
	return expected, nil
}

func (set *endpointSet) addresses() []string { return slices.Sorted(maps.Keys(set.byAddress())) }

// only returns the value of a map with one entry, and otherwise the zero value.
func only[V any](m map[string]V) (value V) {
	if len(m) == 1 {
		return slices.Collect(maps.Values(m))[0]
	}
	return value
}

// find returns the service that a cluster is named after, or nil, and the port as the cluster's name gives it, if at all.
func (all services) find(name string) (svc *service, port string) {
	if parts := strings.Split(name, "|"); len(parts) == 4 { // Istio: outbound|PORT|SUBSET|HOST
		if parts[0] != "outbound" || parts[2] != "" {
			return nil, "" // a subset selects by pod labels, which slices do not have
		}
		name, port = parts[3], parts[1]
	}

	switch parts := strings.Split(name, "/"); {
	case len(parts) >= 4 && parts[0] == "service" && portNumber().MatchString(parts[3]):
		// Envoy Gateway: service/NAMESPACE/SERVICE/PORT[/PROTOCOL]
		return all.lookup(parts[2], parts[1]), parts[3]
	case len(parts) == 3: // Contour's assignment: NAMESPACE/SERVICE/PORT_NAME
		return all.lookup(parts[1], parts[0]), parts[2]
	case len(parts) > 1: // Contour's cluster, NAMESPACE/SERVICE/PORT/HASH, or its assignment for a port without a name
		return all.lookup(parts[1], parts[0]), ""
	}

	switch parts := strings.Split(name, "_"); {
	case len(parts) == 7 && parts[0] == "kri" && parts[1] == "msvc": // Kuma: kri_msvc_MESH_ZONE_NAMESPACE_SERVICE_PORT
		return all.lookup(parts[5], parts[4]), parts[6]
	case len(parts) == 6 && parts[4] == "msvc": // before that: MESH_SERVICE_NAMESPACE_ZONE_msvc_PORT
		return all.lookup(parts[1], parts[2]), parts[5]
	}

	name, _, _ = strings.Cut(name, ":")
	switch parts := strings.Split(strings.ReplaceAll(name, "_", "."), "."); { // DNS, or Kuma's SERVICE_NAMESPACE_svc_PORT
	case len(parts) == 1:
		return only(all[name]), port
	case len(parts) == 2 || parts[2] == "svc":
		return all.lookup(parts[0], parts[1]), port
	}
	return nil, ""
}

var portNumber = lazy.Regexp(`^\d{1,5}$`)

// named returns the ports that a cluster's name leaves open. A number leaves all open: it is the port of the service,
// while slices have that of the pods.
func (ports portEndpoints) named(port string) portEndpoints {
	if port == "" || portNumber().MatchString(port) {
		return ports
	}
	ports = maps.Clone(ports)
	maps.DeleteFunc(ports, func(p servicePort, _ *endpointSet) bool { return p.name != port })
	return ports
}

func (ports portEndpoints) usesPort(port string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(ports)), func(set *endpointSet) bool { return set.usesPort(port) })
}

func (set *endpointSet) usesPort(port string) bool {
	return slices.ContainsFunc(set.endpoints, func(e endpoint) bool { return strings.HasSuffix(e.address, ":"+port) })
}

// lookup falls back to slices without a namespace, as in a manifest that has not been applied.
func (all services) lookup(name, namespace string) *service {
	if svc := all[name][namespace]; svc != nil {
		return svc
	}
	return all[name][""]
}

var noEndpoints = &endpointSet{detail: eds.ShowsHealth}

// closestPort picks the port and address type that the cluster's endpoints use.
func (ports portEndpoints) closestPort(c *cluster) *endpointSet {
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
	for _, port := range slices.SortedFunc(maps.Keys(ports), func(a, b servicePort) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.addressType, b.addressType))
	}) {
		for _, e := range ports[port].endpoints {
			if score := used[listenerOf(e)]; score > bestScore {
				best, bestScore = ports[port], score
			}
		}
	}
	return best
}

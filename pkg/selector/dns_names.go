package selector

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// A proxy reports the hosts of a DNS cluster by their IP addresses. In a View, they also answer to the names that the cluster
// lists. Edits do not use views, so they select only what is written.

// dnsNames maps the hostname and port that a proxy reports to the name that it has resolved.
func dnsNames(r *eds.Resource) map[string]*structpb.Value {
	listed, nameOf := namesSource(r)
	if listed == nil {
		return nil
	}

	var hosts []*endpointv3.Endpoint
	isLocality := map[string]bool{}
	for _, group := range listed.GetEndpoints() {
		hosts = append(hosts, grouping.Map(group.GetLbEndpoints(), (*endpointv3.LbEndpoint).GetEndpoint)...)
		isLocality[canonical.Locality(group.GetLocality())] = true
	}

	names := map[string]*structpb.Value{}
	for _, alike := range grouping.By(hosts, reportedName) {
		candidates := grouping.Distinct(grouping.Map(alike, nameOf))
		name := candidates[0]
		isAmbiguous := len(candidates) > 1 || isLocality[strings.TrimSuffix(name, ".")]
		if !isAmbiguous && canonical.IsHostName(name) {
			names[reportedName(alike[0])] = structpb.NewStringValue(name)
		}
	}
	return names
}

// namesSource returns the assignment that has the DNS names of a resource's hosts, or nil, and the field that holds them.
func namesSource(r *eds.Resource) (*endpointv3.ClusterLoadAssignment, func(*endpointv3.Endpoint) string) {
	switch {
	case r.Cluster != nil && !UsesDNS(r):
	case r.Cluster != nil && r.Cluster.Message.GetLoadAssignment() != nil: // fetch saves a cluster without it
		return r.Cluster.Message.GetLoadAssignment(), writtenHost
	case r.Reported():
		return r.Assignment, (*endpointv3.Endpoint).GetHostname
	}
	return nil, nil
}

// UsesDNS reports whether the cluster of a resource resolves host names.
func UsesDNS(r *eds.Resource) bool {
	return r.Cluster != nil && slices.Contains([]string{policy.TypeStrictDNS, policy.TypeLogicalDNS}, policy.ClusterType(r.Cluster.Message))
}

func writtenHost(e *endpointv3.Endpoint) string {
	return e.GetAddress().GetSocketAddress().GetAddress()
}

// reportedName returns the hostname that Envoy gives to an endpoint of a DNS cluster, with its port.
func reportedName(e *endpointv3.Endpoint) string {
	return fmt.Sprintf("%s:%d", cmp.Or(e.GetHostname(), writtenHost(e)), e.GetAddress().GetSocketAddress().GetPortValue())
}

// hasDNSName reports whether a test holds for the name and port from which a host of a view was resolved.
// The final dot of a fully qualified name is optional.
func hasDNSName(group *endpointv3.LocalityLbEndpoints, e *endpointv3.Endpoint, test addressTest) bool {
	if e.GetHostname() == "" {
		return false
	}
	name := labelOf(group, "dns_names").GetStructValue().GetFields()[reportedName(e)]
	if name == nil {
		return false
	}

	holdsFor := func(host string) bool {
		socket := &corev3.SocketAddress{Address: host, PortSpecifier: e.GetAddress().GetSocketAddress().GetPortSpecifier()}
		return test(&corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: socket}})
	}
	return holdsFor(name.GetStringValue()) || holdsFor(strings.TrimSuffix(name.GetStringValue(), "."))
}

// ByDNSName returns the selector of the hosts that answer to NAME or NAME:PORT. ok is false for any other text.
func ByDNSName(text string) (s Selector, ok bool) {
	name, _, _ := strings.Cut(text, ":")
	if rangeOf(text).IsValid() || !canonical.IsHostName(name) {
		return Selector{}, false
	}
	s, err := Parse("address=" + quoted(text))
	return s, err == nil
}

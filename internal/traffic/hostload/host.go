package hostload

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Host is an endpoint with its locality.
type Host struct {
	*endpointv3.LbEndpoint
	group *endpointv3.LocalityLbEndpoints
}

// HostsOf returns the hosts of an assignment in their order.
func HostsOf(r *eds.Resource) (hosts []Host) {
	for _, group := range r.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			hosts = append(hosts, Host{e, group})
		}
	}
	return hosts
}

// HostAt returns the host at the OldPath or NewPath of a change, or the zero value.
func HostAt(r *eds.Resource, endpointPath string) Host {
	group, rest, _ := strings.Cut(strings.TrimPrefix(endpointPath, "endpoints["), "].lb_endpoints[")
	index, _, _ := strings.Cut(rest, "]")
	g, groupErr := strconv.Atoi(group)
	i, indexErr := strconv.Atoi(index)
	if groupErr != nil || indexErr != nil {
		return Host{}
	}

	groups := r.Assignment.GetEndpoints()
	if g >= len(groups) || i >= len(groups[g].GetLbEndpoints()) {
		return Host{}
	}
	return Host{groups[g].GetLbEndpoints()[i], groups[g]}
}

// Address returns the address as Envoy prints it.
func (h Host) Address() string { return addressOf(h.LbEndpoint) }

// Socket is nil for a pipe or an internal address.
func (h Host) Socket() *corev3.SocketAddress { return h.GetEndpoint().GetAddress().GetSocketAddress() }

// LacksAddress reports whether the address is missing or empty.
func (h Host) LacksAddress() bool {
	if socket := h.Socket(); socket != nil {
		return socket.GetAddress() == ""
	}
	return h.GetEndpoint().GetAddress().GetAddress() == nil
}

// port is empty for a host that is not reached through a port.
func (h Host) port() string {
	if h.Socket() == nil {
		return ""
	}
	return cmp.Or(h.Socket().GetNamedPort(), strconv.FormatUint(uint64(h.Socket().GetPortValue()), 10))
}

// healthCheckPort is empty if the host is checked on its own port.
func (h Host) healthCheckPort() string {
	config := h.GetEndpoint().GetHealthCheckConfig()
	port := cmp.Or(config.GetPortValue(), config.GetAddress().GetSocketAddress().GetPortValue())
	if port == 0 || port == h.Socket().GetPortValue() {
		return ""
	}
	return strconv.FormatUint(uint64(port), 10)
}

// transportLabel is the metadata that selects a transport socket. Envoy tries that of the locality next.
func (h Host) transportLabel() string {
	var labels []string
	for _, m := range []hostfield.Message{h.LbEndpoint, h.group} {
		fields := hostfield.SocketLabels(m)
		if len(fields) == 0 { // sorting allocates even for no keys, and this runs for every host
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(fields)) {
			if label := fmt.Sprintf("%s=%v", key, fields[key].AsInterface()); !slices.Contains(labels, label) {
				labels = append(labels, label)
			}
		}
	}
	return strings.Join(labels, " ")
}

func (h Host) hasDNSName() bool {
	_, err := netip.ParseAddr(h.Socket().GetAddress())
	return h.Socket() != nil && err != nil
}

// network tells a host on the proxy's own machine, such as one left over from a test, from the others.
func (h Host) network() string {
	address, _ := netip.ParseAddr(h.Socket().GetAddress()) // the zero value is not a loopback address
	if address.IsLoopback() || h.Socket().GetAddress() == "localhost" || h.Socket() == nil {
		return "local"
	}
	return "remote"
}

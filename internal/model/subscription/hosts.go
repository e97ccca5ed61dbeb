package subscription

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// Host is one address of a server's cluster.
type Host struct {
	Target string
	Socket *corev3.TransportSocket // without its wrappers; nil for plaintext
	Name   string                  // the endpoint's hostname field
}

// Hosts returns the hosts of a cluster by priority, and then as they are written.
func Hosts(c *clusterv3.Cluster) (hosts []Host) {
	byPriority := func(a, b *endpointv3.LocalityLbEndpoints) int { return cmp.Compare(a.GetPriority(), b.GetPriority()) }
	for _, group := range slices.SortedStableFunc(slices.Values(c.GetLoadAssignment().GetEndpoints()), byPriority) {
		for _, host := range group.GetLbEndpoints() {
			if target := Target(host.GetEndpoint().GetAddress()); target != "" {
				socket := Socket(c, host.GetMetadata(), group.GetMetadata())
				hosts = append(hosts, Host{Target: target, Socket: socket, Name: host.GetEndpoint().GetHostname()})
			}
		}
	}
	return hosts
}

// Target returns an address as HOST:PORT or unix:PATH, or "" if it is neither.
func Target(address *corev3.Address) string {
	switch socket := address.GetSocketAddress(); {
	case address.GetPipe().GetPath() != "":
		return "unix:" + address.GetPipe().GetPath()
	case socket.GetAddress() != "":
		return net.JoinHostPort(socket.GetAddress(), fmt.Sprint(socket.GetPortValue()))
	}
	return ""
}

// Socket returns the transport socket for a host with the given metadata, without its wrappers. It is nil for plaintext.
func Socket(c *clusterv3.Cluster, ofHost, ofLocality *corev3.Metadata) *corev3.TransportSocket {
	byDefault := unwrap(c.GetTransportSocket())
	if c.GetTransportSocketMatcher() != nil { // it is not evaluated, so any socket with encryption counts
		for _, m := range c.GetTransportSocketMatches() {
			byDefault = cmp.Or(byDefault, unwrap(m.GetTransportSocket()))
		}
		return byDefault
	}

	for _, metadata := range []*corev3.Metadata{ofHost, ofLocality} {
		labels := metadata.GetFilterMetadata()["envoy.transport_socket_match"]
		for _, m := range c.GetTransportSocketMatches() {
			if hasLabels(labels, m.GetMatch()) {
				return unwrap(m.GetTransportSocket())
			}
		}
	}
	return byDefault
}

func hasLabels(labels, wanted *structpb.Struct) bool {
	for key, value := range wanted.GetFields() {
		if !proto.Equal(labels.GetFields()[key], value) {
			return false
		}
	}
	return true
}

// unwrap returns the innermost socket, or nil if that is missing or raw. An unknown socket is returned as it is.
func unwrap(socket *corev3.TransportSocket) *corev3.TransportSocket {
	kind := cmp.Or(socket.GetTypedConfig().GetTypeUrl(), socket.GetName())
	if socket == nil || strings.HasSuffix(kind, ".RawBuffer") || strings.HasSuffix(kind, "raw_buffer") {
		return nil
	}

	config, err := anypb.UnmarshalNew(socket.GetTypedConfig(), proto.UnmarshalOptions{Resolver: envoyapi.Resolver{}})
	if err != nil {
		return socket
	}
	wrapper := config.ProtoReflect()
	field := wrapper.Descriptor().Fields().ByName("transport_socket")
	switch {
	case field == nil || field.Message() == nil:
		return socket
	case !wrapper.Has(field):
		return nil
	}

	inner := &corev3.TransportSocket{}
	data, err := proto.Marshal(wrapper.Get(field).Message().Interface()) // it may be a dynamic message
	if err != nil || proto.Unmarshal(data, inner) != nil {
		return socket
	}
	return unwrap(inner)
}

// Replicas returns the main server's first address, and the later ones that have the same transport socket.
func (l *List) Replicas() (targets []string) {
	hosts := Hosts(l.static[ServerName(l.MainServer())])
	for _, host := range hosts {
		if proto.Equal(host.Socket, hosts[0].Socket) {
			targets = append(targets, host.Target)
		}
	}
	return targets
}

// Encrypts reports whether a static cluster or a config source reaches a target with anything but plaintext.
func (l *List) Encrypts(target string) bool {
	target = Address(target)
	for _, c := range l.static {
		if slices.ContainsFunc(Hosts(c), func(h Host) bool { return h.Socket != nil && Address(h.Target) == target }) {
			return true
		}
	}

	hasCredentials := func(s *corev3.GrpcService) bool {
		return s.GetGoogleGrpc().GetChannelCredentials() != nil && Address(s.GetGoogleGrpc().GetTargetUri()) == target
	}
	return slices.ContainsFunc(l.apis(), func(api *corev3.ApiConfigSource) bool {
		return slices.ContainsFunc(api.GetGrpcServices(), hasCredentials)
	})
}

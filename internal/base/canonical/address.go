// Package canonical defines the one printed form of an address and of a locality.
package canonical

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Address returns the text by which Envoy knows an address, which is also what hash policies hash
// (source/common/network/address_impl.cc): "10.0.0.1:80", "[2001:db8::1]:443", "/run/s.sock", "@abstract" or
// "envoy://listener/endpoint". It returns "" if there is no address.
func Address(a *corev3.Address) string {
	switch a := a.GetAddress().(type) {
	case *corev3.Address_SocketAddress:
		return SocketAddress(a.SocketAddress)
	case *corev3.Address_Pipe:
		return strings.ReplaceAll(a.Pipe.GetPath(), "\x00", "@")
	case *corev3.Address_EnvoyInternalAddress:
		return "envoy://" + a.EnvoyInternalAddress.GetServerListenerName() + "/" + a.EnvoyInternalAddress.GetEndpointId()
	}
	return ""
}

// SocketAddress is Address for a host and a port. A named port, which only a custom resolver knows, keeps its name.
func SocketAddress(s *corev3.SocketAddress) string {
	host := s.GetAddress()
	if strings.Contains(host, ":") {
		if ip, err := netip.ParseAddr(host); err == nil {
			host = "[" + ip6Text(ip) + "]"
		}
	}
	if name := s.GetNamedPort(); name != "" {
		return host + ":" + name
	}
	var digits [10]byte // on the stack, since this runs for every endpoint
	return host + ":" + string(strconv.AppendUint(digits[:0], uint64(s.GetPortValue()), 10))
}

// SameAdditional reports whether two endpoints have the same additional addresses in the same order, however they are spelled.
func SameAdditional(a, b *endpointv3.Endpoint) bool {
	return slices.EqualFunc(a.GetAdditionalAddresses(), b.GetAdditionalAddresses(), func(x, y *endpointv3.Endpoint_AdditionalAddress) bool {
		return Address(x.GetAddress()) == Address(y.GetAddress())
	})
}

// ip6Text is glibc's inet_ntop, which writes the last 32 bits of ::/96 in dotted form when the first 16 of them are not
// zero: ::1:2 is "::0.1.0.2".
func ip6Text(ip netip.Addr) string {
	zone := ""
	if ip.Zone() != "" {
		zone = "%" + ip.Zone()
	}
	ip = ip.WithZone("")
	b := ip.As16()
	for _, c := range b[:12] {
		if c != 0 {
			return ip.String() + zone
		}
	}
	if b[12] == 0 && b[13] == 0 {
		return ip.String() + zone
	}
	return fmt.Sprintf("::%d.%d.%d.%d%s", b[12], b[13], b[14], b[15], zone)
}

// hostName requires a letter, and after a dot a last label that begins with one, so that a mistyped IP address is not a name.
var hostName = lazy.Regexp(`^([\w.-]+\.|[\w-]*)[A-Za-z][\w-]*\.?$`)

// IsHostName reports whether an address without its port looks like a host name.
func IsHostName(text string) bool { return hostName().MatchString(text) }

// IsHost reports whether an address without its port is an IP address or looks like a host name.
func IsHost(text string) bool {
	_, err := netip.ParseAddr(text)
	return err == nil || IsHostName(text)
}

package lint

import (
	"fmt"
	"net/netip"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/diag"
)

// resolverHint is what Envoy adds to what it says about an address of an EDS or STATIC cluster (upstream_impl.cc,
// ClusterImplBase::resolveProtoAddress).
const resolverHint = ". Consider setting resolver_name or setting cluster type to 'STRICT_DNS' or 'LOGICAL_DNS'"

const addressMustBeSet = "Address must be set: <dump>"

// addresses resolves the address of the endpoint and then the additional ones, and reports those that Envoy refuses.
func (w *walk) addresses() address {
	e := w.end.GetEndpoint()
	main := address{}
	if e.GetAddress() == nil {
		w.report(missingAddress(w.end, w.at("")))
	} else {
		main = w.resolve(e.GetAddress(), func() diag.Path { return w.at("endpoint.address") })
	}
	more := e.GetAdditionalAddresses()
	if len(more) == 0 {
		return main
	}
	allIP := main.kind == ipAddress || main.kind == noAddress
	for k, additional := range more {
		path := func() diag.Path { return w.at("endpoint.additional_addresses").Index(k).Field("address") }
		if additional.GetAddress() == nil {
			w.report(missingAdditionalAddress(w.at("endpoint.additional_addresses").Index(k)))
			continue
		}
		a := w.resolve(additional.GetAddress(), path)
		if a.kind == pipeAddress || a.kind == internalAddress {
			allIP = false
		}
	}
	if !allIP && (w.c.EnvoyVersion < 38 || w.c.guardOff("envoy.reloadable_features.happy_eyeballs_sort_non_ip_addresses")) {
		says := EnvoySays("additional_addresses must be IP addresses.")
		if kind := w.c.ClusterType(); kind == TypeStatic || kind == TypeEDS {
			says.Effect = new(diag.Reject) // the registry knows the version, but not the guard
		}
		w.report(diag.Problem{
			Rule: "additional-address-not-ip", Path: w.at("endpoint.additional_addresses"),
			Message: "an endpoint with additional_addresses must use only IP addresses", Envoy: says,
		})
	}
	return main
}

// missingAddress is the problem of an endpoint without address: "endpoint" or its address is absent, or there is an endpoint_name.
func missingAddress(e *endpointv3.LbEndpoint, at diag.Path) diag.Problem {
	says := EnvoySays(addressMustBeSet + resolverHint)
	if named, ok := e.GetHostIdentifier().(*endpointv3.LbEndpoint_EndpointName); ok {
		return diag.Problem{
			Rule: "endpoint-name-not-implemented", Path: at.Field("endpoint_name"), Envoy: says,
			Message: fmt.Sprintf("endpoint_name %q is not supported by any client: write the endpoint itself", named.EndpointName),
		}
	}
	if e.GetEndpoint() != nil {
		at = at.Field("endpoint")
	}
	return diag.Problem{Rule: "endpoint-address-missing", Path: at, Message: "the endpoint has no address", Envoy: says}
}

func missingAdditionalAddress(at diag.Path) diag.Problem {
	return diag.Problem{
		Rule: "additional-address-missing", Path: at,
		Message: "an additional_addresses entry has no address", Envoy: EnvoySays(addressMustBeSet + resolverHint),
	}
}

// resolve reports an address that Envoy refuses, and what is odd about one that it takes.
func (w *walk) resolve(a *corev3.Address, path func() diag.Path) address {
	got := resolve(a)
	switch {
	case got.rule != "" && w.dns && got.rule != "named-port":
		// DNS clusters resolve names; other forms have rules of their own there.
	case got.rule != "":
		problem := diag.Problem{Rule: got.rule, Path: path().Field(got.field), Message: got.words, Hint: got.hint, Envoy: EnvoySays(got.says + resolverHint)}
		if got.rule == "endpoint-not-ip" && !canonical.IsHost(a.GetSocketAddress().GetAddress()) {
			problem.GRPC.Effect = new(diag.Drop)
		}
		w.report(problem)
	case got.kind == ipAddress:
		w.families.add(got.ip.Addr(), path)
		w.routable(got.ip.Addr(), path)
	}
	if s := a.GetSocketAddress(); s != nil {
		w.socketFields(s, path)
	}
	return got
}

// routable advises against addresses that nothing can connect to.
func (w *walk) routable(ip netip.Addr, path func() diag.Path) {
	plain := ip.Unmap()
	var what string
	switch {
	case plain.IsUnspecified():
		w.report(diag.Problem{
			Rule: "address-unroutable", Path: path().Field("socket_address.address"), Envoy: diag.Override{Effect: new(diag.None)},
			Message: fmt.Sprintf("%s is the unspecified address: on Linux, connections to it go to the client's own host", ip),
		})
		return
	case plain.IsMulticast():
		what = "a multicast address"
	case plain == broadcast:
		what = "the broadcast address"
	default:
		return
	}
	w.report(diag.Problem{
		Rule: "address-unroutable", Path: path().Field("socket_address.address"), Message: fmt.Sprintf("%s is %s: no connection can be made to it", ip, what),
	})
}

var broadcast = netip.AddrFrom4([4]byte{255, 255, 255, 255})

// socketFields reports fields of a socket address without effect, and port 0.
func (w *walk) socketFields(s *corev3.SocketAddress, path func() diag.Path) {
	if failover.HasPortZero(s) {
		p := w.c.unreachable(problemf("port-zero", path().Field("socket_address.port_value"), "port_value is 0: no connection can be made to it"))
		p.GRPC.Effect = p.Envoy.Effect
		w.report(p)
	}
	if s.GetProtocol() == corev3.SocketAddress_UDP {
		w.report(diag.Problem{
			Rule: "protocol-udp-ignored", Path: path().Field("socket_address.protocol"),
			Message: "the protocol of an endpoint's address is ignored: the listener and its filters determine the protocol",
		})
	}
	if isIPv4Mapped(s.GetAddress()) {
		w.mappedAddress(s, path)
	} else if s.GetIpv4Compat() {
		w.report(diag.Problem{
			Rule: "ipv4-compat", Path: path().Field("socket_address.ipv4_compat"), Message: "ipv4_compat has no effect on the address of an endpoint",
		})
	}
}

// mappedAddress reports an IPv4-mapped address that Envoy cannot connect to. A DNS cluster loses ipv4_compat when it resolves
// the address, and a running proxy does not show the field.
func (w *walk) mappedAddress(s *corev3.SocketAddress, path func() diag.Path) {
	if s.GetIpv4Compat() && !w.dns || w.c.onlyGRPC() || w.c.Resource.Reported() {
		return
	}

	ip := netip.MustParseAddr(s.GetAddress())
	p := problemf("address-unroutable", path().Field("socket_address.address"), "Envoy cannot connect to the IPv4-mapped address %s without ipv4_compat", ip)
	p.Hint = fmt.Sprintf("write %q, or set ipv4_compat: true", ip.Unmap())
	if w.dns {
		p.Message = fmt.Sprintf("Envoy cannot connect to the IPv4-mapped address %s in a DNS cluster, even with ipv4_compat", ip)
		p.Hint = fmt.Sprintf("write %q", ip.Unmap())
	}
	w.report(p)
}

// isIPv4Mapped reports whether an address has the form ::ffff:A.B.C.D.
func isIPv4Mapped(address string) bool {
	ip, err := netip.ParseAddr(address)
	return err == nil && ip.Is4In6()
}

// families remembers the first address of each IP family.
type families struct {
	v4, v6 bool
	path   diag.Path // of the first IPv6 address
}

func (f *families) add(ip netip.Addr, path func() diag.Path) {
	if ip.Is4() {
		f.v4 = true
	} else if !f.v6 {
		f.v6, f.path = true, path()
	}
}

func (f *families) report(w *walk) {
	if f.v4 && f.v6 {
		w.report(diag.Problem{
			Rule: "endpoint-ip-family-unsupported", Path: f.path.Field("socket_address.address"),
			Message: "the assignment has IPv4 and IPv6 addresses: Envoy rejects it on a host that does not support both",
		})
	}
}

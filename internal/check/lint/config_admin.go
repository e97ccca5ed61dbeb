package lint

import (
	"fmt"
	"net/netip"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
)

// adminPort reports a listener that cannot bind because the admin interface has taken its port.
func (k configCheck) adminPort(l *listenerv3.Listener, at diag.Path) {
	binds := l.GetBindToPort() == nil || l.GetBindToPort().GetValue()
	boot := k.c.nearestBootstrap()
	if boot == nil || !binds {
		return
	}
	k.lenient = k.lenient || k.c.Bootstrap == nil // an inferred bootstrap decides no verdict
	admin := boot.Message.GetAdmin()
	if len(admin.GetSocketOptions()) > 0 { // SO_REUSEPORT lets both bind
		return
	}
	taken := admin.GetAddress().GetSocketAddress()
	for i, address := range envoyapi.Addresses(l) {
		a := address.GetSocketAddress()
		samePort := a.GetPortValue() != 0 && a.GetPortValue() == taken.GetPortValue() && a.GetProtocol() == corev3.SocketAddress_TCP
		if !samePort || a.GetNetworkNamespaceFilepath() != taken.GetNetworkNamespaceFilepath() {
			continue
		}
		if coversAddress(a, taken) || coversAddress(taken, a) {
			k.reject(problemf("listener-invalid", addressPath(at, i), "the admin interface already listens on %s", canonical.SocketAddress(taken)),
				fmt.Sprintf("cannot bind '%s': Address already in use", canonical.SocketAddress(a)))
		}
	}
}

// coversAddress reports whether a socket that is bound to one IP address also receives the connections for another.
func coversAddress(bound, other *corev3.SocketAddress) bool {
	ip, err := netip.ParseAddr(bound.GetAddress())
	otherIP, otherErr := netip.ParseAddr(other.GetAddress())
	if err != nil || otherErr != nil {
		return false
	}
	if !ip.IsUnspecified() {
		return ip == otherIP
	}
	dualStack := ip.Is6() && bound.GetIpv4Compat()
	return dualStack || ip.Is4() == otherIP.Is4()
}

package lint

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
)

// reachesNoHost reports whether every address of the assignment has port 0, or names an internal listener that the proxy lacks.
func (c *Context) reachesNoHost() bool {
	if c.isUnreachable != nil {
		return *c.isUnreachable
	}

	mayConnect := func(h hostload.Host) bool {
		isOpen := func(a *endpointv3.Endpoint_AdditionalAddress) bool { return c.mayConnectTo(a.GetAddress()) }
		return c.mayConnectTo(h.GetEndpoint().GetAddress()) || slices.ContainsFunc(h.GetEndpoint().GetAdditionalAddresses(), isOpen)
	}
	c.isUnreachable = new(c.showsHosts(c.Resource) && !slices.ContainsFunc(hostload.HostsOf(c.Resource), mayConnect))
	return *c.isUnreachable
}

func (c *Context) mayConnectTo(a *corev3.Address) bool {
	if internal := a.GetEnvoyInternalAddress(); internal != nil && c.Bootstrap != nil {
		return c.Bootstrap.HasInternalListener && !lacksInternalListener(c.Bootstrap, internal.GetServerListenerName())
	}

	socket := a.GetSocketAddress()
	return !hasPortZero(socket) || socket.GetResolverName() != ""
}

func hasPortZero(s *corev3.SocketAddress) bool {
	port, isNumber := s.GetPortSpecifier().(*corev3.SocketAddress_PortValue)
	return isNumber && port.PortValue == 0
}

// unreachable makes a problem with one address an outage if no other host can serve.
func (c *Context) unreachable(p diag.Problem) diag.Problem {
	if c.reachesNoHost() {
		p.Envoy.Effect, p.FailsRequests = new(diag.Drop), true
	}
	return p
}

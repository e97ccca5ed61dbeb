package lint

import (
	"fmt"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

const ruleTLSDirection = "tls-context-direction"

// tlsDirection reports a server's TLS context in a cluster, and a client's in a listener.
func (k configCheck) tlsDirection(v envoyapi.Visit) {
	socket, ok := v.Message.(*corev3.TransportSocket)
	if !ok || v.Field == nil {
		return
	}
	const tlsPackage = "envoy.extensions.transport_sockets.tls.v3."
	var owner, wanted string
	config := socket.GetTypedConfig().MessageName()
	switch {
	case config == tlsPackage+"DownstreamTlsContext" && v.Path[0].Name == "cluster":
		owner, wanted = "cluster", "UpstreamTlsContext"
	case config == tlsPackage+"UpstreamTlsContext" && v.Field.ContainingMessage().Name() == "FilterChain":
		owner, wanted = "listener", "DownstreamTlsContext"
	default:
		return
	}
	p := problemf(ruleTLSDirection, v.Path.Field("typed_config"), "a %s needs the type %s, not %s", owner, wanted, config.Name())
	k.reject(p, fmt.Sprintf(unregisteredExtension, socket.GetName(), config))
}

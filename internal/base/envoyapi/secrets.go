package envoyapi

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
)

// NeededSecret returns the first of the missing secrets that a transport socket asks for, or "". fatal is set if no connection
// succeeds without it, which is so unless the socket has another certificate. socket may be nil.
func NeededSecret[T any](socket *corev3.TransportSocket, missing map[string]T) (name string, fatal bool) {
	isMissing := func(c *tlsv3.SdsSecretConfig) bool {
		_, found := missing[c.GetName()]
		return found && c.GetSdsConfig() != nil
	}
	secrets := Within[*tlsv3.SdsSecretConfig](socket)
	i := slices.IndexFunc(secrets, isMissing)
	if i < 0 {
		return "", false
	}
	for _, context := range Within[*tlsv3.CommonTlsContext](socket) {
		if certificates := context.GetTlsCertificateSdsSecretConfigs(); slices.ContainsFunc(certificates, isMissing) {
			return secrets[i].GetName(), !slices.ContainsFunc(certificates, func(c *tlsv3.SdsSecretConfig) bool { return !isMissing(c) })
		}
	}
	return secrets[i].GetName(), true
}

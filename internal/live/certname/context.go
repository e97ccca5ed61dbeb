package certname

import (
	"cmp"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
)

// InlineValidation returns the validation context that c has itself, which is never nil.
func InlineValidation(c *tlsv3.CommonTlsContext) *tlsv3.CertificateValidationContext {
	return cmp.Or(c.GetValidationContext(), c.GetCombinedValidationContext().GetDefaultValidationContext(), &tlsv3.CertificateValidationContext{})
}

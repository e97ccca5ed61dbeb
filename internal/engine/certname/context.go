package certname

import (
	"cmp"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/protobuf/proto"
)

// InlineValidation returns the validation context that c has itself, which is never nil.
func InlineValidation(c *tlsv3.CommonTlsContext) *tlsv3.CertificateValidationContext {
	return cmp.Or(c.GetValidationContext(), c.GetCombinedValidationContext().GetDefaultValidationContext(), &tlsv3.CertificateValidationContext{})
}

// WithNames returns a copy of c, which may be nil, that pins the names in place of its own.
func WithNames(c *tlsv3.CommonTlsContext, names ...string) *tlsv3.CommonTlsContext {
	validation := proto.CloneOf(InlineValidation(c))
	validation.MatchTypedSubjectAltNames = ForHosts(names...)

	combined := c.GetCombinedValidationContext()
	out := proto.CloneOf(cmp.Or(c, &tlsv3.CommonTlsContext{}))
	out.ValidationContextType = &tlsv3.CommonTlsContext_CombinedValidationContext{
		CombinedValidationContext: &tlsv3.CommonTlsContext_CombinedCertificateValidationContext{
			DefaultValidationContext:         validation,
			ValidationContextSdsSecretConfig: cmp.Or(c.GetValidationContextSdsSecretConfig(), combined.GetValidationContextSdsSecretConfig()),
		},
	}
	return out
}

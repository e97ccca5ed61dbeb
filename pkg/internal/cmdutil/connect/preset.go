package connect

import (
	"cmp"
	"crypto/rand"
	"net"
	"path"
	"strings"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/internal/base/controlplane"
	"github.com/edsctl/edsctl/pkg/internal/engine/certname"
	"github.com/edsctl/edsctl/pkg/xds"
)

func (f *Flags) defaultNodeID() string {
	if controlplane.PresetFor(f.as).UniqueNodeID {
		return "edsctl-" + strings.ToLower(rand.Text()[:10])
	}
	return "edsctl"
}

// acceptPresetCertificate lets a server behind a forwarded port present its control plane's default certificate, which is not
// valid for a loopback address.
func (f *Flags) acceptPresetCertificate(d *xds.Dial) {
	name := controlplane.PresetFor(f.as).CertificateName
	if name == "" || d.Plaintext || f.serverName != "" || len(certname.Pins(inlineValidation(d.TLS))) > 0 {
		return
	}

	host := certname.Host(path.Base(d.Target))
	if d.Connect != nil {
		host = "localhost"
	}
	if host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return
	}

	d.TLS = withServerNames(d.TLS, cmp.Or(d.ServerName, certname.Host(d.Authority), host), name)
}

func inlineValidation(c *tlsv3.CommonTlsContext) *tlsv3.CertificateValidationContext {
	return cmp.Or(c.GetValidationContext(), c.GetCombinedValidationContext().GetDefaultValidationContext(), &tlsv3.CertificateValidationContext{})
}

// withServerNames returns a copy of c, which may be nil, that pins the names in place of its own.
func withServerNames(c *tlsv3.CommonTlsContext, names ...string) *tlsv3.CommonTlsContext {
	validation := proto.CloneOf(inlineValidation(c))
	validation.MatchTypedSubjectAltNames = certname.ForHosts(names...)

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

package connect

import (
	"cmp"
	"crypto/rand"
	"net"
	"net/url"
	"path"
	"strings"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/internal/base/controlplane"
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
	if name == "" || d.Plaintext || f.serverName != "" {
		return
	}

	hostOf := func(address string) string { return (&url.URL{Host: address}).Hostname() }
	host := hostOf(path.Base(d.Target))
	if d.Connect != nil {
		host = "localhost"
	}
	if host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return
	}

	d.TLS = withServerNames(d.TLS, cmp.Or(d.ServerName, hostOf(d.Authority), host), name)
	d.ServerName = ""
}

// withServerNames returns a copy of c, which may be nil, that also accepts a certificate for any of the names.
func withServerNames(c *tlsv3.CommonTlsContext, names ...string) *tlsv3.CommonTlsContext {
	validation := &tlsv3.CertificateValidationContext{}
	for _, name := range names {
		validation.MatchTypedSubjectAltNames = append(validation.MatchTypedSubjectAltNames, &tlsv3.SubjectAltNameMatcher{
			SanType: tlsv3.SubjectAltNameMatcher_DNS,
			Matcher: &matcherv3.StringMatcher{MatchPattern: &matcherv3.StringMatcher_Exact{Exact: name}},
		})
	}
	combined := c.GetCombinedValidationContext()
	proto.Merge(validation, cmp.Or(c.GetValidationContext(), combined.GetDefaultValidationContext()))
	out := proto.CloneOf(cmp.Or(c, &tlsv3.CommonTlsContext{}))
	out.ValidationContextType = &tlsv3.CommonTlsContext_CombinedValidationContext{
		CombinedValidationContext: &tlsv3.CommonTlsContext_CombinedCertificateValidationContext{
			DefaultValidationContext:         validation,
			ValidationContextSdsSecretConfig: cmp.Or(c.GetValidationContextSdsSecretConfig(), combined.GetValidationContextSdsSecretConfig()),
		},
	}
	return out
}

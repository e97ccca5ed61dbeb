package xds

import (
	"crypto/x509"
	"net"
	"net/url"
	"testing"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/certname"
)

func TestAcceptedNames(t *testing.T) {
	t.Parallel()
	cert := &x509.Certificate{
		DNSNames: []string{"*.cp.example"}, IPAddresses: []net.IP{net.IPv4(192, 0, 2, 1)},
		URIs: []*url.URL{{Scheme: "spiffe", Host: "example.org", Path: "/xds"}},
	}
	const typed = "match_typed_subject_alt_names: "
	for i, c := range []struct {
		dial Dial
		pins string
		want bool
	}{
		{Dial{Target: "192.0.2.1:1", Authority: "other"}, "", true},
		{Dial{Target: "192.0.2.2:1", Authority: "a.cp.example:443"}, "", true},
		{Dial{Target: "dns:///a.cp.example"}, "", true},
		{Dial{Target: "192.0.2.2:1", Authority: "other"}, "", false},
		{Dial{Target: "192.0.2.1:1", ServerName: "other"}, "", false},
		{Dial{ServerName: "other"}, typed + `[{san_type: DNS, matcher: {exact: other}}, {san_type: URI, matcher: {suffix: /xds}}]`, true},
		{Dial{ServerName: "a.cp.example"}, typed + `[{san_type: URI, matcher: {suffix: /batch}}]`, false},
		{Dial{}, typed + `[{san_type: DNS, matcher: {exact: a.cp.example}}]`, true},
		{Dial{}, typed + `[{san_type: DNS, matcher: {exact: 192.0.2.1}}]`, false},
		{Dial{}, typed + `[{san_type: URI, matcher: {safe_regex: {regex: xds}}}]`, false},
		{Dial{}, `match_subject_alt_names: [{exact: "spiffe://example.org/xds"}]`, true},
		{Dial{Target: "192.0.2.1:1"}, `match_subject_alt_names: [{exact: other}]`, false},
	} {
		validation := &tlsv3.CertificateValidationContext{}
		if _, err := eds.NewLoader(eds.Options{}).Unmarshal([]byte("max_verify_depth: 9\n"+c.pins), validation); err != nil {
			t.Fatal(err)
		}
		if err := certname.Check(cert, c.dial.acceptedNames(validation)); (err == nil) != c.want {
			t.Errorf("case %d: got %v, want accepted = %t", i, err, c.want)
		}
	}
}

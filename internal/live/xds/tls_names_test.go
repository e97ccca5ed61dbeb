package xds

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"net/url"
	"testing"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"

	"github.com/edsctl/edsctl/internal/live/certname"
	"github.com/edsctl/edsctl/pkg/eds"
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
		{Dial{Target: "dns:a.cp.example:443"}, "", true},
		{Dial{Target: "dns:192.0.2.1:443"}, "", true},
		{Dial{Target: "dns:other.example:443"}, "", false},
		{Dial{Target: "dns:///a.cp.example"}, "", true},
		{Dial{Target: "a.cp.example.:443"}, "", true},
		{Dial{}, typed + `[{san_type: DNS, matcher: {exact: a.cp.example.}}]`, false},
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

func TestWildcards(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, host string
		want       bool
	}{
		{"xds-*.example.com", "xds-1.example.com", true},
		{"*-xds.Example.com", "EU-xds.example.com", true},
		{"x*s.example.com", "xs.example.com", true},
		{"xd*ds.example.com", "xds.example.com", false},
		{"xds-*.example.com", "cds-1.example.com", false},
		{"xds-*.example.com", "xds-1.eu.example.com", false},
		{"*.example.com", "example.com", false},
		{"xds.*.com", "xds.example.com", false},
		{"xn--*.example.com", "xn--bcher-kva.example.com", false},
		{"*", "xds", false},
	} {
		err := certname.Check(&x509.Certificate{DNSNames: []string{c.name}}, certname.ForHosts(c.host))
		if (err == nil) != c.want {
			t.Errorf("%s for %s: got %v, want accepted = %t", c.name, c.host, err, c.want)
		}
	}
}

func withAltNames(der []byte) *x509.Certificate {
	return &x509.Certificate{DNSNames: []string{"cp.example"}, Extensions: []pkix.Extension{{Id: []int{2, 5, 29, 17}, Value: der}}}
}

// twoOtherNames has the UTF8String "xds" of the type 1.2.3, and the INTEGER 42 of the type 1.2.4.
const twoOtherNames = "\x30\x18" + "\xa0\x0b\x06\x02\x2a\x03\xa0\x05\x0c\x03xds" + "\xa0\x09\x06\x02\x2a\x04\xa0\x03\x02\x01\x2a"

func TestNamesOfABootstrap(t *testing.T) {
	t.Parallel()
	const bootstrap = `
dynamic_resources:
  cds_config: {ads: {}}
  ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}
static_resources:
  clusters:
  - name: xds
    type: STRICT_DNS
    load_assignment:
      cluster_name: xds
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: cp.example, port_value: 443}}}}]}]
    transport_socket:
      name: tls
      typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext,
        %s, common_tls_context: {validation_context: {match_typed_subject_alt_names: [{%s}]}}}
`
	for _, c := range []struct {
		settings, pin string
		want          bool
	}{
		{"sni: other", "san_type: OTHER_NAME, oid: 1.2.3, matcher: {exact: xds}", true},
		{"sni: other", `san_type: OTHER_NAME, oid: 1.2.4, matcher: {exact: "42"}`, true},
		{"sni: cp.example", "san_type: OTHER_NAME, oid: 1.2.4, matcher: {exact: xds}", false},
		{"sni: cp.example", "san_type: DNS, matcher: {exact: other}", false},
		{"sni: cp.example, auto_sni_san_validation: true", "san_type: DNS, matcher: {exact: other}", true},
		{"sni: other, auto_sni_san_validation: true", "san_type: DNS, matcher: {exact: cp.example}", false},
		{"auto_host_sni: true, auto_sni_san_validation: true", "san_type: DNS, matcher: {exact: other}", true},
	} {
		b, err := ReadBootstrap(fmt.Appendf(nil, bootstrap, c.settings, c.pin))
		if err != nil {
			t.Fatal(err)
		}
		d := Dial{Target: b.Target, ServerName: b.SNI, TLS: b.TLS, Names: b.Names}
		validation, err := d.validation(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		err = certname.Check(withAltNames([]byte(twoOtherNames)), d.acceptedNames(validation))
		if (err == nil) != c.want {
			t.Errorf("%s; %s: got %v, want accepted = %t", c.settings, c.pin, err, c.want)
		}
	}
}

func FuzzOtherNames(f *testing.F) {
	f.Add([]byte(twoOtherNames))
	pins := certname.ForHosts("xds")
	pins[0].SanType, pins[0].Oid = tlsv3.SubjectAltNameMatcher_OTHER_NAME, "1.2.3"
	f.Fuzz(func(t *testing.T, der []byte) {
		if certname.Check(withAltNames(der), pins) == nil && !bytes.Contains(der, []byte("\x06\x02\x2a\x03")) {
			t.Errorf("accepted %x, which lacks the pinned type", der)
		}
	})
}

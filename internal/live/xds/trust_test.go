package xds

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	endpointservice "github.com/envoyproxy/go-control-plane/envoy/service/endpoint/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/hint"
)

// pinnedServer is an EDS server whose certificate is self-signed for cp.example.
type pinnedServer struct {
	address, caFile string
	wasAsked        atomic.Bool
	// values fills in CA, HASH, FINGERPRINT and SPKI. With the prefix OTHER_, they are those of another certificate.
	values *strings.Replacer
}

func startPinnedServer(t *testing.T, validUntil time.Time) *pinnedServer {
	t.Helper()
	cert, caFile := certificate(t, "cp.example", validUntil)
	other, otherFile := certificate(t, "cp.example", validUntil)
	s := &pinnedServer{caFile: caFile}
	s.values = strings.NewReplacer(append(pinsOf(t, "OTHER_", other, otherFile), pinsOf(t, "", cert, caFile)...)...)

	respond := answer(&discoveryv3.DiscoveryResponse{TypeUrl: AssignmentURL(V3), Resources: []*anypb.Any{anyOf(t, cla("a", "127.0.0.1"))}})
	s.address = serveScript(t, func(stream endpointservice.EndpointDiscoveryService_StreamEndpointsServer) error {
		s.wasAsked.Store(true)
		return respond(stream)
	}, grpc.Creds(credentials.NewServerTLSFromCert(&cert)))
	return s
}

func pinsOf(t *testing.T, prefix string, cert tls.Certificate, file string) (oldNew []string) {
	t.Helper()
	leaf, err := x509.ParseCertificate(cert.Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	hash, key := sha256.Sum256(leaf.Raw), sha256.Sum256(leaf.RawSubjectPublicKeyInfo)
	return []string{
		prefix + "CA", fmt.Sprintf("trusted_ca: {filename: %q}", file),
		prefix + "HASH", fmt.Sprintf(`"%x"`, hash),
		prefix + "FINGERPRINT", `"` + strings.ReplaceAll(fmt.Sprintf("% X", hash), " ", ":") + `"`,
		prefix + "SPKI", `"` + base64.StdEncoding.EncodeToString(key[:]) + `"`,
	}
}

// bootstrap returns one whose server has further fields in its cluster, and which has static secrets.
func (s *pinnedServer) bootstrap(cluster, secrets string) []byte {
	host, port, _ := net.SplitHostPort(s.address)
	return fmt.Appendf(nil, `
node: {id: n1, cluster: c}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: 0}}}
static_resources:
  secrets: [%s]
  clusters:
  - name: cp
    load_assignment: {cluster_name: cp, endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: %s, port_value: %s}}}}]}]}
    http2_protocol_options: {}
    %s
  - name: a
    type: EDS
    eds_cluster_config: {eds_config: {api_config_source: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: cp}}]}}}
`, s.values.Replace(secrets), host, port, s.values.Replace(cluster))
}

func tlsSocket(common string) string {
	const kind = "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext"
	return fmt.Sprintf(`transport_socket: {name: tls, typed_config: {"@type": %s, sni: cp.example, common_tls_context: {alpn_protocols: [h2], %s}}}`, kind, common)
}

func validatedBy(settings string) string { return tlsSocket("validation_context: {" + settings + "}") }

// The results of pinnedServer.ask.
const (
	trusts    = "trusts the server"
	distrusts = "distrusts the server"
	refuses   = "refuses the bootstrap"
)

// ask fetches from the server with a bootstrap. caFile is the value of --cacert.
func (s *pinnedServer) ask(t *testing.T, bootstrap []byte, caFile string) string {
	t.Helper()
	b, err := ReadBootstrap(bootstrap)
	if err != nil {
		t.Fatal(err)
	}

	s.wasAsked.Store(false)
	_, err = fetchAll(t, Options{Service: ServiceEDS, Dial: Dial{Target: b.Target, TLS: b.TLS, Names: b.Names, Unchecked: b.Unchecked, ServerName: b.SNI, CACert: caFile}}, "a")
	switch {
	case err == nil:
		return trusts
	case s.wasAsked.Load():
	case strings.Contains(err.Error(), "x509: "):
		return distrusts
	case strings.Contains(strings.Join(hint.Of(err), " "), "--cacert"):
		return refuses
	}
	return err.Error()
}

// pinCases are validation contexts on which Envoy has the same verdict.
func pinCases() map[string]string {
	const name = "match_typed_subject_alt_names: [{san_type: DNS, matcher: {exact: cp.example"
	return map[string]string{
		"CA":                                  trusts,
		"OTHER_CA":                            distrusts,
		"CA, verify_certificate_hash: [HASH]": trusts,
		"CA, verify_certificate_hash: [OTHER_HASH, FINGERPRINT]":                     trusts,
		"CA, verify_certificate_hash: [OTHER_HASH]":                                  distrusts,
		"CA, verify_certificate_spki: [SPKI]":                                        trusts,
		"CA, verify_certificate_spki: [OTHER_SPKI]":                                  distrusts,
		"CA, verify_certificate_spki: [OTHER_SPKI], verify_certificate_hash: [HASH]": trusts,
		"CA, verify_certificate_spki: [SPKI], verify_certificate_hash: [OTHER_HASH]": trusts,
		"OTHER_CA, verify_certificate_hash: [HASH]":                                  distrusts,
		"verify_certificate_hash: [HASH]":                                            trusts,
		"system_root_certs: {}, verify_certificate_hash: [HASH]":                     trusts,
		"system_root_certs: {}, verify_certificate_hash: [OTHER_HASH]":               distrusts,
		"verify_certificate_spki: [OTHER_SPKI]":                                      distrusts,
		"CA, " + name + "}}]":                                                        trusts,
		"CA, " + name + ".}}]":                                                       distrusts,
		"CA, verify_certificate_hash: [HASH], " + name + ".org}}]":                   distrusts,
		"CA, verify_certificate_hash: [OTHER_HASH], " + name + "}}]":                 distrusts,
	}
}

func TestPins(t *testing.T) {
	t.Parallel()
	s := startPinnedServer(t, time.Now().Add(time.Hour))
	for settings, want := range pinCases() {
		if got := s.ask(t, s.bootstrap(validatedBy(settings), ""), ""); got != want {
			t.Errorf("%s: edsctl %s", settings, got)
		}
	}

	wrong := s.bootstrap(validatedBy("OTHER_CA, verify_certificate_hash: [OTHER_HASH]"), "")
	if got := s.ask(t, wrong, s.caFile); got != distrusts {
		t.Errorf("with a wrong pin and --cacert, edsctl %s", got)
	}
}

// sniCases are bootstraps whose SNI replaces the names in an SDS file, with the verdict on the server.
func (s *pinnedServer) sniCases(t *testing.T) map[string]string {
	t.Helper()
	bootstrap := func(sni, pinned string) string {
		const secret = `resources: [{"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret, name: ca,
  validation_context: {CA, match_typed_subject_alt_names: [{san_type: DNS, matcher: {exact: %s}}]}}]`
		file := filepath.Join(t.TempDir(), "sds.yaml")
		if err := os.WriteFile(file, fmt.Appendf(nil, s.values.Replace(secret), pinned), 0o600); err != nil {
			t.Fatal(err)
		}
		socket := tlsSocket("validation_context_sds_secret_config: {name: ca, sds_config: {path_config_source: {path: " + file + "}}}")
		return string(s.bootstrap(strings.Replace(socket, "sni: cp.example", "auto_sni_san_validation: true, sni: "+sni, 1), ""))
	}
	return map[string]string{bootstrap("cp.example", "old.example"): trusts, bootstrap("new.example", "cp.example"): distrusts}
}

func TestSNIReplacesTheNamesOfAnSDSFile(t *testing.T) {
	t.Parallel()
	s := startPinnedServer(t, time.Now().Add(time.Hour))
	for bootstrap, want := range s.sniCases(t) {
		if got := s.ask(t, []byte(bootstrap), ""); got != want {
			t.Errorf("edsctl %s of\n%s", got, bootstrap)
		}
	}
}

// TestEachValidationSetting fails when Envoy's API gains a field, until it has a case here.
func TestEachValidationSetting(t *testing.T) {
	t.Parallel()
	valid, expired := startPinnedServer(t, time.Now().Add(time.Hour)), startPinnedServer(t, time.Now().Add(-time.Hour))
	cases := map[string]struct {
		server       *pinnedServer
		value, other string
		want         string
	}{
		"trusted_ca":                    {valid, "{filename: " + expired.caFile + "}", "", distrusts},
		"system_root_certs":             {valid, "{}", "", distrusts},
		"verify_certificate_hash":       {valid, "[OTHER_HASH]", "CA", distrusts},
		"verify_certificate_spki":       {valid, "[OTHER_SPKI]", "CA", distrusts},
		"match_subject_alt_names":       {valid, "[{exact: other}]", "CA", distrusts},
		"match_typed_subject_alt_names": {valid, "[{san_type: DNS, matcher: {exact: other}}]", "CA", distrusts},

		// These would loosen the verification.
		"allow_expired_certificate": {expired, "true", "CA", distrusts},
		"trust_chain_verification":  {valid, "ACCEPT_UNTRUSTED", "OTHER_CA", distrusts},

		// These have no bearing on it.
		"watched_directory":         {valid, "{path: /certs}", "CA", trusts},
		"only_verify_leaf_cert_crl": {valid, "true", "CA", trusts},
		"suppress_client_ca_list":   {valid, "true", "CA", trusts},

		"ca_certificate_provider_instance":     {valid, "{instance_name: a}", "CA", refuses},
		"crl":                                  {valid, "{filename: crl.pem}", "CA", refuses},
		"custom_validator_config":              {valid, "{name: spiffe}", "CA", refuses},
		"max_verify_depth":                     {valid, "0", "CA", refuses},
		"require_signed_certificate_timestamp": {valid, "true", "CA", refuses},
	}

	fields := new(tlsv3.CertificateValidationContext).ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		name := string(fields.Get(i).Name())
		c, hasCase := cases[name]
		if !hasCase {
			t.Errorf("%s has no case", name)
			continue
		}
		bootstrap := c.server.bootstrap(validatedBy(name+": "+c.value+", "+c.other), "")
		if got := c.server.ask(t, bootstrap, ""); got != c.want {
			t.Errorf("%s: edsctl %s, want that it %s", name, got, c.want)
		}
	}
}

func TestTrustThatCannotBeChecked(t *testing.T) {
	t.Parallel()
	s := startPinnedServer(t, time.Now().Add(time.Hour))
	save := func(text string) string {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const (
		misspelt = "CA, verify_certificate_hashes: [OTHER_HASH]"
		oldType  = `"@type": type.googleapis.com/envoy.api.v2.auth.UpstreamTlsContext`
		fromSDS  = "validation_context_sds_secret_config: {name: ca, sds_config: {ads: {}}}"
	)
	withCRL := save(string(readFile(t, s.caFile)) + string(pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: []byte("list")})))
	sdsFile := save(s.values.Replace(`resources: [{"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret, name: ca, validation_context: {` + misspelt + "}}]"))

	for name, c := range map[string]struct{ cluster, secrets string }{
		"a CRL among the CAs":    {cluster: validatedBy("trusted_ca: {filename: " + withCRL + "}")},
		"a CA from SDS":          {cluster: tlsSocket(fromSDS)},
		"additions from SDS":     {cluster: tlsSocket("combined_validation_context: {default_validation_context: {CA}, " + fromSDS + "}")},
		"a missing secret":       {cluster: tlsSocket("validation_context_sds_secret_config: {name: ca}")},
		"a certificate provider": {cluster: tlsSocket("validation_context_certificate_provider_instance: {instance_name: a}")},
		"a misspelt pin":         {cluster: validatedBy(misspelt)},
		"a pin of a wrong type":  {cluster: validatedBy("CA, verify_certificate_hash: [{a: b}]")},
		"a misspelt context":     {cluster: tlsSocket("validation_contxt: {CA}")},
		"in a static secret":     {tlsSocket("validation_context_sds_secret_config: {name: ca}"), "{name: ca, validation_context: {" + misspelt + "}}"},
		"in an SDS file":         {cluster: tlsSocket("validation_context_sds_secret_config: {name: ca, sds_config: {path: " + sdsFile + "}}")},
		"in the field of v2":     {cluster: "tls_context: {sni: cp.example, common_tls_context: {validation_context: {CA, verify_subject_alt_name: [other]}}}"},
		"in the type of v2":      {cluster: "transport_socket: {name: tls, typed_config: {" + oldType + ", sni: cp.example, common_tls_context: {validation_context: {" + misspelt + "}}}}"},
	} {
		bootstrap := s.bootstrap(c.cluster, c.secrets)
		if got := s.ask(t, bootstrap, ""); got != refuses {
			t.Errorf("%s: edsctl %s", name, got)
		}
		if got := s.ask(t, bootstrap, s.caFile); got != trusts {
			t.Errorf("%s: with --cacert, edsctl %s", name, got)
		}
	}

	sound := "transport_socket: {name: tls, typed_config: {" + oldType + ", common_tls_context: {validation_context: {CA, verify_certificate_hash: [HASH]}}}}"
	if got := s.ask(t, s.bootstrap(sound, ""), ""); got != trusts {
		t.Errorf("with a right pin in the type of v2, edsctl %s", got)
	}
	bundles := fmt.Sprintf("xds_servers: [{server_uri: %q, channel_creds: [{type: tls, config: {spiffe_trust_bundle_map_file: map.json}}]}]", s.address)
	if got := s.ask(t, []byte(bundles), ""); got != refuses {
		t.Errorf("with the trust bundles of gRPC, edsctl %s", got)
	}
}

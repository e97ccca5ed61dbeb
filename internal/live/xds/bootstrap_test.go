package xds

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/anypb"
)

func TestReadBootstrap(t *testing.T) {
	t.Parallel()
	node := &corev3.Node{Id: "n1", Cluster: "c1"}
	tests := []struct {
		name, text string
		want       Bootstrap
		err        string
	}{
		{
			name: "Envoy, ADS over TLS",
			text: `
node: {id: n1, cluster: c1}
dynamic_resources:
  cds_config: {ads: {}}
  ads_config:
    api_type: DELTA_GRPC
    set_node_on_first_message_only: true
    grpc_services: [{envoy_grpc: {cluster_name: cp, authority: cp.example}, initial_metadata: [{key: x-token, value: s3cret}]}]
static_resources:
  clusters:
  - name: cp
    load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: cp.example, port_value: 443}}}}]}]}
    transport_socket:
      name: envoy.transport_sockets.tls
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
        sni: sni.example
        common_tls_context:
          validation_context: {trusted_ca: {filename: ca.pem}}
          tls_certificates: [{certificate_chain: {filename: c.pem}, private_key: {filename: k.pem}}]
  - {name: fixed, type: EDS, eds_cluster_config: {service_name: svc, eds_config: {ads: {}}}}
`,
			want: Bootstrap{
				Node: node, NodeOnce: true, Target: "cp.example:443", Cert: "c.pem", Key: "k.pem", SNI: "sni.example", Authority: "cp.example",
				Headers: []Header{{"x-token", "s3cret"}}, Transport: Delta, Service: ServiceADS, ServerCluster: "cp", StaticClusters: []string{"cp", "fixed"}, StaticEDS: []string{"svc"}, HasCDS: true,
			},
		},
		{
			name: "Envoy in JSON and camel case, EDS over REST on a socket",
			text: `{"node":{"id":"n1","cluster":"c1"},"staticResources":{"clusters":[
{"name":"a","type":"EDS","edsClusterConfig":{"edsConfig":{"apiConfigSource":{"apiType":"REST","clusterNames":["cp"]}}}},
{"name":"cp","loadAssignment":{"endpoints":[{"lbEndpoints":[{"endpoint":{"address":{"pipe":{"path":"/run/cp.sock"}}}}]}]}}]}}`,
			want: Bootstrap{
				Node: node, Target: "unix:/run/cp.sock", Plaintext: true, Transport: REST, Service: ServiceEDS, ServerCluster: "cp", StaticClusters: []string{"a", "cp"}, StaticEDS: []string{"a"},
			},
		},
		{
			name: "booleans and ports in every spelling",
			text: `
node: {id: n1, cluster: c1}
dynamic_resources: {ads_config: {set_node_on_first_message_only: on, grpc_services: [{envoy_grpc: {cluster_name: cp}}]}}
static_resources:
  clusters:
  - {name: cp, load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: "::1", port_value: "443"}}}}]}]}}
`,
			want: Bootstrap{Node: node, NodeOnce: true, Target: "[::1]:443", Plaintext: true, Service: ServiceADS, ServerCluster: "cp", StaticClusters: []string{"cp"}},
		},
		{
			name: "gRPC",
			text: `{"xds_servers":[{"server_uri":"cp:1","channel_creds":[{"type":"other"},{"type":"tls","config":{"ca_certificate_file":"ca.pem"}}],
"call_creds":[{"type":"jwt_token_file","config":{"jwt_token_file":"token"}}]},{"server_uri":"two:1"}],"node":{"id":"n1","cluster":"c1"}}`,
			want: Bootstrap{
				Node: node, NodeOnce: true, Target: "cp:1", CACert: "ca.pem", TokenFile: "token", Transport: SotW, Service: ServiceADS, HasCDS: true, GRPC: true,
				Notes: []string{"using the first of 2 xds_servers"},
			},
		},
		{
			name: "an object for a list, enums in lower case, a broken listener",
			text: `
dynamic_resources: {ads_config: {api_type: delta_grpc, grpc_services: {envoy_grpc: {cluster_name: cp}}}}
static_resources:
  listeners: [{name: [1]}]
  clusters:
  - {name: cp, load_assignment: {endpoints: {lb_endpoints: {endpoint: {address: {pipe: {path: /cp}}}}}}}
  - {name: a, type: eds}
`,
			want: Bootstrap{
				Target: "unix:/cp", Plaintext: true, Transport: Delta, Service: ServiceADS,
				ServerCluster: "cp", StaticClusters: []string{"cp", "a"}, StaticEDS: []string{"a"},
			},
		},
		{
			name: "v2 fields",
			text: `
dynamic_resources: {ads_config: {grpc_services: {envoy_grpc: {cluster_name: cp}}}}
static_resources: {clusters: [{name: cp, hosts: [{socket_address: {address: cp, port_value: 1}}], tls_context: {sni: s}}]}
`,
			want: Bootstrap{Target: "cp:1", SNI: "s", Version: V2, Service: ServiceADS, ServerCluster: "cp", StaticClusters: []string{"cp"}},
		},
		{
			name: "a token file as Kuma writes it",
			text: `
dynamic_resources:
  ads_config:
    grpc_services:
    - google_grpc:
        target_uri: cp:1
        call_credentials:
        - from_plugin:
            typed_config: {"@type": type.googleapis.com/envoy.config.grpc_credential.v3.FileBasedMetadataConfig, secret_data: {filename: token}}
`,
			want: Bootstrap{Target: "cp:1", Service: ServiceADS, TokenFile: "token", RawToken: true, MaxMsgSize: 4 << 20},
		},
		{
			name: "the limits of google_grpc",
			text: `
dynamic_resources:
  ads_config:
    grpc_services:
    - google_grpc:
        target_uri: cp:1
        channel_args: {args: {grpc.max_receive_message_length: {int_value: -1}, grpc.keepalive_time_ms: {int_value: 20000}}}
`,
			want: Bootstrap{Target: "cp:1", Service: ServiceADS, Plaintext: true, Keepalive: 20 * time.Second},
		},
		{
			name: "the limits of envoy_grpc",
			text: `
dynamic_resources: {ads_config: {grpc_services: [{envoy_grpc: {cluster_name: xds, max_receive_message_length: 1000}}]}}
static_resources:
  clusters:
  - name: xds
    typedExtensionProtocolOptions:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        explicitHttpConfig: {http2ProtocolOptions: {connectionKeepalive: {interval: 30s, timeout: 5s}}}
    load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: cp, port_value: 1}}}}]}]}
`,
			want: Bootstrap{
				Target: "cp:1", Service: ServiceADS, Plaintext: true, ServerCluster: "xds", StaticClusters: []string{"xds"},
				Keepalive: 30 * time.Second, MaxMsgSize: 1000,
			},
		},
		{name: "no server_uri", text: `{"xds_servers":[{}]}`, err: "`server_uri` field in server config cannot be empty"},
		{name: "no servers", text: `{"xds_servers":[]}`, err: "required field `xds_servers` not found"},
		{name: "no credentials", text: `{"xds_servers":[{"server_uri":"a:1"}]}`, err: "`channel_creds` field in server config cannot be empty"},
		{name: "unknown credentials", text: `{"xds_servers":[{"server_uri":"a:1","channel_creds":[{"type":"TLS"}]}]}`, err: `unsupported channel_creds type "TLS"`},
		{name: "an assignment", text: "cluster_name: a\n", err: "not a bootstrap"},
		{name: "a list", text: "- a\n", err: "it is not a mapping"},
		{name: "a bad node", text: "node: {id: [1]}\n", err: "node: "},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got, err := ReadBootstrap([]byte(tt.text))
			if tt.err != "" {
				if err == nil || !strings.Contains(err.Error(), tt.err) {
					t.Errorf("error %v, want %q", err, tt.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			got.TLS = nil // TestBootstrapTLS connects with it
			if diff := cmp.Diff(&tt.want, got, protocmp.Transform()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestBootstrapTLS connects to a server that requires a client certificate, with each way of writing the credentials.
func TestBootstrapTLS(t *testing.T) {
	t.Parallel()
	cert, certPath := certificate(t, "cp.example", time.Now().Add(time.Hour))
	addr := serveMutual(t, cert, &discoveryv3.DiscoveryResponse{TypeUrl: AssignmentURL(V3), Resources: []*anypb.Any{anyOf(t, cla("a", "127.0.0.1"))}})
	trust := fmt.Sprintf(`{trusted_ca: {inline_string: %q}, match_typed_subject_alt_names: {san_type: DNS, matcher: {exact: cp.example}}}`, readFile(t, certPath))
	pair := fmt.Sprintf(`{certificate_chain: {filename: %q}, private_key: {inline_bytes: %q}}`,
		certPath, base64.StdEncoding.EncodeToString(readFile(t, keyFile(t, cert))))
	secrets := fmt.Sprintf(`[{%[1]s, name: ca, validation_context: %[2]s}, {%[1]s, name: own, tls_certificate: %[3]s}]`,
		`"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret`, trust, pair)
	sds := filepath.Join(t.TempDir(), "sds.yaml")
	if err := os.WriteFile(sds, []byte("resources: "+secrets), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, common := range map[string]string{
		"inline":         fmt.Sprintf(`{validation_context: %s, tls_certificates: %s}`, trust, pair),
		"static secrets": `{validation_context_sds_secret_config: {name: ca}, tls_certificate_sds_secret_configs: {name: own}}`,
		"SDS files": fmt.Sprintf(`{combined_validation_context: {validation_context_sds_secret_config: {name: ca, sds_config: {path: %[1]q}}}, `+
			`tls_certificate_sds_secret_configs: {name: own, sds_config: {path_config_source: {path: %[1]q}}}}`, sds),
	} {
		b, err := ReadBootstrap(fmt.Appendf(nil, `
dynamic_resources: {ads_config: {grpc_services: {envoy_grpc: {cluster_name: cp}}}}
static_resources:
  secrets: %s
  clusters:
  - name: cp
    load_assignment: {endpoints: {lb_endpoints: {endpoint: {address: {pipe: {path: /unused}}}}}}
    transport_socket:
      typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext, common_tls_context: %s}
`, secrets, common))
		if err != nil || len(b.Notes) > 0 {
			t.Fatalf("%s: %v, %v", name, err, b)
		}
		d := Dial{Target: addr, Plaintext: b.Plaintext, TLS: b.TLS, Unchecked: b.Unchecked, Cert: b.Cert, Key: b.Key, Authority: b.ServerCluster}
		if _, err := fetchAll(t, Options{Dial: d}, "a"); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

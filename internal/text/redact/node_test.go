package redact

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"
)

const sidecarID = "sidecar~10.4.1.2~web-0.shop~shop.svc.cluster.local"

func nodeWith(t *testing.T, id, metadata string) *corev3.Node {
	t.Helper()
	node := &corev3.Node{}
	if err := protojson.Unmarshal(fmt.Appendf(nil, `{"id": %q, "metadata": {%s}}`, id, metadata), node); err != nil {
		t.Fatal(err)
	}
	return node
}

func TestPublicNode(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		id, metadata string
		want         map[string]Privacy
		labels       []string // the keys that a log shows, but that no other server gets
	}{
		"labels": {metadata: `"team": "web", "zone": "eu-west-1a", "twelve": "abcdefghijkl", "port": 999999, "tags": ["a", 1], "auth": true, "deep": {"v": "1.2.3"}`,
			labels: []string{"deep.v", "port", "tags", "team", "twelve"}},
		"no labels": {
			metadata: `"thirteen": "abcdefghijklm", "pin": 1000000, "debt": -1000000, "odd": "p@ss word", "tags": ["a", "abcdefghijklm"], "deep": {"a": "b", "c": "abcdefghijklm"}`,
			want:     map[string]Privacy{"thirteen": Doubtful, "pin": Doubtful, "debt": Doubtful, "odd": Doubtful, "tags": Doubtful, "deep.c": Doubtful},
			labels:   []string{"deep.a"},
		},
		"places": {
			metadata: `"region": "ap-southeast-1", "AWS_REGION": "ap-northeast-2", "az": "ap-southeast-1a", "availabilityZone": "northamerica-northeast1-a",
				"labels": {"topology.kubernetes.io/zone": "europe-west1-b"}`,
		},
		"no places": {
			metadata: `"phrase": "red-fox-jumps-1", "zone": "f47ac10b-58cc-4372-a567-0e02b2c3d479", "dns_zone": "d41d8cd98f00b204e9800998ecf8427e",
				"region": {"license": "red-fox-jumps-1"}, "zone_token": "ap-southeast-1"`,
			want: map[string]Privacy{"phrase": Doubtful, "zone": Doubtful, "dns_zone": Doubtful, "region.license": Doubtful, "zone_token": Credential},
		},
		"credentials": {
			metadata: `"api_token": 42, "psk": "abc", "deep": {"DB_PASS": "abc", "a": "b"}, "secrets": {"a": "b"}, "list": [{"token": "abc"}, "abcdefghijklm"],
				"url": "https://user:hunter2@db.example", "credential": "true", "role": "Bearer abcdef123456"`,
			want: map[string]Privacy{
				"api_token": Credential, "psk": Credential, "deep.DB_PASS": Credential, "secrets": Credential, "list": Credential,
				"url": Credential, "credential": Credential, "role": Credential,
			},
			labels: []string{"deep.a"},
		},
		"a saved copy":     {metadata: `"license": "[redacted]", "token": "[redacted]"`, want: map[string]Privacy{"license": Dispensable, "token": Dispensable}},
		"Gloo":             {metadata: `"role": "gloo-system~gateway-proxy"`},
		"Consul":           {metadata: `"namespace": "default", "partition": "default", "node_name": "ip-10-0-0-1.ec2.internal", "envoy_version": "1.33.0"`},
		"Traffic Director": {metadata: `"INSTANCE_IP": "192.168.120.31", "TRAFFICDIRECTOR_GCP_PROJECT_NUMBER": "1234567890123"`},
		"Kuma": {
			metadata: `"dataplane.proxyType": "dataplane", "dataplane.admin.port": "9901", "version": {"envoy": {"build": "68fe53a8/1.19.0/Modified"}}, "dataplane.token": "abc"`,
			want:     map[string]Privacy{"dataplane.token": Credential},
		},
		"Istio": {
			id: sidecarID,
			metadata: `"CLUSTER_ID": "production-europe", "INSTANCE_IPS": "10.4.1.2,fd00::1", "DNS_CAPTURE": "true", "ENVOY_STATUS_PORT": 15021,
				"credential": "true", "file-credential": "true", "TLS_CLIENT_KEY": "/etc/certs/key.pem", "TIER": "gold", "DD_LICENSE": "abcdefghijklm",
				"LABELS": {"service.istio.io/canonical-name": "checkout-service", "api-token": "abc"},
				"ANNOTATIONS": {"prometheus.io/scrape": "true", "prometheus.io/path": "/stats/prometheus"},
				"PROXY_CONFIG": {"controlPlaneAuthPolicy": "MUTUAL_TLS", "discoveryAddress": "istiod.istio-system.svc:15012",
					"proxyMetadata": {"LICENSE": "abcdefghijklm"}, "tracing": {"lightstep": {"accessToken": "abc"}}}`,
			want: map[string]Privacy{
				"DD_LICENSE": Dispensable, "LABELS.api-token": Credential, "ANNOTATIONS.prometheus.io/path": Dispensable,
				"PROXY_CONFIG.proxyMetadata.LICENSE": Dispensable, "PROXY_CONFIG.tracing.lightstep.accessToken": Credential,
			},
			labels: []string{"TIER"},
		},
		"a key in place of its file": {
			id: sidecarID, metadata: `"TLS_CLIENT_KEY": "-----BEGIN PRIVATE KEY-----\nMIGHAgEAMBMG\n-----END PRIVATE KEY-----"`,
			want: map[string]Privacy{"TLS_CLIENT_KEY": Credential},
		},
	} {
		node := nodeWith(t, c.id, c.metadata)
		logged := Exchanged(&discoveryv3.DeltaDiscoveryRequest{Node: node}).(*discoveryv3.DeltaDiscoveryRequest).GetNode()
		public, removed := PublicNode(node)
		var labels []string
		got := map[string]Privacy{}
		for _, key := range removed {
			value := structpb.NewStructValue(logged.GetMetadata())
			for _, part := range key.Path {
				value = value.GetStructValue().GetFields()[part]
			}
			if value.GetStringValue() == Placeholder {
				got[strings.Join(key.Path, ".")] = key.Privacy
			} else {
				labels = append(labels, strings.Join(key.Path, "."))
			}
		}
		if diff := cmp.Diff(c.want, got); len(got)+len(c.want) > 0 && diff != "" {
			t.Errorf("%s: (-want +got):\n%s", name, diff)
		}

		if !slices.Equal(labels, c.labels) {
			t.Errorf("%s: a log also shows %q, want %q", name, labels, c.labels)
		}

		if _, left := PublicNode(public); len(left) > 0 || !proto.Equal(node, nodeWith(t, c.id, c.metadata)) {
			t.Errorf("%s: the copy still has %v, or the original has changed", name, left)
		}
		if shown, _ := PublicNode(logged); !proto.Equal(shown, public) {
			t.Errorf("%s: a log shows %v", name, logged)
		}
	}
}

func TestLogsDropUnknownPayloads(t *testing.T) {
	t.Parallel()
	unknown := map[string]*anypb.Any{"acme": {TypeUrl: "type.googleapis.com/acme.Settings", Value: []byte("\n\x06canary")}}
	for kind, resource := range map[string]proto.Message{
		"envoy.config.cluster.v3.Cluster":                      &clusterv3.Cluster{Name: "checkout", TypedExtensionProtocolOptions: unknown},
		"envoy.api.v3alpha.Cluster":                            &clusterv3.Cluster{Name: "checkout", TypedExtensionProtocolOptions: unknown},
		"envoy.config.endpoint.v3.ClusterLoadAssignment":       assignmentWith(unknown),
		"envoy.service.endpoint.v3alpha.ClusterLoadAssignment": &endpointv3.ClusterLoadAssignment{ClusterName: "checkout"},
	} {
		value, err := proto.Marshal(resource)
		if err != nil {
			t.Fatal(err)
		}
		response := &discoveryv3.DiscoveryResponse{Resources: []*anypb.Any{{TypeUrl: "type.googleapis.com/" + kind, Value: value}}}
		for _, redacted := range []proto.Message{Exchanged(response), Recorded(response)} {
			if data, err := proto.Marshal(redacted); err != nil || bytes.Contains(data, []byte("canary")) || !bytes.Contains(data, []byte("checkout")) {
				t.Errorf("%s: got %q, %v", kind, data, err)
			}
		}
	}
}

func assignmentWith(typed map[string]*anypb.Any) *endpointv3.ClusterLoadAssignment {
	host := &endpointv3.LbEndpoint{Metadata: &corev3.Metadata{TypedFilterMetadata: typed}}
	return &endpointv3.ClusterLoadAssignment{ClusterName: "checkout", Endpoints: []*endpointv3.LocalityLbEndpoints{{LbEndpoints: []*endpointv3.LbEndpoint{host}}}}
}

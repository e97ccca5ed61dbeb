package redact

import (
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
)

func TestMessage(t *testing.T) {
	const text = `{"name": "web",
	"health_checks": [{"http_health_check": {"path": "/up", "request_headers_to_add": [{"header": {"key": "x-token", "value": "CANARY"}}]}}],
	"transport_socket": {"typed_config": {"@type": "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext",
		"sni": "web.example", "common_tls_context": {"tls_certificates": [{"private_key": {"inline_string": "CANARY"}}]}}}}`
	parse := func(text string) *clusterv3.Cluster {
		c := &clusterv3.Cluster{}
		if err := protojson.Unmarshal([]byte(text), c); err != nil {
			t.Fatal(err)
		}
		return c
	}
	in := parse(text)
	if diff := cmp.Diff(parse(strings.ReplaceAll(text, "CANARY", placeholder)), Message(in), protocmp.Transform()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if !proto.Equal(in, parse(text)) {
		t.Error("the argument was modified")
	}
}

package redact

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/testing/protocmp"
)

func TestMessage(t *testing.T) {
	const text = `{"name": "web",
	"health_checks": [{"http_health_check": {"path": "/up?token=CANARY&deep=1", "request_headers_to_add": [{"header": {"key": "x-token", "value": "CANARY"}}]}}],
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
	if diff := cmp.Diff(parse(strings.ReplaceAll(text, "CANARY", Placeholder)), Message(in), protocmp.Transform()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if !proto.Equal(in, parse(text)) {
		t.Error("the argument was modified")
	}
}

func TestMessageNodeMetadata(t *testing.T) {
	const text = `{"id": "token", "metadata": {"ZONE": "a", "API_TOKEN": "CANARY", "proxy": {"users": ["CANARY"], "header": "Bearer CANARY1", "tier": "b"}}}`
	got, want := &corev3.Node{}, &corev3.Node{}
	hidden := strings.NewReplacer("Bearer CANARY1", Placeholder, "CANARY", Placeholder).Replace(text)
	if err := errors.Join(protojson.Unmarshal([]byte(text), got), protojson.Unmarshal([]byte(hidden), want)); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, Message(got), protocmp.Transform()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestMessageEndpointMetadata(t *testing.T) {
	tests := []struct{ name, metadata string }{
		{"token", `"filter_metadata": {"shop": {"api_token": "CANARY", "tier": "gold"}}`},
		{"nested password", `"filter_metadata": {"shop": {"db": [{"password": "CANARY", "user": "ann"}]}}`},
		{"header", `"filter_metadata": {"shop": {"x-internal-auth": "CANARY"}}`},
		{"form of the value", `"filter_metadata": {"shop": {"header": "Bearer CANARY1"}}`},
		{"typed", `"typed_filter_metadata": {"shop": {"@type": "type.googleapis.com/google.protobuf.Struct", "value": {"api_key": "CANARY"}}}`},
		{"ordinary labels", `"filter_metadata": {"shop.token": {"shard_key": "a", "bypass": "no", "session": "sticky"}}`},
		{"load balancing", `"filter_metadata": {"envoy.lb": {"hash_key": "a", "token": "b"}, "envoy.transport_socket_match": {"secret": "c"}}`},
	}
	for _, tt := range tests {
		text := fmt.Sprintf(`{"endpoints": [{"metadata": {%[1]s}, "lb_endpoints": [{"metadata": {%[1]s}}]}]}`, tt.metadata)
		hidden := strings.NewReplacer("Bearer CANARY1", Placeholder, "CANARY", Placeholder).Replace(text)
		in, want := &endpointv3.ClusterLoadAssignment{}, &endpointv3.ClusterLoadAssignment{}
		if err := errors.Join(protojson.Unmarshal([]byte(text), in), protojson.Unmarshal([]byte(hidden), want)); err != nil {
			t.Fatal(err)
		}
		for _, got := range []proto.Message{Message(in), Dump(in)} {
			if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
				t.Errorf("%s (-want +got):\n%s", tt.name, diff)
			}
		}
	}
}

func TestInMessage(t *testing.T) {
	route := &routev3.Route{}
	err := protojson.Unmarshal([]byte(`{
		"match": {"headers": [{"name": "cookie", "string_match": {"exact": "first"}}, {"name": "x-tier", "string_match": {"exact": "plain1"}}],
			"query_parameters": [{"name": "api_key", "string_match": {"exact": "second"}}, {"name": "page", "string_match": {"exact": "plain2"}}]},
		"request_headers_to_add": [{"header": {"key": "authorization", "value": "third"}}, {"header": {"key": "x-zone", "value": "plain3"}},
			{"header": {"key": "x-upstream", "value": "Bearer fourth444444"}}]}`), route)
	if err != nil {
		t.Fatal(err)
	}
	before := proto.CloneOf(route)
	const public = "cookie api_key authorization plain1 plain2 plain3"
	if got := InMessage(route).Hide("first second third fourth444444 " + public); got != strings.Repeat(Placeholder+" ", 4)+public {
		t.Errorf("got %s", got)
	}
	if !proto.Equal(before, route) {
		t.Error("the argument was modified")
	}
}

func TestMayBeSecret(t *testing.T) {
	tests := []struct {
		message proto.Message
		field   protoreflect.Name
		text    string
		want    bool
	}{
		{&routev3.HeaderMatcher{}, "exact_match", "a", true},
		{&routev3.HeaderMatcher{}, "name", "authorization", false},
		{&corev3.QueryParameter{}, "value", "a", true},
		{&corev3.QueryParameter{}, "key", "token", false},
		{&corev3.DataSource{}, "inline_string", "a", true},
		{&corev3.DataSource{}, "filename", "/etc/key.pem", false},
		{&corev3.GrpcService_GoogleGrpc_CallCredentials{}, "access_token", "a", true},
		{&corev3.HttpUri{}, "uri", "https://example.com/keys", false},
		{&corev3.HttpUri{}, "uri", "https://ann@example.com/keys", true},
		{&corev3.HttpUri{}, "uri", "https://example.com/keys?code=a", true},
		{&clusterv3.Cluster{}, "alt_stat_name", "web", false},
		{&clusterv3.Cluster{}, "alt_stat_name", "two\nlines", true},
		{&clusterv3.Cluster{}, "alt_stat_name", "Bearer abc123def", true},
	}
	for _, tt := range tests {
		fd := tt.message.ProtoReflect().Descriptor().Fields().ByName(tt.field)
		if got := MayBeSecret(fd, tt.text); got != tt.want {
			t.Errorf("%s = %q: got %t", fd.FullName(), tt.text, got)
		}
	}
}

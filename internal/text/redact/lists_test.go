package redact

import (
	"errors"
	"strings"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/testing/protocmp"
)

func TestTableInMetadata(t *testing.T) {
	const text = `{"metadata": {"filter_metadata": {"acme": {"api_keys": {"shop": "CANARY"}, "tokens": {"a": {"b": "CANARY"}}, "keys": {"shop": "a"}}}}}`
	checkRedactedHost(t, text)
}

func TestPluralsAndPasswordsInMetadata(t *testing.T) {
	checkRedactedHost(t, `{"metadata": {"filter_metadata": {"acme.secrets": {"a": "CANARY"}, "acme": {"secrets": {"a": "CANARY"},
		"auth_tokens": {"a": "CANARY"}, "max_tokens": {"a": "4096"}, "DB_PASS": "CANARY", "bypass": "a"}}}}`)
}

func TestListInMetadata(t *testing.T) {
	const text = `{"metadata": {"filter_metadata": {"acme": {"api_token": ["CANARY", ["CANARY"]], "api_keys": ["CANARY"], "keys": ["a"], "cookie": [{"ttl": "5s"}], "zones": ["a"]}}}}`
	checkRedactedHost(t, text)
}

// checkRedactedHost checks that the word CANARY in an endpoint is redacted, and nothing else.
func checkRedactedHost(t *testing.T, text string) {
	t.Helper()
	host, want := &endpointv3.LbEndpoint{}, &endpointv3.LbEndpoint{}
	if err := errors.Join(protojson.Unmarshal([]byte(text), host), protojson.Unmarshal([]byte(strings.ReplaceAll(text, "CANARY", Placeholder)), want)); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, Message(host), protocmp.Transform()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

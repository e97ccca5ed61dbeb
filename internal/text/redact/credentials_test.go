package redact

import (
	"errors"
	"strings"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestCallCredentials(t *testing.T) {
	const text = `{"google_grpc": {"target_uri": "xds.example:443", "call_credentials": [
		{"access_token": "CANARY"}, {"google_refresh_token": "CANARY"}, {"service_account_jwt_access": {"json_key": "CANARY", "token_lifetime_seconds": 60}},
		{"google_iam": {"authorization_token": "CANARY"}}]},
		"initial_metadata": [{"key": "authorization", "value": "CANARY"}]}`
	service, want := &corev3.GrpcService{}, &corev3.GrpcService{}
	if err := errors.Join(protojson.Unmarshal([]byte(text), service), protojson.Unmarshal([]byte(strings.ReplaceAll(text, "CANARY", Placeholder)), want)); err != nil {
		t.Fatal(err)
	}
	got := Message(service)
	if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if Applied(service) || !Applied(got) {
		t.Errorf("Applied is %t before and %t after the redaction", Applied(service), Applied(got))
	}
	if got := InMessage(service).Hide("CANARY for xds.example:443"); got != "[redacted] for xds.example:443" {
		t.Errorf("got %s", got)
	}
}

func TestUnknownTypeIsErasedOnlyInASensitiveField(t *testing.T) {
	unknown := func() *anypb.Any { return &anypb.Any{TypeUrl: "/acme.Config", Value: []byte("content")} }
	provider := &tlsv3.PrivateKeyProvider{ConfigType: &tlsv3.PrivateKeyProvider_TypedConfig{TypedConfig: unknown()}}
	if got := Message(provider).GetTypedConfig(); len(got.GetValue()) > 0 || got.GetTypeUrl() != "/acme.Config" {
		t.Errorf("private key provider: got %v", got)
	}
	if got := Message(&corev3.TypedExtensionConfig{TypedConfig: unknown()}).GetTypedConfig(); string(got.GetValue()) != "content" {
		t.Errorf("other extension: got %v", got)
	}
}

func TestDeepNestingIsCutOff(t *testing.T) {
	for depth, wantKept := range map[int]bool{maxDepth: true, maxDepth + 1: false} {
		packed, err := anypb.New(structpb.NewStringValue("innermost"))
		for i := 1; i < depth && err == nil; i++ {
			packed, err = anypb.New(packed)
		}
		if err != nil {
			t.Fatal(err)
		}
		if kept := strings.Contains(string(Message(packed).GetValue()), "innermost"); kept != wantKept {
			t.Errorf("depth %d: kept = %t", depth, kept)
		}
	}
}

// Nesting counts towards the limit whether or not it passes through an Any.
func TestDeepListsAreCutOff(t *testing.T) {
	const messagesPerList = 2 // a Value and its ListValue
	for lists, wantKept := range map[int]bool{maxDepth / messagesPerList: true, maxDepth/messagesPerList + 1: false} {
		value := structpb.NewStringValue("innermost")
		for range lists {
			value = structpb.NewListValue(&structpb.ListValue{Values: []*structpb.Value{value}})
		}
		if kept := strings.Contains(Message(value).String(), "innermost"); kept != wantKept {
			t.Errorf("%d lists: kept = %t", lists, kept)
		}
	}
}

func TestInMessageReachesTheDepthLimit(t *testing.T) {
	packed, err := anypb.New(&corev3.HeaderValue{Key: "authorization", Value: "s3cret"})
	for i := 1; i < maxDepth && err == nil; i++ {
		packed, err = anypb.New(packed)
	}
	if err != nil {
		t.Fatal(err)
	}
	if got := InMessage(packed).Hide("authorization s3cret"); got != "authorization [redacted]" {
		t.Errorf("got %s", got)
	}
}

// A message may quote only a part of a secret. Parts that could be ordinary words stay.
func TestHideParts(t *testing.T) {
	for part, hidden := range map[string]bool{
		"abcdefg1": true, "abcdef1": false, "Abcdefgh": true, "abcd~efgh": true, "abcd{efgh": true, "lazy_words": false,
	} {
		if got := newSecrets([]string{"é" + part + " end"}).Hide(part); (got == Placeholder) != hidden {
			t.Errorf("%s became %s", part, got)
		}
	}
}

func TestHideProblemKeepsKnownFields(t *testing.T) {
	secrets := newSecrets([]string{"hunter2"})
	for rule, want := range map[string]string{"unknown-field": "tls.[redacted]", "value-type": "tls.hunter2"} {
		p := diag.Problem{Rule: rule, Path: diag.Path{{Name: "tls"}, {Name: "hunter2"}}}
		if secrets.HideProblem(&p); p.Path[0].Name+"."+p.Path[1].Name != want {
			t.Errorf("%s: got the path %v, want %s", rule, p.Path, want)
		}
	}
}

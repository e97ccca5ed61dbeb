package route

import (
	"fmt"
	"strings"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func routeWith(action string) string { return anyHost(`{match: {prefix: /}, route: {` + action + `}}`) }

func TestActionsAndTheirNotes(t *testing.T) {
	t.Parallel()
	const numbered = `weighted_clusters: {header_name: number, clusters: [{name: a, weight: 3}, {name: b, weight: 1}]}`
	for _, c := range []struct{ action, request, envoy, grpc string }{
		{numbered, "h number=0", "a=100", "a=75 b=25"},
		{numbered, "h number=2", "a=100", "a=75 b=25"},
		{numbered, "h number=3", "b=100", "a=75 b=25"},
		{numbered, "h number=4", "a=100", "a=75 b=25"},
		{numbered, "h number=x", "a=75 b=25", "a=75 b=25"},
		{"weighted_clusters: {clusters: [{name: a}]}", "h", "untraced=100 untraced", "reject"},
		{"weighted_clusters: {runtime_key_prefix: unset, clusters: [{name: a, weight: 1}]}", "h", "a=100 runtime-default", "a=100"},
		{"cluster_header: x", "h", "unavailable=100 cluster_header", "unavailable=100 no-route"},
		{"cluster_header: x", "h x=", "unavailable=100 cluster_header", "unavailable=100 no-route"},
		{"inline_cluster_specifier_plugin: {}", "h", "untraced=100 untraced", "unavailable=100 no-route"},
		{"cluster: a, request_mirror_policies: [{cluster: b}]", "h", "a=100 request_mirror_policies", "a=100"},
	} {
		for client, want := range map[diag.Client]string{diag.Envoy: c.envoy, diag.GRPC: c.grpc} {
			if got := outcome(follow(t, client, routeWith(c.action), c.request)); got != want {
				t.Errorf("%s: %s to {%s}: got %s, want %s", client, c.request, c.action, got, want)
			}
		}
	}
}

func TestConditionsAtTheirLimits(t *testing.T) {
	t.Parallel()
	const yes, no, span = "a=100", "unavailable=100", "headers: [{name: x, range_match: {start: 5, end: 10}}]"
	for _, c := range []struct{ match, request, envoy, grpc string }{
		{span, "h x=4", no, no},
		{span, "h x=5", yes, yes},
		{span, "h x=9", yes, yes},
		{span, "h x=five", no, no},
		{"headers: [{name: x, present_match: true}]", "h x=", yes, yes},
		{"headers: [{name: x, present_match: true}]", "h x=1", yes, yes},
		{`headers: [{name: x, exact_match: ""}]`, "h x=1", yes, no},
		{"query_parameters: [{name: q}]", "h/?q", yes, no},
		{"query_parameters: [{name: q}]", "h/?r", no, no},
	} {
		for client, want := range map[diag.Client]string{diag.Envoy: c.envoy, diag.GRPC: c.grpc} {
			if got := summary(follow(t, client, anyHost(`{match: {prefix: /, `+c.match+`}, route: {cluster: a}}`), c.request)); got != want {
				t.Errorf("%s: %s with %s: got %s, want %s", client, c.request, c.match, got, want)
			}
		}
	}
}

func TestNoRouteNamesTheFailure(t *testing.T) {
	t.Parallel()
	for client, want := range map[diag.Client]string{diag.Envoy: "Envoy responds with 404", diag.GRPC: "gRPC fails with UNAVAILABLE"} {
		if got := follow(t, client, anyHost(""), "h").Notes[0].Text; got != "100% of the requests match no route of virtual host v; "+want {
			t.Errorf("%s: got %q", client, got)
		}
	}
}

func TestOnlyEnvoyUsesSubsetsAndRoutingPriority(t *testing.T) {
	t.Parallel()
	const action = `priority: HIGH, metadata_match: {filter_metadata: {envoy.lb: {stage: prod, v: 1}}},
		weighted_clusters: {clusters: [{name: a, weight: 1, metadata_match: {filter_metadata: {envoy.lb: {v: 2}}}}]}`
	for client, want := range map[diag.Client]string{diag.Envoy: "map[stage:prod v:2] true", diag.GRPC: "map[] false"} {
		target := follow(t, client, routeWith(action), "h").Targets[0]
		if got := fmt.Sprint(target.MetadataMatch, target.HighPriority); got != want {
			t.Errorf("%s: got %s, want %s", client, got, want)
		}
	}
}

func TestWhatIsHashed(t *testing.T) {
	t.Parallel()
	const (
		user, path = `{header: {header_name: user}}`, `{header: {header_name: ":path"}}`
		changed    = "which Envoy sets or changes"
	)
	rewritten := func(regex string) string {
		return `{header: {header_name: user, regex_rewrite: {pattern: {regex: "` + regex + `"}, substitution: b}}}`
	}
	for _, c := range []struct {
		client                          diag.Client
		policies, action, key, wantNote string
	}{
		{diag.Envoy, path, "", "/p", ""},
		{diag.Envoy, path, "prefix_rewrite: /x", "", changed},
		{diag.Envoy, path, "path_rewrite: /x", "", changed},
		{diag.Envoy, path, "regex_rewrite: {}", "", changed},
		{diag.Envoy, path, "path_rewrite_policy: {}", "", changed},
		{diag.Envoy, rewritten("al"), "", "bice", ""},
		{diag.Envoy, rewritten("("), "", "", "does not compile"},
		{diag.Envoy, `{filter_state: {key: k}}`, "", "", "filter state"},
		{diag.GRPC, user, "", "alice", ""},
		{diag.GRPC, rewritten("al"), "", "bice", ""},
		{diag.GRPC, `{header: {header_name: absent}, terminal: true}, ` + user, "", "alice", ""},
		{diag.GRPC, `{query_parameter: {name: user}}`, "", "", "random hash"},
		{diag.GRPC, `{filter_state: {key: io.grpc.channel_id}}`, "", "", "the channel"},
	} {
		got := follow(t, c.client, routeWith("cluster: a, hash_policy: ["+c.policies+"], "+c.action), "h/p user=alice").Targets[0]
		if (got.Hash != nil) != (c.key != "") || got.Hash != nil && *got.Hash != lb.Sum64(c.key) || !strings.Contains(got.HashNote, c.wantNote) {
			t.Errorf("%s: %s with {%s}: got hash %v and note %q", c.client, c.policies, c.action, got.Hash, got.HashNote)
		}
	}
}

func TestRuntimeFractionValues(t *testing.T) {
	t.Parallel()
	config := decode(t, `{runtime_key: k, default_value: {numerator: 25, denominator: TEN_THOUSAND}}`, &corev3.RuntimeFractionalPercent{})
	for runtime, want := range map[string]float64{
		"{}": 0.0025, "{k: 40}": 0.4, "{k: 150}": 1, "{k: {numerator: 5}}": 0.05, "{k: {numerator: 5, denominator: million}}": 0.000005,
	} {
		if got := readFraction(config, decode(t, runtime, &structpb.Struct{}).GetFields()).value(); got != want {
			t.Errorf("runtime %s: got %v, want %v", runtime, got, want)
		}
	}
}

func TestOlderEnvoyJoinsRepeatedHeaders(t *testing.T) {
	t.Parallel()
	flow, err := onlyTable(t, anyHost(`{match: {prefix: /, headers: [{name: x, exact_match: "1,2"}]}, route: {cluster: a}}`)).Find(parse(t, "h x=1 x=2"), "")
	if err != nil {
		t.Fatal(err)
	}
	for version, want := range map[int]string{0: "unavailable=100", 38: "a=100", 39: "unavailable=100"} {
		o := &simulate.Options{EnvoyVersion: version}
		if got := summary(flow.Split(diag.Envoy, Runtime(nil, o), o)); got != want {
			t.Errorf("1.%d: got %s, want %s", version, got, want)
		}
	}
}

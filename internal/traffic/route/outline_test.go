package route

import (
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestDescribeMatch(t *testing.T) {
	t.Parallel()
	for match, want := range map[string]string{
		`prefix: ""`:                "any path",
		`path: /a`:                  "path /a",
		`path_separated_prefix: /a`: "path_separated_prefix /a",
		`safe_regex: {regex: /a.*}`: "regex /a.*",
		`connect_matcher: {}`:       "CONNECT",
		`path_match_policy: {}`:     "custom path matcher",
		`path_match_policy: {typed_config: {` + extensions + `path.match.uri_template.v3.UriTemplateMatchConfig, path_template: "/{a}"}}`: "template /{a}",

		`prefix: /, headers: [{name: a}, {name: b, present_match: false}]`:                              "prefix /, header a is present, header b is absent",
		`prefix: /, headers: [{name: a, range_match: {start: 1, end: 5}, invert_match: true}]`:          "prefix /, not header a in [1, 5)",
		`prefix: /, headers: [{name: ":authority", suffix_match: b}, {name: c, contains_match: d}]`:     `prefix /, header :authority ends with "b", header c contains "d"`,
		`prefix: /, query_parameters: [{name: a}, {name: b, present_match: false}]`:                     "prefix /, query a is present, query b is absent",
		`prefix: /, cookies: [{name: session, string_match: {prefix: a}}]`:                              "prefix /, cookie session starts with [redacted]",
		`prefix: /, grpc: {}, tls_context: {}, dynamic_metadata: [{}], filter_state: [{}]`:              "prefix /, grpc, tls_context, dynamic_metadata, filter_state",
		`prefix: /, headers: [{name: a, string_match: {safe_regex: {regex: b}}}], runtime_fraction: {}`: `prefix /, header a matches "b", runtime_fraction`,
	} {
		if got := describeMatch(decode(t, "{"+match+"}", &routev3.RouteMatch{})); got != want {
			t.Errorf("%s: got %q, want %q", match, got, want)
		}
	}
}

func TestOutlines(t *testing.T) {
	t.Parallel()
	table := tableOf(t, tcpListener(threeToOne), listenerAt("web", 80, "", "{"+httpFilters(`route_config: {
		virtual_hosts: [{name: v, domains: [b, a], routes: [
			{name: canary, match: {prefix: /, runtime_fraction: {default_value: {numerator: 5}, runtime_key: k}},
				route: {cluster: a, metadata_match: {filter_metadata: {envoy.lb: {v: 2}}}}},
			{match: {path: /old}, redirect: {path_redirect: /new}}]}]}`)+"}"))
	share := func(text string) Setting { return Setting{Text: text, Kind: ClusterTarget} }
	proxy := &Node{Path: "tcp", Selector: "all connections", Settings: Settings{"cluster a": share("weight 3 of 4"), "cluster b": share("weight 1 of 4")}}
	canary := &Node{Path: "web > v > canary", Name: "canary", Selector: "prefix /, runtime_fraction", Settings: Settings{
		MatchSetting:        {Text: "prefix /", Value: `{"prefix":"/"}`},
		FractionSetting:     {Text: "5%"},
		"runtime_key":       {Text: `"k"`},
		`cluster a {"v":2}`: {Text: "all requests", Kind: SubsetTarget},
	}}
	redirect := &Node{Path: "web > v > routes[1]", Selector: "path /old", Settings: Settings{
		MatchSetting: {Text: "path /old", Value: `{"path":"/old"}`},
		"action":     {Text: "redirect", Kind: LocalAction},
	}}
	host := &Node{
		Path: "web > v", Name: "v", Selector: "a, b", Children: []*Node{canary, redirect},
		Settings: Settings{"domains": {Text: "a, b"}},
	}
	want := []*Outline{
		{Listener: "tcp", Known: true, Node: Node{Path: "tcp", Name: "tcp", Children: []*Node{proxy}}},
		{Listener: "web", Known: true, Node: Node{Path: "web", Name: "web"}},
	}
	outlines := table.Outlines(nil)
	ignored := cmp.Options{cmpopts.IgnoreFields(Node{}, "Flow"), cmpopts.IgnoreUnexported(Outline{})}
	if diff := cmp.Diff(want, outlines, ignored); diff != "" {
		t.Fatalf("chains (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(host, outlines[1].Host(table.chains[1].Config.GetVirtualHosts()[0]), ignored); diff != "" {
		t.Errorf("virtual host (-want +got):\n%s", diff)
	}
}

package route

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func decode[M proto.Message](t testing.TB, text string, m M) M {
	t.Helper()
	data, err := yaml.YAMLToJSON([]byte(text))
	if err = errors.Join(err, protojson.Unmarshal(data, m)); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return m
}

func httpFilters(fields string) string {
	return `filters: [{name: http, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, ` + fields + `}}]`
}

func anyHost(routes string) string {
	return `route_config: {virtual_hosts: [{name: v, domains: ["*"], routes: [` + routes + `]}]}`
}

// follow sends "HOST/PATH [HEADER=VALUE]..." to a connection manager with the given fields.
func follow(t *testing.T, client diag.Client, manager, request string) *simulate.Split {
	t.Helper()
	l := decode(t, `{name: in, filter_chains: [{`+httpFilters(manager)+`}]}`, &listenerv3.Listener{})
	flow, err := NewTable(deployment.Chains([]eds.Listener{{Message: l}}, nil, func(string) *eds.RouteConfig { return nil })).Find(parse(t, request), "")
	if err != nil {
		t.Fatal(err)
	}
	return flow.Split(client, map[string]*structpb.Value{"set.a": structpb.NewNumberValue(60)}, &simulate.Options{})
}

func parse(t *testing.T, text string) Request {
	t.Helper()
	words := strings.Fields(text)
	r, err := ParseRequest(words[0])
	for _, word := range words[1:] {
		h, headerErr := ParseHeader(word)
		r.Headers, err = append(r.Headers, h), errors.Join(err, headerErr)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// summary lists the shares above zero in percent.
func summary(s *simulate.Split) string {
	if s.Verdict != nil {
		return string(s.Verdict.Kind)
	}
	var parts []string
	add := func(name string, share float64) {
		if share > 0 {
			parts = append(parts, fmt.Sprintf("%s=%.4g", name, 100*share))
		}
	}
	for _, target := range s.Targets {
		add(target.Cluster, target.Share)
	}
	add("local", s.LocalReply)
	add("unavailable", s.Unavailable)
	add("untraced", s.Untraced)
	dropped := 0.0
	for _, d := range s.Drops {
		dropped += d.Share
	}
	add("dropped", dropped)
	return strings.Join(parts, " ")
}

func TestMatch(t *testing.T) {
	const yes, no, unknown, reject = "a=100", "unavailable=100", "untraced=100", "reject"
	const template = `path_match_policy: {typed_config: {"@type": type.googleapis.com/envoy.extensions.path.match.uri_template.v3.UriTemplateMatchConfig, path_template: "/u/{id}/**"}}`
	for _, c := range []struct{ match, request, envoy, grpc string }{
		{`prefix: /api`, "h/apiary", yes, yes},
		{`prefix: /api`, "h/API", no, no},
		{`path: /api, case_sensitive: false`, "h/API", yes, yes},
		{`path: /api`, "h/api?x=1", yes, no},
		{`path_separated_prefix: /api`, "h/api/v1", yes, reject},
		{`path_separated_prefix: /api`, "h/apiary", no, reject},
		{`safe_regex: {regex: "/a|/ab"}`, "h/ab", yes, yes},
		{`safe_regex: {regex: /a}`, "h/ab", no, no},
		{template, "h/u/7/a/b", yes, reject},
		{template, "h/u/7", no, reject},
		{`prefix: /, headers: [{name: X-A, string_match: {exact: one, ignore_case: true}}]`, "h/ x-a=ONE", yes, yes},
		{`prefix: /, headers: [{name: x-a, string_match: {exact: one}, invert_match: true}]`, "h/", no, no},
		{`prefix: /, headers: [{name: x-a, string_match: {exact: one}, invert_match: true, treat_missing_header_as_empty: true}]`, "h/", yes, no},
		{`prefix: /, headers: [{name: x-a, string_match: {exact: two}}]`, "h/ x-a=one x-a=two", yes, no},
		{`prefix: /, headers: [{name: x-a, present_match: false}]`, "h/", yes, yes},
		{`prefix: /, headers: [{name: x-a, range_match: {start: 5, end: 10}}]`, "h/ x-a=10", no, no},
		{`prefix: /, headers: [{name: ":method", exact_match: GET}]`, "h/", yes, no},
		{`prefix: /, headers: [{name: x-request-id, prefix_match: a}]`, "h/", unknown, no},
		{`prefix: /, query_parameters: [{name: q, string_match: {exact: one}}]`, "h/?q=one&q=two", yes, no},
		{`prefix: /, cookies: [{name: c, string_match: {exact: one}}]`, "h/ cookie=c=two", no, yes},
		{`prefix: /, headers: [{name: content-type, prefix_match: application/grpc}]`, "h/", no, no},
		{`prefix: /, grpc: {}`, "h/ content-type=application/grpc-web", no, yes},
		{`prefix: /, tls_context: {presented: true}`, "h/", unknown, yes},
		{`prefix: /other, tls_context: {presented: true}`, "h/", no, no},
	} {
		for client, want := range map[diag.Client]string{diag.Envoy: c.envoy, diag.GRPC: c.grpc} {
			if got := summary(follow(t, client, anyHost(`{match: {`+c.match+`}, route: {cluster: a}}`), c.request)); got != want {
				t.Errorf("%s: %s with %s: got %s, want %s", client, c.request, c.match, got, want)
			}
		}
	}
}

func TestSplit(t *testing.T) {
	fraction := func(cluster string, percent int, key string) string {
		return fmt.Sprintf(`{match: {prefix: /, runtime_fraction: {default_value: {numerator: %d}, runtime_key: %q}}, route: {cluster: %s}}, `, percent, key, cluster)
	}
	weighted := func(fields string) string {
		return `{match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: a, weight: 80}, {name: b, weight: 20}], ` + fields + `}}}`
	}
	for _, c := range []struct{ routes, envoy, grpc string }{
		{weighted(""), "a=80 b=20", "a=80 b=20"},
		{weighted("runtime_key_prefix: set"), "a=75 b=25", "a=80 b=20"},
		{weighted("header_name: x-number"), "b=100", "a=80 b=20"},
		{fraction("a", 30, "") + fraction("b", 50, ""), "a=30 b=20 unavailable=50", "a=30 b=35 unavailable=35"},
		{fraction("c", 10, "set.a") + weighted(""), "c=60 a=20 b=20", "c=10 a=72 b=18"},
		{`{match: {prefix: /}, direct_response: {status: 200}}`, "local=100", "unavailable=100"},
		{`{match: {prefix: /}, route: {cluster_header: x-number}}`, "185=100", "unavailable=100"},
		{`{match: {prefix: /}, route: {cluster_specifier_plugin: p}}`, "untraced=100", "reject"},
	} {
		for client, want := range map[diag.Client]string{diag.Envoy: c.envoy, diag.GRPC: c.grpc} {
			if got := summary(follow(t, client, anyHost(c.routes), "h/ x-number=185")); got != want {
				t.Errorf("%s: %s: got %s, want %s", client, c.routes, got, want)
			}
		}
	}
}

func TestVirtualHostAndNormalization(t *testing.T) {
	var hosts string
	for i, domain := range []string{"*", "a.*", "*.com", "*.example.com", "a.example.com"} {
		hosts += fmt.Sprintf(`{domains: [%q], routes: [{match: {path: /x}, route: {cluster: c%d}}]}, `, domain, i)
	}
	for _, c := range []struct{ manager, request, want string }{
		{"", "A.example.com/x", "c4=100"},
		{"", "b.example.com/x", "c3=100"},
		{"", "a.com/x", "c2=100"},
		{"", "a.example.com:80/x", "c1=100"},
		{"", ".com/x", "c0=100"},
		{"strip_any_host_port: true, strip_trailing_host_dot: true", "a.example.com.:80/x", "c4=100"},
		{"", "h//x", "unavailable=100"},
		{"merge_slashes: true, normalize_path: true", "h//y/%2e%2e/%78", "c0=100"},
		{"path_with_escaped_slashes_action: REJECT_REQUEST", "h/%2fx", "local=100"},
	} {
		if got := summary(follow(t, diag.Envoy, `route_config: {virtual_hosts: [`+hosts+`]}, `+c.manager, c.request)); got != c.want {
			t.Errorf("%s with {%s}: got %s, want %s", c.request, c.manager, got, c.want)
		}
	}
}

func TestRequestHash(t *testing.T) {
	const user, ip = `{header: {header_name: x-user}, terminal: true}, `, `{connection_properties: {source_ip: true}}`
	for _, c := range []struct{ policies, request, note string }{
		{user + ip, "h/ x-user=alice", ""},
		{`{query_parameter: {name: u}}`, "h/?u=alice", ""},
		{user + ip, "h/", "IP address"},
		{user, "h/", "random hash"},
		{`{cookie: {name: c, ttl: 0s}}`, "h/", "Envoy generates"},
	} {
		got := follow(t, diag.Envoy, anyHost(`{match: {prefix: /}, route: {cluster: a, hash_policy: [`+c.policies+`]}}`), c.request).Targets[0]
		if hashed := got.Hash != nil && *got.Hash == lb.Sum64("alice"); hashed != (c.note == "") || !strings.Contains(got.HashNote, c.note) {
			t.Errorf("%s with %s: got hash %v and note %q", c.request, c.policies, got.Hash, got.HashNote)
		}
	}
}

func TestNotes(t *testing.T) {
	for manager, want := range map[string]string{
		`rds: {route_config_name: absent}`:                               `"absent" is not in the input`,
		`scoped_routes: {}`:                                              "scoped_routes",
		anyHost("") + `, http_filters: [{name: my.lua}]`:                 "my.lua",
		`route_config: {virtual_hosts: [{domains: ["*"], matcher: {}}]}`: "matcher tree",
		anyHost(`{match: {prefix: /}, route: {cluster: a, request_mirror_policies: [{cluster: shadow}]}}`): "mirrored to shadow",
	} {
		if notes := follow(t, diag.Envoy, manager, "h/").Notes; !strings.Contains(fmt.Sprint(notes), want) {
			t.Errorf("%s: no note contains %q: %v", manager, want, notes)
		}
	}
}

func TestCredentialsInMatchersAreRedacted(t *testing.T) {
	s := follow(t, diag.Envoy, anyHost(`{match: {prefix: /, headers: [{name: x-api-key, exact_match: hunter2}]}, route: {cluster: a}}`), "h/ x-api-key=hunter2")
	if text := fmt.Sprint(s.Route, s.Steps, s.Notes); strings.Contains(text, "hunter2") || summary(s) != "a=100" {
		t.Errorf("got %s: %s", summary(s), text)
	}
}

func TestDrawAgreesWithCounting(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	for range 30 {
		first, second := fraction{rng.Uint64N(60), 100}, fraction{rng.Uint64N(10_000), 10_000}
		total := 1 + rng.Uint64N(50)
		low := rng.Uint64N(total)
		high := low + rng.Uint64N(total-low+1)
		hits := 0.0
		for n := range 10_000 * total {
			if n%100 >= first.numerator && n%10_000 < second.numerator && n%total >= low && n%total < high {
				hits++
			}
		}
		_, rest := anyNumber(1).divide(first)
		taken, _ := rest.divide(second)
		if got, want := taken.between(low, high, total), hits/float64(10_000*total); differs(got, want) {
			t.Errorf("%v, %v, [%d, %d) of %d: got %v, want %v", first, second, low, high, total, got, want)
		}
	}
}

// FuzzSplit checks that every request is accounted for, whatever the routes are.
func FuzzSplit(f *testing.F) {
	seed, err := proto.Marshal(decode(f, `{virtual_hosts: [{domains: ["*.com", "*"], routes: [
		{match: {safe_regex: {regex: /a.*}, headers: [{name: x}], runtime_fraction: {default_value: {numerator: 5}}}, redirect: {}},
		{match: {prefix: /}, route: {hash_policy: [{cookie: {name: c}}], weighted_clusters: {clusters: [{name: a, weight: 3}, {cluster_header: x, weight: 1}]}}}]}]}`,
		&routev3.RouteConfiguration{}))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed, "https://[::1]:80/a/../b?c=d#e", "x: 1")
	f.Add(slices.Concat(seed, seed), "/a", "x: 1")
	f.Fuzz(func(t *testing.T, data []byte, target, header string) {
		r, requestErr := ParseRequest(target)
		h, headerErr := ParseHeader(header)
		config := &routev3.RouteConfiguration{}
		if errors.Join(requestErr, headerErr, proto.Unmarshal(data, config)) != nil {
			return
		}
		r.Headers = []Header{h}
		table := NewTable(deployment.Chains(nil, []eds.RouteConfig{{Message: config}}, nil))
		found, err := table.Find(r, "")
		if r.Host == "" && errors.Is(err, ErrNoHost) { // a bare path needs a single virtual host
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, flow := range append(table.Flows(""), found) {
			for _, client := range diag.Clients {
				s := flow.Split(client, nil, &simulate.Options{})
				sum := s.LocalReply + s.Unavailable + s.Untraced
				for _, target := range s.Targets {
					sum += target.Share
				}
				if s.Verdict == nil && (math.IsNaN(sum) || differs(sum, 1)) {
					t.Errorf("%s: the shares add up to %v: %s", client, sum, summary(s))
				}
			}
		}
	})
}

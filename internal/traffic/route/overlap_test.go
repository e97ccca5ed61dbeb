package route

import (
	"fmt"
	"slices"
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/encoding/prototext"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestHandovers(t *testing.T) {
	const (
		all, api, admin, other = `prefix: "/"`, `prefix: "/api"`, `prefix: "/api/admin"`, `prefix: "/other"`
		one, regex             = `path: "/api/1"`, `safe_regex { regex: "/api/[0-9]+" }`
		half                   = ` runtime_fraction { default_value { numerator: 50 } }`
		blue                   = ` headers { name: "x" string_match { exact: "blue" } }`
		green                  = ` headers { name: "X" string_match { exact: "green" } }`
	)
	expr := func(text string) string { return fmt.Sprintf("safe_regex { regex: %q }", text) }
	action := func(value string) string {
		return fmt.Sprintf(` query_parameters { name: "action" string_match { exact: %q } }`, value)
	}
	routes := func(matches []string) (out []*routev3.Route) {
		for _, text := range matches {
			r := &routev3.Route{Match: &routev3.RouteMatch{}}
			if err := prototext.Unmarshal([]byte(text), r.Match); err != nil {
				t.Fatal(err)
			}
			out = append(out, r)
		}
		return out
	}
	for _, c := range []struct {
		before, after []string
		want          string
	}{
		{[]string{api, all}, []string{api, all}, "[]"},
		{[]string{api}, []string{other, api}, "[]"},
		{[]string{api}, []string{api, admin, all}, "[]"},
		{[]string{api, all}, []string{admin, api, all}, "[{0 0 false}]"},
		{[]string{admin, api, all}, []string{api, all}, "[{0 0 true}]"},
		{[]string{admin, api}, []string{api, admin}, "[{0 0 true}]"},
		{[]string{api, other}, []string{other, api}, "[]"},
		{[]string{api, admin}, []string{api}, "[]"},
		{[]string{api}, []string{admin}, "[{0 0 false} {0 -1 false}]"},
		{[]string{admin, other}, []string{all, admin, other}, "[{0 0 true} {1 0 true}]"},
		{[]string{api + half, all}, []string{other, api + half, all}, "[{1 0 false}]"},
		{[]string{api + half}, []string{other, api + half}, "[]"},
		{[]string{api + half}, []string{other}, "[{0 -1 false}]"},
		{[]string{api}, []string{api + half}, "[{0 0 true} {0 -1 false}]"},
		{[]string{api + blue}, []string{api + green, api + blue}, "[]"},
		{[]string{api + blue}, []string{all + blue}, "[{0 0 true}]"},
		{[]string{api}, []string{api + blue}, "[{0 0 false} {0 -1 false}]"},
		{[]string{api}, []string{api + ` query_parameters { name: "q" }`}, "[{0 0 false} {0 -1 false}]"},
		{[]string{api}, []string{api + " grpc {}"}, "[{0 0 false} {0 -1 false}]"},
		{[]string{one}, []string{regex}, "[{0 0 true}]"},
		{[]string{`path: "/api/x"`}, []string{regex}, "[{0 -1 false}]"},
		{[]string{regex}, []string{one, other}, "[{0 0 false} {0 -1 false}]"},
		{[]string{other}, []string{`safe_regex { regex: "^/api/(a|b)+.*" }`, other}, "[]"},
		{[]string{regex}, []string{api}, "[{0 0 true}]"},
		{[]string{`safe_regex { regex: ".*x" }`}, []string{all}, "[{0 0 true}]"},
		{[]string{api + " case_sensitive {}"}, []string{api}, "[{0 0 false} {0 -1 false}]"},
		{[]string{expr("/v1/(a|b)/.*")}, []string{expr("^/v1/(a|b|c)/.*$")}, "[{0 0 true}]"},
		{[]string{expr("/v1/(a|b|c)/.*")}, []string{expr("/v1/(a|b)/.*")}, "[{0 0 false} {0 -1 false}]"},
		{[]string{expr("/v1/(a|b)/.*")}, []string{`prefix: "/v1/a"`, expr("/v1/b/.*")}, "[{0 0 false} {0 1 false}]"},
		{[]string{expr("/v1/(a|b)/.*")}, []string{`prefix: "/v1/a"` + blue, expr("/v1/b/.*")}, "[{0 0 false} {0 1 false} {0 -1 false}]"},
		{[]string{expr("^/+b/.*$")}, []string{expr("^/+a/.*$"), expr("^/+b/.*$")}, "[]"},
		{[]string{expr("/[^/]+/b")}, []string{expr("/a/[^/]+"), expr("/[^/]+/b")}, "[{0 0 false}]"},
		{[]string{expr("/[^é]")}, []string{expr("/[^ü]")}, "[{0 0 false} {0 -1 false}]"},
		{[]string{`prefix: "/api?v=1"`}, []string{expr("/api"), `prefix: "/api?v=1"`}, "[{0 0 false}]"},
		{[]string{api + action("b")}, []string{api + action("a"), api + action("b")}, "[]"},
		{[]string{"connect_matcher {}"}, []string{all}, "[{0 -1 false}]"},
	} {
		origins := make([]int, len(c.after))
		for j, match := range c.after {
			origins[j] = slices.Index(c.before, match)
		}
		var handovers []string
		for _, h := range Handovers(routes(c.before), routes(c.after), origins, []diag.Client{diag.Envoy}, nil) {
			handovers = append(handovers, fmt.Sprintf("{%d %d %t}", h.From, h.To, h.All))
		}
		if got := fmt.Sprint(handovers); got != c.want {
			t.Errorf("%q to %q: got %s, want %s", c.before, c.after, got, c.want)
		}
	}
}

func TestHostFor(t *testing.T) {
	config := &routev3.RouteConfiguration{VhostHeader: "x-host", VirtualHosts: []*routev3.VirtualHost{
		{Name: "exact", Domains: []string{"a.example"}}, {Name: "wildcard", Domains: []string{"*.example"}},
	}}
	for domain, want := range map[string]string{"A.example": "exact", "b.example": "wildcard", "*.b.example": "wildcard", "*": "", "a.test": ""} {
		if got := HostFor(config, domain).GetName(); got != want {
			t.Errorf("%s: got %q, want %q", domain, got, want)
		}
	}
}

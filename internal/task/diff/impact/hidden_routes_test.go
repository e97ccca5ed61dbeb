package impact

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func TestNewlyHiddenRoutes(t *testing.T) {
	t.Parallel()
	web, next := cluster("web", "", group("", "1", "2")), cluster("next", "", group("", "11", "12"))
	site := func(routes ...string) fileSet { return proxyWith(strings.Join(routes, "\n              "), web, next) }
	pay, cart, rest := to("/pay", "cluster: next"), to("/cart", "cluster: web"), to("/", "cluster: web")
	const (
		deny     = "{match: {prefix: /admin}, direct_response: {status: 403}}, "
		page     = "{match: {prefix: /}, direct_response: {status: 200}}, "
		notFound = "{match: {prefix: /}, direct_response: {status: 404}}, "
		sample   = "{match: {prefix: /, runtime_fraction: {default_value: {numerator: 5}}}, route: {cluster: next}}, "
	)
	bySubset := func(routes ...string) fileSet {
		hosts := group("", hostAt("1", "v1"), hostAt("2", "v2"))
		return proxyWith(strings.Join(routes, ""), cluster("web", "lb_subset_config: {subset_selectors: [{keys: [version]}]}", hosts))
	}
	v1, v2 := to("/", "cluster: web, "+matching("v1")), to("/beta", "cluster: web, "+matching("v2"))

	for _, c := range []struct {
		name          string
		before, after fileSet
		want          result.Level
	}{
		{"new catch-all", site(pay, cart), site(rest, pay, cart), result.Fail},
		{"reordered", site(pay, rest), site(rest, pay), result.Fail},
		{"widened", site(cart, pay), site(rest, pay), result.Fail},
		{"fraction removed", site(sample, rest), site(to("/", "cluster: next"), rest), result.Fail},
		{"refusal hidden", site(deny, rest), site(rest, deny), result.Fail},
		{"refusal hidden by a page", site(deny, page), site(page, deny), result.Fail},
		{"another subset", bySubset(v2, v1), bySubset(v1, v2), result.Fail},
		{"same destination", site(cart, rest), site(rest, cart), result.Review},
		{"same hosts under a new name", site(cart, rest), site(rest, cart).edited("cluster: web", "cluster: www", "name: web", "name: www"), result.Review},
		{"hidden route is new", site(rest), site(rest, pay), result.Review},
		{"removed instead", site(pay, rest), site(rest), result.Review},
		{"page for unknown paths", site(pay, notFound), site(pay, rest, notFound), result.Review},
		{"hidden before", site(rest, pay), site(cart, rest, pay), result.Pass},
	} {
		v := gate.Judge(compareFiles(t, c.before, c.after), gate.Policy{MaxLoad: new(2.0)})
		if v.Level != c.want || c.want == result.Fail && v.Reasons[0].Kind != result.ReasonShadowed {
			t.Errorf("%s: got %q, want %s", c.name, summarized(v), c.want)
		}
	}
}

func TestHiddenRoutesHaveOneApproval(t *testing.T) {
	t.Parallel()
	clusters := []string{cluster("web", "", group("", "1")), cluster("next", "", group("", "2"))}
	specific, rest := to("/pay", "cluster: next")+to("/search", "cluster: next"), to("/", "cluster: web")
	report := compareFiles(t, proxyWith(specific+rest, clusters...), proxyWith(rest+specific, clusters...))

	for accept, want := range map[string]result.Level{"route-shadowed:in/all/prefix:/": result.Pass, "shift": result.Fail} {
		a, err := gate.ParseAcceptance(accept)
		must(t, err)
		if v := gate.Judge(report, gate.Policy{MaxLoad: new(2.0), Accepted: []gate.Acceptance{a}}); v.Level != want {
			t.Errorf("%s: got %q, want %s", accept, summarized(v), want)
		}
	}
}

func TestHiddenRoutesOfGRPC(t *testing.T) {
	t.Parallel()
	pay, rest := to("/shop.Pay/", "cluster: next"), to("/", "cluster: web")
	const skipped = "{match: {prefix: /shop.Pay/, query_parameters: [{name: a, present_match: true}]}, route: {cluster: next}}, "
	for _, c := range []struct {
		name, before, after string
		fails               bool
	}{
		{"reordered", pay + rest, rest + pay, true},
		{"gRPC skips the hidden route", skipped + rest, rest + skipped, false},
	} {
		got := underLoadLimit(t, grpcSite(c.before), grpcSite(c.after), forGRPC)
		if strings.HasPrefix(got, "fail route-shadowed") != c.fails {
			t.Errorf("%s: got %q", c.name, got)
		}
	}
}

func TestGRPCIgnoresALiftedRouteTimeout(t *testing.T) {
	t.Parallel()
	before := grpcSite(to("/", "cluster: web, timeout: 1s, max_stream_duration: {max_stream_duration: 2s}"))
	for value, want := range map[string]string{"1s": "pass", "2s": "review route.max_stream_duration.max_stream_duration"} {
		if got := underLoadLimit(t, before, before.edited(value, "0s"), forGRPC); got != want {
			t.Errorf("%s: got %q, want %q", value, got, want)
		}
	}
}

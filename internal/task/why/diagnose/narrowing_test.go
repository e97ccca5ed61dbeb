package diagnose_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testcache"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// savedState reads some files of a directory in testdata/states.
func savedState(t *testing.T, state string, names ...string) files {
	t.Helper()
	saved := files{}
	for _, name := range names {
		data, err := os.ReadFile(testcache.Path(t, filepath.Join("../../../../testdata/states", state, name)))
		must(t, err)
		saved[name] = string(data)
	}
	return saved
}

func (s scenario) saysRequestsFail(t *testing.T) bool {
	t.Helper()
	report, err := s.ask(t)
	must(t, err)
	return slices.ContainsFunc(report.Causes, func(c *diagnose.Cause) bool { return c.Effect == diagnose.Failing })
}

func TestNarrowingKeepsTheAnswer(t *testing.T) {
	requestsFailed := map[string]bool{
		"healthy": false, "one-unhealthy": false, "harmless-panic": false, "unapplied-drop": false,
		"drop": true, "refusing-host": true, "harmful-panic": true, "no-healthy-host": true, "empty-subset": true,
	}
	questions := map[string]scenario{
		"everything": {}, "cluster": {cluster: "web"}, "route": {route: "shop.example/"},
		"first host": {endpoint: "127.0.0.2"}, "second host": {endpoint: "127.0.0.3"},
		"host of a route": {route: "shop.example/", endpoint: "127.0.0.3"},
	}

	for state, failed := range requestsFailed {
		pages := savedState(t, state, "config_dump.json", "clusters.txt", "stats.txt")
		logBesideHealthyDump := savedState(t, state, "access.log")
		logBesideHealthyDump["config_dump.json"] = savedState(t, "healthy", "config_dump.json")["config_dump.json"]
		inputs := map[string]scenario{
			"pages":         {files: pages},
			"idle proxy":    {files: pages, before: pages},
			"pages and log": {files: savedState(t, state, "config_dump.json", "clusters.txt", "stats.txt", "access.log")},
			"log":           {files: logBesideHealthyDump},
		}

		for _, inputName := range testsample.Of(slices.Sorted(maps.Keys(inputs)), 2, 0, func(name string) string { return state + name }) {
			input := inputs[inputName]
			t.Run(state+"/"+inputName, func(t *testing.T) {
				// Only counters show this fault, and what an idle proxy has counted earlier is a warning.
				isPast := state == "refusing-host" && input.before != nil
				want := failed && !isPast
				for name, s := range questions {
					s.files, s.before = input.files, input.before
					if got := s.saysRequestsFail(t); got != want {
						t.Errorf("asked about %s: requests fail is %v, want %v", name, got, want)
					}
				}
				if input.cluster = "blog"; input.saysRequestsFail(t) {
					t.Error("requests to the healthy cluster blog are said to fail")
				}
			})
		}
	}
}

func TestPastRequestsTestAPrediction(t *testing.T) {
	none := counters{}
	drops := rig{clusters: []string{dropping("50", host(1), host(2))}}
	works := good.plus(pickInPanic)
	const more = "more requests"
	runScenarios(t, []scenario{
		drops.lifetime("no drop on saved pages", good.times(50), "possible dropped web | none of its 50 requests").withGaps(more),
		drops.lifetime("nor among a few requests", good.times(3), "possible dropped web | none of its 3 requests").withGaps(more),
		drops.lifetime("no request has tested the drop", none, "possible dropped web | finished no request").withGaps(more),
		drops.observed("nor before an idle window", none, none, "possible dropped web | finished no request").withGaps(more),
		drops.observed("no drop before an idle window", good.times(50), none, "possible dropped web | none of its 50 requests").withGaps(more),
		drops.observed("drops before an idle window", among(50, dropped), none, "requests_fail dropped web | !none of"),
		drops.observed("the window has drops", good.times(50), among(50, dropped), "requests_fail dropped web | 50 of 100 | !none of"),
		drops.observed("the window has none", good.times(50), good.times(30), "warning dropped web | none of its 30 | !none of its 50"),
		allUnhealthy.observed("a harmless panic before an idle window", noneHealthy.plus(works.times(50)), none,
			"possible panic web | none of its 50 requests | healthy_threshold").withGaps(more),
		allUnhealthy.observed("the requests came before the panic", noneHealthy.plus(good.times(50)), none,
			"possible panic web | none of its 50 requests").withGaps(more),
		allUnhealthy.observed("no request has tested the panic", noneHealthy, none, "possible panic web | finished no request").withGaps(more),
		allUnhealthy.observed("one error does not confirm it", noneHealthy.plus(works.times(1000), erring), none,
			"possible panic web | among its 1001 requests", "warning host-errors web").withGaps(more),
		allUnhealthy.observed("the few requests in panic failed", noneHealthy.plus(good.times(5000), erring.plus(pickInPanic).times(3)), none,
			"requests_fail panic web | !confirm", "warning host-errors web"),
		allUnhealthy.observed("only hosts count the requests", noneHealthy.plus(works.times(50)), none,
			"possible panic web | none of its 50 requests").hiding("cluster.", "http.").withGaps(more),
		allUnhealthy.lifetime("a share is not tested", noneHealthy.plus(works.times(50)),
			"possible panic web | none of its 50", "share panic web | !none of its").aboutHost("192.0.2.1").withGaps(more),
	})
}

func TestLoggedRequestsWithoutAKnownHost(t *testing.T) {
	virtualHost := func(domain string, routes ...string) string {
		return fmt.Sprintf("{name: %q, domains: [%[1]q], routes: %s}", domain, list(routes...))
	}
	clusters := []string{clusterOf("web", host(1)), clusterOf("api", host(2)), aggregate("both", "web", "api")}
	serving := func(hosts ...string) files {
		return proxy("route_config: {name: main, virtual_hosts: "+list(hosts...)+"}", clusters...)
	}
	shop := func(routes ...string) files { return serving(virtualHost("shop", routes...)) }
	rewriting := func(rewrite, otherDomain string) files {
		return serving(virtualHost("www", routeTo("/", "web", rewrite)), virtualHost(otherDomain, routeTo("/", "api")))
	}
	const fromRDS = "rds: {route_config_name: other, config_source: {ads: {}}}"
	const direct = "{match: {prefix: /old}, direct_response: {status: 503}}"
	const byHeader = "{match: {prefix: /x}, route: {cluster_header: x-cluster}}"
	const possible = "possible shop: 20 of 20" // beside the gap
	web := routeTo("/", "web")
	hostless, unresolved := endedAt("-", 20, "503 UH"), endedAt("198.51.100.1:80", 20, "503 UF")

	for _, tt := range []struct {
		name         string
		config       files
		log, cluster string
		want         string // the subject and the message of the cause begin with it; if it is empty, there is a gap instead
	}{
		{"one cluster", shop(web), hostless, "web", "web: 20 of 20"},
		{"among its requests", shop(web), endedAt("-", 5, "503 UH") + sentTo(1, 2000, ""), "web", "web: 5 of 2005"},
		{"an unknown host", shop(web), unresolved, "web", "web: 20 of 20"},
		{"another cluster", shop(web), hostless, "api", ""},
		{"two clusters", shop(routeTo("/a", "api"), web), hostless, "web", possible},
		{"an aggregate", shop(routeTo("/", "both")), hostless, "both", "shop: 20 of 20"},
		{"one of its members", shop(routeTo("/", "both")), hostless, "web", possible},
		{"no route", shop(routeTo("/a", "web")), endedAt("-", 20, "404 NR"), "web", ""},
		{"a protocol error", shop(web), endedAt("-", 20, "400 DPE"), "web", ""},
		{"a direct response", shop(direct, web), endedAt("-", 20, "503 -"), "web", ""},
		{"a flag beside a direct response", shop(direct, web), hostless, "web", "web: 20 of 20"},
		{"cluster_header", shop(byHeader, web), hostless, "web", possible},
		{"cluster_header elsewhere", serving(virtualHost("shop", web), virtualHost("blog", byHeader)), hostless, "web", "web: 20 of 20"},
		{"missing RDS", bootstrap(listener("in", 80, routes(web))+", "+listener("other", 81, fromRDS), clusters...), hostless, "web", possible},
		{"missing LDS", shop(web).plus("dynamic_resources: {lds_config: {ads: {}}}"), hostless, "web", possible},
		{"a rewritten authority", rewriting("host_rewrite_literal: shop", "blog"), unresolved, "web", "web: 20 of 20"},
		{"it matches a catch-all", rewriting("host_rewrite_literal: shop", "*"), unresolved, "api", ""},
		{"another authority is written", rewriting("host_rewrite_literal: other", "*"), unresolved, "api", "api: 20 of 20"},
		{"a header may have written it", rewriting("host_rewrite_header: x-host", "*"), hostless, "api", possible},
		{"a host may have written it", rewriting("auto_host_rewrite: true", "*"), unresolved, "api", ""},
		{"no host has written it", rewriting("auto_host_rewrite: true", "*"), hostless, "api", "api: 20 of 20"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := scenario{files: tt.config.withLog(tt.log), cluster: tt.cluster}
			report, err := s.ask(t)
			must(t, err)

			var got string
			for _, c := range report.Causes {
				if c.Effect == diagnose.Possible {
					got += "possible "
				}
				if strings.Contains(c.Message, "logged request") {
					got += c.Subject + ": " + c.Message
				}
			}
			if (got == "") != (tt.want == "") || !strings.HasPrefix(got, tt.want) {
				t.Errorf("got the cause %q, want %q", got, tt.want)
			}

			hasGap := slices.ContainsFunc(report.Unchecked, func(g diagnose.Gap) bool {
				return strings.HasPrefix(g.What, "20 logged requests whose cluster is not known, of which 20 failed")
			})
			if hasGap != (tt.want == "" || tt.want == possible) {
				t.Errorf("got the gaps %q", report.Unchecked)
			}
		})
	}
}

package diagnose_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

func TestRoutes(t *testing.T) {
	web := clusterOf("web", host(1), host(2))
	apiAndWeb := proxy(routes(routeTo("/api", "api"), routeTo("/", "web")), web, emptyCluster("api"))
	respond := func(status string) files {
		return proxy(routes("{name: direct, match: {prefix: /}, direct_response: {status: "+status+"}}"), web)
	}
	weighted := func(apiWeight string) files {
		split := "weighted_clusters: {clusters: [{name: web, weight: 3}, {name: api, weight: " + apiWeight + "}]}"
		return proxy(routes("{match: {prefix: /}, route: {"+split+"}}"), web, emptyCluster("api"))
	}
	twoListeners := bootstrap(
		listener("a", 81, routes(routeTo("/", "web")))+", "+listener("b", 82, routes(routeTo("/", "api"))),
		web, emptyCluster("api"))
	rds := proxy("rds: {route_config_name: main, config_source: "+restSource("web")+"}", web).plus(node)
	runScenarios(t, []scenario{
		{
			name: "healthy", files: toWeb(web),
			checked: diagnose.Checked{Routes: 1, Clusters: 1, Hosts: 2},
		},
		{
			name: "every route is followed", files: apiAndWeb,
			causes:  []string{"requests_fail no-hosts api | envoy.yaml:5: hosts=0 | route=in > shop > routes[0]"},
			checked: diagnose.Checked{Routes: 2, Clusters: 2, Hosts: 2},
		},
		{
			name: "request that fails", files: apiAndWeb, route: "shop/api/v1",
			causes:  []string{"requests_fail no-hosts api"},
			checked: diagnose.Checked{Routes: 1, Clusters: 1},
		},
		{
			name: "request that avoids the failure", files: apiAndWeb, route: "shop/",
			checked: diagnose.Checked{Routes: 1, Clusters: 1, Hosts: 2},
		},
		{
			name: "unknown host", files: toWeb(web), route: "other/",
			causes: []string{"requests_fail no-route | other | listener in="},
		},
		{
			name: "unknown path", files: proxy(routes(routeTo("/api", "web")), web), route: "shop/",
			causes: []string{"requests_fail no-route | listener in > shop="},
		},
		{
			name: "missing cluster", files: proxy(routes(routeTo("/a", "gone"), routeTo("/b", "gone")), web),
			causes: []string{"requests_fail cluster-missing gone | routes[0]"},
		},
		{
			name: "missing cluster of a request", files: proxy(routes(routeTo("/", "gone")), web), route: "shop/",
			causes: []string{"requests_fail cluster-missing gone"},
		},
		{
			name: "direct error", files: respond("400"), route: "shop/",
			causes: []string{"warning local-reply | direct | 400"},
		},
		{name: "direct failure", files: respond("500"), route: "shop/", causes: []string{"requests_fail local-reply | direct | 500"}},
		{name: "direct success", files: respond("399"), route: "shop/", notes: []string{"answers 100% of these requests itself"}},
		{name: "direct error that no one asks about", files: respond("500"), causes: []string{"warning local-reply direct | 500"}},
		{name: "direct refusal that no one asks about", files: respond("499")},
		{name: "weighted cluster without hosts", files: weighted("1"), causes: []string{"requests_fail no-hosts api"}},
		{name: "weight of 0", files: weighted("0"), notes: []string{"no route leads to these clusters without hosts: api"}},
		{name: "weight of 0 for a request", files: weighted("0"), route: "shop/", causes: []string{"warning no-hosts api"}},
		{
			name: "missing cluster header", route: "shop/",
			files:  proxy(routes("{match: {prefix: /}, route: {cluster_header: x-cluster}}"), web),
			causes: []string{"requests_fail request-refused | x-cluster"},
		},
		{
			name: "shadowed route", files: proxy(routes(routeTo("/", "web"), routeTo("/api", "web")), web), route: "shop/api",
			causes: []string{"warning route-shadowed main | main > shop > routes[1]"},
		},
		{
			name: "shadowed route that the request does not meet", route: "shop/b",
			files: proxy(routes(routeTo("/a", "web"), routeTo("/a/1", "web"), routeTo("/b", "web")), web),
		},
		{name: "ambiguous listener", files: twoListeners, route: "shop/", err: "envoy.yaml: ", usage: true},
		{name: "healthy listener", files: twoListeners, route: "shop/", listener: "a"},
		{name: "failing listener", files: twoListeners, route: "shop/", listener: "b", causes: []string{"requests_fail no-hosts api"}},
		{name: "unknown listener", files: twoListeners, route: "shop/", listener: "c", err: `unknown listener "c"`, usage: true},
		{name: "no listener", files: bootstrap("", web), route: "shop/", err: "no listener for the request"},
		{name: "no listener to name", files: bootstrap("", web), route: "shop/", listener: "a", err: "no listener for the request"},
		{
			name: "no filter chain", route: "shop/", causes: []string{"requests_fail request-refused | filter chain | !before they reach"},
			files: bootstrap(strings.Replace(listener("in", 80, routes(routeTo("/", "web"))),
				"{filters:", "{filter_chain_match: {destination_port: 443}, filters:", 1), web),
		},
		{
			name: "page without listeners", files: hostsPage("healthy"), route: "shop/",
			gaps: append(hostsPageGaps, "the input shows no listener"),
		},
		{name: "routes not in the input", files: rds, gaps: []string{`route configuration "main"`}},
		{name: "routes of a request not in the input", files: rds, route: "shop/", gaps: []string{`route configuration "main"`}},
	})
}

func TestFilters(t *testing.T) {
	const options = "extensions.upstreams.http.v3.HttpProtocolOptions"
	http2 := "typed_extension_protocol_options: {envoy." + options + ": " + typed(options, "explicit_http_config: {http2_protocol_options: {}}") + "}"
	server := func(name string, n int) string { return cluster(name, http2, object(hosts(host(n)))) }
	through := func(filter string) files {
		return bootstrap(listener("in", 80, routes(routeTo("/", "web")), filter),
			clusterOf("web", host(1)), server("other", 2), cluster("auth", http2))
	}
	abort := func(percent string) files {
		return through(filter("fault.v3.HTTPFault", "abort: {http_status: 503, percentage: {numerator: "+percent+"}}"))
	}
	service := func(cluster string) string { return "grpc_service: {envoy_grpc: {cluster_name: " + cluster + "}}" }
	authz := func(fields ...string) files { return through(filter("ext_authz.v3.ExtAuthz", fields...)) }
	limit := func(fields ...string) files {
		fields = append(fields, "domain: d", "rate_limits: [{actions: [{remote_address: {}}]}]", "rate_limit_service: {"+service("auth")+"}")
		return through(filter("ratelimit.v3.RateLimit", fields...))
	}
	override := typed("extensions.filters.http.ext_authz.v3.ExtAuthzPerRoute", "check_settings: {"+service("auth")+"}")
	otherService := "{match: {prefix: /}, route: {cluster: web}, typed_per_filter_config: {f: " + override + "}}"
	unsure := []string{"whether these filters refuse or reroute requests: f"}
	runScenarios(t, []scenario{
		{name: "abort", files: abort("40"), causes: []string{"requests_fail dropped f | aborts 40% | route=in > shop"}},
		{name: "abort of a request", files: abort("40"), route: "shop/", causes: []string{"requests_fail dropped f | aborts 40%"}},
		{name: "abort of all", files: abort("100"), cluster: "web", causes: []string{"requests_fail dropped f | aborts 100%"}},
		{name: "abort on the way to another cluster", files: abort("40"), cluster: "other"},
		{name: "healthy service", files: authz(service("other")), gaps: unsure},
		{
			name: "service without hosts", files: authz(service("auth")),
			causes: []string{"requests_fail no-hosts auth | refuses requests if that fails | filter=in > f"},
		},
		{name: "service of a request", files: authz(service("auth")), route: "shop/", causes: []string{"requests_fail no-hosts auth"}},
		{
			name:   "HTTP service that does not exist",
			files:  authz("http_service: {server_uri: {uri: auth, cluster: gone, timeout: 1s}}"),
			causes: []string{"requests_fail cluster-missing gone | its name in the filter"},
		},
		{
			name: "filter that fails open", files: authz(service("auth"), "failure_mode_allow: true"),
			causes: []string{"warning no-hosts auth | lets requests pass"}, gaps: unsure,
		},
		{
			name: "filter for some requests", files: authz(service("auth"), "filter_enabled: {default_value: {numerator: 1}}"),
			causes: []string{"possible no-hosts auth | cannot tell which requests"},
		},
		{
			name: "some routes call another service",
			files: bootstrap(listener("in", 80, routes(otherService), filter("ext_authz.v3.ExtAuthz", service("web"))),
				server("web", 1), cluster("auth", http2)),
			causes: []string{"possible no-hosts auth"},
		},
		{
			name: "the stricter of two filters", causes: []string{`requests_fail no-hosts auth | filter "f" | refuses requests`},
			files: through(strings.Replace(filter("ext_authz.v3.ExtAuthz", service("auth"), "failure_mode_allow: true"), "name: f", "name: g", 1) +
				", " + filter("ext_authz.v3.ExtAuthz", service("auth"))),
		},
		{
			name: "a cluster that the filter does not call", causes: []string{"requests_fail no-hosts web | !calls the cluster"},
			files: bootstrap(listener("in", 80, routes(routeTo("/", "web")), filter("ext_authz.v3.ExtAuthz", service("auth"))),
				emptyCluster("web"), server("auth", 1)),
		},
		rig{eds: []string{"auth"}, filters: []string{filter("ext_authz.v3.ExtAuthz", service("auth"))}}.
			lifetime("a service whose assignment has not arrived", neverSent("cluster.auth"),
				"requests_fail not-received auth | refuses requests if that fails | filter=in > f"),
		{name: "rate limit that fails open", files: limit(), causes: []string{"warning no-hosts auth"}, gaps: unsure},
		{name: "rate limit that fails closed", files: limit("failure_mode_deny: true"), causes: []string{"possible no-hosts auth"}},
	})
}

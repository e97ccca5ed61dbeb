package diagnose_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestWholeRoutes(t *testing.T) {
	web := clusterOf("web", host(1))
	split := func(other, weighted, more string) string {
		clusters := "clusters: [{name: web, weight: 9}, {name: " + other + ", weight: 1}]"
		return "{name: split, match: {prefix: /s}, route: {" + more + "weighted_clusters: {" + weighted + clusters + "}}}"
	}
	direct := func(name string) files {
		return proxy(routes("{name: "+name+", match: {prefix: /}, direct_response: {status: 500}}"), web)
	}
	const blocking = "{name: block_all, match: {prefix: /}, direct_response: {status: 502}}"
	const hashed = "hash_policy: [{header: {header_name: user}}], "
	api, empty := clusterOf("api", host(2)), emptyCluster("api")
	runScenarios(t, []scenario{
		{
			name: "part of a split", files: proxy(routes(split("api", "", "")), web, empty),
			causes: []string{"requests_fail no-hosts api | it gets 10% of the requests of in > shop > split"},
		},
		{
			name: "part of a request", files: proxy(routes(split("api", "", "")), web, empty), route: "shop/s",
			causes: []string{"requests_fail no-hosts api | it gets 10%"},
		},
		{
			name: "all of another route", files: proxy(routes(split("api", "", ""), routeTo("/", "api")), web, empty),
			causes: []string{"requests_fail no-hosts api | !it gets"},
		},
		rig{routes: []string{split("api", "", "")}, eds: []string{"api"}}.
			lifetime("an assignment that has not arrived", neverSent("cluster.api"), "requests_fail not-received api | it gets 10%"),
		{
			name: "placeholder", files: proxy(routes(split("invalid-backend-cluster", "", "")), web),
			causes: []string{"requests_fail cluster-missing invalid-backend-cluster | Envoy Gateway writes | 10% | backendRefs | !define"},
		},
		{name: "rule without a backend", files: direct("httproute/a/b"), causes: []string{"requests_fail local-reply httproute/a/b | kubectl -n a describe httproute b"}},
		{name: "outside the mesh", files: proxy(strings.Replace(routes(blocking), "name: shop", "name: block_all", 1), web)},
		{name: "hashed split", files: proxy(routes(split("api", "", hashed)), web, api), notes: []string{"split, hash_policy does not choose"}},
		{name: "hashed request", files: proxy(routes(split("api", "", hashed)), web, api), route: "shop/s", notes: []string{"use_hash_policy keeps"}},
		{name: "sticky split", files: proxy(routes(split("api", "use_hash_policy: true, ", hashed)), web, api), notes: []string{"!does not choose"}},
		{name: "split without a hash", files: proxy(routes(split("api", "", "")), web, api), notes: []string{"!hash_policy"}},
	})
}

func TestAPIListener(t *testing.T) {
	router := "{name: router, typed_config: " + typed("extensions.filters.http.router.v3.Router") + "}"
	fault := filter("fault.v3.HTTPFault")
	with := func(name string, rejected bool, filters ...string) scenario {
		manager := typed("extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
			routes(routeTo(`""`, "web")), "http_filters: "+list(filters...))
		s := scenario{
			name: name, clients: []diag.Client{diag.GRPC}, gaps: []string{"the endpoints of web"},
			files: files{"lds.yaml": "resources: " + list(typed("config.listener.v3.Listener", "name: shop", "api_listener: {api_listener: "+manager+"}"))},
		}
		if name == "optional filter" {
			s.gaps = append(s.gaps, "these filters")
		}
		if rejected {
			s.causes = []string{"requests_fail grpc-listener-filters shop | gRPC rejects"}
		}
		return s
	}
	runScenarios(t, []scenario{
		with("no filter", true), with("no router", true, fault), with("router first", true, router, fault), with("router", false, router),
		with("optional filter", false, router, "{name: optional, is_optional: true}"),
	})
}

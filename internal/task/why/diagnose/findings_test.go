package diagnose_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
	"github.com/edsctl/edsctl/pkg/diag"
)

// namedHost is an endpoint that only a DNS cluster accepts.
const namedHost = "{endpoint: {address: {socket_address: {address: web.example, port_value: 80}}}}"

func response(name string, groups ...string) files {
	resource := typed("config.endpoint.v3.ClusterLoadAssignment", `cluster_name: "`+name+`"`, "endpoints: "+list(groups...))
	return files{"eds.yaml": "resources:\n- " + resource + "\n"}
}

func TestFindings(t *testing.T) {
	web := clusterOf("web", host(1))
	rejected := response("web", object(hosts(namedHost)))
	checkedRoutes := strings.Replace(routes(routeTo("/", "gone")), "validate_clusters: false", "validate_clusters: true", 1)
	unusedWeights := cluster("a", "", zone("a", "load_balancing_weight: 9", hosts(host(1))), zone("b", "load_balancing_weight: 1", hosts(host(2))))
	runScenarios(t, []scenario{
		{
			name: "rejected assignment", files: rejected, notes: []string{"another version"},
			causes: []string{"not_applied endpoint-not-ip web | Envoy 1. | rejects this configuration | eds.yaml:2"},
		},
		{name: "known version", files: rejected, versionKnown: true, causes: []string{"not_applied endpoint-not-ip web"}, notes: []string{"!another version"}},
		{
			name: "a rejected assignment is not simulated", files: response("web", object(hosts(namedHost, host(1, unhealthy)))),
			causes: []string{"not_applied endpoint-not-ip web"},
		},
		{
			name: "a rejected bootstrap stops every cluster", files: toWeb(web, clusterOf("a", namedHost)), cluster: "web",
			causes: []string{"requests_fail endpoint-not-ip a | envoy.yaml:5"},
		},
		{
			name: "a checked route to a missing cluster is one cause", files: proxy(checkedRoutes, web),
			causes: []string{"requests_fail route-cluster-unknown | rejects"},
		},
		{
			name:   "circuit breaker",
			files:  toWeb(cluster("web", "circuit_breakers: {thresholds: [{max_requests: 0}]}", object(hosts(host(1))))),
			causes: []string{`requests_fail circuit-breaker-zero web | "web" | !rejects`},
		},
		{
			name: "a rejected cluster fails its whole update", cluster: "web", causes: []string{"not_applied endpoint-not-ip a"},
			files: files{"cds.yaml": "resources: " + list(
				withType("config.cluster.v3.Cluster", web), withType("config.cluster.v3.Cluster", clusterOf("a", namedHost)))},
		},
		{name: "warning", files: toWeb(web, unusedWeights), causes: []string{"warning locality-weight-ignored a"}},
		{name: "warning about another cluster", files: toWeb(web, unusedWeights), cluster: "web", notes: []string{"1 cause about other"}},
		{
			name: "unreadable file beside a readable one", err: "cut.yaml:",
			files:  files{"cut.yaml": "static_resources: {clusters: [", "envoy.yaml": toWeb(emptyCluster("web"))["envoy.yaml"]},
			causes: []string{"requests_fail no-hosts web"},
		},
		{
			name: "file that is not in the input", gaps: []string{"the endpoints of web", "--path-map"},
			files: toWeb("{name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./gone.yaml}}}}").
				plus(node),
		},
	})
}

func TestNamedRulesExist(t *testing.T) {
	ids := diagnose.RuleIDs()
	if len(ids) == 0 {
		t.Fatal("no rule is named")
	}
	for _, id := range ids {
		if lint.Lookup(id) == nil {
			t.Errorf("validate has no rule %q", id)
		}
	}
}

func TestAdviceForWeights(t *testing.T) {
	const zones, weighted = "a different zone", "set common_lb_config.locality_weighted_lb_config"
	const byLocality = "common_lb_config: {locality_weighted_lb_config: {}}"
	split := func(settings, first, second string) string {
		return cluster("web", settings,
			object(first+"load_balancing_weight: 30", hosts(host(1))), object(second+"load_balancing_weight: 70", hosts(host(2))))
	}
	const a, b, empty = "locality: {zone: a}, ", "locality: {zone: b}, ", "locality: {}, "
	running := pages(listener("in", 80, routes(routeTo("/", "web"))), split("", a, b))
	runScenarios(t, []scenario{
		{
			name: "no localities", files: toWeb(split("", "", "")),
			causes: []string{"warning locality-weight-without-locality web | " + zones + " | " + weighted},
		},
		{name: "equal localities", files: toWeb(split(byLocality, empty, empty)), causes: []string{"warning locality-duplicate web | " + zones + " | !" + weighted}},
		{name: "not weighted", files: toWeb(split("", a, b)), causes: []string{"warning locality-weight-ignored web | !" + zones + " | " + weighted}},
		{
			name: "zone-aware", files: toWeb(split("common_lb_config: {zone_aware_lb_config: {}}", a, b)),
			causes: []string{"warning locality-weight-ignored web | replace common_lb_config.zone_aware_lb_config", `warning zone-aware-inactive web | cluster "web" | !for "web"`},
		},
		{
			name: "weights of endpoints", causes: []string{"warning endpoint-weight-ignored web | ROUND_ROBIN"},
			files: toWeb(cluster("web", "lb_policy: RANDOM", object(hosts(host(1, "load_balancing_weight: 3"), host(2))))),
		},
		{
			name: "an assignment in a file of its own", causes: []string{"warning locality-weight-without-locality web | " + zones + " | " + weighted},
			files: files{
				"envoy.yaml": toWeb("{name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./eds.yaml}}}}").plus(node)["envoy.yaml"],
				"eds.yaml": response("web",
					object("load_balancing_weight: 30", hosts(host(1))), object("load_balancing_weight: 70", hosts(host(2))))["eds.yaml"],
			},
		},
		{name: "all is set", files: toWeb(split(byLocality, a, b))},
		{
			name: "the cluster of a running proxy", files: running, cluster: "web", gaps: []string{"ADMIN/clusters"},
			causes: []string{"warning locality-weight-ignored web | " + weighted},
		},
	})
}

func TestDoubts(t *testing.T) {
	removedField := toWeb("{name: web, hosts: [{socket_address: {address: 192.0.2.1, port_value: 80}}]}")
	oldFilter := "{name: old, typed_config: " + typed("config.filter.http.cors.v2.Cors") + "}"
	const older, excerpt = "what an older Envoy does with envoy.yaml", "looks like an excerpt"
	runScenarios(t, []scenario{
		{
			name: "removed field", files: removedField, gaps: []string{older}, notes: []string{"!another version"},
			causes: []string{"possible unknown-field web | if the proxy is older"},
		},
		{
			name: "removed field with a known version", files: removedField, versionKnown: true,
			causes: []string{"requests_fail unknown-field web | !older"},
		},
		{
			name: "a lost field casts doubt on the whole file", files: toWeb(clusterOf("a", host(1))).plus("runtime: {symlink_root: /srv}"),
			causes: []string{"possible unknown-field a | older", "possible cluster-missing web | older"}, gaps: []string{older},
		},
		{
			name:   "an old extension casts doubt only on itself",
			files:  bootstrap(listener("in", 80, routes(routeTo("/", "web")), oldFilter), clusterOf("web", namedHost)),
			causes: []string{"requests_fail endpoint-not-ip web | !older", "possible any-type-unknown web | older | fix: use the v3 type"},
			gaps:   []string{older},
		},
		{
			name: "reserved field with a known version", versionKnown: true, causes: []string{"requests_fail unknown-field web"},
			files: toWeb(clusterOf("web", host(1))).plus("runtime: {symlink_root: /srv}"),
		},
		{
			name: "cluster without a name", files: bootstrap("", "{load_assignment: "+assignment("web", object(hosts(host(1))))+"}"),
			causes: []string{"possible cluster-constraint web | excerpt"}, gaps: []string{excerpt},
		},
		{
			name: "a cluster without a name beside others", causes: []string{"requests_fail cluster-constraint web | !excerpt"},
			files: bootstrap("", clusterOf("a", host(2)), "{load_assignment: "+assignment("web", object(hosts(host(1))))+"}"),
		},
		{
			name: "misspelt field", files: toWeb(cluster("web", "conect_timeout: 1s", object(hosts(host(1))))),
			causes: []string{"requests_fail unknown-field web | !older"},
		},
		{
			name: "endpoints without a name", files: files{"eds.yaml": "endpoints: " + list(object(hosts(host(1))))},
			causes: []string{"possible cla-cluster-name-empty | excerpt"}, gaps: []string{excerpt},
		},
		{
			name: "a whole response is no excerpt", files: response("", object(hosts(host(1)))),
			causes: []string{"not_applied cla-cluster-name-empty | !excerpt"},
		},
		{
			name: "listener without clusters", files: toWeb(),
			causes: []string{"possible cluster-missing web | excerpt"}, gaps: []string{excerpt},
		},
	})
}

func TestClients(t *testing.T) {
	both := diag.Clients[:]
	weighted := func(endpoints ...string) files {
		return response("web", zone("a", "load_balancing_weight: 1", hosts(endpoints...)))
	}
	noLocality := response("web", object("load_balancing_weight: 1", hosts(host(1))), zone("b", "load_balancing_weight: 1", hosts(host(2))))
	runScenarios(t, []scenario{
		{name: "Envoy", files: noLocality, causes: []string{"warning locality-weight-without-locality web | !with Envoy"}},
		{
			name: "gRPC", files: noLocality, clients: []diag.Client{diag.GRPC},
			causes: []string{"not_applied locality-missing web | gRPC rejects"},
		},
		{name: "fine for both", files: weighted(host(1)), clients: both},
		{
			name: "one rejects", files: noLocality, clients: both,
			causes: []string{
				"not_applied locality-missing web | gRPC rejects | !with gRPC",
				"warning locality-weight-without-locality web | with Envoy, ",
			},
		},
		{
			name: "shared cause", files: response("web"), clients: both,
			causes: []string{"requests_fail no-hosts web | !with Envoy | !with gRPC"},
		},
		{
			name: "different causes", files: weighted(host(1, unhealthy)), clients: both,
			causes: []string{"requests_fail panic web | with Envoy, ", "requests_fail no-usable-host web | with gRPC, "},
		},
		{
			name: "the same cause", files: weighted(host(1) + ", " + host(2) + ", " + host(3, unhealthy)), clients: both,
			causes: []string{"warning health-status web | !with "},
		},
		{name: "the pages of an Envoy are not for gRPC", files: hostsPage("healthy"), clients: both, gaps: hostsPageGaps},
	})
}

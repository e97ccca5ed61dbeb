package diagnose_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// subsets returns the cluster "web" with the subsets v1 and v2, and a route that asks for a version.
func subsets(version string) files {
	lb := func(version string) string { return "{filter_metadata: {envoy.lb: {version: " + version + "}}}" }
	web := cluster("web", "lb_subset_config: {subset_selectors: [{keys: [version]}]}",
		object(hosts(host(1, "metadata: "+lb("v1")), host(2, "metadata: "+lb("v2")))))
	return proxy(routes(routeTo("/", "web", "metadata_match: "+lb(version))), web)
}

func TestClusters(t *testing.T) {
	web := clusterOf("web", host(1))
	mostlyDown := object(hosts(host(1), host(2, unhealthy), host(3, unhealthy), host(4, unhealthy)))
	maintenance := func(percent string) files {
		return toWeb(web).plus("layered_runtime: {layers: [{name: s, static_layer: {upstream.maintenance_mode.web: " + percent + "}}]}")
	}
	drops := "cluster_name: web\nendpoints: " + list(object(hosts(host(1)))) +
		"\npolicy:\n  drop_overloads: [{category: lb, drop_percentage: {numerator: 125, denominator: TEN_THOUSAND}}]\n"
	runScenarios(t, []scenario{
		{
			name: "unused clusters without hosts", notes: []string{"without hosts: a, b, c and 1 more"},
			files:   toWeb(web, emptyCluster("a"), emptyCluster("b"), emptyCluster("c"), emptyCluster("d")),
			checked: diagnose.Checked{Routes: 1, Clusters: 5, Hosts: 1},
		},
		{name: "unused cluster by name", files: toWeb(web, emptyCluster("a")), cluster: "a", causes: []string{"warning no-hosts a"}},
		{name: "routes unknown", files: bootstrap("", emptyCluster("a")), causes: []string{"requests_fail no-hosts a | lists none"}},
		{
			name: "panic", files: toWeb(cluster("web", "", mostlyDown)),
			causes: []string{
				"requests_fail panic web | 75% of its requests | envoy.yaml:4: priority 0= | " +
					"192.0.2.2:80, 192.0.2.3:80, 192.0.2.4:80 are not healthy | 192.0.2.3:80 health_status=UNHEALTHY",
			},
		},
		{
			name: "panic of an unused cluster", files: toWeb(web, cluster("a", "", mostlyDown)),
			causes: []string{"warning panic a"},
		},
		{name: "panic turned off", files: toWeb(cluster("web", noPanic, mostlyDown)), causes: []string{"warning health-status web"}},
		{
			name: "no usable host", files: toWeb(cluster("web", noPanic, object(hosts(host(1, unhealthy))))),
			causes: []string{"requests_fail no-usable-host web | 100% of | 192.0.2.1:80 is not healthy, because"},
		},
		{
			name: "panic threshold unknown", files: hostsPage("healthy", "/failed_active_hc", "/failed_active_hc", "/failed_active_hc"),
			causes: []string{
				"possible panic web | default panic threshold, 75% | priority 0=1 of 4 healthy | they fail their health check",
			},
			gaps: hostsPageGaps,
		},
		{
			name: "no healthy host, whatever the threshold", files: hostsPage("/failed_active_hc"),
			causes: []string{"requests_fail panic web | no healthy host | it fails its health check | fix: make the host pass"},
			gaps:   hostsPageGaps,
		},
		{
			name: "drops", files: files{"eds.yaml": drops},
			causes: []string{"warning dropped web | drops 1.25% | eds.yaml:4: drop_overloads=1.25%"},
		},
		{
			name: "drops at the threshold", files: files{"eds.yaml": strings.Replace(drops, "125", "500", 1)},
			causes: []string{"requests_fail dropped web | drops 5%"},
		},
		{name: "little maintenance mode", files: maintenance("4"), causes: []string{"warning maintenance-mode web"}},
		{name: "maintenance mode off", files: maintenance("0")},
		{name: "maintenance mode", files: maintenance("30"), causes: []string{"requests_fail maintenance-mode web | so 30% of"}},
		{
			name: "maintenance mode above 100", files: maintenance("130"), route: "shop/",
			causes: []string{"requests_fail maintenance-mode web | so 100% of | maintenance_mode.web=130"},
		},
		{
			name: "subsets without routes", gaps: []string{`the subsets of cluster "web"`},
			files: bootstrap("", cluster("web", "lb_subset_config: {subset_selectors: [{keys: [version]}]}",
				object(hosts(host(1, "metadata: {filter_metadata: {envoy.lb: {version: v1}}}"))))),
		},
		{
			name: "keepalive time that Linux refuses", causes: []string{"requests_fail socket-option web | envoy.yaml:4"},
			files: toWeb(cluster("web", "upstream_connection_options: {tcp_keepalive: {keepalive_time: 60000}}", object(hosts(host(1))))),
		},
		{name: "subset", files: subsets("v1")},
		{name: "empty subset", files: subsets("v3"), causes: []string{"requests_fail subset web | 100% of | version=v3"}},
		{
			name: "aggregate with an empty member", files: toWeb(aggregate("web", "a", "b"), emptyCluster("a"), clusterOf("b", host(1))),
			causes:  []string{"warning no-hosts a", "warning aggregate-member-without-health-source web"},
			checked: diagnose.Checked{Routes: 1, Clusters: 2, Hosts: 1},
		},
		{
			name: "aggregate without hosts", files: toWeb(aggregate("web", "a"), emptyCluster("a")),
			causes: []string{"requests_fail no-hosts | give a member", "warning no-hosts a"},
		},
		{
			name: "the same by its name", files: toWeb(aggregate("web", "a"), emptyCluster("a")), cluster: "web",
			causes: []string{"requests_fail no-hosts | give a member", "warning no-hosts a"},
		},
		{name: "Istio's black hole", files: bootstrap("", web, emptyCluster("BlackHoleCluster"))},
		{
			name: "the black hole by its name", files: toWeb(web, emptyCluster("BlackHoleCluster")), cluster: "BlackHoleCluster",
			causes: []string{"warning no-hosts BlackHoleCluster"},
		},
		{
			name: "hosts found at run time", cluster: "web", gaps: []string{"finds at run time: kubectl logs -n shop web-1 >"},
			files:     toWeb("{name: web, type: ORIGINAL_DST, lb_policy: CLUSTER_PROVIDED}"),
			container: "-n shop web-1",
		},
		{
			name: "endpoints not in the input", gaps: []string{"the endpoints of web"},
			files: toWeb(clusterOf("xds", host(1)), "{name: web, type: EDS, eds_cluster_config: {eds_config: "+restSource("xds")+"}}").
				plus(node),
		},
	})
}

// A cluster is judged by the share of its own requests that fail, however few of the route's it gets.
func TestClusterInASplit(t *testing.T) {
	tenth := func(name, web string, causes ...string) scenario {
		return scenario{name: name, files: proxy(routes(splitTo("web", 10)), clusterOf("a", host(9)), web), route: "shop/", causes: causes}
	}
	spilling := cluster("web", "", zone("a", hosts(host(1), host(3, unhealthy))), zone("b", "priority: 1", hosts(host(2))))
	const keepalive = "upstream_connection_options: {tcp_keepalive: {keepalive_time: 60000}}"
	runScenarios(t, []scenario{
		tenth("panic", clusterOf("web", host(1), host(2, unhealthy), host(3, unhealthy), host(4, unhealthy)),
			"requests_fail panic web | 75% of its requests"),
		tenth("no usable host", cluster("web", noPanic, object(hosts(host(1, unhealthy)))),
			"requests_fail no-usable-host web | 100% of the requests to | health_status is UNHEALTHY; it gets 10%"),
		tenth("drops", dropping("30", host(1)), "requests_fail dropped web | drops 30%"),
		tenth("spillover", spilling, "warning health-status web", "warning spillover web | 30% of"),
		tenth("share of a lower priority", spilling, "share spillover web | would get 3% | priority 1 has 30%").aboutHost("address=192.0.2.2"),
		tenth("keepalive", cluster("web", keepalive, object(hosts(host(1)))), "requests_fail socket-option web"),
		{name: "missing, with a weight of 0", files: proxy(routes(splitTo("gone", 0)), clusterOf("a", host(9))), route: "shop/"},
	})
}

func TestHosts(t *testing.T) {
	flagged := func(flag, cause string) scenario {
		return scenario{
			name: flag, files: hostsPage("healthy", "healthy", "healthy", flag), gaps: hostsPageGaps,
			causes:  []string{cause + " | 192.0.2.4:80 in"},
			checked: diagnose.Checked{Proxies: 1, Clusters: 1, Hosts: 4},
		}
	}
	const failedCheck = "warning health-check-failed web | "
	standby := zone("b", "priority: 1", hosts(host(9)))
	runScenarios(t, []scenario{
		flagged("/failed_active_hc", failedCheck+"fails its health check | clusters.txt:0: web::192.0.2.4:80::health_flags=failed_active_hc\n"),
		flagged("/failed_active_hc/active_hc_timeout", failedCheck+"timed out"),
		flagged("/failed_active_hc/pending_active_hc", failedCheck+"has not finished"),
		flagged("/failed_active_hc/excluded_via_immediate_hc_fail", failedCheck+"at once"),
		flagged("/degraded_active_hc", failedCheck+"degraded"),
		flagged("/failed_outlier_check", "warning ejected web | has ejected"),
		flagged("/failed_eds_health", "warning health-status web | health_status is UNHEALTHY"),
		flagged("/pending_dynamic_removal", "not_applied pending-removal web | ignore_health_on_host_removal"),
		flagged("/failed_active_hc/pending_dynamic_removal", failedCheck+"fails its health check"),
		{
			name:   "nothing spills from a priority without hosts",
			files:  toWeb(cluster("web", "", zone("a"), zone("b", "priority: 1", hosts(host(1), host(2), host(3, unhealthy))))),
			causes: []string{"warning health-status web | 192.0.2.3:80"},
		},
		{
			name:   "a priority without hosts is no evidence",
			files:  toWeb(cluster("web", "", zone("a"), zone("b", "priority: 1", hosts(host(1, unhealthy))))),
			causes: []string{"requests_fail panic web | priority 1= | !priority 0="},
		},
		{
			name: "hosts are grouped by their state",
			files: toWeb(clusterOf("web", host(1), host(2), host(3),
				host(4, unhealthy), host(5, "health_status: DEGRADED"), host(6, unhealthy))),
			causes: []string{
				"warning health-status web | 192.0.2.4:80, 192.0.2.6:80 in | envoy.yaml:4: 192.0.2.6:80 health_status=UNHEALTHY",
				"warning health-status web | 192.0.2.5:80 in | DEGRADED",
			},
		},
		{
			// 1 of 2 healthy, times the overprovisioning factor of 1.4, keeps 70%.
			name: "spillover", files: toWeb(cluster("web", "", zone("a", hosts(host(1), host(2, unhealthy))), standby)),
			causes: []string{"warning health-status web", "warning spillover web | 30% of | because priority 0 | priority 1=1 of 1"},
		},
		{
			name:   "overprovisioning prevents spillover",
			files:  toWeb(cluster("web", "", zone("a", hosts(host(1), host(2), host(3), host(4, unhealthy))), standby)),
			causes: []string{"warning health-status web"},
		},
	})
}

func TestEvidenceIsBounded(t *testing.T) {
	var endpoints []string
	for n := 1; n <= 25; n++ {
		endpoints = append(endpoints, host(n, unhealthy), host(100+n))
	}
	config := toWeb(clusterOf("web", endpoints...))["envoy.yaml"]
	s := scenario{files: files{"a.yaml": config, "b.yaml": config}}
	report, err := s.ask(t)
	must(t, err)
	if len(report.Causes) != 1 {
		t.Fatalf("got %d causes, want 1", len(report.Causes))
	}
	checkText(t, report.Causes[0].Message, []string{"192.0.2.3:80 and 22 more"})
	if n := len(report.Causes[0].Evidence); n != 20 {
		t.Errorf("got %d pieces of evidence, want 20", n)
	}
}

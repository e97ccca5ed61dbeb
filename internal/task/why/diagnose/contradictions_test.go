package diagnose_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// checkAnswer looks for parts of the causes of a scenario, as checkText does.
func checkAnswer(t *testing.T, s scenario, parts ...string) {
	t.Helper()
	report, err := s.ask(t)
	must(t, err)
	checkText(t, causesText(report), parts)
}

func causesText(report *diagnose.Report) (text string) {
	for _, c := range report.Causes {
		text += fmt.Sprintf("%s [%s]\nfix: %s\n", c.Message, c.Code, c.Fix)
	}
	return text
}

func dumpWithBootstrap(fields string, clusters ...string) string {
	return "configs: " + list(typed("admin.v3.BootstrapConfigDump", "bootstrap: "+object(fields)), clustersDump(clusters, nil))
}

func TestInactiveZonesOfARunningProxy(t *testing.T) {
	zones := []string{zone("a", hosts(host(1))), zone("b", hosts(host(2)))}
	dump := dumpWithBootstrap("node: {locality: {zone: a}}, cluster_manager: {local_cluster_name: self}",
		cluster("web", "", zones...), cluster("self", "", zones...))
	input := files{"config_dump.yaml": dump, "stats.txt": "server.live: 1\nserver.state: 0\n"}

	checkAnswer(t, scenario{files: input, cluster: "web", endpoint: "zone=b"}, "min_cluster_size, 6 [zone-aware-inactive]", "!fix: nothing")
	checkAnswer(t, scenario{files: input}, "![zone-aware-inactive]")
}

func TestAWeightFromTheRuntime(t *testing.T) {
	split := strings.Replace(splitTo("next", 0), "{clusters:", "{runtime_key_prefix: shift, clusters:", 1)
	input := proxy(routes(split), clusterOf("a", host(1)), clusterOf("next", host(2)), clusterOf("spare", host(3)))

	checkAnswer(t, scenario{files: input, endpoint: "192.0.2.2"}, "key shift.next", "!no route")
	checkAnswer(t, scenario{files: input, endpoint: "192.0.2.2", route: "shop/"}, "key shift.next")
	checkAnswer(t, scenario{files: input, endpoint: "192.0.2.3"}, "no route", "!shift.")

	empty := []string{clusterOf("a", host(1)), clusterOf("next")}
	checkAnswer(t, scenario{files: proxy(routes(split), empty...)}, "key shift.next is above 0 [no-hosts]")
	checkAnswer(t, scenario{files: proxy(routes(splitTo("next", 0)), empty...)}, "!runtime key")
}

func TestOneStreamIsRefused(t *testing.T) {
	source := func(server string) string {
		return "{api_config_source: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: " + server + "}}]}}"
	}
	askingAt := func(server string, streams int) scenario {
		web := "{name: web, type: EDS, eds_cluster_config: {eds_config: " + source(server) + "}}"
		return scenario{files: files{
			"config_dump.yaml": dumpWithBootstrap("dynamic_resources: {cds_config: "+source("xds")+"}", web, clusterOf("xds", host(1)), clusterOf("other", host(2))),
			"stats.txt": "cluster.web.control_plane.connected_state: 0\ncluster_manager.cds.control_plane.connected_state: 1\n" +
				fmt.Sprintf("cluster.xds.upstream_rq_active: %d\n", streams),
		}}
	}

	checkAnswer(t, askingAt("xds", 1), "refuses this service", "xds://", "!TLS")
	checkAnswer(t, askingAt("xds", 0), "!refuses this service", "TLS")
	checkAnswer(t, askingAt("other", 1), "!refuses this service", "TLS")

	explained := askingAt("xds", 1)
	explained.files["stats.txt"] += "cluster.xds.upstream_rq_pending_overflow: 3\ncluster.xds.circuit_breakers.default.rq_open: 1\n"
	checkAnswer(t, explained, "circuit breaker", "although another stream", "!not connected", "!refuses this service")
}

func TestServerEndsTheStream(t *testing.T) {
	const ads = "dynamic_resources: {ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}}"
	const stats = `control_plane.connected_state: 0
cluster.xds.upstream_cx_active: %d
cluster.xds.upstream_rq_200: %d
cluster.xds.upstream_rq_completed: 9
`
	with := func(connections, answers int) scenario {
		return scenario{files: files{
			"config_dump.yaml": dumpWithBootstrap(ads, clusterOf("xds", host(1))),
			"stats.txt":        fmt.Sprintf(stats, connections, answers),
		}}
	}

	checkAnswer(t, with(1, 9), "ends the stream", "proxy's log", "!is running")
	checkAnswer(t, with(0, 9), "!ends the stream", "is running")
	checkAnswer(t, with(1, 1), "!ends the stream", "is running")

	explained := with(1, 9)
	explained.files["stats.txt"] += "cluster.xds.upstream_rq_pending_overflow: 3\ncluster.xds.circuit_breakers.default.rq_open: 1\n"
	checkAnswer(t, explained, "circuit breaker", "!ends the stream")
}

func TestControlPlaneOverHTTP1(t *testing.T) {
	const (
		ads   = "dynamic_resources: {ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}}"
		rest  = "dynamic_resources: {cds_config: {api_config_source: {api_type: REST, cluster_names: [xds], refresh_delay: 1s}}}"
		held  = "control_plane.connected_state: 1\ncluster.xds.upstream_rq_active: 1\n"
		ended = "control_plane.connected_state: 0\n"
	)
	with := func(bootstrap string, http1 int, stats string) scenario {
		return scenario{files: files{
			"config_dump.yaml": dumpWithBootstrap(bootstrap, clusterOf("xds", host(1))),
			"stats.txt":        fmt.Sprintf("cluster.xds.upstream_cx_total: 2\ncluster.xds.upstream_cx_http1_total: %d\n%s", http1, stats),
		}}
	}

	checkAnswer(t, with(ads, 2, held), "not connected", "needs HTTP/2")
	checkAnswer(t, with(ads, 2, ended), "needs HTTP/2", "!is running")
	checkAnswer(t, with(ads, 2, ended+"cluster.xds.upstream_cx_connect_fail: 2\n"), "server is down")
	checkAnswer(t, with(ads, 2, held+"cluster.xds.upstream_rq_200: 1\n"), "!not connected")
	checkAnswer(t, with(ads, 0, held), "!not connected")
	checkAnswer(t, with(rest, 2, held), "!not connected")
}

func TestDescribedCheckHostAndLocalityWeight(t *testing.T) {
	check := strings.Replace(tcpCheck, "tcp_health_check: {}", "http_health_check: {path: /up}", 1)
	named := func(n int) string {
		return strings.Replace(host(n), "endpoint: {", "endpoint: {health_check_config: {hostname: own}, ", 1)
	}
	for want, endpoints := range map[string]string{
		"web/up": hosts(host(1), host(2)),
		"own/up": hosts(named(1), named(2)),
		"/up with a Host that depends on the endpoint": hosts(host(1), named(2)),
	} {
		s := scenario{files: pages("", cluster("web", check, zone("a", "load_balancing_weight: 7", endpoints)))}
		report, err := s.ask(t)
		must(t, err)

		if got := report.Cluster.Settings.Checks[0].Value; got != want {
			t.Errorf("got the check %q, want %q", got, want)
		}
		if got := report.Cluster.Hosts[0].LocalityWeight; got != 7 {
			t.Errorf("got the locality weight %d, want 7", got)
		}
	}
}

func TestLongerEjectionsNeedALongerMaximum(t *testing.T) {
	r := rig{settings: "outlier_detection: {max_ejection_percent: 50, max_ejection_time: 30s}"}
	returning := among(30, erring).plus(count("web: outlier_detection.ejections_enforced_total=6"))
	checkAnswer(t, r.lifetime("", returning), "raise base_ejection_time, and max_ejection_time")
}

func TestASubsetWithoutALocality(t *testing.T) {
	const settings = "common_lb_config: {locality_weighted_lb_config: {}}, " +
		"lb_subset_config: {locality_weight_aware: true, fallback_policy: ANY_ENDPOINT, subset_selectors: [{keys: [track]}]}"
	const weight, canary = "load_balancing_weight: 1", "metadata: {filter_metadata: {envoy.lb: {track: canary}}}"
	input := toWeb(cluster("web", settings, zone("a", weight, hosts(host(1), host(2, canary))), zone("b", weight, hosts(host(3)))))
	checkAnswer(t, scenario{files: input}, "[subset-locality-weights]", "in every locality", "!locality_weight_aware")

	input = toWeb(cluster("web", settings, zone("a", weight, hosts(host(1), host(2, canary))), zone("b", weight, hosts(host(3, canary)))))
	checkAnswer(t, scenario{files: input}, "![subset-locality-weights]")
}

func TestAFailurePercentageNeedsEnoughHosts(t *testing.T) {
	input := toWeb(cluster("web", "outlier_detection: {max_ejection_percent: 50, failure_percentage_threshold: 50}", object(hosts(host(1), host(2)))))
	checkAnswer(t, scenario{files: input, endpoint: "192.0.2.2"}, "[outlier-not-enforced]", "failure_percentage_minimum_hosts")
}

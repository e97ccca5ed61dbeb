package diagnose_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
)

// subscriber returns the pages of a proxy whose clusters web and db each have the host 192.0.2.1:80 from a source.
func subscriber(source string, stats ...string) files {
	var clusters, hosts []string
	page := "control_plane.connected_state: 1\n"
	for _, name := range []string{"web", "db"} {
		clusters = append(clusters, fmt.Sprintf(`{"cluster": {"name": %q, "type": "EDS", "eds_cluster_config": {"eds_config": %s}}}`, name, source))
		hosts = append(hosts, name+"::192.0.2.1:80::health_flags::healthy\n"+name+"::192.0.2.1:80::weight::1\n")
		page += fmt.Sprintf("cluster.%s.update_success: 1\ncluster.%[1]s.update_rejected: 0\n", name)
	}
	return files{
		"config_dump.json": `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "bootstrap": {}},
			{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "static_clusters": [` + strings.Join(clusters, ",") + `]}]}`,
		"clusters.txt": strings.Join(hosts, ""),
		"stats.txt":    page + strings.Join(stats, "\n"),
	}
}

// beside adds a file with one assignment.
func (f files) beside(file, name, address string) files {
	f = maps.Clone(f)
	f[file] = fmt.Sprintf("cluster_name: %s\nendpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: %s, port_value: 80}}}}]}]\n", name, address)
	return f
}

func (f files) withHostLines(lines string) files {
	f = maps.Clone(f)
	f["clusters.txt"] += lines
	return f
}

func TestProxyBesideItsFiles(t *testing.T) {
	const ads, file = `{"ads": {}}`, `{"path_config_source": {"path": "/etc/envoy/eds.yaml"}}`
	const webRejected, dbRejected = "cluster.web.update_rejected: 1", "cluster.db.update_rejected: 1"
	const refuses = "web::192.0.2.1:80::cx_connect_fail::50\nweb::192.0.2.1:80::cx_total::50\nweb::192.0.2.1:80::rq_error::50\n"
	runScenarios(t, []scenario{
		{name: "they agree", files: subscriber(file).beside("eds.yaml", "web", "192.0.2.1"), notes: []string{"agrees with", "db: not in the reference"}},
		{
			name: "edited in place", files: subscriber(file).beside("eds.yaml", "web", "192.0.2.2"),
			causes: []string{"not_applied differs web | still holds 192.0.2.1:80, which eds.yaml no longer lists, and lacks 192.0.2.2:80 | in place | /etc/envoy/eds.yaml"},
		},
		{
			name: "not deployed to the control plane", files: subscriber(ads).beside("eds.yaml", "web", "192.0.2.2"),
			causes: []string{"not_applied differs web | not deployed | xds://HOST:PORT | !in place"},
		},
		{name: "another cluster is asked about", files: subscriber(file).beside("eds.yaml", "web", "192.0.2.2"), cluster: "db", notes: []string{"1 cause about other"}},
		{name: "the file of another proxy", files: subscriber(file).beside("eds.yaml", "pay", "192.0.2.2"), gaps: []string{"what the files define"}},
		{
			name:  "two environments",
			files: subscriber(file).beside("a.yaml", "web", "192.0.2.2").beside("b.yaml", "web", "192.0.2.3"),
			gaps:  []string{"whether the proxy holds"}, notes: []string{"defined differently in a.yaml and b.yaml"},
		},
		{
			name: "the difference comes before the failure", files: subscriber(file).withHostLines(refuses).beside("eds.yaml", "web", "192.0.2.2"),
			causes: []string{"not_applied differs web", "requests_fail host-failing web"},
		},
		{
			name: "without the file, the comparison is suggested", files: subscriber(file).withHostLines(refuses),
			causes: []string{"requests_fail host-failing web"}, gaps: []string{"edsctl why admin://ADMIN FILE"},
		},
		{name: "an earlier rejection", files: subscriber(ads, webRejected).beside("eds.yaml", "web", "192.0.2.1"), notes: []string{"an earlier update was rejected"}},
		{
			name: "a change after an earlier rejection", files: subscriber(file, webRejected).beside("eds.yaml", "web", "192.0.2.2"),
			causes: []string{"not_applied differs web | not deployed"},
		},
		{
			name: "an invalid change that was never deployed", files: subscriber(file).beside("eds.yaml", "web", "web.example"),
			causes: []string{"not_applied endpoint-not-ip web | would reject", "not_applied differs web | not deployed"},
		},
		{
			name: "one rejected response", files: subscriber(ads, webRejected, dbRejected),
			causes: []string{`not_applied rejected db | clusters "db", "web"`}, gaps: []string{"edsctl why admin://ADMIN xds://SERVER:PORT"},
		},
		{
			name:   "and its reason",
			files:  subscriber(ads, webRejected, dbRejected).beside("web.yaml", "web", "web.example").beside("db.yaml", "db", "192.0.2.2"),
			causes: []string{`not_applied rejected web | rule=endpoint-not-ip | ![endpoint-not-ip] | also for cluster "db" | web.yaml:2`},
		},
		{
			name: "two rejected files", files: subscriber(file, webRejected, dbRejected),
			causes: []string{"not_applied rejected db", "not_applied rejected web"}, gaps: []string{"edsctl why admin://ADMIN FILE"},
		},
		{
			name: "a removed host that is draining",
			files: subscriber(ads).withHostLines("web::192.0.2.2:80::health_flags::/pending_dynamic_removal/eds_status_draining\nweb::192.0.2.2:80::weight::1\n").
				beside("eds.yaml", "web", "192.0.2.1"),
			notes: []string{"192.0.2.2:80 in cluster \"web\" was drained and removed"},
		},
	})
}

func TestUnwatchedType(t *testing.T) {
	log := func(n, secondsApart int) files {
		var text strings.Builder
		for i := range n {
			s := i * secondsApart
			fmt.Fprintf(&text, "[2026-01-01 10:%02d:%02d.000][1][warning][config] [x.cc:1] Ignoring unwatched type URL "+
				"type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment\n", s/60, s%60)
		}
		return files{"envoy.log": text.String()}
	}
	runScenarios(t, []scenario{
		{name: "a flood", files: log(100, 0), causes: []string{"warning resend-loop EDS | its assignments (EDS)"}},
		{name: "a few", files: log(3, 0)},
		{name: "now and then", files: log(30, 60)},
	})
}

func TestPollsInAWindow(t *testing.T) {
	polling := rig{clusters: []string{
		"{name: web, type: EDS, eds_cluster_config: {eds_config: " + restSource("xds") + "}}", clusterOf("xds", host(9)),
	}}
	const poll = "cluster.xds: u_rq_total=1 u_rq_completed=1 u_cx_http1_total=1;"
	succeeds := count(poll + "web: update_attempt=1 update_success=1 update_failure=0 update_rejected=0")
	fails := count(poll + "cluster.xds: u_rq_5xx=1 u_rq_503=1; web: update_attempt=1 update_failure=1")
	traffic := good.times(50)
	runScenarios(t, []scenario{
		polling.observed("all fail", succeeds.times(9), traffic.plus(fails.times(2)),
			`not_applied disconnected | no updates of cluster "web" | 2 of 2 polls | cluster "xds"`),
		polling.observed("all succeed", succeeds, traffic.plus(succeeds.times(2))).withGaps("xds://SERVER"),
	})

	polling.complete = true
	clock := count("web: update_time=59500; server: uptime=60; control_plane: connected_state=1")
	saved := polling.lifetime("saved soon after a success", traffic.plus(succeeds.times(99), fails, clock))
	dump := strings.Replace(saved.files["config_dump.json"], `"bootstrap":`, `"last_updated":"1970-01-01T00:00:00Z","bootstrap":`, 1)
	runScenarios(t, []scenario{saved.withFile("config_dump.json", dump).withGaps("whether the last poll", "xds://SERVER")})

	timesOut := count(poll + "cluster.xds: u_rq_5xx=1 u_rq_504=1 u_rq_timeout=1; web: update_attempt=1 update_failure=1")
	held := polling.observed("polls time out", succeeds.times(99).plus(clock), traffic.plus(timesOut))
	runScenarios(t, []scenario{held.withFile("config_dump.json", dump).withGaps("whether the last poll", "xds://SERVER")})
}

package diagnose_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// sentTo returns n lines in Envoy's default format, which end with the text after.
func sentTo(host, n int, after string) string {
	const format = `[2026-01-05T10:00:00.000Z] "GET / HTTP/1.1" 200 - 0 2 1 1 "-" "curl" "id" "shop" "192.0.2.%d:80"%s` + "\n"
	return strings.Repeat(fmt.Sprintf(format, host, after), n)
}

func (f files) withLog(lines ...string) files {
	out := logOf(lines...)
	maps.Copy(out, f)
	return out
}

func toAPIAndWeb(clusters ...string) files {
	return proxy(routes(routeTo("/api", "api"), routeTo("/", "web")), clusters...)
}

const otherPriorities = "retry_priority: {name: p, typed_config: {update_frequency: 1, " +
	"'@type': type.googleapis.com/envoy.extensions.retry.priority.previous_priorities.v3.PreviousPrioritiesConfig}}"

func TestLoggedShares(t *testing.T) {
	heavy := host(1, "load_balancing_weight: 3")
	web := toWeb(clusterOf("web", heavy, host(2)))
	balanced := func(policy string) files {
		return toWeb(cluster("web", "lb_policy: "+policy, object(hosts(heavy, host(2)))))
	}
	shared := toAPIAndWeb(clusterOf("web", heavy, host(2)), clusterOf("api", host(1), host(2)))
	retrying := func(policy string) files {
		standby := cluster("web", "outlier_detection: {max_ejection_percent: 100}", object(hosts(host(1))), object("priority: 1", hosts(host(2))))
		return proxy(routes(routeTo("/", "web", "retry_policy: "+object("retry_on: 5xx", policy))), standby)
	}
	even, weighted := sentTo(1, 200, "")+sentTo(2, 200, ""), sentTo(1, 300, "")+sentTo(2, 100, "")
	runScenarios(t, []scenario{
		{name: "equal", files: logOf(even), notes: []string{"!sampling"}},
		{name: "nearly equal", files: logOf(even, sentTo(1, 1, "")), notes: []string{"401 logged requests", "equal shares by no more"}},
		{name: "unequal", files: logOf(weighted), causes: []string{"warning uneven-load shop | equal shares | (75%), against 50% | config dump"}},
		{name: "as predicted", files: web.withLog(weighted), notes: []string{"!sampling", "!equally fast"}},
		{
			name: "not as predicted", files: web.withLog(even),
			causes: []string{"warning uneven-load web | predicted shares | 200 of 400 requests (50%), against 75% | health changed"},
		},
		{name: "another host", files: web.withLog(even, sentTo(3, 1, " web")), notes: []string{"does not have the logged host 192.0.2.3:80"}},
		{name: "hashed", files: balanced("MAGLEV").withLog(even), notes: []string{"depend on the hash keys"}},
		{name: "subsets", files: subsets("v1").withLog(even), notes: []string{"depend on the metadata"}},
		{name: "least request", files: balanced("LEAST_REQUEST").withLog(weighted), notes: []string{"equally fast"}},
		{name: "a standby after retries", files: retrying(otherPriorities).withLog(weighted), notes: []string{"sends retries to the standby"}},
		{name: "a standby without them", files: retrying("num_retries: 1").withLog(weighted), causes: []string{"warning uneven-load web"}},
		{name: "hosts of two clusters", files: shared.withLog(weighted), notes: []string{"no single cluster"}},
		{name: "the same, narrowed", files: shared.withLog(weighted), cluster: "web", gaps: []string{"400 logged requests whose cluster is not known"}},
		{
			name: "cluster in an extra column", files: shared.withLog(sentTo(1, 200, " web"), sentTo(2, 200, " web")), cluster: "web",
			causes: []string{"warning uneven-load web"},
		},
		{
			name: "drops reach no host", files: toWeb(dropping("50", heavy, host(2))).withLog(weighted), notes: []string{"!sampling"},
			causes: []string{"requests_fail dropped web"},
		},
		{
			name: "no host is usable now", notes: []string{"the configuration has no usable host"},
			files:  toWeb(cluster("web", noPanic, object(hosts(host(1, unhealthy), host(2, unhealthy))))).withLog(even),
			causes: []string{"requests_fail no-usable-host web"},
		},
		{
			name: "one host", notes: []string{"!not tested"},
			files: toWeb(cluster("web", "lb_policy: MAGLEV", object(hosts(host(1))))).withLog(sentTo(1, 9, "")),
		},
		{
			name: "no request reached a host", files: web.withLog(logged(0, 9, "503 UO")), notes: []string{"!sampling"},
			causes: []string{"requests_fail response-flag web"},
		},
		{
			name: "a name, and only a log without clusters", files: logOf(endedAt("192.0.2.1:80", 9, "503 UF")), cluster: "web",
			causes: []string{"requests_fail response-flag shop"},
		},
		{name: "a host, and only a log", files: logOf(even), endpoint: "address=192.0.2.1"},
		{
			name: "the worst host first", files: logOf(endedAt("192.0.2.1:80", 4, "503 UF"), endedAt("192.0.2.2:80", 5, "503 UF")),
			causes: []string{"requests_fail response-flag shop | 192.0.2.2:80=5 requests with status 503\na.log:1: 192.0.2.1:80=4"},
		},
		{name: "another cluster", files: web.withLog(logged(0, 1, "503 UF - api")), cluster: "web", notes: []string{"no request that the question"}},
		{name: "another route", files: web.withLog(logged(0, 1, "503 UF - api")), route: "shop/", notes: []string{"no request that the question"}},
		{name: "this route", files: web.withLog(logged(0, 1, "503 UF")), route: "shop/", causes: []string{"requests_fail response-flag web"}},
	})
}

func TestLogBesidePages(t *testing.T) {
	const rejected = "gRPC config for type.googleapis.com/envoy.config.cluster.v3.Cluster rejected: bad"
	pages := func(stats string) files {
		f := hostsPage("healthy")
		f["stats.txt"] = stats + "\n"
		return f
	}
	gaps := []string{"statistics are missing", "ADMIN/config_dump"}
	runScenarios(t, []scenario{
		{
			name: "reason for a counted rejection", files: pages("cluster_manager.cds.update_rejected: 1").withLog(entry(0, rejected)),
			gaps:   slices.Concat(gaps, []string{"a later update"}),
			causes: []string{"not_applied rejected CDS | its log gives the reason: bad | a.log:1"},
		},
		{
			name: "reason for a lost connection", gaps: gaps,
			files:  pages("control_plane.connected_state: 0").withLog(entry(0, "gRPC config stream closed: 16, no"), entry(0, rejected)),
			causes: []string{"not_applied disconnected | status 16: no | token", "not_applied rejected CDS | bad"},
		},
	})
}

// endedAt returns n lines in Envoy's default format. outcome is "STATUS FLAGS".
func endedAt(host string, n int, outcome string) string {
	const format = `[2026-01-05T10:00:00.000Z] "GET / HTTP/1.1" %s 0 2 1 1 "-" "curl" "id" "shop" %q` + "\n"
	return strings.Repeat(fmt.Sprintf(format, outcome, host), n)
}

func TestLoggedRepliesOfEnvoy(t *testing.T) {
	const unclear = " request-refused shop | no host was tried | RESPONSE_CODE_DETAILS"
	runScenarios(t, []scenario{
		{name: "many", files: logOf(sentTo(1, 95, ""), endedAt("-", 5, "413 -")), causes: []string{"possible" + unclear}},
		{name: "some denials", files: logOf(sentTo(1, 80, ""), endedAt("-", 20, "403 -")), causes: []string{"warning" + unclear}},
		{name: "few", files: logOf(sentTo(1, 96, ""), endedAt("-", 4, "413 -")), causes: []string{"warning" + unclear}},
		{name: "from a host", files: logOf(endedAt("192.0.2.1:80", 5, "403 -"))},
		{name: "only a route sends it", files: logOf(endedAt("-", 5, "404 -"))},
		{
			name: "JSON", files: logOf(`{"response_code":401,"response_flags":"-","authority":"shop","upstream_host":null}`),
			causes: []string{"possible" + unclear},
		},
	})
}

func TestCancelledRequests(t *testing.T) {
	const first, second = "192.0.2.1:80", "192.0.2.2:80"
	cancelled := func(n int) string { return sentTo(1, 100-n, "") + endedAt(first, n, "0 DC") }
	var r rig
	none := counters{}
	refusedStream := count("in: d_rq_total=1 d_rq_rx_reset=1")
	runScenarios(t, []scenario{
		{name: "a few logged", files: logOf(cancelled(4))},
		{name: "many logged", files: logOf(cancelled(24)), causes: []string{"warning response-flag shop | 24 of 100 | lose interest"}},
		{name: "a quarter logged", files: logOf(cancelled(25)), causes: []string{"requests_fail response-flag shop | 25 of 100"}},
		{
			name: "a silent host logged", files: logOf(sentTo(1, 90, ""), endedAt(second, 10, "0 DC")),
			causes: []string{"requests_fail response-flag shop | " + second, "warning uneven-load shop"},
		},
		{
			name: "not added to logged failures", files: logOf(cancelled(4), endedAt(first, 3, "503 UF")),
			causes: []string{"warning response-flag shop | flag UF"},
		},
		{
			name: "refused streams logged", files: logOf(sentTo(1, 90, ""), endedAt("-", 10, "0 DR")),
			causes: []string{"requests_fail response-flag shop | refused its headers"},
		},
		r.observed("refused streams", none, among(10, refusedStream), "requests_fail unexplained in | 10 of 100"),
		r.observed("a request arrives as streams close", streaming.times(9), good.times(30).plus(count("in: d_rq_total=1 d_rq_rx_reset=5 d_rq_active=-4"))),
		r.observed("a few", none, among(4, cancelledAtFirst)),
		r.observed("many", none, among(24, cancelledAtFirst), "warning no-response web | gave up 24 of 100 | lose interest"),
		r.observed("just enough for a warning", none, among(5, cancelledAtFirst), "warning no-response web | gave up 5 of 100"),
		r.observed("half of a host's", none, good.times(50).plus(givenUp.times(5), goodAtSecond.times(5)),
			"requests_fail no-response web | 5 of 60 | "+second),
		r.observed("less than half of a host's", none, good.times(50).plus(givenUp.times(3), goodAtSecond.times(4)),
			"warning no-response web | gave up 3 of 57"),
		r.observed("errors do not make a host silent", none, among(30, erring).plus(cancelledAtFirst.times(10)),
			"requests_fail host-failing web | 30 of 110", "warning no-response web | gave up 10 of 110"),
		r.observed("two refused streams", none, among(2, refusedStream)),
		r.observed("three refused streams", none, among(3, refusedStream), "warning unexplained in | 3 of 100"),
		r.observed("two of four streams", none, good.plus(refusedStream).times(2), "warning unexplained in | 2 of 4"),
		r.observed("new requests as streams are cancelled", none, good.plus(count("in: d_rq_rx_reset=1"), waiting).times(10)),
		withOther.observed("new requests beside those given up elsewhere", none, among(10, waiting).plus(givenUp.ofOther().times(30)),
			"requests_fail no-response other | 30 of 30"),
		r.lifetime("saved pages", among(10, cancelledAtFirst), "warning no-response web | 10 of 100").withNotes("counters are totals"),
		{
			name: "streams reset by clients logged", files: logOf(sentTo(1, 90, ""), endedAt(first, 10, "0 DR")),
			causes: []string{"warning response-flag shop | 10 of 100 | lose interest"},
		},
		r.observed("a quarter", none, among(25, cancelledAtFirst), "requests_fail no-response web | 25 of 100"),
		r.observed("a silent host", none, among(10, givenUp), "requests_fail no-response web | 10 of 100 | "+second),
		r.observed("not added to failures", none, among(4, cancelledAtFirst).plus(erring.times(3), sometimes), "warning host-errors web | 3 of 103"),
	})
}

func TestOnlySuccessesShowARecovery(t *testing.T) {
	timeouts, cancelled := logged(0, 40, "504 UT"), logged(1, 10, "0 DC")
	const gaveUp = "warning response-flag web | flag DC"
	runScenarios(t, []scenario{
		{name: "a stopped load test", files: logOf(timeouts, cancelled), causes: []string{"requests_fail response-flag web | 40 of 50", gaveUp}},
		{
			name: "successes too", files: logOf(timeouts, cancelled, logged(1, 30, "200 -")),
			causes: []string{gaveUp, "warning response-flag web | none of the last 40"},
		},
	})
}

func TestLoggedRequestsToSharedHosts(t *testing.T) {
	web, api, failures := clusterOf("web", host(1)), clusterOf("api", host(1)), endedAt("192.0.2.1:80", 9, "503 UF")
	shared := toAPIAndWeb(web, api).withLog(failures)
	runScenarios(t, []scenario{
		{
			name: "both clusters are asked about", files: shared, endpoint: "192.0.2.1",
			causes: []string{"requests_fail response-flag shop | 9 of 9", "share even-share api", "share even-share web"},
		},
		{
			name: "only one is", files: shared, cluster: "web",
			causes: []string{"possible response-flag shop | 9 of 9"}, gaps: []string{"9 logged requests whose cluster is not known"},
		},
		{name: "the virtual host has only one", files: toWeb(web, api).withLog(failures), cluster: "web", causes: []string{"requests_fail response-flag web"}},
	})
}

func TestLoggedRequestsWithoutHost(t *testing.T) {
	web, api := clusterOf("web", host(1)), clusterOf("api", host(2))
	few := endedAt("-", 3, "503 UH") + sentTo(1, 400, "")
	outage := endedAt("-", 10, "503 UH") + endedAt("-", 400, "200 -")
	probes := sentTo(1, 100, "") + endedAt("-", 30, "503 LH")
	runScenarios(t, []scenario{
		{name: "the log alone", files: logOf(few), causes: []string{"warning response-flag shop | 3 of 403"}},
		{name: "one cluster", files: toWeb(web).withLog(few), causes: []string{"warning response-flag web | 3 of 403"}},
		{name: "one cluster by name", files: toWeb(web).withLog(few), cluster: "web", causes: []string{"warning response-flag web | 3 of 403"}},
		{name: "two clusters", files: toAPIAndWeb(web, api).withLog(few), causes: []string{"warning response-flag shop | 3 of 403"}},
		{name: "local replies dilute nothing", files: toWeb(web).withLog(outage), causes: []string{"requests_fail response-flag web | 10 of 10"}},
		{name: "nor by name", files: toWeb(web).withLog(outage), cluster: "web", causes: []string{"requests_fail response-flag web | 10 of 10"}},
		{name: "failed probes", files: toWeb(web).withLog(probes), causes: []string{"requests_fail response-flag shop | 30 of 130"}},
		{name: "failed probes by name", files: toWeb(web).withLog(probes), cluster: "web"},
	})
}

func TestRetriesReachStandby(t *testing.T) {
	standby := cluster("web", "", object(hosts(host(1))), object("priority: 1", hosts(host(2))))
	runScenarios(t, []scenario{{
		name: "other priorities", endpoint: "192.0.2.2", causes: []string{"share standby-priority web | sends retries to the standby"},
		files: proxy(routes(routeTo("/", "web", "retry_policy: "+object("retry_on: 5xx", otherPriorities))), standby),
	}})
}

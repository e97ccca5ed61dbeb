package diagnose_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
)

// among returns some requests of one kind among 100.
func among(n int, request counters) counters { return request.times(n).plus(good.times(100 - n)) }

func TestThePresentCounts(t *testing.T) {
	var r rig
	none := counters{}
	runScenarios(t, []scenario{
		r.observed("all is well", none, among(50, notFound)).withNotes("the proxy handled 100 requests in the last 2 s, and none failed"),
		r.observed("idle", good, none).withGaps("finished no request in the last 2 s"),
		r.observed("at the threshold", none, among(5, erring).plus(sometimes),
			`requests_fail host-failing web | 5 of 100 requests to cluster "web" failed in the last 2 s, because 192.0.2.2:80 answered | `+
				"web::192.0.2.2:80::rq_error=+5 | upstream_rq_5xx=+5").withNotes("!none failed", "!counters are totals"),
		r.observed("below it", none, among(4, erring).plus(sometimes), "warning host-errors web | 4 of 100"),
		r.observed("two reasons reach it together", none, among(3, erring).plus(refused.times(2), good.times(-2), sometimes),
			"requests_fail host-failing web | 3 of 100 | 5xx", "warning host-errors web | 2 of 100 | no connection"),
		r.observed("a listener and a cluster reach it together", none,
			among(3, erring).plus(local5xx.times(2), good.times(-2), count("in: no_cluster=2"), sometimes),
			"requests_fail host-failing web | 3 of 98", "warning cluster-missing in | 2 of 100"),
		r.observed("the larger comes first", none, among(10, refused).plus(erring.times(30)),
			"requests_fail host-failing web | 30 of 130", "requests_fail host-failing web | 10 of 130"),
		r.observed("it has just begun", good.times(100000), among(94, refused), "requests_fail host-failing web | 94 of 100"),
		r.observed("it goes on", refused.times(500), refused.times(100), "requests_fail host-failing web | 100 of 100"),
		r.observed("it is over", refused.times(500), good.times(100), "warning host-errors web | 500 of 500 requests | failed earlier"),
		r.observed("a few are long past", among(1, erring), good.times(100), "warning host-errors web | 1 of 100 requests | failed earlier | 5xx"),
		r.observed("a few are all that an idle proxy shows", among(1, erring), none, "warning host-errors web | earlier").
			withGaps("finished no request"),
		r.observed("counters were reset", erring.times(500), erring.times(-490), "requests_fail host-failing web | 10 of 10"),
		rig{clusters: []string{emptyCluster("api")}, routes: []string{routeTo("/a", "api"), routeTo("/", "web")}}.
			observed("what fails comes before what would", none, among(50, erring), "requests_fail host-failing web", "requests_fail no-hosts api"),

		r.lifetime("saved pages", among(5, erring), "requests_fail host-failing web | since the proxy started | rq_error=5\n").
			withNotes("counters are totals"),
		r.lifetime("hosts have come back", among(40, hostless), "warning no-usable-host web | 40 of 100 | membership_healthy=2"),
		r.lifetime("but not in every subset", among(40, hostless).plus(count("web: lb_subsets_active=2")), "requests_fail no-usable-host web"),
		r.lifetime("a host has come back", among(40, refused).plus(count("2: rq_total=1 rq_active=1")), "warning host-errors web"),
		r.lifetime("a host has just died", among(2, refused), "possible host-failing web | none is open").withGaps("fail now"),
		r.lifetime("it has a connection again", among(2, refused).plus(count("2: cx_active=1")), "warning host-errors web"),
		r.lifetime("half of its connections worked", among(2, refused).plus(count("2: cx_total=2")), "warning host-errors web"),
		rig{flags: map[int]string{2: "/failed_outlier_check"}}.lifetime("it is out of service", among(20, refused),
			"warning ejected web", "warning host-errors web"),
	})
}

func TestErrorsOfGRPC(t *testing.T) {
	var r rig
	none := counters{}
	unavailable := count("in: d_rq_total=1 d_rq_completed=1; web: u_rq_completed=1;" + reached)
	firstTry := count("web: u_rq_retry=1;" + reached)
	hidden := good.plus(firstTry, count("web: u_rq_retry_success=1"))
	const fails = "requests_fail host-failing web | 30 of 100 | 192.0.2.2:80 answered with an error"
	runScenarios(t, []scenario{
		r.observed("over HTTP/1.1", none, among(30, unavailable), fails).withNotes("!none failed"),
		r.observed("one among many", none, among(1, unavailable)).withNotes("!none failed", "have 1 error that no cluster counted"),
		r.lifetime("saved beside a 5xx", among(30, unavailable).plus(erring, good.times(-1)), "warning host-errors web").
			withNotes("have 30 errors that no cluster counted"),
		r.observed("the only two calls", none, unavailable.times(2), "requests_fail host-failing web | 2 of 2"),
		r.lifetime("on saved pages", among(30, unavailable), fails),
		r.observed("after a retry", none, among(30, unavailable.plus(firstTry)), fails),
		r.observed("beside a 5xx", none, among(30, unavailable).plus(erring, good.times(-1)), fails, "warning host-errors web | 1 of 100"),
		r.observed("the hosts were read later", none, among(60, hidden).plus(count("2: rq_total=12 rq_error=12")),
			"warning host-errors web | succeeded on a retry"),
		r.lifetime("the hosts were saved much later", among(10, hidden).plus(count("2: rq_total=50 rq_error=50")),
			"warning host-errors web | succeeded on a retry"),
	})
}

func TestReasons(t *testing.T) {
	var scenarios []scenario
	const byHost, byListener = "requests_fail host-failing web | 30 of 100 | ", " in | 30 of 100 requests to listener \"in\""
	for name, tt := range map[string]struct {
		request counters
		cause   string
	}{
		"refused":         {refused, byHost + "no connection to 192.0.2.2:80 | cx_connect_fail=+30 | !192.0.2.1"},
		"TLS":             {refused.plus(count("web: ssl.connection_error=1")), byHost + "TLS handshake with 192.0.2.2:80"},
		"connect timeout": {refused.plus(count("web: u_cx_connect_timeout=1")), byHost + "connection to 192.0.2.2:80 timed out"},
		"timeout":         {timingOut, byHost + "192.0.2.2:80 did not respond"},
		"closed":          {closed, byHost + "192.0.2.2:80 closed"},
		"protocol":        {ends(502, reached+"; web: u_cx_protocol_error=1"), byHost + "violated the protocol"},
		"backend's 503":   {ends(503, reached), byHost + "answered with a 5xx"},
		"refused retry":   {refused.plus(count("web: u_rq_retry_overflow=1")), byHost + "retry_overflow=+30"},
		"500 after a retry": {
			erring.plus(count("web: u_rq_pending_failure_eject=1 u_rq_retry=1")), byHost + "answered with a 5xx",
		},
		"cut off": {cutOff, byHost + "a host closed"},
		"gRPC status": {
			count("in: d_rq_total=1 d_rq_completed=1; web: u_rq_completed=1 u_cx_http2_total=1;" + reached), byHost + "192.0.2.2:80 answered",
		},
		"gRPC gets status 200": {refused.plus(count("in: d_rq_5xx=-1")), byHost + "no connection"},
		"given up":             {givenUp, "requests_fail no-response web | 30 of 100 | gave up before 192.0.2.2:80"},
		"circuit breaker":      {overflowing, "requests_fail overflow web | 30 of 100 | !192.0.2.1"},
		"no healthy host":      {hostless, "requests_fail no-usable-host web | 30 of 100"},
		"unconfigured drop":    {dropped, "requests_fail dropped web | 30 of 100 | without trying a host"},
		"global rate limit": {
			local4xx.plus(count("web: ratelimit.over_limit=1 u_rq_completed=1")), "requests_fail rate-limited web | 30 of 100",
		},
		"no route":         {local4xx.plus(count("in: no_route=1")), "requests_fail no-route" + byListener},
		"no cluster":       {local5xx.plus(count("in: no_cluster=1")), "requests_fail cluster-missing" + byListener},
		"abort with a 4xx": {local4xx.plus(count("in: fault.aborts_injected=1")), "requests_fail dropped" + byListener},
		"RBAC":             {local4xx.plus(count("in: rbac.prefix.denied=1 rbac.shadow_denied=1")), "requests_fail access-denied" + byListener},
		"token":            {local4xx.plus(count("in: jwt_authn.denied=1")), "requests_fail access-denied" + byListener + " | not accepted"},
		"no keys": {
			local4xx.plus(count("in: jwt_authn.denied=1 jwt_authn.jwks_fetch_failed=1")),
			"requests_fail access-denied" + byListener + " | could not fetch the keys",
		},
		"keys not needed": {good.plus(count("in: jwt_authn.jwks_fetch_failed=1")), ""},
		"upgrade":         {local4xx.plus(count("in: d_rq_ws_on_non_ws_route=1")), "requests_fail request-refused" + byListener + " | upgrade_configs"},
		"large body":      {local4xx.plus(count("in: d_rq_too_large=1")), "requests_fail request-refused" + byListener + " | buffer_limit"},
		"large response":  {good.plus(count("in: d_rq_5xx=1 rs_too_large=1")), "requests_fail local-reply" + byListener + " | buffer_limit"},
		"stream times out": {
			good.plus(count("in: d_rq_tx_reset=1 d_rq_rx_reset=1; web: u_rq_timeout=1")), byHost + "began, but did not end",
		},
		"denied with 503": {local5xx.plus(count("in: ext_authz.error=1")), "requests_fail access-denied" + byListener},
		"overload":        {local5xx.plus(count("in: d_rq_overload_close=1")), "requests_fail overloaded" + byListener},
		"idle":            {local5xx.plus(count("in: d_rq_idle_timeout=1")), "requests_fail no-response" + byListener},
		"direct 5xx":      {local5xx.plus(count("in: rq_direct_response=1")), "requests_fail local-reply" + byListener},
		"unexplained":     {local5xx, "requests_fail unexplained" + byListener + " | downstream_rq_5xx=+30"},
		"local rate limit": {
			local4xx.plus(count("mine.http_local_rate_limit: enforced=1 rate_limited=1")), "requests_fail rate-limited" + byListener,
		},
		"direct 4xx":      {local4xx.plus(count("in: rq_direct_response=1")), ""},
		"fails open":      {good.plus(count("in: ext_authz.error=1 ext_authz.failure_mode_allowed=1")), ""},
		"login redirect":  {count("in: d_rq_total=1 d_rq_completed=1 d_rq_3xx=1 ext_authz.denied=1"), ""},
		"cancelled watch": {good.plus(count("in: d_rq_rx_reset=1")), ""},
		"admin interface": {good.plus(count("http.admin: d_rq_total=1 d_rq_completed=1 d_rq_5xx=1")), ""},
		"retried":         {retried, "warning host-errors web | 30 requests | failed on 192.0.2.2:80 | succeeded on a retry"},
	} {
		s := rig{}.observed(name, counters{}, among(30, tt.request))
		if tt.cause != "" {
			s.causes = []string{tt.cause}
		}
		scenarios = append(scenarios, s)
	}
	var r rig
	none := counters{}
	const socket = "listener.127.0.0.1_80: "
	runScenarios(t, append(scenarios,
		r.observed("counters are read one after another", none, among(50, erring).plus(local5xx.times(2)), "requests_fail host-failing web"),
		r.observed("maintenance", none, among(30, ends(503, "web: u_rq_maintenance_mode=1")), "requests_fail maintenance-mode web | 30 of 100").
			withGaps("runtime values"),
		r.observed("retries hide another host", none, among(30, retried).plus(ends(500, "web: u_rq_total=1; 1: rq_total=1 rq_error=1")),
			"warning host-errors web | 192.0.2.1:80 answered", "warning host-errors web | on 192.0.2.2:80 in"),
		r.observed("retries hide some", none, among(30, retried).plus(refused), "warning host-errors web | 1 of 101"),
		r.observed("a larger rest", none, among(40, erring).plus(local5xx.times(11)),
			"requests_fail host-failing web", "requests_fail unexplained in | 11 of 111"),
		r.observed("no filter chain", none, count(socket+"no_filter_chain_match=9 d_cx_total=0"),
			`requests_fail no-route 127.0.0.1_80 | 9 of 9 connections to listener "in"`),
		r.observed("few connections carry many requests", none,
			good.times(100).plus(count(socket+"ssl.connection_error=2 d_cx_total=4 http.in.downstream_rq_completed=100")),
			"warning request-refused 127.0.0.1_80 | 2 of 102 requests"),
		r.observed("connection limit", none, count(socket+"d_cx_total=10; connection_limit.mine: limited_connections=5"),
			"requests_fail overloaded 127.0.0.1_80 | 5 of 10 connections"),
		r.observed("a TCP proxy beside resets", none,
			count("web: u_cx_http1_total=-1 u_rq_total=9 u_cx_destroy_remote_with_active_rq=9; in: d_rq_total=9 d_rq_completed=9 d_rq_tx_reset=9"),
			"requests_fail unexplained in").before0(),
		r.observed("a rate limit of an unknown listener", none,
			good.times(100).plus(count("http.other: d_rq_total=0; mine.http_local_rate_limit: enabled=20 enforced=4")),
			"requests_fail rate-limited | 4 of 20 requests to the proxy"),
		rig{filters: []string{filter("local_ratelimit.v3.LocalRateLimit", "stat_prefix: mine")}}.observed("of a known one", none,
			among(9, local4xx).plus(count("http.other: d_rq_total=0; mine.http_local_rate_limit: enabled=100 enforced=9")),
			"requests_fail rate-limited in | 9 of 100 requests to listener"),
		r.observed("TCP proxy", none, count("web: u_cx_http1_total=-1 u_rq_total=6 u_cx_connect_attempts_exceeded=3 u_cx_overflow=1; 2: cx_connect_fail=3"),
			"requests_fail host-failing web | 3 of 10 connections | 192.0.2.2:80", "warning overflow web | 1 of 10 | max_connections").before0(),
	))
}

// before0 starts the window when the proxy has counted nothing at all.
func (s scenario) before0() scenario {
	s.before = files{}
	return s
}

func TestMeasurementsOfSeveralProxies(t *testing.T) {
	s := scenario{files: files{}}
	for prefix, failed := range map[string]int{"a.": 10, "b.": 30} {
		for name, text := range (rig{}).pages(quiet.plus(among(failed, erring))) {
			s.files[prefix+name] = text
		}
	}
	report, err := s.ask(t)
	must(t, err)
	if len(report.Causes) != 1 {
		t.Fatalf("got %d causes, want 1", len(report.Causes))
	}
	if m := report.Causes[0].Measured; m.Failed != 40 || m.Total != 200 || m.Seconds != 0 {
		t.Errorf("got %+v, want 40 of 200 without a window", m)
	}
}

func TestRequestsThatWait(t *testing.T) {
	var r rig
	runScenarios(t, []scenario{
		r.observed("all wait", waiting.times(4), counters{}, "possible no-response web | 192.0.2.2:80 finished no | and 4 to | rq_active=4").
			withGaps("will get a response"),
		r.observed("some pile up", waiting, among(9, waiting), "possible no-response web | and 10 to").withGaps("will get a response"),
		r.observed("one among many", waiting, good.times(100)),
		r.observed("they have only just arrived", counters{}, among(9, waiting)),
		r.observed("streams", streaming.times(50), good.times(30)),
		r.observed("the host finishes others", waiting.times(10), among(2, erring), "warning host-errors web | 2 of 100"),
		withOther.observed("streams beside a silent cluster", streaming.times(10).plus(waiting.ofOther().times(10)), good.times(30),
			"possible no-response other | and 10 to").withGaps("will get a response"),
		r.observed("streams of a cluster without statistics", streaming.times(50), good.times(30)).hiding("cluster."),
		r.observed("the same beside cancelled requests", streaming.times(50), good.times(30).plus(cancelledAtFirst.times(2))).
			hiding("cluster."),

		// Without statistics, it takes a host that has answered before, and three more requests that wait.
		r.observed("they pile up on a host", goodAtSecond.plus(waiting), waiting.times(3), "possible no-response web | and 4 to").
			hiding("cluster.", "http.").withGaps("will get a response"),
		r.observed("too few pile up", goodAtSecond.plus(waiting), waiting.times(2)).
			hiding("cluster.", "http.").withGaps("finished no request"),
		r.observed("TCP connections pile up", waiting, waiting.times(3)).hiding("cluster.", "http.").withGaps("finished no request"),
	})
}

func TestPredictionsMeetTraffic(t *testing.T) {
	const failedCheck = "/failed_active_hc"
	check := func(kind string) string {
		return "health_checks: [{timeout: 1s, interval: 1s, healthy_threshold: 1, unhealthy_threshold: 1, " + kind + "}]"
	}
	allDown := map[int]string{1: failedCheck, 2: failedCheck}
	panics := rig{flags: allDown, settings: check("http_health_check: {path: '/ready?token=secret'}")}
	ejected := rig{flags: map[int]string{1: "/failed_outlier_check", 2: "/failed_outlier_check"}, settings: noPanic}
	oneDown := func(kind string, endpoint string) rig {
		second := strings.Replace(host(2), "endpoint: {", "endpoint: {"+endpoint, 1)
		return rig{flags: map[int]string{2: failedCheck}, clusters: []string{cluster("web", check(kind), object(hosts(host(1), second)))}}
	}
	drops := rig{clusters: []string{dropping("30", host(1), host(2))}}
	served := "cluster_name: web\nendpoints: " + list(object(hosts(host(1), host(2)))) + "\n" + dropPolicy("30")
	failedChecks := func(all, unheard int) counters {
		return count(fmt.Sprintf("web: health_check.failure=%d health_check.network_failure=%d", all, unheard))
	}
	none := counters{}
	runScenarios(t, []scenario{
		panics.observed("panic hurts", none, among(50, refused), "requests_fail host-failing web | 50 of 100 requests | no connection | in panic | !but none"),
		panics.observed("panic hurts in two ways", none, among(20, refused).plus(erring.times(30)),
			"requests_fail host-failing web | 30 of 130 | in panic", "requests_fail host-failing web | 20 of 130 | !in panic"),
		panics.observed("panic works", none, good.times(20), "warning panic web | but none of its 20 requests"),
		panics.observed("too few to tell", none, good.times(19), "possible panic web | (path /ready, Host web, on port 80) failed; | !secret").
			withGaps("more requests"),
		panics.lifetime("it may have just begun", good.times(1000), "requests_fail panic web"),
		ejected.observed("symptom and cause", none, hostless.times(30),
			"requests_fail no-usable-host web | 30 of 30 | 192.0.2.1:80, 192.0.2.2:80 are not healthy, because outlier detection"),
		ejected.observed("a route that cannot work, when idle", hostless.times(3), none, "requests_fail no-usable-host web | !earlier"),
		drops.observed("drops", none, among(30, dropped), "requests_fail dropped web | 30 of 100 | drops 30%"),
		drops.observed("drops that do not happen", none, good.times(100), "warning dropped web | but none of its 100"),
		drops.lifetime("drops that may be new", good.times(100), "possible dropped web | but none of its 100").withGaps("more requests"),
		rig{clusters: append(drops.clusters, aggregate("all", "web")), routes: []string{routeTo("/", "all")}}.
			lifetime("drops of a member", none, "warning dropped web | does not apply"),
		oneDown("http_health_check: {path: /, host: shop}", "health_check_config: {port_value: 8998}, ").
			lifetime("another port", count("web: health_check.failure=4 health_check.network_failure=4"),
				"warning health-check-failed web | Host shop, on port 8998, not the one | did not answer"),
		oneDown("grpc_health_check: {service_name: cart}", "health_check_config: {hostname: own}, ").
			lifetime("gRPC check", count("web: health_check.failure=4 health_check.network_failure=0"),
				`warning health-check-failed web | service "cart", authority own | health_check_config | on port 80) | answered, but`),
		rig{clusters: []string{dropping("0", host(1), host(2))}}.lifetime("a drop of 0%", none),
		rig{clusters: append(drops.clusters, clusterOf("a", host(9))), routes: []string{splitTo("web", 0)}}.
			lifetime("drops of a cluster that gets no requests", none).about("shop/", ""),
		rig{}.observed("a drop in a file that is not in effect", none, good.times(100), "warning dropped web | eds.yaml | but none of its 100").
			withFile("eds.yaml", served).withGaps("what the files define"),
		rig{}.observed("a drop in a file that is in effect", none, among(30, dropped),
			"requests_fail dropped web | 30 of 100", "requests_fail dropped web | eds.yaml | !but none").
			withFile("eds.yaml", served).withGaps("what the files define"),
		oneDown("tcp_health_check: {}", "health_check_config: {address: {socket_address: {address: 192.0.2.7, port_value: 81}}}, ").
			lifetime("another address", none, "warning health-check-failed web | (TCP on port 81 of 192.0.2.7)"),
		oneDown("http_health_check: {path: /}", "").observed("the host has begun to answer", failedChecks(9, 9), good.plus(failedChecks(2, 0)),
			"warning health-check-failed web | answered, but | clusters.txt:0: web::192.0.2.2:80::health_flags"),
		oneDown("http_health_check: {path: /}", "").observed("no check in the window", failedChecks(9, 9), good,
			"warning health-check-failed web | did not answer"),
		oneDown("tcp_health_check: {}", "").
			lifetime("TCP check", count("web: health_check.failure=4 health_check.network_failure=1"),
				"warning health-check-failed web | (TCP on port 80) | 1 of the cluster's 4"),
		rig{flags: map[int]string{2: failedCheck}}.lifetime("a subset in panic", among(30, refused).plus(count("web: lb_healthy_panic=30 membership_healthy=-1")),
			"requests_fail host-failing web | in panic | lb_healthy_panic=30", "warning health-check-failed web"),
		rig{filters: []string{filter("fault.v3.HTTPFault", "abort: {http_status: 503, percentage: {numerator: 10}}")}}.
			observed("fault filter", none, among(9, local5xx.plus(count("in: fault.aborts_injected=1"))),
				"requests_fail dropped f | 9 of 100 requests to listener | aborts 10%"),
	})
}

func TestWhoseFailuresCount(t *testing.T) {
	other := func(n int) counters {
		return count("cluster.other: membership_total=1 u_cx_http1_total=1 u_rq_total=0").
			plus(count("cluster.other: u_rq_completed=1 u_rq_5xx=1 u_rq_503=1 u_rq_pending_failure_eject=1; other::192.0.2.9:80::: cx_connect_fail=1").times(n))
	}
	authz := func(more string) rig {
		service := "grpc_service: {envoy_grpc: {cluster_name: other}}" + more
		return rig{clusters: withOther.clusters, filters: []string{filter("ext_authz.v3.ExtAuthz", service)}}
	}
	oneSmallCluster := good.times(1000).plus(other(10), local5xx.times(10))
	none := counters{}
	runScenarios(t, []scenario{
		rig{clusters: withOther.clusters}.observed("a mirror", none, good.times(50).plus(other(50)), "warning host-errors other"),
		rig{clusters: withOther.clusters}.
			observed("a route that is not shown", none, other(50).plus(local5xx.times(50)), "requests_fail host-failing other"),
		rig{clusters: withOther.clusters}.
			observed("a mirror beside aborts", none, other(50).plus(local5xx.times(50), count("in: fault.aborts_injected=50")),
				"requests_fail dropped in", "warning host-errors other"),
		rig{clusters: withOther.clusters}.observed("clients see half of its failures", none, other(50).plus(local5xx.times(25)),
			"requests_fail host-failing other"),
		rig{clusters: withOther.clusters}.observed("clients see fewer", none, other(50).plus(local5xx.times(24)),
			"requests_fail unexplained in | 24 of 24", "warning host-errors other"),
		authz("").observed("a filter that fails closed", none, other(50).plus(local4xx.times(50), count("in: ext_authz.error=50")),
			"requests_fail host-failing other | ext_authz.error=+50"),
		authz(", failure_mode_allow: true").observed("one that fails open", none, good.times(50).plus(other(50)), "warning host-errors other").
			withGaps("these filters"),
		withOther.observed("a small cluster", none, oneSmallCluster, "requests_fail host-failing other | 10 of 10"),
		withOther.observed("another name", none, oneSmallCluster).about("", "web").withNotes("handled 1000 requests to these clusters"),
		withOther.observed("another route", none, oneSmallCluster).about("shop/", ""),
		withOther.observed("its route", none, oneSmallCluster, "requests_fail host-failing other").about("shop/o", ""),
		withOther.observed("its listener", none, among(30, denied), "requests_fail access-denied in").about("shop/", ""),
		withOther.observed("not the cluster's fault", none, among(30, denied)).about("", "web"),
		withOther.observed("the routes of others", none, among(30, local4xx.plus(count("in: no_route=1")))).about("shop/", ""),
		rig{clusters: []string{aggregate("all", "web")}, routes: []string{routeTo("/", "all")}}.observed("an aggregate cluster", none,
			local5xx.plus(count("cluster.all: u_rq_completed=1 u_rq_5xx=1 u_rq_503=1; web: u_rq_pending_failure_eject=1; 2: cx_connect_fail=1")).times(30),
			"requests_fail host-failing all | 30 of 30 | no connection to 192.0.2.2:80"),
	})
}

func TestHiddenStatistics(t *testing.T) {
	const name = "outbound|80||web.shop.svc.cluster.local"
	series := func(status int, flags string, n int) string {
		return fmt.Sprintf("istiocustom.istio_requests_total.reporter.source.source_app.a.destination_service.web.shop.svc.cluster.local."+
			"destination_service_name.web.response_code.%d.grpc_response_status.response_flags.%s.connection_security_policy.none: %d\n", status, flags, n)
	}
	istio := func(title string, requests counters, mesh string, causes ...string) scenario {
		r := rig{routes: []string{routeTo("/", "web", "retry_policy: {retry_on: 5xx}")}}
		s := scenario{name: title, files: r.pages(quiet.plus(requests).hidden()), before: quiet.hidden().saved(nil), causes: causes}
		for _, pages := range []files{s.files, s.before} {
			for file, text := range maps.Clone(pages) {
				pages[file] = strings.NewReplacer("web::", name+"::", `"web"`, `"`+name+`"`).Replace(text)
			}
		}
		s.files["stats.txt"] += mesh
		return s
	}
	const fails = "requests_fail host-failing " + name
	plain := func(title string, requests counters, causes ...string) scenario {
		s := scenario{name: title, files: rig{}.pages(quiet.plus(good, requests).hidden()), causes: causes}
		s.before = quiet.plus(good).hidden().saved(nil)
		return s
	}
	runScenarios(t, []scenario{
		{
			name:  "the control plane is no backend",
			files: files{"stats.txt": count("cluster.xds-grpc: u_rq_completed=9 u_rq_5xx=9 u_rq_pending_failure_eject=9").saved(nil)["stats.txt"]},
			gaps:  []string{"statistics are missing", "config_dump", "ADMIN/clusters"},
		},
		plain("all is well", good.times(30)).withGaps("reach no host").withNotes("passed 30 requests to a host in the last 2 s, and none failed"),
		plain("errors", among(30, erring), "requests_fail host-failing web | 30 of 100 | 192.0.2.2:80 answered"),
		plain("timeouts", among(30, timingOut), "requests_fail host-failing web | 30 of 100 | timeout"),
		plain("circuit breaker", among(30, overflowing), "requests_fail overflow web | 30 of 100"),
		plain("given up", count("1: rq_total=3"), "requests_fail no-response web | 3 of 3"),
		plain("a cancelled stream", count("1: rq_total=2")).withGaps("reach no host"),
		istio("retries may hide it", among(30, retried), "", "possible host-failing "+name+" | retries may").withGaps("retries succeed"),
		istio("retries cannot", refused.times(30), "", fails),
		istio("retries hide it", among(30, retried), series(200, "-", 100), "warning host-errors "+name+" | 30 requests | 192.0.2.2:80"),
		istio("flags", among(30, refused), series(200, "-", 90)+series(503, "UF,URX", 10), fails+" | 10 of 100 | no connection to 192.0.2.2:80 could"),
		istio("no flag", among(30, erring), series(404, "-", 70)+series(500, "-", 30), fails+" | 30 of 100 | 5xx status"),
		istio("two flags of one reason", good.times(94), series(200, "-", 94)+series(503, "UC", 3)+series(503, "UR", 3),
			fails+" | 6 of 100 | with status 503 and flags UC=+3"),
		istio("a service without a cluster", counters{}, strings.ReplaceAll(series(503, "UH", 7), "web", "api"),
			`requests_fail no-usable-host api.shop.svc.cluster.local | 7 of 7 requests to service "api.shop`),
		istio("counted by the cluster too", counters{},
			series(503, "UH", 7)+count("cluster." + name + ": u_rq_completed=7 u_rq_5xx=7 u_cx_none_healthy=7").saved(nil)["stats.txt"],
			"requests_fail no-usable-host "+name+" | 7 of 7"),
		istio("only denials are counted", good.times(30), "http.in.rbac.denied: 0\n").withGaps("reach no host"),
		plain("errors and refusals", among(10, refused).plus(erring.times(20)),
			"requests_fail host-failing web | 20 of 120 | answered", "requests_fail host-failing web | 10 of 120 | no connection"),
		plain("cancelled requests are no errors", among(10, refused).plus(givenUp.times(10)),
			"requests_fail host-failing web | 10 of 110 | no connection"),
		istio("no host", counters{}, series(503, "UH", 7), "requests_fail no-usable-host "+name+" | 7 of 7"),
		istio("unknown flag", counters{}, series(503, "XY", 7), "requests_fail unexplained "+name),
		istio("a route's 502", counters{}, series(502, "-", 7), fails+" | or a route"),
		istio("a few denials", good.times(99), series(200, "-", 99)+"http.in.rbac.denied: 1\n", "warning access-denied in | 1 of 100"),
		istio("denied connections", good.times(10), series(200, "-", 10)+"tcp.rbac.denied: 10\n", "requests_fail access-denied | 10 of 20"),
		plain("readiness probes", good.times(30).plus(count("xds-grpc::192.0.2.8:80::: rq_total=1; agent::192.0.2.9:80::: rq_total=5 rq_error=5"))).
			withGaps("reach no host"),
		istio("cancelled", good.times(90), series(200, "-", 90)+series(0, "DC", 10), "warning no-response "+name+" | gave up 10 of 100"),
		istio("timed out", good.times(50), series(200, "-", 50)+series(0, "DC", 50), "requests_fail no-response "+name+" | 50 of 100"),
		istio("stream closed by the client", good.times(30), series(200, "DC", 30)).withNotes("handled 30 requests"),
	})
}

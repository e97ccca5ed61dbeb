package diagnose_test

import (
	"strings"
	"testing"
)

// Envoy does not read all counters at one instant. A difference is noise below 5% of the main reason, or, up to 10 requests,
// below a quarter of it.
func TestSmallDifferencesAreNoCause(t *testing.T) {
	var r rig
	none := counters{}
	const main = "requests_fail host-failing web"
	rest := func(name string, explained, rest int, causes ...string) scenario {
		return r.observed(name, none, erring.times(explained).plus(local5xx.times(rest)), causes...)
	}
	badHandshake := refused.plus(count("web: ssl.connection_error=1"))
	runScenarios(t, []scenario{
		rest("below a quarter", 41, 10, main),
		rest("a quarter", 40, 10, main, "requests_fail unexplained in | 10 of 50"),
		rest("below 5%", 221, 11, main),
		rest("5%", 220, 11, main, "warning unexplained in | 11 of 231"),
		r.observed("handshakes that are not counted yet", none, among(50, badHandshake).plus(refused.times(2)), main+" | 52 of 102 | TLS"),
		r.observed("a counted reason is no noise", none, among(50, refused).plus(timingOut.times(2)),
			main+" | 50 of 102", "warning host-errors web | 2 of 102 | timeout"),
		r.lifetime("a status that no host has counted", among(50, refused).plus(ends(500, "web: u_rq_total=1")), main+" | 51 of 101"),
		r.observed("an error that only a host has counted", none, good.times(100).plus(count("2: rq_total=1 rq_error=1"))),
	})
}

func TestMixedFailuresOfACluster(t *testing.T) {
	var r rig
	none := counters{}
	const byHost = "requests_fail host-failing web | "
	idleStream := good.plus(count("in: d_rq_tx_reset=1 d_rq_rx_reset=1 d_rq_idle_timeout=1"))
	retriedError := good.plus(count("web: u_rq_retry=1 u_rq_retry_success=1;" + reached))
	failsLate := erring.plus(waiting.times(-1)) // it was sent before the window
	originalDst := rig{clusters: []string{"{name: web, type: ORIGINAL_DST, lb_policy: CLUSTER_PROVIDED}"}}
	runScenarios(t, []scenario{
		r.observed("closed before and after the response began", none, among(10, closed).plus(cutOff.times(20)), byHost+"30 of 120 | closed"),
		r.observed("closed beside idle streams", none, among(10, closed).plus(idleStream.times(20)),
			"requests_fail no-response in | 20 of 120", byHost+"10 of 120 | closed"),
		r.observed("cut off and cancelled", none, among(10, cutOff).plus(cancelledAtFirst.times(10)),
			byHost+"10 of 110 | closed", "warning no-response web | gave up 10 of 110"),
		rig{clusters: []string{clusterOf("web", host(1))}}.observed("cut off by the only host", none, among(30, cutOff),
			byHost+"192.0.2.1:80 closed").hiding("192.0.2.2"),
		r.observed("drops beside retries", none, among(30, dropped).plus(retriedError.times(30)),
			"requests_fail dropped web | 30 of 130", "warning host-errors web | 30 requests | succeeded on a retry"),
		r.observed("slow errors are no drops", waiting.times(10), among(10, failsLate), byHost+"10 of 100 | 5xx status"),
		r.observed("a TCP proxy shares the cluster", none, good.times(90).plus(count("web: u_cx_connect_attempts_exceeded=10")),
			byHost+"10 of 100 | no connection"),
		r.observed("a counter that has not risen is no evidence", count("web: u_rq_pending_overflow=7"), among(30, overflowing),
			"requests_fail overflow web | active_overflow=+30 | !pending_overflow"),
		r.observed("an unhealthy host is no panic", count("web: membership_healthy=-1"), among(30, erring), byHost+"!panic"),
		r.lifetime("nor is an earlier panic", among(30, erring).plus(count("web: lb_healthy_panic=9")), byHost+"!panic"),
		originalDst.observed("no original destination", none, hostless.times(30), "requests_fail no-usable-host web | original_dst"),
		r.lifetime("retries in saved pages", among(30, retried), "warning host-errors web | on a retry").withNotes("counters are totals"),
	})
}

func TestMixedFailuresOfListeners(t *testing.T) {
	var r rig
	none := counters{}
	tokens := func(failedFetches int) counters {
		return among(30, local4xx.plus(count("in: jwt_authn.denied=1"))).plus(count("in: jwt_authn.jwks_fetch_failed=1").times(failedFetches))
	}
	second := listener("out", 81, routes(routeTo("/", "other")))
	two := func(second string) rig {
		return rig{clusters: withOther.clusters, listeners: []string{activeListener, lds("active", second)}}
	}
	fromOut := count("http.out: d_rq_total=1 d_rq_completed=1 d_rq_5xx=1")
	shared := two(second).observed("listeners that share their statistics", none, among(30, denied), "requests_fail access-denied in")
	shared.listener = "out"
	runScenarios(t, []scenario{
		r.observed("a buffer's 500 beside a backend's 404", none,
			among(30, good.plus(count("in: d_rq_5xx=1 rs_too_large=1"))).plus(notFound.times(30)), "requests_fail local-reply in | 30 of 130"),
		r.observed("refusals with a 4xx explain no 5xx", none,
			among(10, denied).plus(local5xx.times(35), count("in: fault.aborts_injected=15")),
			"requests_fail dropped in | 15 of 135", "requests_fail unexplained in | 20 of 135", "warning access-denied in | 10 of 135"),
		r.observed("half of the tokens had no keys", none, tokens(15), "requests_fail access-denied in | could not fetch the keys"),
		r.observed("fewer had none", none, tokens(14), "requests_fail access-denied in | not accepted"),
		r.observed("a cluster's failure is claimed once", none, among(30, erring).plus(fromOut.times(20)),
			"requests_fail host-failing web | 30 of 100", "requests_fail unexplained out | 20 of 20"),
		two(strings.Replace(second, "stat_prefix: in", "stat_prefix: out", 1)).observed("and only by a listener that reaches it", none,
			among(20, local5xx).plus(refused.ofOther().plus(local5xx.times(-1), fromOut).times(10)),
			"requests_fail host-failing other | 10 of 10", "requests_fail unexplained in | 20 of 100"),
		shared.about("shop/", ""),
		r.observed("an unknown listener may be the request's", none, count("http.out: d_rq_total=9 d_rq_completed=9 d_rq_4xx=9 rbac.denied=9"),
			"requests_fail access-denied out").about("shop/", ""),
		r.observed("a rate limit that refuses all it sees", none,
			good.times(100).plus(count("http.other: d_rq_total=0; mine.http_local_rate_limit: enabled=20 enforced=20")),
			"requests_fail rate-limited | 20 of 20"),
	})
}

func TestIncompletePages(t *testing.T) {
	var r rig
	none := counters{}
	const byHost = "requests_fail host-failing web | "
	totals := []string{"_rq_completed", "_rq_5", "_cx_http1", "attempts_exceeded", "retry_success", "http."}
	retriedError := good.plus(count("web: u_rq_retry=1;" + reached))
	oneHost := among(30, refused).plus(count("web: membership_total=-1 membership_healthy=-1"))
	inMaintenance := among(30, ends(503, "web: u_rq_maintenance_mode=1"))
	runtimeGaps := []string{"ADMIN/config_dump", "ADMIN/clusters", "ADMIN/runtime"}
	runScenarios(t, []scenario{
		r.observed("no statuses, and refusals that were retried", none, among(6, refused).plus(retried.times(4)), byHost+"6 of 104").
			hiding(totals...),
		r.observed("no statuses, and errors that were retried", none, among(10, erring).plus(retriedError.times(4)), byHost+"10 of").
			hiding(totals...),
		r.observed("no totals of the listener", none, among(10, erring).plus(denied.times(40)),
			"requests_fail access-denied in | 40 of 140", byHost+"10 of 100").hiding("downstream_rq_total", "downstream_rq_completed"),
		r.observed("no totals of the hosts", none, among(10, refused).plus(erring.times(20)),
			byHost+"20 of 120 | answered", byHost+"10 of 120 | no connection").hiding("cluster.", "http.", "rq_total"),

		statsOnly("responses that are cut off reach clients", among(30, cutOff), byHost+"30 of 100"),
		statsOnly("retries", among(30, retried), "warning host-errors web | failed on a host"),
		statsOnly("the only host is down", oneHost, byHost+"30 of 100"),
		statsOnly("the only host is back", oneHost.plus(waiting), "warning host-errors web | 30 of 100"),
		statsOnly("the last host has just gone", among(1, hostless).plus(count("web: membership_total=-2 membership_healthy=-2")),
			"requests_fail no-usable-host web | 1 of 100"),
		statsOnly("an aggregate cluster has no attempts, but drops nothing",
			local5xx.plus(count("cluster.all: membership_total=0 u_rq_total=0 u_rq_completed=1 u_rq_5xx=1")).times(30),
			"requests_fail unexplained all | 30 of 30"),
		statsOnly("maintenance mode may be over", inMaintenance.plus(count("runtime: admin_overrides_active=0 load_success=1")),
			"possible maintenance-mode web").withGaps(runtimeGaps...),
		statsOnly("the runtime still has overrides", inMaintenance.plus(count("runtime: admin_overrides_active=1")),
			"requests_fail maintenance-mode web | admin_overrides_active=1").withGaps("ADMIN/runtime", "ADMIN/config_dump", "ADMIN/clusters"),
	})
}

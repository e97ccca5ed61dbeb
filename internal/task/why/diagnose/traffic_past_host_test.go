package diagnose_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

const tcpCheck = "health_checks: [{timeout: 1s, interval: 1s, healthy_threshold: 1, unhealthy_threshold: 1, tcp_health_check: {}}]"

func TestWhyAHostIsNotEjected(t *testing.T) {
	const fails = "requests_fail host-failing web | "
	with := func(settings string, request counters, says string) scenario {
		return rig{settings: settings}.observed(settings, counters{}, among(50, request), fails+says)
	}
	detection := func(fields string) string { return "outlier_detection: {max_ejection_percent: 50, " + fields + "}" }
	const gatewayOnly = "enforcing_consecutive_5xx: 0, enforcing_consecutive_gateway_failure: 100"
	counted := func(counters, says string) scenario {
		s := rig{}.lifetime(counters, among(50, erring).plus(count("cluster.web.outlier_detection: "+counters)), fails+says)
		delete(s.files, "config_dump.json")
		return s.withGaps("statistics are missing", "config_dump")
	}
	absent := counted("", "has no outlier_detection")
	absent = absent.withFile("stats.txt", absent.files["stats.txt"]+"cluster.web.lb_healthy_panic: 0\n")
	runScenarios(t, []scenario{
		with("", refused, "has no outlier_detection\n | add outlier_detection, and set max_ejection_percent to at least 50"),
		with(tcpCheck, erring, "its health check has not noticed | !health_checks"),
		with("outlier_detection: {}", erring, "can eject none of the 2 hosts | at least 50 | !add outlier"),
		with(detection("enforcing_consecutive_5xx: 0"), erring, "is not enforced | set enforcing_consecutive_5xx: 100 | !max_ejection"),
		with(detection("consecutive_gateway_failure: 2"), ends(503, reached+"; web: outlier_detection.ejections_detected_consecutive_gateway_failure=1"),
			"enforcing_consecutive_gateway_failure defaults to 0"),
		with(detection("failure_percentage_threshold: 20"), erring.plus(count("web: outlier_detection.ejections_detected_failure_percentage=1")),
			"set enforcing_failure_percentage: 100"),
		with(detection("failure_percentage_threshold: 20"), erring, "waits for 5 errors in a row"),
		with(detection("consecutive_5xx: 0"), erring, "set consecutive_5xx: 5"),
		with(detection(gatewayOnly), erring, "consecutive_gateway_failure counts only 502, 503 and 504"),
		with(detection(gatewayOnly), ends(503, reached), "waits for 5 errors in a row | lower consecutive_gateway_failure"),
		with(detection("split_external_local_origin_errors: true, enforcing_consecutive_local_origin_failure: 0"), refused,
			"consecutive_5xx does not count this error | set enforcing_consecutive_local_origin_failure: 100"),
		with(detection("interval: 1s"), erring.plus(count("web: outlier_detection.ejections_enforced_total=1")), "raise base_ejection_time"),
		rig{settings: detection("")}.observed("clients give up", counters{}, among(50, givenUp),
			"requests_fail no-response web | does not count requests that clients give up | give the route a timeout"),
		rig{}.observed("all hosts fail", counters{}, erring.plus(ends(500, "web: u_rq_total=1; 1: rq_total=1 rq_error=1")).times(9), fails+"!eject"),
		rig{}.observed("behind retries", counters{}, among(50, retried), "warning host-errors web | has no outlier_detection"),
		counted("ejections_overflow=3", "has reached max_ejection_percent | ejections_overflow=3"),
		statsOnly("statistics alone", among(50, erring).plus(count("web: outlier_detection.ejections_overflow=3")), fails+"max_ejection_percent"),
		counted("ejections_active=0", "!eject"),
		absent,
		counted("ejections_detected_failure_percentage=9", "set enforcing_failure_percentage: 100"),
		counted("ejections_detected_consecutive_5xx=9", "is not enforced"),
		{
			name: "a log beside the configuration", causes: []string{"requests_fail response-flag web | has no outlier_detection"},
			files: toWeb(clusterOf("web", host(1), host(2))).withLog(sentTo(1, 50, ""), endedAt("192.0.2.2:80", 50, "503 UF")),
		},
	})
}

func TestQueueBehindMaxConnections(t *testing.T) {
	r := rig{settings: "circuit_breakers: {thresholds: [{max_connections: 4}]}"}
	none := counters{}
	const waited, limit = "web: u_cx_overflow=1", "max_connections=4 | raise max_connections"
	inQueue := ends(504, waited+" u_rq_cancelled=1 u_rq_timeout=1")
	runScenarios(t, []scenario{
		r.observed("they time out in it", none, inQueue.times(24), "requests_fail overflow web | 24 of 24 | never reached a host | "+limit),
		r.observed("clients give up in it", none, count("in: d_rq_total=1 d_rq_rx_reset=1;"+waited+" u_rq_cancelled=1").times(24),
			"requests_fail overflow web | "+limit),
		r.observed("they time out after it", none, among(30, timingOut.plus(count(waited))), "requests_fail host-failing web | also wait | "+limit),
		r.observed("they still wait", waiting.times(4), count(waited), "possible no-response web | "+limit).withGaps("will get a response"),
		r.observed("it is full", none, ends(503, waited+" u_rq_pending_overflow=1").times(9), "requests_fail overflow web | raise max_connections"),
		r.observed("another threshold", none, overflowing.times(9), "requests_fail overflow web | raise max_requests"),
		r.observed("connections fail", none, among(30, timingOut).plus(refused.plus(count(waited)).times(9)),
			"requests_fail host-failing web | !max_connections", "requests_fail host-failing web | !max_connections"),
		r.observed("each try times out", none, among(30, ends(504, reached+"; web: u_rq_per_try_timeout=1; 2: rq_timeout=1")),
			"requests_fail host-failing web | raise per_try_timeout"),
		r.observed("they only wait", none, good.plus(count(waited)).times(50)),
	})
}

func TestOverloadedHost(t *testing.T) {
	const fails = "requests_fail host-failing web | "
	skewed := good.times(10).plus(timingOut.times(40), goodAtSecond.times(50))
	heavy := rig{clusters: []string{clusterOf("web", host(1), host(2, "load_balancing_weight: 9"))}}
	standby := rig{clusters: []string{cluster("web", "", zone("a", hosts(host(2))), zone("b", "priority: 1", hosts(host(1))))}}
	none := counters{}
	runScenarios(t, []scenario{
		heavy.observed("by its weight", none, skewed, fails+"gets 90% of the requests, against an even share of 50% | weight is 9 | !outlier"),
		heavy.observed("it fails every request", none, among(90, erring), fails+"overloaded | spread the load | add outlier_detection"),
		rig{settings: "lb_policy: MAGLEV"}.observed("by a frequent key", none, skewed, fails+"a frequent key | spread the load"),
		rig{}.observed("against the prediction", none, skewed, fails+"sticky sessions"),
		rig{}.lifetime("the other host may be new", skewed, fails+"!overloaded"),
		rig{settings: "lb_policy: LEAST_REQUEST"}.observed("because it fails fast", none, skewed, fails+"!overloaded"),
		heavy.observed("load does not refuse connections", none, among(90, refused), fails+"!overloaded"),
		standby.observed("the other host is a standby", none, timingOut.times(40), fails+"!overloaded"),
	})
}

func TestFirstHealthCheck(t *testing.T) {
	r := rig{settings: tcpCheck, flags: map[int]string{2: "/failed_active_hc"}}
	runScenarios(t, []scenario{
		r.lifetime("pending", count("web: health_check.attempt=2 health_check.failure=0"), "warning health-check-failed web | has not finished"),
		r.observed("others failed earlier", count("web: health_check.attempt=9 health_check.failure=3 health_check.success=5"), good,
			"warning health-check-failed web | or the first has not finished"),
		r.lifetime("failed", count("web: health_check.attempt=2 health_check.failure=1"), "warning health-check-failed web | !has not finished"),
	})
}

func TestHostsOfATCPProxy(t *testing.T) {
	const connection = "web: u_rq_total=1; 1: rq_total=1; web: "
	tcp := func(name string, earlier counters, counted string, causes ...string) scenario {
		earlier = earlier.plus(count("web: u_cx_http1_total=-1 u_cx_rx_bytes_total=0"))
		return rig{}.observed(name, earlier, count(connection+counted).times(20), causes...).withNotes("!none failed")
	}
	const hostFirst, clientFirst = "u_cx_destroy_local_with_active_rq=1", "u_cx_destroy_remote_with_active_rq=1"
	const line = `[2026-01-05T10:00:00.000Z] "- - -" 0 - %d %d 1 - "-" "-" "-" "-" "192.0.2.1:80"` + "\n"
	const sent = " u_cx_tx_bytes_total=9"
	none := counters{}
	runScenarios(t, []scenario{
		tcp("hosts close", none, hostFirst+sent, "possible no-response web | 20 of 20 connections | without a byte from 192.0.2.1:80"),
		tcp("hosts used to answer", count("web: u_cx_rx_bytes_total=9"), clientFirst+sent, "possible no-response web"),
		tcp("a protocol without answers", none, clientFirst+sent, "warning no-response web | normal only"),
		tcp("probes", none, clientFirst).withNotes("passed 20 connections", "!none failed"),
		{name: "logged", files: logOf(strings.Repeat(fmt.Sprintf(line, 9, 0), 9)), causes: []string{"warning no-response | 9 of 9 | sent nothing"}},
		{name: "logged probes and answers", files: logOf(strings.Repeat(fmt.Sprintf(line, 0, 0)+fmt.Sprintf(line, 9, 9), 9))},
		{
			name: "logged as JSON", causes: []string{"warning no-response db"},
			files: logOf(strings.Repeat(`{"response_flags":"-","upstream_cluster":"db","bytes_received":9,"bytes_sent":0}`+"\n", 9)),
		},
		tcp("hosts answer", none, hostFirst+sent+" u_cx_rx_bytes_total=9"),
	})
}

func TestExpiredCertificate(t *testing.T) {
	const socket = "listener.127.0.0.1_80: "
	expires := func(at time.Time) counters {
		return count(fmt.Sprint(socket, "d_cx_total=0 ssl.certificate.shop.expiration_unix_time_seconds=", at.Unix()))
	}
	expired, none := expires(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)), counters{}
	const cause = " certificate-expired 127.0.0.1_80 | expired on 2026-01-01 | expiration_unix_time_seconds"
	var r rig
	savedOn := func(date string, causes ...string) scenario {
		s := rig{complete: true}.lifetime("saved on "+date, expired.plus(count("server: uptime=60")), causes...)
		dump := strings.Replace(s.files["config_dump.json"], `"bootstrap":`, `"last_updated":"`+date+`T00:00:00Z","bootstrap":`, 1)
		return s.withFile("config_dump.json", dump)
	}
	runScenarios(t, []scenario{
		r.observed("clients close", expired.plus(count(socket+"d_cx_total=50")), count(socket+"d_cx_total=20"), "requests_fail"+cause+" | 20 of 20"),
		r.observed("clients send an alert", expired, count(socket+"d_cx_total=20 ssl.connection_error=10 ssl.handshake=10"), "requests_fail"+cause),
		r.observed("clients do not verify", expired, good.plus(count(socket+"d_cx_total=20 ssl.handshake=20")), "warning"+cause),
		r.observed("idle", expired, none, "possible"+cause),
		r.observed("valid", expires(time.Date(2026, 1, 6, 0, 0, 0, 0, time.UTC)), good),
		r.lifetime("pages without a date", expired, "warning"+cause+" | may be after"),
		r.lifetime("it had days left", expired.plus(count("server: days_until_first_cert_expiring=3"))),
		savedOn("2025-12-31"),
		savedOn("2026-01-02", "possible"+cause),
	})
}

func TestDNSLookups(t *testing.T) {
	dns := func(settings string) rig {
		return rig{clusters: []string{cluster("web", "type: STRICT_DNS"+settings, object(hosts(namedHost)))}}
	}
	unresolved := func(settings, says string) scenario {
		s := dns(settings).lifetime(settings, counters{}, "requests_fail no-hosts web | "+says)
		return s.withFile("clusters.txt", "web::added_via_api::false\n")
	}
	ipv6 := dns("").lifetime("an IPv6 address", refused.times(9), "requests_fail host-failing web | IPv6 address for \"web.example\" | V4_ONLY").
		hiding("192.0.2.1")
	runScenarios(t, []scenario{
		unresolved("", `"web.example" with dns_lookup_family AUTO | !set dns_lookup_family`),
		unresolved(", dns_lookup_family: V6_ONLY", "V6_ONLY | set dns_lookup_family: AUTO"),
		ipv6.withFile("clusters.txt", strings.ReplaceAll(ipv6.files["clusters.txt"], "192.0.2.2", "[::1]")),
		{
			name: "logged", causes: []string{"warning dns-failed web.example | has dns_lookup_family V4_ONLY"},
			files: toWeb(dns(", dns_lookup_family: V4_ONLY").clusters...).withLog(entry(0, "dns resolution without records for web.example")),
		},
	})
}

package diagnose_test

import "testing"

func TestAHostThatAcceptsNoConnectionIsNotSlow(t *testing.T) {
	const notAccepted = "requests_fail host-failing web | 30 of 100 | 192.0.2.2:80 did not accept | !192.0.2.1 | !faster | !raise"
	attempt := count("2: cx_total=1 cx_active=1")
	unsent := ends(504, "web: u_rq_timeout=1 u_rq_cancelled=1")
	connectTimeout := refused.plus(count("web: u_cx_connect_timeout=1"))
	alsoWaiting := ends(503, "web: u_rq_pending_failure_eject=1; 2: rq_error=1")
	pending := count("in: d_rq_total=1 d_rq_active=1; 2: cx_total=1 cx_active=1 rq_pending_active=1")
	runScenarios(t, []scenario{
		rig{}.observed("the attempt began before the window", attempt, among(30, unsent), notAccepted),
		rig{}.observed("the host worked before that", attempt.plus(goodAtSecond.times(9)), among(30, unsent), notAccepted),
		rig{}.observed("an idle connection is not to blame", count("1: cx_total=1 cx_active=1"), timingOut.times(30),
			"requests_fail host-failing web | 192.0.2.2:80 did not respond | !192.0.2.1"),
		rig{}.observed("every attempt times out", counters{}, among(30, connectTimeout), "requests_fail host-failing web | !raise connect_timeout"),
		rig{}.observed("one timeout fails several requests", counters{}, among(30, connectTimeout).plus(alsoWaiting.times(15)),
			"requests_fail host-failing web | 45 of 115 | timed out"),
		rig{}.observed("some attempts succeed", counters{}, among(30, connectTimeout).plus(sometimes),
			"requests_fail host-failing web | raise connect_timeout"),
		rig{}.observed("the requests still wait", pending.times(10), pending.times(20),
			"possible no-response web | 192.0.2.2:80 accepted no connection").withGaps("requests that wait"),
	})
}

func TestACauseKeepsWhatExplainsIt(t *testing.T) {
	const label = "metadata: {filter_metadata: {envoy.lb: {plain: true}}}"
	socket := "{name: raw, typed_config: " + typed("extensions.transport_sockets.raw_buffer.v3.RawBuffer") + "}"
	matches := "transport_socket_matches: [{name: plain, match: {plain: true}, transport_socket: " + socket + "}]"
	with := func(group ...string) rig { return rig{clusters: []string{cluster("web", matches, object(group...))}} }
	ejecting := with(hosts(host(1), host(2, label)))
	ejecting.flags = map[int]string{2: "/failed_outlier_check"}
	runScenarios(t, []scenario{
		with(hosts(host(1), host(2, label))).lifetime("a warning about the host", among(30, closed),
			"requests_fail host-failing web | transport-match-namespace"),
		with(hosts(host(1, label), host(2))).lifetime("about another host", among(30, closed),
			"requests_fail host-failing web | !transport-match-namespace"),
		ejecting.lifetime("an ejected host", count("web: outlier_detection.ejections_enforced_success_rate=1"),
			"warning ejected web | success_rate | !consecutive | transport-match-namespace"),
	})
}

func TestAShareNamesWhatDecidesIt(t *testing.T) {
	const weight, byLocality = "load_balancing_weight: 1", "common_lb_config: {locality_weighted_lb_config: {}}"
	hashed := func(second string) files {
		return toWeb(cluster("web", "lb_policy: MAGLEV, "+byLocality,
			zone("a", weight, hosts(host(1), second)), zone("b", weight, hosts(host(3), host(4)))))
	}
	zoned := func(settings string) files {
		return files{"envoy.yaml": object(
			"node: {id: a, cluster: a, locality: {zone: a}}", "cluster_manager: {local_cluster_name: self}",
			"static_resources: {listeners: "+list(listener("in", 80, routes(routeTo("/", "web"))))+", clusters: "+list(
				cluster("web", settings, zone("a", hosts(host(1), host(2))), zone("b", hosts(host(3), host(4))), zone("c", hosts(host(5), host(6)))),
				cluster("self", "", zone("a", hosts(host(7))), zone("b", hosts(host(8)))))+"}")}
	}
	about := func(name string, input files, endpoint string, causes ...string) scenario {
		return scenario{name: name, files: input, endpoint: endpoint, causes: causes}
	}
	runScenarios(t, []scenario{
		about("the last host of a locality", hashed(host(2, unhealthy)), "192.0.2.1", "share locality-weight web | get 50% | 1 of 2 | !enlarge"),
		about("equal localities", hashed(host(2)), "192.0.2.1", "share hash web | get 25%"),
		about("a heavy host", toWeb(cluster("web", "lb_policy: MAGLEV", object(hosts(host(1, "load_balancing_weight: 3"), host(2))))),
			"192.0.2.1", "share host-weight web | get 75% | !enlarge"),
		about("the own zone", zoned(""), "192.0.2.1", "share zone-aware web | get 33.33% | smaller | (33.33%) | (50%)"),
		about("a full zone", zoned(""), "192.0.2.3", "share zone-aware web | get no requests | no larger | (50%)"),
		about("a zone without callers", zoned(""), "192.0.2.5", "share zone-aware web | get 16.67% | a larger | (0%)"),
		about("routing is off", zoned("common_lb_config: {zone_aware_lb_config: {routing_enabled: {value: 0}}}"),
			"192.0.2.5", "share even-share web | get 16.67%", "warning zone-aware-inactive web"),
	})
}

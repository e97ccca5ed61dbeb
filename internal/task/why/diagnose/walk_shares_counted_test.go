package diagnose_test

import "testing"

func TestCountedShares(t *testing.T) {
	const second, leastRequest = "address=192.0.2.2", "lb_policy: LEAST_REQUEST"
	split := func(toSecond int) counters { return good.times(1000 - toSecond).plus(goodAtSecond.times(toSecond)) }
	canary := rig{clusters: []string{cluster("web", leastRequest, zone("a", hosts(host(1, "load_balancing_weight: 9"), host(2))))}}
	ramp := rig{settings: leastRequest + ", least_request_lb_config: {slow_start_config: {slow_start_window: 60s}}"}
	none := counters{}
	scenarios := []scenario{
		rig{}.lifetime("as predicted", split(490), "share even-share web | got 49% | (490 of 1000) | should get 50% | within sampling error"),
		rig{}.lifetime("a new host", split(100), "share even-share web | got 10% | since the proxy started | this host was added later | !slow"),
		rig{}.observed("only the window counts", split(100), split(500), "share even-share web | got 50% | in the last | !may be"),
		rig{}.observed("no known reason", none, split(100), "share even-share web | changed meanwhile | !added later"),
		rig{settings: leastRequest}.observed("a slow host", none, split(100), "share even-share web | lower because this host is slow"),
		rig{settings: leastRequest}.observed("a fast host", none, split(900), "share even-share web | higher because another host is slow"),
		rig{settings: "lb_policy: MAGLEV"}.observed("a hot key", none, split(1000), "share hash web | got 100% | hot key"),
		ramp.observed("slow start", none, split(100), "share even-share web | this host is slow | was in slow start | response times"),
		canary.observed("between idle and busy", none, split(180), "share host-weight web | 10% when idle, up to 25% under load | !may be"),
		canary.observed("above busy", none, split(350), "share host-weight web | may be higher"),
		canary.observed("below idle", none, split(30), "share host-weight web | may be lower"),
	}
	for i, s := range scenarios {
		scenarios[i] = s.aboutHost(second)
	}
	runScenarios(t, scenarios)
}

func TestRefusalsExplainACount(t *testing.T) {
	slow := rig{settings: "lb_policy: LEAST_REQUEST"}
	served := good.times(500).plus(goodAtSecond.times(100))
	withRefusals := func(n int) counters { return served.plus(count("2: cx_connect_fail=1").times(n)) }

	runScenarios(t, []scenario{
		slow.lifetime("most of the gap", withRefusals(160), "share even-share web | connections to this host failed | !slow").aboutHost("192.0.2.2"),
		slow.lifetime("its neighbour", withRefusals(160), "share even-share web | connections to another host failed | !slow").aboutHost("192.0.2.1"),
		slow.lifetime("less than half", withRefusals(140), "share even-share web | this host is slow").aboutHost("192.0.2.2"),
	})
}

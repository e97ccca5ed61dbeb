package diagnose_test

import (
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

const failsCheck = "/failed_active_hc"

var (
	allUnhealthy = rig{settings: tcpCheck, flags: map[int]string{1: failsCheck, 2: failsCheck}}
	noneHealthy  = count("web: membership_healthy=-2")
	pickInPanic  = count("web: lb_healthy_panic=1")
)

func TestAMeasurementOutranksAPrediction(t *testing.T) {
	handshake := refused.plus(pickInPanic, count("web: ssl.connection_error=1"))
	works := good.plus(pickInPanic)
	unsent := ends(504, "web: u_rq_timeout=1 u_rq_cancelled=1; 2: cx_total=1")
	unused := rig{clusters: []string{emptyCluster("api")}, routes: []string{routeTo("/a", "api"), routeTo("/", "web")}}
	draining := rig{clusters: []string{clusterOf("other", host(8), host(9, "health_status: DRAINING"))}}
	runScenarios(t, []scenario{
		allUnhealthy.observed("panic is context", noneHealthy, handshake.times(9),
			"requests_fail host-failing web | 9 of 9 | because the TLS handshake | is in panic | active health check | expect TLS | !healthy_panic_threshold"),
		allUnhealthy.observed("also if the traffic has stopped", noneHealthy.plus(handshake.times(9)), counters{},
			"requests_fail host-failing web | failed earlier, because the TLS handshake | is in panic | health_checks"),
		allUnhealthy.observed("a few requests succeed", noneHealthy, works.times(5), "possible panic web | none of its 5 requests").withGaps("more requests"),
		allUnhealthy.observed("enough succeed", noneHealthy, works.times(20), "warning panic web | none of its 20 requests | !healthy_panic_threshold"),
		allUnhealthy.observed("a file predicts the same", noneHealthy, works.times(20), "warning panic web | envoy.yaml").
			withFile("envoy.yaml", toWeb(clusterOf("web", host(1, unhealthy), host(2, unhealthy)))["envoy.yaml"]).withGaps("what the files define"),
		allUnhealthy.lifetime("all have succeeded", noneHealthy.plus(works.times(50)), "possible panic web").withGaps("more requests"),
		rig{}.observed("the time is up before a connection", counters{}, among(30, unsent),
			"requests_fail host-failing web | 30 of 100 | 192.0.2.2:80 did not accept a connection | !make the host faster"),
		rig{}.observed("requests share the connections that break", counters{},
			ends(502, reached).times(60).plus(count("web: u_cx_http2_total=20 u_cx_protocol_error=20")),
			"requests_fail host-failing web | 60 of 60 | violated the protocol"),
		unused.observed("the failing route has no traffic", counters{}, good.times(50), "requests_fail no-hosts api").
			withNotes("!none failed", "did not include any"),
		draining.observed("failures come before advice", counters{}, among(50, retried), "warning host-errors web", "warning health-status other"),
	})
}

func TestCountedPanicOutranksTheModel(t *testing.T) {
	drains, oneHealthy := rig{flags: map[int]string{2: "/eds_status_draining"}}, count("web: membership_healthy=-1")
	inPanic := good.plus(goodAtSecond, pickInPanic.times(2)).times(20)
	runScenarios(t, []scenario{
		drains.observed("the counter rises", oneHealthy, inPanic,
			"not_applied panic web | 192.0.2.2:80 | UNHEALTHY to DRAINING", "warning health-status web"),
		drains.observed("it rose earlier", oneHealthy.plus(inPanic), good.times(40), "warning health-status web"),
	})
}

func TestTheWindowServesTheQuestion(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		earlier, step counters
		asked         []string
		windows       int
	}{
		"a panic needs enough requests": {noneHealthy, good.plus(pickInPanic).times(3), nil, 7},
		"another cluster has failed":    {erring.ofOther().times(12), good.times(100), []string{"web"}, 1},
		"that cluster has failed":       {erring.ofOther().times(12), good.times(100), []string{"other"}, 10},
	} {
		x, err := diagnose.Replay(func(windows int) map[string]string { return quiet.plus(tt.earlier, tt.step.times(windows)).saved(nil) }, tt.asked...)
		must(t, err)
		if got := x.Windows(2 * time.Second); got != tt.windows {
			t.Errorf("%s: observed for %d windows, want %d", name, got, tt.windows)
		}
	}
}

func TestFixesDoNoHarm(t *testing.T) {
	const removed = "/pending_dynamic_removal"
	const ejects = tcpCheck + ", outlier_detection: {max_ejection_percent: 50}"
	withFlags := func(first, second string) rig {
		return rig{settings: tcpCheck, flags: map[int]string{1: first, 2: second}}
	}
	mostlyUnhealthy := rig{
		clusters: []string{cluster("web", tcpCheck+", common_lb_config: {healthy_panic_threshold: {value: 60}}", object(hosts(host(1), host(2))))},
		flags:    map[int]string{1: failsCheck},
	}
	erringAtFirst := ends(500, "web: u_rq_total=1; 1: rq_total=1 rq_error=1")
	runScenarios(t, []scenario{
		withFlags(removed, "healthy").lifetime("the new host works", goodAtSecond, "not_applied pending-removal web | set ignore_health_on_host_removal | !after checking"),
		withFlags(removed, "healthy").lifetime("the new host is untried", good, "not_applied pending-removal web | after checking"),
		withFlags(removed, "healthy").observed("the new host passes its check, but fails requests", counters{}, among(50, erring),
			"requests_fail host-failing web", "not_applied pending-removal web | failed 50 of 50 | repair the new hosts | !ignore_health"),
		mostlyUnhealthy.observed("the healthy host is the one that fails", counters{}, among(30, erring),
			"requests_fail host-failing web | is in panic | !healthy_panic_threshold"),
		mostlyUnhealthy.observed("an unhealthy host fails", counters{}, goodAtSecond.times(50).plus(erringAtFirst.times(50)),
			"requests_fail host-failing web | lower common_lb_config.healthy_panic_threshold"),
		rig{settings: ejects, flags: map[int]string{2: "/failed_outlier_check"}}.observed("the host is read while it is ejected", counters{},
			among(30, erring).plus(count("web: outlier_detection.ejections_enforced_total=4")),
			"requests_fail host-failing web | ejections do not last | uneject_host: false", "warning ejected web"),
		rig{clusters: []string{cluster("web", "", zone("a", hosts(host(1, unhealthy))), zone("b", "priority: 1", hosts(host(2))))},
			flags: map[int]string{1: "/failed_eds_health"}}.lifetime("no healthy host can take more", goodAtSecond,
			"warning health-status web", "warning spillover web | !raise policy.overprovisioning_factor"),
		withFlags(removed, failsCheck).lifetime("only the removed host works", good,
			"not_applied pending-removal web | the new assignment is unusable | 192.0.2.2:80 is not healthy | !ignore_health", "warning health-check-failed web"),
		withFlags(removed, removed).lifetime("there is no new host", good, "not_applied pending-removal web | has no endpoints | !ignore_health"),
		rig{settings: ejects}.observed("health checks end the ejections", counters{},
			among(50, closed).plus(count("web: outlier_detection.ejections_enforced_total=4")),
			"requests_fail host-failing web | crashing | uneject_host: false | !base_ejection_time"),
	})
}

func TestWhatDoesNotFailOver(t *testing.T) {
	const advice = " | priorities or an aggregate cluster"
	const healthFirst = " | first make health_checks or outlier_detection"
	const split = "{match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: api, weight: 1}, {name: web, weight: 1}]}}}"
	dead, alive := emptyCluster("api"), clusterOf("web", host(1))
	weighted := func(weight string) rig {
		return rig{clusters: []string{clusterOf("web", host(1), host(2, "load_balancing_weight: "+weight))}}
	}
	version := func(v string) string { return "metadata: {filter_metadata: {envoy.lb: {version: " + v + "}}}" }
	subsets := rig{
		clusters: []string{cluster("web", "lb_subset_config: {subset_selectors: [{keys: [version]}]}", object(hosts(host(1, version("a")), host(2, version("b")))))},
		routes:   []string{"{match: {prefix: /}, route: {cluster: web, metadata_match: {filter_metadata: {envoy.lb: {version: b}}}}}"},
	}
	aggregated := rig{clusters: []string{aggregate("agg", "web", "other"), clusterOf("other", host(9))}, routes: []string{routeTo("/", "agg")}}
	twoRoutes := rig{clusters: []string{dead}, routes: []string{routeTo("/", "api"), routeTo("/", "web")}}
	runScenarios(t, []scenario{
		{name: "weighted clusters", files: proxy(routes(split), dead, alive), causes: []string{`requests_fail no-hosts api | fail over to cluster "web" | !first make` + advice}},
		{
			name: "both are dead", files: proxy(routes(split), dead, emptyCluster("web")),
			causes: []string{"requests_fail no-hosts api | !fail over", "requests_fail no-hosts web | !fail over"},
		},
		twoRoutes.lifetime("a second route", counters{}, "requests_fail no-hosts api | the first match wins"+advice, "warning route-shadowed main"),
		twoRoutes.lifetime("the host behind it", counters{}, "share route-shadowed web | is never chosen", "share even-share web").aboutHost("192.0.2.1"),
		weighted("99").observed("weights", counters{}, among(99, refused), "requests_fail host-failing web | weights only divide"+healthFirst+advice),
		aggregated.observed("an aggregate cluster without health checks", counters{},
			local5xx.plus(count("cluster.agg: u_rq_completed=1 u_rq_5xx=1 u_rq_503=1; web: u_rq_pending_failure_eject=1;"+
				"2: cx_total=1 cx_connect_fail=1 rq_error=1")).times(50),
			`requests_fail host-failing agg | does not fail over to cluster "other" | mark the failing hosts unhealthy | !use priorities`),
		weighted("2").observed("weights that share the load", counters{}, among(66, refused), "requests_fail host-failing web | !fail over"),
		subsets.observed("a subset", counters{}, refused.times(50), "requests_fail host-failing web | from a subset"+advice),
	})
}

func TestRuntimeMayTurnARouteOn(t *testing.T) {
	const off = "{match: {prefix: /, runtime_fraction: {default_value: {numerator: 0}, runtime_key: next}}, route: {cluster: api}}"
	site := rig{clusters: []string{emptyCluster("api")}, routes: []string{off, routeTo("/", "web")}}
	runScenarios(t, []scenario{
		site.observed("it has overrides", count("runtime: admin_overrides_active=1"), good.times(50), "requests_fail no-hosts api").
			withGaps("ADMIN/runtime"),
	})
}

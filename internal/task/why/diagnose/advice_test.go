package diagnose_test

import (
	"strings"
	"testing"
)

func TestShortEjectionsBeforeTheWindow(t *testing.T) {
	const ejects = tcpCheck + ", outlier_detection: {max_ejection_percent: 50}"
	const explained = "warning host-errors web | 6 ejections | uneject_host: false"
	out := rig{settings: ejects, flags: map[int]string{2: "/failed_outlier_check"}}
	lasting := out
	lasting.settings = strings.Replace(ejects, "50}", "50, successful_active_health_check_uneject_host: false}", 1)
	ejections := count("web: outlier_detection.ejections_enforced_total=6")
	earlier, now := among(30, erring).plus(ejections), good.times(100)

	runScenarios(t, []scenario{
		out.lifetime("saved", earlier, "warning ejected web", explained),
		out.observed("running", earlier, now, "warning ejected web", explained),
		out.observed("behind retries", among(30, retried).plus(ejections), now, "warning ejected web", explained),
		out.observed("retries alone", among(30, retried), now, "warning ejected web"),
		lasting.observed("ejections last", earlier, now, "warning ejected web", "warning host-errors web | !uneject_host"),
	})
}

func TestErrorsOfARemovedHost(t *testing.T) {
	alone := rig{clusters: []string{clusterOf("web", host(1))}}
	ofRemoved := among(40, ends(500, "web: u_rq_total=1"))
	now := good.times(100)

	runScenarios(t, []scenario{
		alone.observed("its successor", ofRemoved, now, "warning host-errors web | 40 of 100 | count 0 of | !192.0.2.1").hiding("192.0.2.2"),
		alone.lifetime("on saved pages", ofRemoved, "requests_fail host-failing web | count 0 of | !192.0.2.1").hiding("192.0.2.2"),
		rig{}.observed("a stray error", ofRemoved.plus(erring, sometimes), now, "warning host-errors web | count 1 of | !192.0.2.2"),
		rig{}.lifetime("a new host fails too", ofRemoved.plus(erring.times(10)), "requests_fail host-failing web | 192.0.2.2 | count 10 of"),
		alone.lifetime("the only host cuts responses off", among(30, cutOff), "requests_fail host-failing web | 192.0.2.1").hiding("192.0.2.2"),
	})
}

func TestDefaultHostOfAHealthCheck(t *testing.T) {
	checking := func(fields string) rig {
		settings := strings.Replace(tcpCheck, "tcp_health_check: {}", "http_health_check: {"+fields+"}", 1)
		return rig{settings: settings, flags: map[int]string{2: failsCheck}}
	}
	const fails = "warning health-check-failed web | "
	unanswered := good.plus(count("web: health_check.failure=3 health_check.network_failure=3"))

	runScenarios(t, []scenario{
		checking("path: /").lifetime("default", good, fails+"http_health_check.host"),
		checking("path: /, host: web").lifetime("set", good, fails+"!http_health_check.host"),
		checking("path: /").lifetime("no answer", unanswered, fails+"!http_health_check.host"),
	})
}

func TestWhoseSizeLimit(t *testing.T) {
	closedFor := func(reason string) files {
		return logOf(entry(0, "StreamAggregatedResources gRPC config stream to xds closed: 8, "+reason+" (5100200 vs. 4194304)"))
	}
	runScenarios(t, []scenario{
		{name: "server", files: closedFor("grpc: received message larger than max"), causes: []string{"not_applied disconnected | MaxRecvMsgSize"}},
		{name: "proxy", files: closedFor("CLIENT: Received message larger than max"), causes: []string{"not_applied disconnected | !MaxRecvMsgSize"}},
	})
}

func TestFixFitsTheFinding(t *testing.T) {
	withSource := func(name, source, fix string) scenario {
		bootstrap := object(node, "static_resources: {clusters: "+list(clusterOf("xds", host(1)))+"}",
			"dynamic_resources: {cds_config: {api_config_source: {api_type: GRPC, "+source+"}}}")
		return scenario{name: name, files: files{"envoy.yaml": bootstrap}, causes: []string{"requests_fail config-source-invalid | !lds.yaml | " + fix}}
	}
	runScenarios(t, []scenario{
		withSource("a field of REST", "cluster_names: [xds]", "!as a static cluster"),
		withSource("an unknown cluster", "grpc_services: [{envoy_grpc: {cluster_name: other}}]", "as a static cluster"),
	})
}

func TestUnparsableFileIsNamed(t *testing.T) {
	r := rig{clusters: []string{"{name: web, type: EDS, eds_cluster_config: {eds_config: {path: ./pool.yaml}}}"}}
	failed := good.plus(count("web: update_success=1 update_rejected=0 update_failure=1"))
	runScenarios(t, []scenario{r.lifetime("EDS", failed, `not_applied rejected web | "./pool.yaml"`).withGaps("a later update")})
}

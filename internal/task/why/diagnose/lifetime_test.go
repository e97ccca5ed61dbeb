package diagnose_test

import (
	"strings"
	"testing"
)

func TestRestartsAndResets(t *testing.T) {
	var r rig
	running := good.times(500).plus(count("server: uptime=90"))
	const restart = "possible restarted | restarted in the last 2 s"
	const gap = "why the proxy restarted"
	const reset = ": update_success=0 update_rejected=0 init_fetch_timeout=0"
	runScenarios(t, []scenario{
		r.observed("the uptime falls", running, count("server: uptime=-90"), restart).withGaps(gap).withNotes("!none failed"),
		r.observed("before the first flush", good.times(50).plus(count("server: uptime=0")), good.times(-20), restart).withGaps(gap),
		r.observed("only the counters fall", running, good.times(-400)).withNotes("none failed"),
		r.lifetime("a reset keeps the time of the last update", count(ofCDS+reset+" update_time=1700000000")),
		r.lifetime("the dump holds the listeners", count(ofLDS+reset)),
	})
}

func TestRareEarlierFailures(t *testing.T) {
	earlier := good.times(1500).plus(goodAtSecond.times(1500), closed.times(4))
	const cause = "warning host-errors web | 4 of 300"
	var r rig
	runScenarios(t, []scenario{
		r.lifetime("saved", earlier, cause),
		r.observed("live", earlier, good.times(50), cause+" | failed earlier").withNotes("!other failure"),
		r.observed("several reasons", earlier.plus(timingOut.times(2)), good.times(50), cause).withNotes("2 other failures earlier"),
	})
}

func TestExpiredAuthority(t *testing.T) {
	expired := func(name string) counters {
		return count("listener.127.0.0.1_80: d_cx_total=0 ssl.certificate." + name + ".expiration_unix_time_seconds=1700000000")
	}
	tls := typed("extensions.transport_sockets.tls.v3.DownstreamTlsContext",
		"common_tls_context: {tls_certificate_sds_secret_configs: [{name: shop-ca}], validation_context_sds_secret_config: {name: partners}}")
	in := strings.Replace(listener("in", 80, routes(routeTo("/", "web"))), "{filters:", "{transport_socket: {name: tls, typed_config: "+tls+"}, filters:", 1)
	r := rig{listeners: []string{lds("active", in)}}
	const note = "trusts expired on 2023-11-14"
	runScenarios(t, []scenario{
		r.observed("from a file", expired("unnamed_ca_cert_e3b0c442"), good).withNotes(note),
		r.observed("from a secret", expired("partners"), good).withNotes(note),
		r.observed("its own, named like a CA", expired("shop-ca"), good, "possible certificate-expired 127.0.0.1_80").withNotes("!" + note),
	})
}

func TestHealthChecksWithoutTraffic(t *testing.T) {
	checked := func(more string) rig {
		const check = "timeout: 1s, interval: 5s, healthy_threshold: 2, unhealthy_threshold: 1, tcp_health_check: {}"
		return rig{settings: "health_checks: [{" + check + more + "}]", flags: map[int]string{2: "/failed_active_hc"}}
	}
	idle := count("1: cx_total=0; 2: cx_total=0")
	const cause = "warning health-check-failed web | "
	runScenarios(t, []scenario{
		checked("").lifetime("no connection", idle, cause+"every 60 s (no_traffic_interval) | up to 120 s | make the host pass"),
		checked("").lifetime("one connection", idle.plus(count("1: cx_total=1")), cause+"!no_traffic_interval"),
		checked(", no_traffic_interval: 5s").lifetime("the same interval", idle, cause+"!no_traffic_interval"),
	})
}

//go:build e2e

package e2e

import (
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// wantFirstCause checks the exit code of why, and a part of its first line.
func (r *rig) wantFirstCause(code int, text string) {
	r.t.Helper()
	got := edsctl(r.t, "why", r.admin())
	r.t.Log(got.stdout)
	got.stdout, _, _ = strings.Cut(got.stdout, "\n  evidence:")
	got.want(r.t, code, text)
}

func TestEvidenceAfterResetCounters(t *testing.T) {
	r := newRig(t).start()
	r.served(5)
	httpBody(t, http.MethodPost, r.admin()+"/reset_counters")
	r.wantFirstCause(0, "no cause found")
	edsctl(t, "status", r.admin(), "--against", r.expand("xds://127.0.0.1:$XDS"), "--plaintext").want(t, 0)
}

func TestEvidenceOfRestart(t *testing.T) {
	r := newRig(t).configure(noStats, "admin: {", "admin: {access_log_path: /dev/stdout, ")
	config := writeFile(t, "envoy.yaml", r.expand(r.bootstrap))
	first := startEnvoy(t, config)
	first.waitFor(t, "starting workers")
	why := start(t, exec.Command(edsctlPath(t), "why", r.admin(), "--observe", "20s"))
	status := start(t, exec.Command(edsctlPath(t), "status", r.admin(), "--observe", "20s"))
	first.waitFor(t, "downstream_rq_completed") // the first reading, once Envoy has flushed its log
	time.Sleep(3 * time.Second)                 // the uptime is in whole seconds
	first.stop()
	startEnvoy(t, config)
	why.waitFor(t, "the proxy restarted")
	status.waitFor(t, "the proxy restarted")
}

func TestEvidenceOfStoppedControlPlane(t *testing.T) {
	r := newRig(t).start().stopServer().awaitCount("cluster.xds-grpc.upstream_cx_connect_fail")
	r.wantFirstCause(1, "the server is down")
}

func TestEvidenceOfFailedHandshake(t *testing.T) {
	tls := "transport_socket: {name: tls, " + extension("transport_sockets.tls.v3.UpstreamTlsContext", "sni: xds") + "}"
	newRig(t).configure("", "connect_timeout: 600s", tls).start().wantFirstCause(1, "the TLS handshake with the server fails")
}

func TestEvidenceOfControlPlaneOverHTTP1(t *testing.T) {
	r := newRig(t).configure("", "http2_protocol_options: {}", "").start()
	r.await("/stats", "cluster_manager.cds.update_success: 0")
	edsctl(t, "validate", writeFile(t, "envoy.yaml", r.expand(r.bootstrap))).want(t, 1, "[cluster-needs-http2]")
}

func TestEvidenceOfUnenforcedThreshold(t *testing.T) {
	const detection = "outlier_detection: {max_ejection_percent: 100, consecutive_5xx: 1000, interval: 1s, " +
		"failure_percentage_threshold: 50, failure_percentage_minimum_hosts: 1, failure_percentage_request_volume: 1}\n"
	failing := "{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $FAILING}}}}, "
	r := newRig(t).serve(cds, rigCluster+detection).serve(eds, replace(rigAssignment, "lb_endpoints: [", "lb_endpoints: ["+failing)).start()
	r.served(60)
	r.awaitCount("ejections_detected_failure_percentage").await("/stats", "ejections_enforced_total: 0")
	edsctl(t, "why", r.admin(), "--observe", "0").want(t, 1, "enforcing_failure_percentage defaults to 0")
}

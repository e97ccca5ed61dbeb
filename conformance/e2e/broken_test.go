//go:build e2e

package e2e

import (
	"encoding/json"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"

	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ext_authz/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/fault/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"
)

// situation is a state into which a real Envoy is put, with what it then does and what edsctl must say.
type situation struct {
	name   string
	setUp  func(*rig)
	serves bool   // all requests succeed; otherwise none does
	state  string // of status
	reason string // the code and subject of one of its reasons
	cause  string // the code and subject of the first cause that why gives; empty if it must give none
	// refuses is set if requests fail although the proxy holds what it was sent, which status does not judge.
	refuses bool
	// predicted is set if simulate has to find that requests fail.
	predicted bool
}

func replace(text string, oldNew ...string) string {
	return strings.NewReplacer(oldNew...).Replace(text)
}

func situations() []situation {
	const (
		expiring = rigAssignment + "policy: {endpoint_stale_after: 1s}\n"
		fileEDS  = "name: web\ntype: EDS\neds_cluster_config: {eds_config: {path_config_source: {path: $DIR/eds.yaml}}}\n"
		slowDNS  = `
type: STRICT_DNS
load_assignment: {cluster_name: web, endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: web.test, port_value: 80}}}}]}]}
typed_dns_resolver_config:
  name: envoy.network.dns_resolver.cares
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.network.dns_resolver.cares.v3.CaresDnsResolverConfig
    resolvers: [{socket_address: {address: 127.0.0.1, port_value: $SILENT}}]
    query_timeout_seconds: 600
`
		tls = `    transport_socket:
      name: tls
      typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext}
`
		authz = `typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz,
        http_service: {server_uri: {uri: "http://other", cluster: other, timeout: 5s}}}`
		fault = `typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault, abort: {http_status: 503, percentage: {numerator: 100}}}`
		ecds  = `config_discovery: {config_source: {ads: {}, initial_fetch_timeout: 1s}, type_urls: [type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault]}`
		sds   = `transport_socket: {name: tls, typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext,
    common_tls_context: {tls_certificate_sds_secret_configs: [{name: cert, sds_config: {ads: {}, initial_fetch_timeout: 1s}}]}}}`
	)
	var (
		filtered = func(filter string) string {
			return replace(rigListener, "http_filters: [", "http_filters: [{name: f, "+filter+"}, ")
		}
		edsFile     = "resources:\n- '@type': " + eds + "\n  " + replace(rigAssignment, "\n", "\n  ")
		notAnIP     = replace(rigAssignment, "127.0.0.1", "web.test")
		patient     = replace(rigCluster, "2s", "0s")
		badListener = rigListener + "- filters: []\n" // two chains with the same match
		badRoutes   = replace(rigRoutes, "['*']", "['*', '*']")
		dotted      = func(text string) string { return replace(text, "web", "web.example.com.") }
		other       = func(text string) string { return replace(text, "web", "other") }
		twoHosts    = replace(rigAssignment, "}]}]", "}, {endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $FAILING}}}}]}]")
	)
	return []situation{
		{name: "healthy", serves: true, state: "in_sync", reason: "not_compared", setUp: func(r *rig) { r.start() }},
		{name: "healthy over delta", serves: true, state: "in_sync", setUp: func(r *rig) { r.configure("", "GRPC", "DELTA_GRPC").start() }},
		{name: "healthy with Istio's stats_matcher", serves: true, state: "in_sync", setUp: func(r *rig) {
			r.configure(istioStatsMatcher).serve(cds, patient, other(patient)).serve(eds, rigAssignment, "cluster_name: other").start()
		}},
		{name: "healthy without statistics", serves: true, state: "in_sync", setUp: func(r *rig) { r.configure(noStats).start() }},
		{name: "healthy with an empty assignment", serves: true, state: "in_sync", setUp: func(r *rig) {
			r.serve(cds, rigCluster, other(rigCluster)).serve(eds, rigAssignment, "cluster_name: other").start()
		}},
		{name: "healthy with an EDS file", serves: true, state: "in_sync", setUp: func(r *rig) { r.write("eds.yaml", edsFile).serve(cds, fileEDS).start() }},
		{name: "healthy after a late assignment", serves: true, state: "in_sync", setUp: func(r *rig) {
			r.serve(eds).start().serve(eds, rigAssignment).await("/clusters", "$BACKEND")
		}},
		{name: "healthy after an expiry", serves: true, state: "in_sync", setUp: func(r *rig) {
			r.serve(eds, expiring).start().awaitCount("assignment_stale").serve(eds, rigAssignment).await("/clusters", "$BACKEND")
		}},
		{name: "healthy after a rejected listener", serves: true, state: "in_sync", setUp: func(r *rig) {
			r.serve(lds, badListener).start().serve(lds, rigListener).await("/stats", "total_listeners_active: 1")
		}},
		{name: "healthy with an ejected host", serves: true, state: "in_sync", reason: "hosts_ejected web", cause: "ejected web", setUp: func(r *rig) {
			r.serve(cds, rigCluster+"outlier_detection: {consecutive_5xx: 1, max_ejection_percent: 50, base_ejection_time: 600s}").serve(eds, twoHosts).start().served(4)
			r.await("/clusters", "failed_outlier_check")
		}},

		// Envoy alternates between waiting and trying again, so either reason may be given.
		{name: "control plane stopped", serves: true, state: "disconnected", cause: "disconnected", setUp: func(r *rig) { r.start().stopServer() }},
		{name: "control plane stopped, Istio's stats_matcher", serves: true, state: "disconnected", cause: "disconnected", setUp: func(r *rig) {
			r.configure(istioStatsMatcher).start().stopServer()
		}},
		{name: "control plane stopped, no statistics", serves: true, state: "disconnected", cause: "disconnected", setUp: func(r *rig) {
			r.configure(noStats).start().stopServer()
		}},
		{name: "connection pending", state: "disconnected", reason: "connection_pending", cause: "disconnected", setUp: func(r *rig) {
			r.silent("tcp").configure(tls, "$XDS", "$SILENT").start()
		}},
		{name: "control plane hangs", state: "stale", reason: "not_received CDS", cause: "not-received CDS", setUp: func(r *rig) { r.silent("tcp").configure("", "$XDS", "$SILENT").start() }},
		{name: "still initializing", state: "stale", reason: "initializing", cause: "not-received CDS", setUp: func(r *rig) { r.configure("", "2s", "0s").serve(cds).launch() }},

		{name: "no clusters", state: "stale", reason: "not_received CDS", cause: "not-received CDS", setUp: func(r *rig) { r.serve(cds).start() }},
		{name: "no clusters, no statistics", state: "stale", reason: "not_received CDS", cause: "not-received CDS", setUp: func(r *rig) { r.configure(noStats).serve(cds).start() }},
		{name: "no listeners", state: "stale", reason: "not_received LDS", cause: "not-received LDS", setUp: func(r *rig) { r.serve(lds).start() }},
		{name: "no routes", state: "stale", reason: "not_received main", cause: "not-received main", setUp: func(r *rig) { r.serve(rds).start() }},
		{name: "no routes, Istio's stats_matcher", state: "stale", reason: "not_received main", cause: "not-received main", setUp: func(r *rig) { r.configure(istioStatsMatcher).serve(rds).start() }},
		{name: "route to a missing cluster", state: "stale", reason: "cluster_missing other", cause: "cluster-missing other", setUp: func(r *rig) { r.serve(rds, other(rigRoutes)).start() }},
		{name: "no assignment", state: "stale", reason: "not_received web", cause: "not-received web", setUp: func(r *rig) { r.serve(eds).start() }},
		{name: "no assignment over delta", state: "stale", reason: "not_received web", cause: "not-received web", setUp: func(r *rig) { r.configure("", "GRPC", "DELTA_GRPC").serve(eds).start() }},
		{name: "no assignment, Istio's stats_matcher", state: "unknown", reason: "assignment_unknown web", cause: "no-hosts web", setUp: func(r *rig) {
			r.configure(istioStatsMatcher).serve(eds).start()
		}},
		{name: "assignment of another name", state: "stale", reason: "not_received web", cause: "not-received web", setUp: func(r *rig) { r.serve(eds, other(rigAssignment)).start() }},
		{name: "no assignment for a new service_name", state: "stale", reason: "not_received web", cause: "not-received web", setUp: func(r *rig) {
			r.start().serve(cds, replace(rigCluster, "{eds_config", "{service_name: v2, eds_config")).awaitCount("web.init_fetch_timeout")
		}},
		{name: "assignment expired", state: "stale", reason: "expired web", cause: "expired web", setUp: func(r *rig) { r.serve(eds, expiring).start().awaitCount("assignment_stale") }},

		{name: "EDS cluster warming", state: "stale", reason: "warming web", cause: "warming web", setUp: func(r *rig) {
			r.serve(cds, other(rigCluster)).serve(eds, other(rigAssignment)).start().serve(cds, other(rigCluster), patient).await("/stats", "warming_clusters: 1")
		}},
		{name: "DNS cluster warming", state: "stale", reason: "warming web", cause: "warming web", setUp: func(r *rig) {
			r.silent("udp").serve(cds, "name: other").start().serve(cds, "name: web"+slowDNS).await("/stats", "warming_clusters: 1")
		}},
		{name: "listener warming", state: "stale", reason: "warming in", cause: "not-received next", setUp: func(r *rig) {
			r.serve(lds, replace(rigListener, "$LISTENER", "0", "name: in", "name: old")).start().serve(lds, replace(rigListener, "2s", "0s", "name: main", "name: next"))
			r.await("/stats", "total_listeners_warming: 1")
		}},

		{name: "assignment rejected", state: "rejected", reason: "rejected web", cause: "rejected web", setUp: func(r *rig) { r.serve(eds, notAnIP).start() }},
		{name: "assignment rejected, name with a final dot", serves: true, state: "rejected", reason: "rejected web.example.com.", cause: "rejected web.example.com.", setUp: func(r *rig) {
			r.serve(rds, dotted(rigRoutes)).serve(cds, dotted(rigCluster)).serve(eds, dotted(rigAssignment)).start()
			r.serve(eds, dotted(notAnIP)).awaitCount("com.update_rejected")
		}},
		{name: "assignment rejected, Istio's stats_matcher", state: "unknown", reason: "assignment_unknown web", cause: "no-hosts web", setUp: func(r *rig) {
			r.configure(istioStatsMatcher).serve(eds, notAnIP).start()
		}},
		{name: "cluster rejected", state: "rejected", reason: "rejected CDS", cause: "rejected CDS", setUp: func(r *rig) { r.serve(cds, "name: web\ntype: EDS").start() }},
		{name: "listener rejected", state: "rejected", reason: "rejected in", cause: "rejected in", setUp: func(r *rig) { r.serve(lds, badListener).start() }},
		{name: "listener breaks a constraint", state: "rejected", cause: "rejected LDS", setUp: func(r *rig) { r.serve(lds, replace(rigListener, "$LISTENER", "70000")).start() }},
		{name: "routes rejected", state: "rejected", reason: "rejected main", cause: "rejected main", setUp: func(r *rig) { r.serve(rds, badRoutes).start() }},
		{name: "EDS file unparsable", serves: true, state: "rejected", reason: "file_unparsable web", cause: "rejected web", setUp: func(r *rig) {
			r.write("eds.yaml", edsFile).serve(cds, fileEDS).start().write("eds.yaml", "resources: [").awaitCount("web.update_failure")
		}},

		{name: "no secret for the cluster", predicted: true, state: "stale", reason: "not_received cert", cause: "not-received cert", setUp: func(r *rig) { r.serve(cds, rigCluster+sds).start() }},
		{name: "no secret for the listener", predicted: true, state: "stale", reason: "not_received cert", cause: "not-received cert", setUp: func(r *rig) {
			r.serve(lds, rigListener+"  "+replace(sds, "Upstream", "Downstream")).start()
		}},
		{name: "no filter configuration", predicted: true, state: "stale", reason: "not_received f", cause: "not-received f", setUp: func(r *rig) { r.serve(lds, filtered(ecds)).start() }},
		{name: "healthy with a filter configuration", serves: true, state: "in_sync", setUp: func(r *rig) {
			r.serve(resource.ExtensionConfigType, "name: f\n"+replace(fault, "100", "0")).serve(lds, filtered(ecds)).start()
			edsctl(r.t, "simulate", "--routes", "--max-failed", "1%", "admin://"+r.admin()).want(r.t, 0)
		}},
		{name: "listeners drained", predicted: true, state: "stale", reason: "listeners_stopped", cause: "listeners-stopped", setUp: func(r *rig) {
			httpBody(r.t, http.MethodPost, r.start().admin()+"/drain_listeners")
			r.awaitCount("listener_stopped")
		}},
		{name: "fault filter", refuses: true, predicted: true, state: "in_sync", cause: "dropped f", setUp: func(r *rig) { r.serve(lds, filtered(fault)).start() }},
		{name: "maintenance mode", refuses: true, predicted: true, state: "in_sync", cause: "maintenance-mode web", setUp: func(r *rig) {
			r.configure("layered_runtime: {layers: [{name: static, static_layer: {upstream.maintenance_mode.web: 100}}]}\n").start()
		}},
		{name: "maintenance mode through the admin interface", refuses: true, state: "in_sync", cause: "maintenance-mode web", setUp: func(r *rig) {
			r.configure("layered_runtime: {layers: [{name: admin, admin_layer: {}}]}\n").start()
			httpBody(r.t, http.MethodPost, r.admin()+"/runtime_modify?upstream.maintenance_mode.web=100")
		}},
		{name: "ext_authz without a cluster", refuses: true, state: "in_sync", cause: "cluster-missing other", setUp: func(r *rig) { r.serve(lds, filtered(authz)).start() }},
		{name: "ext_authz without hosts", refuses: true, state: "in_sync", cause: "no-hosts other", setUp: func(r *rig) {
			r.serve(lds, filtered(authz)).serve(cds, rigCluster, other(rigCluster)).serve(eds, rigAssignment, "cluster_name: other").start()
		}},
		{name: "ext_authz that fails open", serves: true, state: "in_sync", cause: "cluster-missing other", setUp: func(r *rig) {
			r.serve(lds, filtered(replace(authz, "http_service", "failure_mode_allow: true, http_service"))).start()
		}},
		{name: "healthy with ext_authz", serves: true, state: "in_sync", setUp: func(r *rig) {
			r.serve(lds, filtered(authz)).serve(cds, rigCluster, other(rigCluster)).serve(eds, rigAssignment, other(rigAssignment)).start()
		}},
	}
}

// TestBrokenEnvoys sends requests through each Envoy, and then runs status and why on it and on its saved pages.
func TestBrokenEnvoys(t *testing.T) {
	for _, s := range situations() {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			s.setUp(r)
			const requests = 10
			served := r.served(requests)
			if s.serves && served != requests || !s.serves && served != 0 {
				t.Errorf("%d of %d requests succeeded", served, requests)
			}
			sources := []string{r.admin()}
			for _, format := range []string{"text", "json", "prometheus"} {
				sources = append(sources, r.save(map[string]string{"dump.json": "/config_dump?include_eds", "clusters.txt": "/clusters", "stats.txt": "/stats?format=" + format}))
			}
			for _, source := range sources {
				got := edsctl(t, "status", source, "-o", "json")
				s.check(t, got)
				s.checkWhy(t, edsctl(t, "why", source, "-o", "json"))
				if got.code == 0 && served < requests && !s.refuses {
					t.Errorf("status %s exits 0 although requests fail", source)
				}
				if s.predicted {
					edsctl(t, "simulate", "--routes", "--max-failed", "1%", strings.Replace(source, r.admin(), "admin://"+r.admin(), 1)).want(t, 1, "100% of requests fail")
				}
			}
			if s.state == "in_sync" {
				edsctl(t, "status", r.admin(), "--against", r.expand("xds://127.0.0.1:$XDS"), "--plaintext").want(t, 0)
			}
			t.Log(edsctl(t, "status", r.admin()).stdout)
		})
	}
}

func TestOutdatedCluster(t *testing.T) {
	t.Parallel()
	inline := "name: db\nload_assignment:\n  " + replace(rigAssignment, "\n", "\n  ")
	r := newRig(t).serve(cds, rigCluster, inline).start()
	current := newRig(t)
	current.vars["BACKEND"] = r.vars["BACKEND"]
	current.vars["LISTENER"] = r.vars["LISTENER"]
	status := func() result {
		return edsctl(t, "status", r.admin(), "--against", current.expand("xds://127.0.0.1:$XDS"), "--plaintext")
	}
	current.serve(lds, rigListener).serve(eds, rigAssignment).serve(cds, rigCluster, inline)
	status().want(t, 0)
	current.serve(cds, rigCluster+"lb_policy: RANDOM", replace(inline, "$BACKEND", "1"))
	status().want(t, 1, "cluster.lb_policy is ROUND_ROBIN instead of RANDOM", "missing  127.0.0.1:1")
}

// TestCountedRejections checks that the control plane settles what Envoy only counts.
func TestCountedRejections(t *testing.T) {
	t.Parallel()
	r := newRig(t).start()
	status := func() result {
		return edsctl(t, "status", r.admin(), "--against", r.expand("xds://127.0.0.1:$XDS"), "--plaintext")
	}
	r.serve(rds, replace(rigRoutes, "['*']", "['*', '*']")).awaitCount("main.update_rejected")
	status().want(t, 1, "rejected an update of route configuration main")
	r.serve(rds, replace(rigRoutes, "['*']", "['*', example.com]")).await("/config_dump", "example.com")
	status().want(t, 0)
	r.serve(lds, replace(rigListener, "$LISTENER", "70000")).awaitCount("lds.update_rejected")
	status().want(t, 1, "rejected an update of listener in")
}

// TestNeverReceived checks that the empty assignment which Envoy dumps in place of a missing one is not taken for real.
func TestNeverReceived(t *testing.T) {
	t.Parallel()
	r := newRig(t).serve(eds).start()
	fetched := edsctl(t, "fetch", "--admin", r.admin())
	if fetched.want(t, 0, `cluster "web" has no hosts`, "[assignment-not-held]"); strings.Contains(fetched.stderr, "eds-no-endpoints") {
		t.Errorf("fetch reports an empty assignment:\n%s", fetched.stderr)
	}
	watch := start(t, exec.Command(edsctlPath(t), "watch", "--admin", r.admin()))
	watch.waitFor(t, "web  -  stalled")
	r.serve(eds, rigAssignment)
	watch.waitFor(t, "web  -  1 endpoint")
}

// TestServerFaults lets Envoy and watch suffer the same server.
func TestServerFaults(t *testing.T) {
	t.Parallel()
	patient := replace(rigCluster, "2s", "0s")
	r := newRig(t).serve(cds, patient+"circuit_breakers: {thresholds: [{priority: HIGH}, {}]}").configure("", "GRPC", "DELTA_GRPC").start()
	watch := start(t, exec.Command(edsctlPath(t), "watch", "--server", r.expand("127.0.0.1:$XDS"), "--plaintext", "--node-id", "rig", "--transport", "delta", "-o", "ndjson"))
	watch.waitFor(t, `"event":"update"`)

	r.serve(cds, patient+"circuit_breakers: {thresholds: [{}, {priority: HIGH}]}").awaitCount("cluster_modified")
	watch.waitFor(t, `"code":"reordered"`)
	watch.waitFor(t, `"code":"warming"`)
	r.await("/stats", "warming_clusters: 1")

	r.serve(eds, rigAssignment+"policy: {endpoint_stale_after: 1s}").awaitCount("assignment_stale")
	watch.waitFor(t, `"code":"stale_after"`)
}

func (s situation) checkWhy(t *testing.T, got result) {
	t.Helper()
	var report struct {
		Causes []struct{ Code, Subject, Effect string }
	}
	if err := json.Unmarshal([]byte(got.stdout), &report); err != nil {
		t.Fatalf("want a report: %v\n%s%s", err, got.stdout, got.stderr)
	}
	first, fails := "", false
	if len(report.Causes) > 0 {
		c := report.Causes[0]
		first, fails = strings.TrimSpace(c.Code+" "+c.Subject), c.Effect == "requests_fail"
	}
	code := 1
	if s.state == "in_sync" && !s.refuses {
		code = 0
	}
	if got.code != code || first != s.cause || fails == s.serves {
		t.Errorf("why exits %d; want %d, first cause %q and failing requests %t:\n%s", got.code, code, s.cause, !s.serves, got.stdout)
	}
}

func (s situation) check(t *testing.T, got result) {
	t.Helper()
	code, ok := map[string]int{"in_sync": 0, "unknown": 3}[s.state]
	if !ok {
		code = 1
	}
	var report struct {
		Proxies []struct {
			State   string
			Reasons []struct{ Code, Subject string }
		}
	}
	if err := json.Unmarshal([]byte(got.stdout), &report); err != nil || len(report.Proxies) != 1 {
		t.Fatalf("want a report on one proxy: %v\n%s%s", err, got.stdout, got.stderr)
	}
	reasons := []string{""}
	for _, reason := range report.Proxies[0].Reasons {
		reasons = append(reasons, strings.TrimSpace(reason.Code+" "+reason.Subject))
	}
	if got.code != code || report.Proxies[0].State != s.state || !slices.Contains(reasons, s.reason) {
		t.Errorf("exit code %d; want %d, state %s and reason %q:\n%s", got.code, code, s.state, s.reason, got.stdout)
	}
}

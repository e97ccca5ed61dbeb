//go:build e2e

package e2e

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// The outages that need only a bootstrap are among the cases of TestStartUp.

func TestOutagesOfEnvoy(t *testing.T) {
	t.Run("ADS over HTTP/1.1", func(t *testing.T) {
		r := newRig(t).configure("", "    http2_protocol_options: {}\n", "").start()
		wantOutage(r, "cluster-needs-http2")
	})

	t.Run("RDS file without routes", func(t *testing.T) {
		listener := replace(rigListener, "ads: {}, initial_fetch_timeout: 2s", "path_config_source: {path: $DIR/rds.yaml}")
		r := newRig(t).write("rds.yaml", "resources: []\n")
		r.configure("  listeners:\n  -"+strings.ReplaceAll(listener, "\n", "\n    "), "  lds_config: {ads: {}, initial_fetch_timeout: 2s}\n", "").start()
		wantOutage(r, "config-file-invalid")
	})

	t.Run("EDS file without hosts", func(t *testing.T) {
		const cluster = "  - {name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: $DIR/eds.yaml}}}}\n"
		r := newRig(t).write("eds.yaml", "resources: [{'@type': "+eds+", cluster_name: web}]\n")
		r.configure(cluster+"  listeners:"+staticListener("$LISTENER"), withoutDiscovery...).start()
		wantOutage(r, "eds-no-endpoints")
	})

	t.Run("running proxy with a route to a missing cluster", func(t *testing.T) {
		r := newRig(t).serve(rds, replace(rigRoutes, "cluster: web", "cluster: wbe")).start()
		if n := r.served(3); n > 0 {
			t.Errorf("Envoy served %d requests", n)
		}
		edsctl(t, "validate", "admin://"+r.admin()).want(t, 1, "[cluster-not-held]", ": 1 error")
	})
}

// withoutDiscovery removes CDS and LDS from rigBootstrap.
var withoutDiscovery = []string{"  cds_config: {ads: {}, initial_fetch_timeout: 2s}\n", "", "  lds_config: {ads: {}, initial_fetch_timeout: 2s}\n", ""}

func TestOutageThatTheServerNamePrevents(t *testing.T) {
	backend := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer backend.Close()

	r := newRig(t)
	r.vars["BACKEND"] = portOf(backend.Listener.Addr())
	r.configure(`  - name: example.com
    load_assignment:
      cluster_name: example.com
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $BACKEND}}}}]}]
  listeners:
  - address: {socket_address: {address: 127.0.0.1, port_value: $LISTENER}}
    listener_filters: [{name: tls, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector}}]
    filter_chains:
    - filters:
      - {name: sni, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.sni_cluster.v3.SniCluster}}
      - {name: tcp, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: in, cluster: unused}}
`, withoutDiscovery...).start()

	client := backend.Client()
	client.Timeout = patience
	client.Transport.(*http.Transport).TLSClientConfig.ServerName = "example.com"
	resp, err := client.Get(r.expand("https://127.0.0.1:$LISTENER/"))
	r.must(err)
	r.must(resp.Body.Close())

	edsctl(t, "validate", writeFile(t, "envoy.yaml", r.expand(r.bootstrap))).want(t, 0, "[route-cluster-unknown]")
}

// wantOutage checks that a running Envoy fails every request, and that validate has an error for its bootstrap.
func wantOutage(r *rig, rule string) {
	r.t.Helper()
	if n := r.served(3); n > 0 {
		r.t.Errorf("Envoy served %d requests", n)
	}
	edsctl(r.t, "validate", writeFile(r.t, "envoy.yaml", r.expand(r.bootstrap))).want(r.t, 1, "["+rule+"]", ": 1 error")
}

func TestOutagesOfGRPC(t *testing.T) {
	const policies = "type.googleapis.com/envoy.extensions.load_balancing_policies."
	policy := func(settings string) string {
		return "{policies: [{typed_extension_config: {name: p, typed_config: {'@type': " + policies + settings + "}}}]}"
	}
	ringInLocality := policy("wrr_locality.v3.WrrLocality, endpoint_picking_policy: " + policy("ring_hash.v3.RingHash, hash_function: XX_HASH"))

	cases := map[string]func(*chain){}
	for rule, change := range map[string]struct{ typeURL, resource string }{
		"no-usable-endpoint":    {eds, replace(rigAssignment, "{lb_endpoints:", "{locality: {zone: a}, lb_endpoints:")},
		"circuit-breaker-zero":  {cds, rigCluster + "circuit_breakers: {thresholds: [{max_requests: 0}]}\n"},
		"grpc-wrr-ring-hash":    {cds, rigCluster + "load_balancing_policy: " + ringInLocality + "\n"},
		"ring-hash-size-bounds": {cds, rigCluster + "lb_policy: RING_HASH\nring_hash_lb_config: {minimum_ring_size: 2048, maximum_ring_size: 1024}\n"},
		"grpc-no-usable-route":  {rds, replace(rigRoutes, "prefix: /", "prefix: /, query_parameters: [{name: a, present_match: true}]")},
	} {
		cases[rule] = func(c *chain) {
			c.set(change.typeURL, change.resource).runGRPC(false)
			c.wantRule(rule)
		}
	}
	runChains(t, newGRPCChain, cases)
}

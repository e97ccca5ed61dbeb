//go:build e2e

package e2e

import (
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

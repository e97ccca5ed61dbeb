package simulate

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

// unreachableHosts makes the first hosts of a memberYAML unreachable.
func unreachableHosts(t *testing.T, cluster byte, n int) (changes []Change) {
	t.Helper()
	for i := range n {
		change, err := ParseUnreachable(fmt.Sprintf("address=10.0.%d.%d", cluster, i))
		if err != nil {
			t.Fatal(err)
		}
		changes = append(changes, change)
	}
	return changes
}

func TestDetection(t *testing.T) {
	const all = "outlier_detection: {max_ejection_percent: 100, "
	for _, c := range []struct {
		fields string
		dead   int
		want   string // success, detected, seconds, requests
	}{
		{"", 4, "0.6 0 0 0"},
		{"health_checks: [{interval: 2s, unhealthy_interval: 1s, unhealthy_threshold: 3}]", 4, "1 4 4 0"},
		{"health_checks: [{interval: 2s}]", 6, "0.4 6 2 0"}, // panic
		{"outlier_detection: {max_ejection_percent: 20}", 5, "0.625 2 0 50"},
		{"outlier_detection: {max_ejection_percent: 9}", 1, "0.9 0 0 0"},
		{"outlier_detection: {max_ejection_percent: 0, always_eject_one_host: true}", 1, "1 1 0 50"},
		{all + "consecutive_5xx: 2, enforcing_consecutive_5xx: 50}", 4, "1 4 0 40"},
		{all + "consecutive_5xx: 0, enforcing_consecutive_gateway_failure: 100}", 4, "1 4 0 50"},
		{all + "enforcing_consecutive_5xx: 0}", 2, "1 2 10 0"}, // success_rate
		{all + "enforcing_consecutive_5xx: 0}", 3, "0.7 0 0 0"},
		{all + "enforcing_consecutive_5xx: 0, success_rate_minimum_hosts: 11}", 2, "0.8 0 0 0"},
		{all + "enforcing_consecutive_5xx: 0, enforcing_failure_percentage: 100, interval: 3s}", 3, "1 3 3 0"},
		{all + "split_external_local_origin_errors: true, enforcing_consecutive_local_origin_failure: 0}", 4, "0.6 0 0 0"},
	} {
		r, err := FromResource(firstCluster(t, memberYAML("a", "HHHHHHHHHH", c.fields, "")), diag.Envoy, &Options{Changes: unreachableHosts(t, 'a', c.dead)})
		if err != nil {
			t.Fatal(err)
		}
		d := r.Outcome.Detection[0]
		if got := fmt.Sprintf("%.4g %d %.4g %.4g", r.Outcome.Success, d.Detected, d.Seconds, d.Requests); got != c.want || d.Unreachable != c.dead {
			t.Errorf("%s, %d dead: got %s (%+v), want %s", c.fields, c.dead, got, d, c.want)
		}
	}
}

func TestOutcomeOfRetries(t *testing.T) {
	const breakers = "circuit_breakers: {thresholds: [{max_requests: 4294967295, max_connections: 5, retry_budget: {}}]}"
	plain := memberYAML("a", "HHHH", "", "")
	const standby = "endpoints: [{priority: 1, lb_endpoints: [{endpoint: {address: {socket_address: {address: 10.1.0.1, port_value: 80}}}}]}, "
	spilling := strings.Replace(memberYAML("a", "HU", "lb_policy: MAGLEV", ""), "endpoints: [", standby, 1)
	failover := aggregateYAML("both", "a, b") + plain + memberYAML("b", "H", "", "")
	for _, c := range []struct {
		name, clusters string
		target         Target
		want, note     string // success and attempts
	}{
		{"none", plain, Target{Cluster: "a"}, "0.5 1", ""},
		{"independent", plain, Target{Cluster: "a", Retry: RetryPolicy{Retries: 2}}, "0.875 1.75", "independently"},
		{"previous hosts", plain, Target{Cluster: "a", Retry: RetryPolicy{Retries: 1, Reselections: 1}}, "0.8125 1.5", "limit of 3 concurrent retries"},
		{"drops", memberYAML("a", "HHHH", "", dropHalf), Target{Cluster: "a", Retry: RetryPolicy{Retries: 1}}, "0.375 0.75", ""},
		{"breakers", memberYAML("a", "HHHH", breakers, ""), Target{Cluster: "a", Retry: RetryPolicy{Retries: 1}}, "0.75 1.5", "retry_budget can change the outcome"},
		{"budget", memberYAML("a", "HHHH", breakers, ""), Target{Cluster: "a", Retry: RetryPolicy{Retries: 1}}, "0.75 1.5", "retry_budget can change"},
		{"closed breaker", memberYAML("a", "HHHH", "circuit_breakers: {thresholds: [{max_requests: 0}]}", ""), Target{Cluster: "a"}, "0 0", "overflows"},
		{"same hash", memberYAML("a", "HHHH", "lb_policy: MAGLEV", ""), Target{Cluster: "a", Retry: RetryPolicy{Retries: 2}}, "0.5 2", "varying values"},
		{"new hash", memberYAML("a", "HHHH", "lb_policy: MAGLEV", ""), Target{Cluster: "a", RandomHash: true, Retry: RetryPolicy{Retries: 2}}, "0.875 1.75", ""},
		{"new hash keeps its priority", spilling, Target{Cluster: "a", RandomHash: true, Retry: RetryPolicy{Retries: 1, Reselections: 9}}, "0.51 1.7", ""},
		{"aggregate", failover, Target{Cluster: "both", Retry: RetryPolicy{Retries: 1}}, "0.75 1.5", ""},
		{"aggregate with previous priorities", failover, Target{Cluster: "both", Retry: RetryPolicy{Retries: 1, UpdateFrequency: 1}}, "1 1.5", ""},
	} {
		c.target.Share = 1
		o := &Options{Changes: unreachableHosts(t, 'a', 2), Clusters: staticClusters{firstCluster(t, c.clusters)}}
		r, err := FromSplit(&Split{Targets: []Target{c.target}}, diag.Envoy, o)
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprintf("%.4g %.4g", r.Outcome.Success, r.Outcome.AttemptsPerRequest)
		if got != c.want || math.Abs(r.Outcome.Success+r.Outcome.Failed-1) > 1e-12 || !strings.Contains(strings.Join(r.Notes.Format(nil), "\n"), c.note) {
			t.Errorf("%s: got %s, %v failed and notes %q; want %s and %q", c.name, got, r.Outcome.Failed, r.Notes.Format(nil), c.want, c.note)
		}
	}
}

// TestOutcomeOverAllHashes compares the exact average with single hashes.
func TestOutcomeOverAllHashes(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"lb_policy: RING_HASH, ring_hash_lb_config: {minimum_ring_size: 8}", "lb_policy: MAGLEV, maglev_lb_config: {table_size: 11}"} {
		o := &Options{Changes: unreachableHosts(t, 'a', 3), Clusters: staticClusters{firstCluster(t, memberYAML("a", "HHHH", policy, ""))}}
		success := func(hash *uint64) float64 {
			r, err := FromSplit(&Split{Targets: []Target{{Cluster: "a", Share: 1, Hash: hash, Retry: RetryPolicy{Retries: 2, Reselections: 3}}}}, diag.Envoy, o)
			if err != nil {
				t.Fatal(err)
			}
			return r.Outcome.Success
		}
		const keys = 2000
		rng, sampled := rand.New(rand.NewPCG(1, 2)), 0.0
		for range keys {
			sampled += success(new(rng.Uint64())) / keys
		}
		if exact := success(nil); math.Abs(exact-sampled) > 0.04 || exact < 0.3 {
			t.Errorf("%s: %v succeed, but %v of single hashes do", policy, exact, sampled)
		}
	}
}

package simulate

import (
	"math"
	"testing"
	"time"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestRefusedRetries(t *testing.T) {
	t.Parallel()
	member := func(limits, more string) string {
		return memberYAML("a", "HHHH", more+"circuit_breakers: {thresholds: [{"+limits+"}]}", "")
	}
	one := member("max_retries: 1", "")
	// Half of the first attempts fail and wait for a second, so 2 requests/s keep one place busy half of the time.
	for name, c := range map[string]struct {
		clusters, routed string
		options          Options
		share, refused   float64
	}{
		"one place":    {one, "a", Options{RPS: 2}, 1, 0.5},
		"default":      {member("", ""), "a", Options{RPS: 2}, 1, 1.0 / 16},
		"half a route": {one, "a", Options{RPS: 4}, 0.5, 0.5},
		"no rate":      {one, "a", Options{}, 1, 0},
		"many clients": {one, "a", Options{RPS: 2, ManyClients: true}, 1, 0},
		"no place":     {member("max_retries: 0", ""), "a", Options{}, 1, 1},
		"turned off":   {member("max_retries: 4294967295", ""), "a", Options{RPS: 2000}, 1, 0},
		"budget":       {member("max_retries: 9, retry_budget: {min_retry_concurrency: 1}", ""), "a", Options{RPS: 2}, 1, 0.5},
		"runtime":      {member("", ""), "a", Options{RPS: 2, Runtime: map[string]string{"circuit_breakers.a.default.max_retries": "1"}}, 1, 0.5},
		"maglev":       {member("max_retries: 1", "lb_policy: MAGLEV, "), "a", Options{RPS: 2}, 1, 0.5},
		"aggregate":    {aggregateYAML("both", "a") + one, "both", Options{RPS: 2}, 1, 1.0 / 16},
	} {
		o := c.options
		o.Changes = unreachableHosts(t, 'a', 2)
		o.Clusters = staticClusters{firstCluster(t, c.clusters)}
		target := Target{Cluster: c.routed, Share: c.share, Retry: RetryPolicy{Retries: 1, BaseInterval: 2001 * time.Millisecond}}
		r, err := FromSplit(&Split{Targets: []Target{target}, LocalReply: 1 - c.share}, diag.Envoy, &o)
		if err != nil {
			t.Fatal(err)
		}
		if want := c.share * (1 + 0.5*(1-c.refused)); math.Abs(r.Outcome.AttemptsPerRequest-want) > 1e-3 {
			t.Errorf("%s: got %v attempts, want %v; notes: %q", name, r.Outcome.AttemptsPerRequest, want, r.Notes.Format(nil))
		}
	}
}

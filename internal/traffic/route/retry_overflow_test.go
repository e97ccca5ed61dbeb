package route_test

import (
	"math"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/traffic/retry"
)

func TestLimitedRetries(t *testing.T) {
	t.Parallel()
	// Half of all attempts fail. Host 0 is the live one.
	attempts := func(p *retry.Policy) []float64 {
		each := 1 - math.Pow(0.5, float64(p.Retries+1))
		return []float64{each, each}
	}
	const base = 2001 * time.Millisecond // the first wait has a mean of one second
	for name, c := range map[string]struct {
		policy        retry.Policy
		limit         uint32
		rate, refused float64
	}{
		"none allowed":     {retry.Policy{Retries: 1}, 0, 0, 1},
		"idle":             {retry.Policy{Retries: 1}, 3, 0, 0},
		"load 1 on 1":      {retry.Policy{Retries: 1, BaseInterval: base}, 1, 2, 0.5},
		"load 2 on 2":      {retry.Policy{Retries: 1, BaseInterval: base}, 2, 4, 0.4},
		"growing back-off": {retry.Policy{Retries: 2, BaseInterval: base}, 1, 1, 0.5},
		"capped back-off":  {retry.Policy{Retries: 2, BaseInterval: base, MaxInterval: base}, 1, 4, 0.75},
		"large limit":      {retry.Policy{Retries: 1, BaseInterval: base}, 20_000, 80_000, 0.5},
	} {
		limited, _, refused := c.policy.Limited(c.limit, c.rate, attempts)
		want := 0.5 + (1-c.refused)*(attempts(&c.policy)[0]-0.5)
		if math.Abs(refused-c.refused) > 1e-3 || math.Abs(limited[0]-want) > 1e-3 {
			t.Errorf("%s: got %v refused and %v served, want %v and %v", name, refused, limited[0], c.refused, want)
		}
	}
}

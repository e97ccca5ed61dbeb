package route_test

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/edsctl/edsctl/internal/traffic/retry"
)

func TestReadRetryPolicy(t *testing.T) {
	const (
		hosts      = `"retry_host_predicate": [{"name": "h", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate"}}]`
		priorities = `"retry_priority": {"name": "p", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.retry.priority.previous_priorities.v3.PreviousPrioritiesConfig", "update_frequency": 2}}`
	)
	for _, c := range []struct {
		config  string
		request retry.Request
		want    retry.Policy
	}{
		{`"retry_on": "5xx"`, retry.Request{}, retry.Policy{Retries: 1}},
		{`"retry_on": "cancelled, reset", "num_retries": 0`, retry.Request{}, retry.Policy{}},
		{`"retry_on": "reset", ` + hosts + "," + priorities, retry.Request{}, retry.Policy{Retries: 1, Reselections: 1, UpdateFrequency: 2}},
		{`"retry_on": "reset", "host_selection_retry_max_attempts": 5, ` + hosts, retry.Request{}, retry.Policy{Retries: 1, Reselections: 5}},
		{`"retry_on": "reset", "host_selection_retry_max_attempts": 5`, retry.Request{}, retry.Policy{Retries: 1}},
		{`"retry_on": "unavailable"`, retry.Request{}, retry.Policy{Inactive: `retry_on "unavailable" does not include connect-failure, reset, gateway-error or 5xx`}},
		{`"num_retries": 2`, retry.Request{RetryOn: "connect-failure", MaxRetries: new(uint32(3))}, retry.Policy{Retries: 3}},
		{`"retry_on": "reset", "retry_host_predicate": [{"name": "other"}]`, retry.Request{}, retry.Policy{Retries: 1, Unmodelled: []string{"retry_host_predicate other"}}},
		{`"retry_on": "reset", "num_retries": 4294967295`, retry.Request{Timeout: new(time.Duration(0))}, retry.Policy{Retries: 100, Unmodelled: []string{"retries after the first 100"}}},
		{`"retry_on": "reset", "num_retries": 3`, retry.Request{Timeout: new(100 * time.Millisecond)}, retry.Policy{Retries: 3, Unmodelled: []string{"the route's timeout of 100ms, which can expire during the back-off"}}},
	} {
		config := &routev3.RetryPolicy{}
		if err := protojson.Unmarshal([]byte("{"+c.config+"}"), config); err != nil {
			t.Fatal(err)
		}
		if got := retry.Read(config, c.request); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", c.config, got, c.want)
		}
	}
}

func onePool(hosts []retry.Host, shares []float64) *retry.Balancer {
	return &retry.Balancer{Hosts: hosts, Pools: func(*retry.Loads) []retry.Pool { return []retry.Pool{{Weight: 1, Shares: shares}} }}
}

func near(a, b []float64) bool {
	return slices.EqualFunc(a, b, func(x, y float64) bool { return math.Abs(x-y) < 1e-12 })
}

// enumerate follows every sequence of selections.
func enumerate(p *retry.Policy, hosts []retry.Host, shares []float64, tried []int, selection int, share float64, attempts []float64) {
	for host, part := range shares {
		if slices.Contains(tried, host) && selection < p.Reselections {
			enumerate(p, hosts, shares, tried, selection+1, share*part, attempts)
			continue
		}
		attempts[host] += share * part
		if hosts[host].Dead && len(tried) < p.Retries {
			enumerate(p, hosts, shares, append(slices.Clone(tried), host), 0, share*part, attempts)
		}
	}
}

func TestIndependentMatchesEnumeration(t *testing.T) {
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 0))
		hosts, shares := make([]retry.Host, 4), make([]float64, 4)
		for i := range hosts {
			hosts[i].Dead, shares[i] = rng.IntN(3) > 0, float64(rng.IntN(3))/8 // the rest finds no host
		}
		p, want := &retry.Policy{Retries: rng.IntN(4), Reselections: rng.IntN(3)}, make([]float64, 4)
		enumerate(p, hosts, shares, nil, 0, 1, want)
		if got, exact := p.Independent(onePool(hosts, shares)); !exact || !near(got, want) {
			t.Errorf("seed %d: got %v (exact: %v), want %v", seed, got, exact, want)
		}
	}
}

func TestPreviousPriorities(t *testing.T) {
	// Each priority has one dead host.
	b := &retry.Balancer{
		Hosts:        []retry.Host{{Dead: true, Priority: 0}, {Dead: true, Priority: 1}, {Dead: true, Priority: 2}},
		Availability: retry.Loads{Healthy: []uint32{100, 100, 100}, Degraded: make([]uint32, 3)},
		Pools: func(l *retry.Loads) []retry.Pool {
			if l == nil {
				return []retry.Pool{{Weight: 1, Shares: []float64{1, 0, 0}}}
			}
			return []retry.Pool{{Weight: 1, Shares: []float64{float64(l.Healthy[0]) / 100, float64(l.Healthy[1]) / 100, float64(l.Healthy[2]) / 100}}}
		},
	}
	for frequency, want := range [][]float64{{8, 0, 0}, {3, 3, 2}, {4, 2, 2}, {3, 3, 2}, {4, 4, 0}} {
		if got, _ := (&retry.Policy{Retries: 7, UpdateFrequency: frequency}).Independent(b); !near(got, want) {
			t.Errorf("update_frequency %d: got %v, want %v", frequency, got, want)
		}
	}

	var got *retry.Loads // of the retry, which leaves out priority 0
	pools := b.Pools
	b.Availability = retry.Loads{Healthy: []uint32{100, 20, 20}, Degraded: []uint32{0, 0, 20}}
	b.Pools = func(l *retry.Loads) []retry.Pool {
		if got == nil {
			got = l
		}
		return pools(l)
	}
	(&retry.Policy{Retries: 1, UpdateFrequency: 1}).Independent(b)
	if want := (&retry.Loads{Healthy: []uint32{0, 34, 33}, Degraded: []uint32{0, 0, 33}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got loads %v, want %v", got, want)
	}
}

func TestManyDifferentHostsGiveAnEstimate(t *testing.T) {
	const n = 400
	hosts, shares := make([]retry.Host, n), make([]float64, n)
	for i := range hosts {
		hosts[i].Dead, shares[i] = i > 0, float64(i)/(n*(n-1))
	}
	shares[0] = 0.5
	attempts, exact := (&retry.Policy{Retries: 4, Reselections: 3}).Independent(onePool(hosts, shares))
	if exact || math.Abs(attempts[0]-(1-1.0/32)) > 0.001 {
		t.Errorf("got a success of %v (exact: %v), want about 31/32", attempts[0], exact)
	}
}

func TestFollowHash(t *testing.T) {
	hosts, ring := []retry.Host{{Dead: true}, {Dead: true}, {}}, []int{0, 0, 1, 2}
	for reselections, want := range [][]float64{{3, 0, 0}, {3, 0, 0}, {0, 3, 0}, {0, 1, 1}} {
		got := make([]float64, 3)
		if (&retry.Policy{Retries: 3, Reselections: reselections}).FollowHash(hosts, func(n uint32) int { return ring[n] }, 1, got); !near(got, want) {
			t.Errorf("%d reselections: got %v, want %v", reselections, got, want)
		}
	}
}

package retry

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/encoding/protojson"
)

func TestRead(t *testing.T) {
	const (
		hosts      = `"retry_host_predicate": [{"name": "h", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate"}}]`
		priorities = `"retry_priority": {"name": "p", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.retry.priority.previous_priorities.v3.PreviousPrioritiesConfig", "update_frequency": 2}}`
	)
	for _, c := range []struct {
		config  string
		request Request
		want    Policy
	}{
		{`"retry_on": "5xx"`, Request{}, Policy{Retries: 1}},
		{`"retry_on": "cancelled, reset", "num_retries": 0`, Request{}, Policy{}},
		{`"retry_on": "reset", ` + hosts + "," + priorities, Request{}, Policy{Retries: 1, Reselections: 1, UpdateFrequency: 2}},
		{`"retry_on": "reset", "host_selection_retry_max_attempts": 5, ` + hosts, Request{}, Policy{Retries: 1, Reselections: 5}},
		{`"retry_on": "reset", "host_selection_retry_max_attempts": 5`, Request{}, Policy{Retries: 1}},
		{`"retry_on": "unavailable"`, Request{}, Policy{Inactive: `retry_on "unavailable" does not include connect-failure, reset, gateway-error or 5xx`}},
		{`"num_retries": 2`, Request{RetryOn: "connect-failure", MaxRetries: new(uint32(3))}, Policy{Retries: 3}},
		{`"retry_on": "reset", "retry_host_predicate": [{"name": "other"}]`, Request{}, Policy{Retries: 1, Unmodelled: []string{"retry_host_predicate other"}}},
		{`"retry_on": "reset", "num_retries": 4294967295`, Request{Timeout: new(time.Duration(0))}, Policy{Retries: 100, Unmodelled: []string{"retries after the first 100"}}},
		{`"retry_on": "reset", "num_retries": 3`, Request{Timeout: new(100 * time.Millisecond)}, Policy{Retries: 3, Unmodelled: []string{"the route's timeout of 100ms, which can expire during the back-off"}}},
	} {
		config := &routev3.RetryPolicy{}
		if err := protojson.Unmarshal([]byte("{"+c.config+"}"), config); err != nil {
			t.Fatal(err)
		}
		if got := Read(config, c.request); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", c.config, got, c.want)
		}
	}
}

func onePool(hosts []Host, shares []float64) *Balancer {
	return &Balancer{Hosts: hosts, Pools: func(*Loads) []Pool { return []Pool{{1, shares}} }}
}

func near(a, b []float64) bool {
	return slices.EqualFunc(a, b, func(x, y float64) bool { return math.Abs(x-y) < 1e-12 })
}

// enumerate follows every sequence of selections.
func enumerate(p *Policy, hosts []Host, shares []float64, tried []int, selection int, share float64, attempts []float64) {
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
		hosts, shares := make([]Host, 4), make([]float64, 4)
		for i := range hosts {
			hosts[i].Dead, shares[i] = rng.IntN(3) > 0, float64(rng.IntN(3))/8 // the rest finds no host
		}
		p, want := &Policy{Retries: rng.IntN(4), Reselections: rng.IntN(3)}, make([]float64, 4)
		enumerate(p, hosts, shares, nil, 0, 1, want)
		if got, exact := p.Independent(onePool(hosts, shares)); !exact || !near(got, want) {
			t.Errorf("seed %d: got %v (exact: %v), want %v", seed, got, exact, want)
		}
	}
}

func TestPreviousPriorities(t *testing.T) {
	// Each priority has one dead host.
	b := &Balancer{
		Hosts: []Host{{true, 0}, {true, 1}, {true, 2}}, Availability: Loads{[]uint32{100, 100, 100}, make([]uint32, 3)},
		Pools: func(l *Loads) []Pool {
			if l == nil {
				return []Pool{{1, []float64{1, 0, 0}}}
			}
			return []Pool{{1, []float64{float64(l.Healthy[0]) / 100, float64(l.Healthy[1]) / 100, float64(l.Healthy[2]) / 100}}}
		},
	}
	for frequency, want := range [][]float64{{8, 0, 0}, {3, 3, 2}, {4, 2, 2}, {3, 3, 2}, {4, 4, 0}} {
		if got, _ := (&Policy{Retries: 7, UpdateFrequency: frequency}).Independent(b); !near(got, want) {
			t.Errorf("update_frequency %d: got %v, want %v", frequency, got, want)
		}
	}
	availability := Loads{[]uint32{100, 20, 20}, []uint32{0, 0, 20}}
	if got, want := availability.without("\x01"), (&Loads{[]uint32{0, 34, 33}, []uint32{0, 0, 33}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got loads %v, want %v", got, want)
	}
}

func TestManyDifferentHostsGiveAnEstimate(t *testing.T) {
	const n = 400
	hosts, shares := make([]Host, n), make([]float64, n)
	for i := range hosts {
		hosts[i].Dead, shares[i] = i > 0, float64(i)/(n*(n-1))
	}
	shares[0] = 0.5
	attempts, exact := (&Policy{Retries: 4, Reselections: 3}).Independent(onePool(hosts, shares))
	if exact || math.Abs(attempts[0]-(1-1.0/32)) > 0.001 {
		t.Errorf("got a success of %v (exact: %v), want about 31/32", attempts[0], exact)
	}
}

func TestFollowHash(t *testing.T) {
	hosts, ring := []Host{{Dead: true}, {Dead: true}, {}}, []int{0, 0, 1, 2}
	for reselections, want := range [][]float64{{3, 0, 0}, {3, 0, 0}, {0, 3, 0}, {0, 1, 1}} {
		got := make([]float64, 3)
		if (&Policy{Retries: 3, Reselections: reselections}).FollowHash(hosts, func(n uint32) int { return ring[n] }, 1, got); !near(got, want) {
			t.Errorf("%d reselections: got %v, want %v", reselections, got, want)
		}
	}
}

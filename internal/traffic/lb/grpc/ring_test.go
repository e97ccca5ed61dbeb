package grpc

import (
	"math"
	"math/bits"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/lb"
)

// Which of the endpoints with one key gets the traffic differs from run to run, so the shares are the mean.
func TestEqualHashKeys(t *testing.T) {
	t.Parallel()
	simulate := func(keys string, unreachable ...int) *Result {
		a := reachable(len(keys))
		for i, key := range strings.Split(keys, "") {
			e := &a.Localities[0].Endpoints[i]
			e.HashKey, e.Addresses[0].Reachable = key, !slices.Contains(unreachable, i)
		}
		return Simulate(a, Policy{Kind: RingHash})
	}
	near := func(a, b float64) bool { return math.Abs(a-b) < 1e-12 }
	for _, tt := range []struct {
		keys        string
		unreachable []int
		want        []float64
	}{
		{"aa", nil, []float64{0.5, 0.5}},
		{"aaaa", nil, []float64{0.25, 0.25, 0.25, 0.25}},
		{"aaa", []int{1}, []float64{0.5, 0, 0.5}},
		{"abb", []int{0}, []float64{0, 0.5, 0.5}},
	} {
		if got := simulate(tt.keys, tt.unreachable...).Endpoints[0]; !slices.EqualFunc(got, tt.want, near) {
			t.Errorf("keys %s without %v: got the shares %v, want %v", tt.keys, tt.unreachable, got, tt.want)
		}
	}
	if got, want := simulate("bacabab").Ring.Ties, []string{"a", "b"}; !slices.Equal(got, want) {
		t.Errorf("got the ties %q, want %q", got, want)
	}
}

func TestInvalidRingSizesFailEveryRequestWithoutDrops(t *testing.T) {
	t.Parallel()
	a := reachable(1)
	a.Drops = []Drop{{Numerator: 25, Denominator: 100}}
	p := Policy{Kind: RingHash, MinRingSize: new(uint64(100)), MaxRingSize: new(uint64(10))}
	if r := Simulate(a, p); r.Unavailable != 1 || r.Dropped != 0 || r.Active != -1 || r.Error != "failed to push new configuration: min 100 is greater than max 10" {
		t.Errorf("got %+v", r)
	}
	p.Kind = RoundRobin
	if r := Simulate(a, p); r.Unavailable != 0 || r.Dropped != 0.25 {
		t.Errorf("round robin depends on the ring sizes: %+v", r)
	}
}

func TestSmallestWeightIsOne(t *testing.T) {
	t.Parallel()
	a := &Assignment{Localities: []Locality{
		{Weight: 1, Endpoints: []Endpoint{{Weight: 1}, {Weight: 65535}}},
		{Weight: 65535, Endpoints: []Endpoint{{}}},
		{Priority: 1, Weight: 65536, Endpoints: []Endpoint{{Weight: 65536}, {Weight: 3}}},
	}}
	// 2^-16 of 2^-16 is below the resolution of 2^-31.
	if got, want := Simulate(a, Policy{Kind: RingHash}).Weights[0], []uint32{1, 32767}; !slices.Equal(got, want) {
		t.Errorf("got the weights %v, want %v", got, want)
	}
	// The product 2^32 wraps around to 0.
	if got, want := Simulate(a, Policy{Kind: RingHash, RawWeights: true}).Weights[2], []uint32{1, 3 * 65536}; !slices.Equal(got, want) {
		t.Errorf("got the raw weights %v, want %v", got, want)
	}
}

func TestRequestHash(t *testing.T) {
	t.Parallel()
	headers := map[string][]string{"user": {"id-7"}, "list": {"a", "b"}, "key-bin": {"x"}}
	for _, tt := range []struct {
		name     string
		policies []HashPolicy
		want     uint64 // 0 for none
	}{
		{"one value", []HashPolicy{{Header: "user"}}, lb.Sum64("id-7")},
		{"several values", []HashPolicy{{Header: "list"}}, lb.Sum64("a,b")},
		{"rewritten", []HashPolicy{{Header: "user", Regex: `id-(\d)`, Substitution: "$1"}}, lb.Sum64("7")},
		{"chained", []HashPolicy{{Header: "user"}, {Header: "list"}}, bits.RotateLeft64(lb.Sum64("id-7"), 1) ^ lb.Sum64("a,b")},
		{"terminal", []HashPolicy{{Header: "user", Terminal: true}, {Header: "list"}}, lb.Sum64("id-7")},
		{"terminal without its header", []HashPolicy{{Header: "absent", Terminal: true}, {Header: "user"}}, lb.Sum64("id-7")},
		{"binary header", []HashPolicy{{Header: "key-bin"}}, 0},
	} {
		if got, ok, err := RequestHash(tt.policies, headers); got != tt.want || ok != (tt.want != 0) || err != nil {
			t.Errorf("%s: got %d, %t, %v; want %d", tt.name, got, ok, err, tt.want)
		}
	}
	if _, _, err := RequestHash([]HashPolicy{{Header: "user", Regex: "("}}, headers); err == nil {
		t.Error("an invalid regular expression was accepted")
	}
}

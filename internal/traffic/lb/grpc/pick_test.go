package grpc

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// highestDraws is a random source whose every draw is the highest possible one.
type highestDraws struct{ count int }

func (s *highestDraws) Uint64() uint64 {
	s.count++
	return math.MaxUint64
}

// reachable returns one locality with n reachable endpoints.
func reachable(n int) *Assignment {
	l := Locality{Weight: 1}
	for i := range n {
		l.Endpoints = append(l.Endpoints, Endpoint{Usable: true, Addresses: []Address{{fmt.Sprintf("192.0.2.%d:80", i+1), true}}})
	}
	return &Assignment{Localities: []Locality{l}}
}

func TestRoundRobinContinuesFromARandomStart(t *testing.T) {
	t.Parallel()
	picker := Simulate(reachable(4), Policy{Kind: RoundRobin}).NewPicker(rand.New(&highestDraws{}))
	var got []int
	for range 5 {
		got = append(got, picker.Pick(nil).Endpoint.Endpoint)
	}
	if want := []int{0, 1, 2, 3, 0}; !slices.Equal(got, want) {
		t.Errorf("after starting at the last endpoint, picked %v, want %v", got, want)
	}
}

func TestLeastRequestSampleCount(t *testing.T) {
	t.Parallel()
	for choiceCount, want := range map[uint32]int{0: 2, 3: 3, 10: 10, 11: 10} {
		source := &highestDraws{}
		picker := Simulate(reachable(4), Policy{Kind: LeastRequest, ChoiceCount: choiceCount}).NewPicker(rand.New(source))
		source.count = 0
		if picker.Pick(nil); source.count != want {
			t.Errorf("choice_count %d: took %d samples, want %d", choiceCount, source.count, want)
		}
	}
}

func TestOnlyAFullDropTakesEveryRequest(t *testing.T) {
	t.Parallel()
	for numerator, want := range map[uint32]Outcome{0: Served, million - 1: Served, million: Dropped} {
		a := reachable(1)
		a.Drops = []Drop{{Numerator: numerator, Denominator: million}}
		if got := Simulate(a, Policy{Kind: RoundRobin}).NewPicker(rand.New(&highestDraws{})).Pick(nil).Outcome; got != want {
			t.Errorf("%d in a million: got outcome %d, want %d", numerator, got, want)
		}
	}
}

func TestPickFirstAlternatesBetweenFamilies(t *testing.T) {
	t.Parallel()
	a := reachable(4)
	endpoints := a.Localities[0].Endpoints
	endpoints[0].Addresses[0].Reachable = false
	endpoints[2].Addresses[0] = Address{"[2001:db8::1]:80", false}
	endpoints[3].Addresses[0] = Address{"[2001:db8::2]:80", true}
	// The order of the attempts is 0, 2, 1, 3.
	if got, want := Simulate(a, Policy{Kind: PickFirst}).Endpoints[0], []float64{0, 1, 0, 0}; !slices.Equal(got, want) {
		t.Errorf("got the shares %v, want %v", got, want)
	}
}

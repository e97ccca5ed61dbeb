package grpc

import (
	"reflect"
	"testing"
)

func TestReasons(t *testing.T) {
	t.Parallel()
	up := Endpoint{Usable: true, Addresses: []Address{{"192.0.2.1:80", true}}}
	second := Endpoint{Usable: true, Addresses: []Address{{"192.0.2.2:80", true}}}
	down := Endpoint{Usable: true, Addresses: []Address{{"192.0.2.3:80", false}}}
	a := &Assignment{Localities: []Locality{
		{Weight: 1, Endpoints: []Endpoint{up, second, down, {}}},
		{Endpoints: []Endpoint{up}},
		{Weight: 1, Priority: 1, Endpoints: []Endpoint{up, down}},
	}}
	want := [][]Reason{{Serves, NotFirst, Unreachable, Health}, {LocalityWeight}, {InactivePriority, Unreachable}}
	if got := Simulate(a, Policy{Kind: PickFirst}).Reasons; !reflect.DeepEqual(got, want) {
		t.Errorf("got the reasons %v, want %v", got, want)
	}
}

func TestPeerIsTheFirstAddressThatAnswers(t *testing.T) {
	t.Parallel()
	for want, addresses := range map[string][]Address{
		"a:80": {{"a:80", true}, {"b:80", true}},
		"b:80": {{"a:80", false}, {"b:80", true}},
		"":     {{"a:80", false}},
	} {
		if got := (&Endpoint{Addresses: addresses}).Peer(); got != want {
			t.Errorf("%v: got %q, want %q", addresses, got, want)
		}
	}
}

package scenario

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func randomAssignment(rng *rand.Rand) *endpointv3.ClusterLoadAssignment {
	cla := &endpointv3.ClusterLoadAssignment{ClusterName: "web"}
	unwell := rng.Float64()
	for zone := range 1 + rng.IntN(4) {
		group := &endpointv3.LocalityLbEndpoints{
			Locality: &corev3.Locality{Zone: fmt.Sprint(zone)}, Priority: uint32(zone / 2 * rng.IntN(2)), LoadBalancingWeight: wrapperspb.UInt32(1 + rng.Uint32N(2)),
		}
		for i := range 1 + rng.IntN(6) {
			socket := &corev3.SocketAddress{Address: fmt.Sprintf("10.0.%d.%d", zone, i), PortSpecifier: &corev3.SocketAddress_PortValue{PortValue: 80}}
			address := &corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: socket}}
			e := &endpointv3.LbEndpoint{
				HostIdentifier:      &endpointv3.LbEndpoint_Endpoint{Endpoint: &endpointv3.Endpoint{Address: address}},
				LoadBalancingWeight: wrapperspb.UInt32(1 + rng.Uint32N(2)),
			}
			if rng.Float64() < unwell {
				e.HealthStatus = corev3.HealthStatus(rng.IntN(len(corev3.HealthStatus_name)))
			}
			group.LbEndpoints = append(group.LbEndpoints, e)
		}
		cla.Endpoints = append(cla.Endpoints, group)
	}
	return cla
}

// TestEndpointFailuresMatchWhatIfs checks each endpoint of each group against a separate run with --fail.
func TestEndpointFailuresMatchWhatIfs(t *testing.T) {
	t.Parallel()
	grouped := 0
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 0))
		o := &simulate.Options{Policy: []string{"round_robin", "least_request", "random"}[seed%3], LocalityWeighted: new(rng.IntN(3) == 0)}
		if rng.IntN(2) == 0 {
			o.NodeLocality, o.LocalCluster = &corev3.Locality{Zone: "0"}, randomAssignment(rng)
		}
		client := diag.Envoy
		if seed%5 == 0 {
			client, o.Policy = diag.GRPC, []string{"round_robin", "pick_first"}[seed%2]
		}
		s := FromResource(eds.FromProto(randomAssignment(rng), nil), client, o)
		out, err := (&Plan{Failures: Endpoint}).Run(t.Context(), []Subject{s})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		covered := 0
		for _, f := range out.Results[0].Failures {
			grouped += len(f.Equivalent)
			if f.Hottest == nil {
				f.Hottest = &simulate.HostLoad{}
			}
			for _, address := range append(f.Equivalent, f.Name) {
				covered++
				lost, toDead, hottest := failAddress(t, s, address)
				if math.Abs(f.Lost-lost)+math.Abs(f.ToDead-toDead)+math.Abs(f.Hottest.Share-hottest) > 1e-8 {
					t.Errorf("seed %d, %s: got %v, %v, %v; want %v, %v, %v", seed, address, f.Lost, f.ToDead, f.Hottest.Share, lost, toDead, hottest)
				}
			}
		}
		if want := len(out.Results[0].Endpoints); covered != want {
			t.Errorf("seed %d: the failures cover %d of %d endpoints", seed, covered, want)
		}
	}
	if grouped < 300 {
		t.Errorf("only %d endpoints were grouped", grouped)
	}
}

func failAddress(t *testing.T, s Subject, address string) (lost, toDead, hottest float64) {
	t.Helper()
	change, err := simulate.ParseFail("address=" + address)
	if err != nil {
		t.Fatal(err)
	}
	o := *s.Options
	o.Changes = []simulate.Change{change}
	r, err := s.Simulate(&o)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range r.Endpoints {
		if e.Address == address || IsDead(&e) {
			toDead += e.Share
		} else {
			hottest = max(hottest, e.Share)
		}
	}
	return r.Unavailable, toDead, hottest
}

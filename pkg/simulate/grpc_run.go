package simulate

import (
	"math/rand/v2"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/internal/traffic/lb/grpc"
)

// grpc runs gRPC's model.
func (s *run) grpc() {
	a, g := s.grpcModel()
	if s.kind == kindLogicalDNS {
		s.result.note("logical-dns", "gRPC reads only the address of a LOGICAL_DNS cluster and ignores its locality, weight, health status and drops")
	}
	if s.o.setsAge() {
		s.result.note("no-effect", "--age has no effect for gRPC: slow start is modelled for Envoy only")
	}
	s.noteLoadReports(new(policy.ForGRPC(s.o.grpc(), s.cluster())))
	s.result.fillGRPC(s.assignment(), a, g)
	s.result.ZoneAware.Reason = "gRPC has no zone-aware routing"
	if g.Ring != nil {
		if client := s.o.grpc(); client.Has(grpclib.HasOwnRing) {
			s.result.note("library-ring", "%s lays out a ring of its own, so its shares may differ by a few points, and a key may go to another endpoint", client.Library)
		}
		s.result.Method = string(envoy.HashSpace)
		s.result.hashNames = grpcHashNames(a)
		first := firstIndices(a)
		s.result.pick = func(hash uint64) int {
			if ref, ok := g.Ring.Pick(hash); ok {
				return first[ref.Locality] + ref.Endpoint
			}
			return -1
		}
	}
	s.addKeys()
	if s.o.Requests > 0 {
		s.sampleGRPC(a, g)
	}
	if s.o.Explain {
		s.result.Steps = grpcSteps(a, g)
	}
}

func (s *run) grpcModel() (*grpc.Assignment, *grpc.Result) {
	a := grpcAssignment(s.result.cla, s.o.grpc(), s.reachable)
	if s.kind == kindLogicalDNS {
		a = logicalDNSAssignment(a)
	}
	return a, grpc.Simulate(a, s.grpcPolicy())
}

// reachable tells whether connections to an address succeed, after the Unreachable changes. A selector by address makes
// only the addresses that it names unreachable, any other all of the endpoint's.
func (o *outages) reachable(group *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint, a *corev3.Address) bool {
	for _, c := range o.unreachable {
		if c.Selector.MatchAddress(group, e, a) {
			return false
		}
	}
	return true
}

// firstIndices are the places in the result of the first endpoint of each locality.
func firstIndices(a *grpc.Assignment) []int {
	first := make([]int, len(a.Localities))
	for i := 1; i < len(first); i++ {
		first[i] = first[i-1] + len(a.Localities[i-1].Endpoints)
	}
	return first
}

// sampleGRPC makes seeded requests with gRPC's pickers.
func (s *run) sampleGRPC(a *grpc.Assignment, g *grpc.Result) {
	rng := rand.New(rand.NewPCG(s.o.Seed, 0))
	picker := g.NewPicker(rng)
	first := firstIndices(a)
	counts := make([]int64, len(s.result.Endpoints))
	out := &Run{Requests: s.o.Requests, Seed: s.o.Seed}
	s.o.inBatches(func(requests int64) {
		for range requests {
			switch p := picker.Pick(nil); p.Outcome {
			case grpc.Served:
				counts[first[p.Endpoint.Locality]+p.Endpoint.Endpoint]++
			case grpc.Dropped:
				out.Dropped++
			default:
				out.Unavailable++
			}
		}
	})
	s.result.Sample = out
	s.result.addSamples(counts)
}

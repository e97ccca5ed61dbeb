package simulate

import (
	"math"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/pkg/internal/base/shallow"
)

// probeWeights notes ignored weights for a program that supplies no findings. The rules import this package and cannot be
// called from it, so it tries whether equal weights give the same shares.
func (s *run) probeWeights() {
	localityWeight := func(e *Endpoint) uint32 {
		group, _ := s.result.Definition(e)
		return group.GetLoadBalancingWeight().GetValue()
	}
	if s.clusterDecidesLocalityMode() && s.differInPriority(localityWeight) && s.keepsShares(equalizeLocality) {
		s.result.note("weights-ignored", "the locality weights have no effect on these shares")
	}

	endpointWeight := func(e *Endpoint) uint32 {
		_, definition := s.result.Definition(e)
		return max(definition.GetLoadBalancingWeight().GetValue(), 1)
	}
	if s.differInPriority(endpointWeight) && !s.sharesFollow(endpointWeight) && s.keepsShares(equalizeEndpoints) {
		s.result.note("weights-ignored", "the endpoint weights have no effect on these shares")
	}
}

// differInPriority reports whether two endpoints that get traffic in one priority have different weights.
func (s *run) differInPriority(weightOf func(*Endpoint) uint32) bool {
	weights := map[uint32]uint32{} // by priority
	for i := range s.result.Endpoints {
		e := &s.result.Endpoints[i]
		if e.Share == 0 {
			continue
		}
		if other, seen := weights[e.Priority]; seen && other != weightOf(e) {
			return true
		}
		weights[e.Priority] = weightOf(e)
	}
	return false
}

// sharesFollow reports whether two adjacent endpoints of a locality have shares in the ratio of their different weights. That
// shows an effect without a second simulation.
func (s *run) sharesFollow(weightOf func(*Endpoint) uint32) bool {
	const tolerance = 1e-9
	for i := 1; i < len(s.result.Endpoints); i++ {
		a := &s.result.Endpoints[i-1]
		b := &s.result.Endpoints[i]
		if a.Share == 0 || b.Share == 0 || weightOf(a) == weightOf(b) {
			continue
		}
		groupOfA, _ := s.result.Definition(a)
		groupOfB, _ := s.result.Definition(b)
		ratio := a.Share / b.Share * float64(weightOf(b)) / float64(weightOf(a))
		if groupOfA == groupOfB && math.Abs(ratio-1) < tolerance {
			return true
		}
	}
	return false
}

// keepsShares reports whether the shares stay the same after an edit of each locality.
func (s *run) keepsShares(edit func(*endpointv3.LocalityLbEndpoints)) bool {
	cla := shallow.WithEndpoints(s.assignment())
	for _, g := range cla.GetEndpoints() {
		edit(g)
	}
	o := *s.o
	isInAssignment := func(c Change) bool { return c.Kind != Unreachable && c.Kind != SetAge }
	o.Changes = slices.DeleteFunc(slices.Clone(o.Changes), isInAssignment)
	o.Drops = nil
	other, err := s.rerun(withAssignment(s.resource, cla), o)
	return err == nil && other.SameShares(s.result)
}

// equalizeLocality leaves out a locality without a weight, which may get no traffic for that reason.
func equalizeLocality(g *endpointv3.LocalityLbEndpoints) {
	if g.GetLoadBalancingWeight().GetValue() > 0 {
		g.LoadBalancingWeight = wrapperspb.UInt32(1)
	}
}

func equalizeEndpoints(g *endpointv3.LocalityLbEndpoints) {
	for _, e := range g.GetLbEndpoints() {
		e.LoadBalancingWeight = nil
	}
}

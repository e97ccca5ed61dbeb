package solver

import (
	"fmt"
	"math"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/shallow"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// problem is a request for a share under one simulator.
type problem struct {
	original   *endpointv3.ClusterLoadAssignment
	selected   map[selector.Ref]bool
	target     float64
	simulate   Simulator
	before     *simulate.Result
	byLocality bool // the simulator uses locality weights
	keepsSplit bool // traffic may move only within each locality
	byZone     bool // the same holds in priority 0, because of zone-aware routing
	// endpointWeights, if set, is the original with the endpoint weights to use. Only locality weights are then chosen.
	endpointWeights *endpointv3.ClusterLoadAssignment
}

// trial is a simulated choice of weights.
type trial struct {
	problem    *problem // under whose simulator
	assignment *endpointv3.ClusterLoadAssignment
	result     *simulate.Result
	share      float64 // of the selection
	distortion float64 // share of all requests that moved within the selection or within the rest
}

const (
	maxFactor     = 1e9
	maxDistortion = 0.002
	// A hash ring only approximates the weights, and every change of weights reshuffles a part of it.
	ringSlack   = 5
	searchSteps = 16
)

// tolerance is 0.1 percentage points, and less for targets near 0% and 100%.
func (p *problem) tolerance() float64 { return min(0.001, 0.02*p.target, 0.02*(1-p.target)) }

func (p *problem) miss(t *trial) float64 { return math.Abs(t.share - p.target) }

// usesHashTable also holds for several subsets, which have a table each and therefore no Pick.
func usesHashTable(r *simulate.Result) bool { return r.Method == string(envoy.HashSpace) }

func (p *problem) accepts(t *trial) bool {
	if usesHashTable(t.result) {
		return p.miss(t) <= ringSlack*p.tolerance()
	}
	return p.miss(t) <= p.tolerance() && t.distortion <= maxDistortion
}

func (p *problem) solve() (*trial, error) {
	if !p.before.Accepted() {
		return nil, &UnreachableError{Reason: p.before.Client + " does not accept the assignment", Rejected: p.before}
	}

	current := &trial{problem: p, assignment: p.original, result: p.before, share: p.share(p.before)}
	if p.endpointWeights != nil {
		var err error
		if current, err = p.evaluate(p.endpointWeights); err != nil {
			return nil, err
		}
	}
	if p.needsNoChange(current) {
		return current, nil
	}

	pools := p.pools(p.before)
	if err := p.checkRange(pools); err != nil {
		return nil, err
	}

	closest, err := p.search(pools.factorFor(p.aim(pools)))
	if err != nil {
		return nil, err
	}
	if closest == nil || !p.improves(closest, current) {
		closest = current
	}
	if !p.accepts(closest) {
		return nil, p.explain(closest)
	}
	return closest, nil
}

// needsNoChange reports whether a trial is as exact as its policy allows.
func (p *problem) needsNoChange(t *trial) bool {
	if !p.accepts(t) {
		return false
	}
	if usesHashTable(p.before) {
		return p.miss(t) <= p.tolerance()
	}
	return p.miss(t) < 1e-9
}

func (p *problem) improves(t, current *trial) bool {
	isCloser := p.miss(t) <= p.miss(current)-1e-12
	becomesAcceptable := p.accepts(t) && !p.accepts(current)
	return isCloser || becomesAcceptable
}

// aim returns the share for which the weights are estimated. Endpoint weights can give a selection nearly all that its
// localities get, which is close enough to keep the split.
func (p *problem) aim(all pools) float64 {
	margin := p.tolerance() / 10
	isSplitFixed := p.keepsSplit || p.byZone
	if most := all.shareWith(maxFactor); isSplitFixed && math.Abs(p.target-most) < margin {
		return p.target - margin
	}
	return p.target
}

// usesLocalityWeights changes the weight of one locality in each priority and reports whether any traffic moves.
func (p *problem) usesLocalityWeights() (bool, error) {
	probe, changed := shallow.Assignment(p.original), map[uint32]bool{}
	for _, e := range p.before.Endpoints {
		group := probe.Endpoints[e.Group]
		w := group.GetLoadBalancingWeight()
		if w == nil || e.Share == 0 || changed[e.Priority] {
			continue
		}
		changed[e.Priority] = true
		if w.Value < 1000 {
			group.LoadBalancingWeight = wrapperspb.UInt32(w.Value * 10)
		} else {
			group.LoadBalancingWeight = wrapperspb.UInt32(w.Value / 10)
		}
	}
	if len(changed) == 0 {
		return false, nil
	}

	result, err := p.simulate(probe)
	if err != nil {
		return false, err
	}
	same := func(a, b simulate.Endpoint) bool { return math.Abs(a.Share-b.Share) < 1e-12 }
	return !slices.EqualFunc(p.before.Endpoints, result.Endpoints, same), nil
}

// search bisects on the factor, starting from an estimate that is exact for most policies. It returns the closest
// trial, or nil if the weights would overflow.
func (p *problem) search(estimate float64) (closest *trial, err error) {
	low, high := estimate/100, estimate*100
	for range searchSteps {
		factor := math.Sqrt(low * high)
		cla, ok := p.reweigh(factor)
		if !ok {
			break
		}
		t, err := p.evaluate(cla)
		if err != nil {
			return nil, err
		}
		if closest == nil || p.miss(t) < p.miss(closest) {
			closest = t
		}
		switch {
		case p.miss(t) <= p.tolerance():
			return t, nil
		case t.share < p.target:
			low = factor
		default:
			high = factor
		}
	}
	return closest, nil
}

func (p *problem) evaluate(cla *endpointv3.ClusterLoadAssignment) (*trial, error) {
	result, err := p.simulate(cla)
	if err != nil {
		return nil, err
	}
	t := &trial{problem: p, assignment: cla, result: result, share: p.share(result)}
	if !result.Accepted() || !p.before.Accepted() {
		return t, nil
	}
	before, after := p.pools(p.before), p.pools(result)
	for i, e := range p.before.Endpoints {
		if e.Share > 0 {
			id, side := p.poolOf(p.before, e), p.side(refOf(e))
			proportional := e.Share * after[id][side] / before[id][side]
			t.distortion += math.Abs(result.Endpoints[i].Share-proportional) / 2
		}
	}
	return t, nil
}

func (p *problem) unreachable(format string, args ...any) error {
	return &UnreachableError{Reason: fmt.Sprintf(format, args...), Notes: p.before.Notes.Format(nil), Subset: p.before.Subset}
}

func (p *problem) staysAt(share float64) error {
	return p.unreachable("with %s and %s, no valid weights change this share; it stays at %s", p.before.Client, p.before.Policy, phrase.Percent(share))
}

// checkRange rejects targets that would need traffic to move between pools.
func (p *problem) checkRange(all pools) error {
	if p.share(p.before) == 0 {
		why := "the client ignores them"
		if i := slices.IndexFunc(p.before.Endpoints, func(e simulate.Endpoint) bool { return p.selected[refOf(e)] }); i >= 0 {
			why = p.before.Endpoints[i].Address + ": " + p.before.Endpoints[i].Why
		}
		return p.unreachable("the selected endpoints get no traffic (%s)", why)
	}

	bounds := "priorities, health and drops"
	if mixesSubsets(p.before) {
		bounds = "subsets, " + bounds
	}
	switch low, high := all.shareWith(1/maxFactor), all.shareWith(maxFactor); {
	case high-low < 1e-9 && mixesSubsets(p.before):
		return p.staysAt(high)
	case high-low < 1e-9:
		return p.unreachable("the share stays at %s, because no other endpoint of the same priority and health gets traffic", phrase.Percent(high))
	case p.target <= low || p.aim(all) >= high:
		round := func(bound float64) float64 { return math.Round(bound*1e4) / 1e4 } // the bounds are only approached
		return p.unreachable("%s keep the share between %s and %s, whatever the weights",
			bounds, phrase.Percent(round(low)), phrase.Percent(round(high)))
	}
	return nil
}

// dividesLocality reports whether a locality has both selected and other endpoints that get traffic.
func (p *problem) dividesLocality() bool {
	isSelected := map[int]bool{} // by group
	for _, e := range p.before.Endpoints {
		if e.Share == 0 {
			continue
		}
		if previous, seen := isSelected[e.Group]; seen && previous != p.selected[refOf(e)] {
			return true
		}
		isSelected[e.Group] = p.selected[refOf(e)]
	}
	return false
}

// explain says why the closest trial is not good enough.
func (p *problem) explain(closest *trial) error {
	r, share := p.before, phrase.Percent(closest.share)
	switch {
	case r.Client == diag.GRPC.String() && !r.HasPick() && p.dividesLocality():
		return p.unreachable("gRPC ignores host weights with %s, so only whole localities can be shifted", r.Policy)
	case p.miss(closest) <= p.tolerance():
		return p.unreachable("with %s and %s, weights that give this share also change the proportions among the endpoints", r.Client, r.Policy)
	case p.isZoneAware():
		return p.unreachable("zone-aware routing decides how much each zone gets; the closest share is %s", share)
	case closest.assignment == p.original:
		return p.staysAt(closest.share)
	case usesHashTable(r):
		return p.unreachable("the %s table is too small for this share; the closest is %s", r.Policy, share)
	}
	return p.unreachable("with %s and %s, the closest share that weights can give is %s", r.Client, r.Policy, share)
}

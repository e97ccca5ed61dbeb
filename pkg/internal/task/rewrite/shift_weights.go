package rewrite

import (
	"cmp"
	"maps"
	"math"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/shallow"
	"github.com/edsctl/edsctl/pkg/selector"
)

// reweigh returns a copy of the assignment in which the selection weighs factor times as much. Priorities in which the
// selection gets no traffic are left alone. round writes each set of competing weights, and ok is false if it cannot.
func (p *shiftProblem) reweigh(factor float64, round func([]weight) bool) (cla *endpointv3.ClusterLoadAssignment, ok bool) {
	cla = shallow.WithEndpoints(cmp.Or(p.endpointWeights, p.original))
	shares, affected := make([]sides, len(cla.GetEndpoints())), map[uint32]bool{}
	for _, e := range p.before.Endpoints {
		shares[e.Group][p.side(refOf(e))] += e.Share
		if e.Share > 0 && p.selected[refOf(e)] {
			affected[e.Priority] = true
		}
	}

	byPriority := map[uint32][]weight{}
	for g, group := range cla.GetEndpoints() {
		priority := group.GetPriority()
		if !affected[priority] {
			continue
		}

		endpoints, growth := p.weightsIn(cla, g, shares[g], factor)
		if !p.byLocality {
			byPriority[priority] = append(byPriority[priority], endpoints...)
			continue
		}

		if p.endpointWeights == nil && !round(endpoints) {
			return nil, false
		}
		// A locality without a weight gets no traffic, and must not start to.
		if !p.keepsSplit && group.GetLoadBalancingWeight().GetValue() > 0 {
			byPriority[priority] = append(byPriority[priority], weight{field: &group.LoadBalancingWeight, factor: growth, isSelected: growth != 1})
		}
	}

	for _, weights := range byPriority {
		if !round(weights) {
			return nil, false
		}
	}
	return cla, true
}

// weightsIn returns the weights of a group's endpoints with their factors, and the factor by which the group as a whole
// grows unless it keeps its share.
func (p *shiftProblem) weightsIn(cla *endpointv3.ClusterLoadAssignment, g int, shares sides, factor float64) (endpoints []weight, growth float64) {
	factors := sides{rest: 1, selection: factor}
	var totals sides
	for i, e := range cla.Endpoints[g].GetLbEndpoints() {
		side := p.side(selector.Ref{Group: g, Index: i})
		endpoints = append(endpoints, weight{field: &e.LoadBalancingWeight, factor: factors[side], isSelected: side == selection})
		totals[side] += float64(endpoints[i].value())
	}

	parts := cmp.Or(shares, totals, sides{rest: 1})
	selectedPart := parts[selection] / (parts[rest] + parts[selection])
	growth = 1 + selectedPart*(factor-1)
	if p.keepsSplit {
		for i := range endpoints {
			endpoints[i].factor /= growth
		}
	}
	return endpoints, growth
}

// weight is a load_balancing_weight field and the factor to multiply it by.
type weight struct {
	field      **wrapperspb.UInt32Value
	factor     float64
	isSelected bool
}

func (w weight) value() uint32 { return max(1, (*w.field).GetValue()) }

// scaleSelected gives competing weights the ratios of their factors by changing only the selected ones. It reports whether
// whole numbers that fit in 32 bits do so, within a relative tolerance.
func scaleSelected(weights []weight, tolerance float64) bool {
	// If all are selected, any of them can keep its value.
	fixed := max(0, slices.IndexFunc(weights, func(w weight) bool { return !w.isSelected }))
	divisors, sum := divisorsByFactor(weights), 0.0
	for _, w := range weights {
		divisor := divisors[w.factor]
		unit := float64(divisor) * w.factor / weights[fixed].factor
		if math.Abs(unit-math.Round(unit)) > tolerance*unit {
			return false
		}

		value := float64(w.value()/divisor) * math.Round(unit)
		if sum += value; sum > math.MaxUint32 {
			return false
		}
		if uint32(value) == w.value() {
			continue
		}
		if !w.isSelected {
			return false
		}
		*w.field = wrapperspb.UInt32(uint32(value))
	}
	return true
}

// divisorsByFactor returns the greatest common divisor of the weights with each factor.
func divisorsByFactor(weights []weight) map[float64]uint32 {
	divisors := map[float64]uint32{}
	for _, w := range weights {
		divisors[w.factor] = grouping.GCD(divisors[w.factor], w.value())
	}
	return divisors
}

// scale multiplies competing weights by their factors and reduces them to small integers. Weights with the same factor
// keep their ratios exactly: 20, 10 and 10 with factors 1, 1 and 1/3 become 6, 3 and 1. It reports whether they fit.
func scale(weights []weight) bool {
	divisors := divisorsByFactor(weights)
	var units []float64
	for factor, divisor := range divisors {
		units = append(units, factor*float64(divisor))
	}
	factors := slices.Collect(maps.Keys(divisors))
	if len(factors) == 0 || slices.Max(factors)/slices.Min(factors) < 1+1e-9 {
		return true // no ratio changes
	}
	multiplier, sum := integerMultiplier(units), 0.0
	for _, w := range weights {
		divisor := divisors[w.factor]
		value := float64(w.value()/divisor) * math.Round(w.factor*float64(divisor)*multiplier)
		if sum += value; sum > math.MaxUint32 {
			return false
		}
		if uint32(value) != w.value() {
			*w.field = wrapperspb.UInt32(uint32(value))
		}
	}
	return true
}

// integerMultiplier returns the smallest number that makes all values whole: exactly if that keeps the smallest of them
// within 100, and otherwise to within 0.1%.
func integerMultiplier(values []float64) float64 {
	smallest := slices.Min(values)
	fits := func(n, tolerance float64) bool {
		return !slices.ContainsFunc(values, func(v float64) bool {
			scaled := v * n / smallest
			return math.Abs(scaled-math.Round(scaled)) > tolerance*scaled
		})
	}
	for n := 1.0; n <= 100; n++ {
		if fits(n, 1e-9) {
			return n / smallest
		}
	}
	n := 1.0
	for !fits(n, 0.001) { // true by n = 500
		n++
	}
	return n / smallest
}

package solver

import (
	"cmp"
	"math"
	"slices"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// This file turns factors for competing weights into whole numbers.

// scaledWeight is a load_balancing_weight field and the factor to multiply it by.
type scaledWeight struct {
	Field      **wrapperspb.UInt32Value
	Factor     float64
	IsSelected bool
}

// Value is 1 for an absent weight.
func (w scaledWeight) Value() uint32 { return max(1, (*w.Field).GetValue()) }

// weightSet is the competing weights that have one factor. They stay multiples of one unit, so their ratios do not change.
type weightSet struct {
	weights []scaledWeight
	unit    float64 // their greatest common divisor
	size    float64 // their sum, in units
	wanted  float64 // the unit times the factor
}

func newWeightSet(weights []scaledWeight) weightSet {
	var divisor uint32
	var sum float64
	for _, w := range weights {
		divisor = grouping.GCD(divisor, w.Value())
		sum += float64(w.Value())
	}

	unit := float64(divisor)
	return weightSet{weights: weights, unit: unit, size: sum / unit, wanted: unit * weights[0].Factor}
}

// largerFirst orders sets by the number of their weights, and then by their sum. Between equals, the selection comes last.
func largerFirst(a, b weightSet) int {
	isSelected := func(s weightSet) int {
		if s.weights[0].IsSelected {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(len(b.weights), len(a.weights)), cmp.Compare(b.unit*b.size, a.unit*a.size), isSelected(a)-isSelected(b))
}

// rivalSets are all sets that share some traffic, the largest first. A list of units, one for each, determines all weights.
type rivalSets []weightSet

// negligibleMiss covers the rounding errors of floating-point numbers.
const negligibleMiss = 1e-12

// scaleWeights gives competing weights the ratios of their factors, and reports whether they fit in 32 bits. It stays near the present
// size of the weights, because hosts that are added later will have that size: 100, 100, 100 and 5 become 99, 99, 99 and 33.
func scaleWeights(weights []scaledWeight) bool {
	if len(weights) == 0 {
		return true
	}
	sets := rivalSets(grouping.Map(grouping.By(weights, func(w scaledWeight) float64 { return w.Factor }), newWeightSet))
	slices.SortStableFunc(sets, largerFirst)

	smallest := sets.rounded(integerMultiplier(grouping.Map(sets, func(s weightSet) float64 { return s.wanted })))
	present := grouping.Map(sets, func(s weightSet) float64 { return s.unit })
	if sets.isAsExact(present, smallest) {
		return true
	}
	return sets.write(sets.nearest(smallest)) || sets.write(smallest)
}

// nearest returns the units that change the largest set least, among those that are as exact as the smallest ones.
func (sets rivalSets) nearest(smallest []float64) []float64 {
	exact := smallest
	for _, s := range sets[1:] { // a set may happen to have a unit that is exact, but too large for integerMultiplier to try
		if kept := sets.keeping(s); sets.miss(kept) < negligibleMiss && !sets.isAsExact(exact, kept) {
			exact = kept
		}
	}

	if kept := sets.keeping(sets[0]); sets.isAsExact(kept, exact) {
		return kept
	}
	multiple := max(1, math.Round(sets[0].unit/exact[0]))
	return grouping.Map(exact, func(unit float64) float64 { return unit * multiple })
}

// keeping returns the best units with which one set does not change.
func (sets rivalSets) keeping(kept weightSet) []float64 { return sets.rounded(kept.unit / kept.wanted) }

func (sets rivalSets) rounded(multiplier float64) []float64 {
	return grouping.Map(sets, func(s weightSet) float64 { return max(1, math.Round(s.wanted*multiplier)) })
}

func (sets rivalSets) isAsExact(units, others []float64) bool {
	return sets.miss(units) <= sets.miss(others)+negligibleMiss
}

// miss returns the largest difference between the share that a set gets with some units, and the one that it should get.
func (sets rivalSets) miss(units []float64) (largest float64) {
	var wantedSum float64
	for _, s := range sets {
		wantedSum += s.size * s.wanted
	}

	sum := sets.sum(units)
	for i, s := range sets {
		largest = max(largest, s.size*math.Abs(units[i]/sum-s.wanted/wantedSum))
	}
	return largest
}

func (sets rivalSets) sum(units []float64) (sum float64) {
	for i, s := range sets {
		sum += s.size * units[i]
	}
	return sum
}

// write changes the weights and returns true, unless their sum would overflow. An absent weight that stays 1 stays absent.
func (sets rivalSets) write(units []float64) bool {
	if sets.sum(units) > math.MaxUint32 {
		return false
	}

	for i, s := range sets {
		for _, w := range s.weights {
			if value := uint32(float64(w.Value()) / s.unit * units[i]); value != w.Value() {
				*w.Field = wrapperspb.UInt32(value)
			}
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

package solver

import (
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The two sides of a shift.
const (
	rest = iota
	selection
)

// sides holds an amount for the rest and for the selection.
type sides [2]float64

// poolID names a set of endpoints that compete for the same requests. Weights move traffic only within a pool.
type poolID struct {
	priority uint32
	degraded bool
	subset   int                 // see subsetIndex
	locality simulate.LocalityID // set only if the localities keep their shares
}

// pools holds the shares in each pool that gets traffic.
type pools map[poolID]sides

func refOf(e simulate.Endpoint) selector.Ref { return selector.Ref{Group: e.Group, Index: e.Index} }

func (p *problem) poolOf(r *simulate.Result, e simulate.Endpoint) poolID {
	inPanic := slices.ContainsFunc(r.Priorities, func(level simulate.Priority) bool { return level.Priority == e.Priority && level.Panic })
	id := poolID{priority: e.Priority, degraded: e.Class == simulate.ClassDegraded && !inPanic, subset: subsetIndex(r, &e)}
	isRoutedByZone := p.byZone && e.Priority == 0
	if p.keepsSplit || isRoutedByZone {
		id.locality = e.Locality
	}
	return id
}

// mixesSubsets reports whether the weights of a route divide a result's requests among several subsets.
func mixesSubsets(r *simulate.Result) bool { return r.Subset != nil && len(r.Subset.Parts) > 0 }

// subsetIndex returns the position of the first of those subsets that has an endpoint, or -1. A fallback to all endpoints makes
// them all compete.
func subsetIndex(r *simulate.Result, e *simulate.Endpoint) int {
	hasAll := func(s simulate.Subset) bool { return s.Hosts == len(r.Endpoints) }
	if !mixesSubsets(r) || slices.ContainsFunc(r.Subset.Parts, hasAll) {
		return -1
	}

	_, definition := r.Definition(e)
	return slices.IndexFunc(r.Subset.Parts, func(s simulate.Subset) bool { return s.Hosts > 0 && hostfield.InSubset(definition, s.Match) })
}

func (p *problem) side(r selector.Ref) int {
	if p.selected[r] {
		return selection
	}
	return rest
}

// share returns the share of the selection. The selector is not applied again, because it may match on weights.
func (p *problem) share(r *simulate.Result) float64 {
	return p.sum(r, func(e *simulate.Endpoint) float64 { return e.Share })
}

func (p *problem) sum(r *simulate.Result, shareOf func(*simulate.Endpoint) float64) (sum float64) {
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; p.selected[refOf(*e)] {
			sum += shareOf(e)
		}
	}
	return sum
}

func (p *problem) pools(r *simulate.Result) pools {
	all := pools{}
	for _, e := range r.Endpoints {
		if e.Share > 0 {
			id := p.poolOf(r, e)
			shares := all[id]
			shares[p.side(refOf(e))] += e.Share
			all[id] = shares
		}
	}
	return all
}

// shareWith predicts the share of the selection if its weights are multiplied by factor.
func (all pools) shareWith(factor float64) (sum float64) {
	for _, s := range all {
		sum += (s[rest] + s[selection]) * factor * s[selection] / (s[rest] + factor*s[selection])
	}
	return sum
}

// factorFor is the inverse of shareWith.
func (all pools) factorFor(target float64) float64 {
	low, high := 1/maxFactor, float64(maxFactor)
	for range 64 {
		if middle := math.Sqrt(low * high); all.shareWith(middle) < target {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}

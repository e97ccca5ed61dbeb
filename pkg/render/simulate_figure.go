package render

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// figureKind says which number a run asks for. Among several results, a later kind takes precedence.
type figureKind int

const (
	noFigure figureKind = iota
	ofBusiestHost
	ofWeighted
	ofCapacity
)

// figure is the number that answers a what-if or a rate, before any of the ranked failures.
type figure struct {
	kind  figureKind
	parts []figurePart // one for each what-if that sets a weight, or else the busiest host

	// For the busiest host:
	ties   int    // the other hosts that are as busy
	isEven bool   // all hosts that get requests are as busy
	places string // see describePlaces
}

type figurePart struct {
	name      string
	share     float64
	before    *float64 // nil unless it is compared
	wasUneven bool     // before is the largest of several shares
}

// chooseFigure decides what the first line gives besides losses and detours.
func (a *answer) chooseFigure() figure {
	r := a.Result
	isAsked := len(r.WhatIfs) > 0 || r.RPS > 0 || len(r.Failures) > 0
	if !isAsked {
		return figure{}
	}

	switch busiest := scenario.Hottest(r); {
	case busiest == nil:
		return figure{}
	case r.Capacity != nil:
		return figure{kind: ofCapacity, parts: []figurePart{{name: busiest.Address, share: busiest.Share}}}
	case isFailing(r), r.LocalityWeighted != nil:
		return figure{}
	case isDisrupted(r) && r.RPS == 0:
		return figure{}
	case len(a.context.Weighted) > 0:
		return a.weightedFigure()
	default:
		return a.busiestFigure(busiest)
	}
}

// isFailing reports whether requests fail other than by a drop, or go to draining hosts in a panic. That is then the answer.
func isFailing(r *simulate.Result) bool {
	toUnusable := shareOf(r, func(e *simulate.Endpoint) bool { return isDead(e) || e.Health == "DRAINING" })
	return toUnusable > 0 || r.Unavailable > 0 || failsAtHosts(r)
}

// isDisrupted also counts drops and spillovers, which are the whole answer unless a rate was asked for.
func isDisrupted(r *simulate.Result) bool {
	return isFailing(r) || r.Dropped > 0 || spillover(r).share > 0
}

// isCompared reports whether there is a state before the what-ifs that has the same hosts.
func (a *answer) isCompared() bool {
	return a.before != nil && len(a.before.Endpoints) == len(a.Endpoints)
}

func (a *answer) weightedFigure() figure {
	f := figure{kind: ofWeighted}
	for _, w := range a.context.Weighted {
		part := figurePart{name: w.Name, share: shareAt(a.Result, w.Endpoints)}
		if a.isCompared() {
			part.before = new(shareAt(a.before, w.Endpoints))
		}
		f.parts = append(f.parts, part)
	}
	return f
}

func shareAt(r *simulate.Result, positions []int) (share float64) {
	for _, i := range positions {
		share += r.Endpoints[i].Share
	}
	return share
}

func (a *answer) busiestFigure(busiest *simulate.HostLoad) figure {
	r := a.Result
	peak := loadText(r, busiest.Share)
	hosts := []string{busiest.Address}
	for address, share := range sharesByAddress(r) {
		if address != busiest.Address && share > 0 && loadText(r, share) == peak { // Maglev's shares differ in digits that are not shown
			hosts = append(hosts, address)
		}
	}

	part := figurePart{name: busiest.Address, share: busiest.Share}
	if a.isCompared() {
		all := sharesByAddress(a.before)
		before := grouping.Map(hosts, func(address string) float64 { return all[address] })
		part.before = new(slices.Max(before))
		part.wasUneven = loadText(r, slices.Min(before)) != loadText(r, *part.before)
	}
	return figure{
		kind:   ofBusiestHost,
		parts:  []figurePart{part},
		ties:   len(hosts) - 1,
		isEven: len(hosts) == len(servingEndpoints(r)),
		places: a.describePlaces(),
	}
}

// sharesByAddress sums the shares of a host that several clusters of a route have.
func sharesByAddress(r *simulate.Result) map[string]float64 {
	shares := map[string]float64{}
	for i := range r.Endpoints {
		shares[r.Endpoints[i].Address] += r.Endpoints[i].Share
	}
	return shares
}

// worstFigure returns the answer with the largest figure, or nil if none has one. Only a capacity concerns the results that
// the what-ifs do not select, and a weight that moves traffic comes before one that does not.
func worstFigure(answers []*answer) *answer {
	candidates, _ := partition(answers, func(a *answer) bool {
		if a.isBystander() {
			return a.figure.kind == ofCapacity
		}
		return a.figure.kind != noFigure
	})
	if len(candidates) == 0 {
		return nil
	}
	if moved, _ := partition(candidates, (*answer).showsEffectiveWeight); len(moved) > 0 {
		candidates = moved
	}

	return slices.MaxFunc(candidates, func(a, b *answer) int {
		return cmp.Or(cmp.Compare(a.figure.kind, b.figure.kind), cmp.Compare(a.peakShare(), b.peakShare()))
	})
}

// isBystander reports whether the what-ifs select only hosts of other results, and no failures are ranked.
func (a *answer) isBystander() bool { return a.context.IsUnselected && len(a.Failures) == 0 }

// showsEffectiveWeight reports whether the answer begins with the figure of a new weight that moves traffic.
func (a *answer) showsEffectiveWeight() bool {
	if a.figure.kind != ofWeighted || len(a.Failures) > 0 {
		return false
	}
	return slices.ContainsFunc(a.context.Weighted, func(w scenario.Weighted) bool { return w.MovesTraffic })
}

// peakShare is the share of the figure, or the largest after any of the ranked failures.
func (a *answer) peakShare() float64 {
	if len(a.Failures) > 0 {
		return survivorShare(hottestFailure(a.Result))
	}
	return a.figure.parts[0].share
}

// exceedsCapacity reports whether a host is overloaded, now or after any of the ranked failures.
func (a *answer) exceedsCapacity() bool {
	if a.Capacity == nil {
		return false
	}
	return a.Capacity.Overloaded > 0 || slices.ContainsFunc(a.Failures, func(f simulate.Failure) bool { return f.Overloaded > 0 })
}

// hottestFailure returns the first of the ranked failures that put the most load on a host.
func hottestFailure(r *simulate.Result) simulate.Failure {
	hottest := r.Failures[0]
	for _, f := range r.Failures {
		if survivorShare(f) > survivorShare(hottest)+roundingError {
			hottest = f
		}
	}
	return hottest
}

func survivorShare(f simulate.Failure) float64 { return cmp.Or(f.Hottest, &simulate.HostLoad{}).Share }

package render

import (
	"fmt"
	"strconv"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// describe returns the figure as a clause of its own. It is empty for an overload, which worstProblem describes.
func (f figure) describe(r *simulate.Result) string {
	switch {
	case f.kind == ofWeighted:
		return joinWithAnd(grouping.Map(f.parts, func(p figurePart) string { return p.name + " gets " + loadWithUnit(r, p.share) + p.was(r) }))
	case f.kind == ofBusiestHost:
		return joinNonEmpty("; ", f.describeBusiest(r), f.places)
	case f.kind == ofCapacity && r.Capacity.Overloaded == 0:
		return describeCapacity(r, f.parts[0].share, 0)
	}
	return ""
}

func (f figure) describeBusiest(r *simulate.Result) string {
	host, serving := f.parts[0], len(servingEndpoints(r))
	switch {
	case serving == 1:
		return host.name + " gets " + loadWithUnit(r, host.share) + host.was(r)
	case f.isEven:
		return fmt.Sprintf("%d endpoints get %s each%s", serving, loadText(r, host.share), host.was(r))
	case f.ties > 0:
		return fmt.Sprintf("%s and %d more get the most, %s each%s", host.name, f.ties, loadText(r, host.share), host.was(r))
	}
	return host.name + " gets the most, " + loadText(r, host.share) + host.was(r)
}

// describeAlone describes a result of which there is nothing to say but the figure, if it has one.
func (f figure) describeAlone(r *simulate.Result) string {
	if f.kind == noFigure {
		return destinations(r)
	}
	if f.kind != ofBusiestHost {
		return f.describe(r)
	}

	host, isOnlyHost := f.parts[0], len(servingEndpoints(r)) == 1
	switch {
	case isOnlyHost && r.RPS == 0:
		return destinations(r) + host.was(r)
	case isOnlyHost:
		return destinations(r) + ", " + loadText(r, host.share) + host.was(r)
	case f.isEven && len(r.Clusters) <= 1:
		hosts := destinations(r) + ", " + loadText(r, host.share) + " each" + host.was(r)
		return joinNonEmpty("; ", hosts, f.places)
	}
	return destinations(r) + "; " + f.describe(r)
}

func (p figurePart) was(r *simulate.Result) string {
	if p.before == nil {
		return ""
	}

	load := phrase.Percent(*p.before)
	if r.RPS > 0 {
		load = perSecond(*p.before * r.RPS)
	}
	if p.wasUneven {
		load = "up to " + load
	}
	return " (was " + load + ")"
}

// describeCapacity compares the share of the busiest host with the limit, which a number of hosts exceed.
func describeCapacity(r *simulate.Result, share float64, overloaded int) string {
	limit := strconv.FormatFloat(r.Capacity.RPS, 'f', -1, 64)
	load := loadText(r, share)
	if perSecond(share*r.RPS) == perSecond(r.Capacity.RPS) { // rounding would hide which is larger
		load = fmt.Sprintf("%.10g %s", share*r.RPS, rateUnit(r))
	}

	switch overloaded {
	case 0:
		return fmt.Sprintf("the busiest host gets %s, within the capacity of %s", load, limit)
	case 1:
		return fmt.Sprintf("1 host gets %s, above the capacity of %s", load, limit)
	}
	return fmt.Sprintf("%d hosts get up to %s, above the capacity of %s", overloaded, load, limit)
}

// describeBusierCluster compares the busiest host of all results with the capacity, unless the leading answer has as busy a host.
// Otherwise a line that leads with a loss would overstate the headroom.
func describeBusierCluster(answers []*answer, leading *answer) string {
	accepted, _ := partition(answers, func(a *answer) bool { return a.refusal == nil && a.figure.kind == ofCapacity })
	busiest := worstFigure(accepted)
	if busiest == nil {
		return ""
	}
	if leading.figure.kind == ofCapacity && busiest.peakShare() <= leading.peakShare()+roundingError {
		return ""
	}

	r := busiest.Result
	if len(r.Failures) > 0 {
		hottest := hottestFailure(r)
		return fmt.Sprintf("in %s, if %s fails, %s", busiest.name(), hottest.Name, survivorLoad(r, hottest))
	}
	return "in " + busiest.name() + ", " + describeCapacity(r, busiest.peakShare(), r.Capacity.Overloaded)
}

// loadText returns "25%", or "1500 requests/s" if the rate is known.
func loadText(r *simulate.Result, share float64) string {
	if r.RPS == 0 {
		return phrase.Percent(share)
	}
	return perSecond(share*r.RPS) + " " + rateUnit(r)
}

// loadWithUnit is like loadText, but says what a percentage is of.
func loadWithUnit(r *simulate.Result, share float64) string {
	if r.RPS == 0 {
		return phrase.Percent(share) + " of " + unitOf(r)
	}
	return loadText(r, share)
}

func rateUnit(r *simulate.Result) string { return unitOf(r) + "/s" }

package gate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/shares"
)

// judgeLoad applies a policy to the loads of a result. It returns the highest one that is certain, if there is any.
func judgeLoad(r *result.Result, reasons []result.Reason, p Policy) (highest *result.HostLoad, judged []result.Reason) {
	highest, reasons = judgeKnownLoad(r, reasons, p)
	hasReason := slices.ContainsFunc(reasons, func(reason result.Reason) bool { return reason.Kind == result.ReasonLoad })
	if hasReason || r.ReviewedShift != nil {
		return highest, reasons
	}
	return highest, append(reasons, judgeUnknownLoad(r, p.MaxLoad)...)
}

// judgeUnknownLoad asks for a review if the estimate of a load is above the limit, or there is none. Without a limit, only the
// estimate for a subset counts.
func judgeUnknownLoad(r *result.Result, maxLoad *float64) []result.Reason {
	var reason result.Reason
	limit := *cmp.Or(maxLoad, new(hostload.DefaultLimit))
	switch load := r.Estimate; {
	case load != nil && load.Exceeds(limit) && (maxLoad != nil || load.Subset != ""):
		message := load.ReasonText(limit) + ", counting only these requests"
		if maxLoad != nil {
			message += fmt.Sprintf(", but the limit is %g", limit)
		}
		reason = result.NewReason(result.ReasonLoad, r.Name, r.ChangeOfHost(load.Address), message).WithFigure(load.Factor)
	case r.LoadGap != "" && maxLoad != nil:
		message := fmt.Sprintf("the load on the hosts of %s is unknown, because %s", result.TheSubject, r.LoadGap)
		reason = result.NewReason(result.ReasonLoad, r.Name, r.FirstComputedChange(), message)
	default:
		return nil
	}

	if r.Alias != "" {
		reason = reason.WithAlias(r.Alias)
	}
	return []result.Reason{reason.CausedBy(r.Edit).ForReview(result.CheckCapacity)}
}

// judgeKnownLoad keeps the reason for the highest load of a result only if that is too high.
func judgeKnownLoad(r *result.Result, reasons []result.Reason, p Policy) (highest *result.HostLoad, judged []result.Reason) {
	i := slices.IndexFunc(reasons, func(reason result.Reason) bool { return reason.Kind == result.ReasonLoad })
	if i < 0 {
		return nil, reasons
	}
	load := reasons[i]
	reasons = slices.Delete(reasons, i, i+1)
	if p.MaxLoad == nil && load.IsRoutedLoad() { // only a limit applies to routes and aggregate clusters
		return nil, reasons
	}

	limit := *cmp.Or(p.MaxLoad, new(hostload.DefaultLimit))
	if !load.Load.Exceeds(limit) {
		return load.Load, withBusyLoad(r, reasons, p.MaxLoad)
	}
	load.Message = load.Load.ReasonText(limit) + whenSettled(r)
	shift := slices.IndexFunc(reasons, func(reason result.Reason) bool { return reason.Kind == result.ReasonShift })
	switch {
	case p.MaxLoad != nil && load.Load.Subset != "" && shift < 0 && routeFailsLike(r, load, limit):
		return load.Load, reasons // the route's reason has the same approval, and there is no shift for that to cover
	case p.MaxLoad != nil:
		load.Message += fmt.Sprintf(", but the limit is %g", limit)
	default:
		load = load.ForReview("that endpoint can serve it")
	}

	load.Edit = result.NewEdit(result.EditShares, r, "")
	if shift >= 0 && !load.IsRoutedLoad() { // the name of an assignment must not approve the shift of a route
		reasons[shift].Edit = load.Edit
	}
	return load.Load, append(reasons, load)
}

// routeFailsLike reports whether a route to a result's hosts exceeds a limit, and has the approval of the result's own load.
func routeFailsLike(r *result.Result, load result.Reason, limit float64) bool {
	failsAlike := func(routed result.Reason) bool {
		return routed.IsRoutedLoad() && routed.Accept == load.Accept && routed.Load.Exceeds(limit)
	}
	return slices.ContainsFunc(r.JudgedRoutes.Results, func(judged *result.Result) bool {
		return judged.Doubt == "" && slices.ContainsFunc(judged.Reasons, failsAlike)
	})
}

// The load is not known, so a limit that only the shares under load exceed gives a review.
const checkBusy = "the endpoints can serve their shares under load; " + shares.BusyRemedy

// busyShift returns a harm if some traffic exceeds the limit only under load. idle is its shift otherwise.
func busyShift(r *result.Result, t *diff.Traffic, idle float64, limit *float64) []trafficHarm {
	if limit == nil || idle > *limit+result.Negligible {
		return nil
	}
	busy := result.UnderLoad(t)
	if busy == nil {
		return nil
	}
	moved := r.Shift(busy).Share
	if moved <= *limit+result.Negligible {
		return nil
	}
	return []trafficHarm{{kind: busyShiftOverLimit, traffic: t, share: moved, idle: idle}}
}

func busyShiftReason(r *result.Result, h trafficHarm, limit float64) result.Reason {
	message := fmt.Sprintf("under load, %s of the traffic of %s moves (%s when idle), but the limit is %s",
		phrase.Percent(h.share), result.TheSubject, phrase.Percent(h.idle), phrase.ExactPercent(limit))
	return result.NewReason(result.ReasonShift, r.Name, r.FirstComputedChange(), message).ForReview(checkBusy).CausedBy(r.Edit)
}

// withBusyLoad adds a reason if a host's load factor exceeds the limit under load.
func withBusyLoad(r *result.Result, reasons []result.Reason, limit *float64) []result.Reason {
	if limit == nil || r.BusyLoad == nil || !r.BusyLoad.Exceeds(*limit) {
		return reasons
	}
	message := fmt.Sprintf("under load, %s%s, but the limit is %g", r.BusyLoad.ReasonText(*limit), whenSettled(r), *limit)
	reason := result.NewReason(result.ReasonLoad, r.BusyLoad.Assignment, r.ChangeOfHost(r.BusyLoad.Address), message).ForReview(checkBusy)
	reason.Load = r.BusyLoad
	return append(reasons, reason)
}

package impact

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/busyshare"
)

// The load is not known, so a limit that only the shares under load exceed gives an advisory review.
const checkBusy = "the endpoints can serve their shares under load; " + busyshare.Remedy

// underLoad returns the traffic between busy hosts, or nil if the load makes no difference.
func underLoad(t *diff.Traffic) *diff.Traffic {
	loadMatters := busyshare.Visible(t.Before) || busyshare.Visible(t.After)
	if !loadMatters || !accepted(t) {
		return nil
	}
	busy := new(*t)
	busy.Before, busy.After = busyshare.Apply(t.Before), busyshare.Apply(t.After)
	return busy
}

// busyShift returns a harm if some traffic exceeds the limit only under load. idle is its shift otherwise.
func (r *Result) busyShift(t *diff.Traffic, idle float64, limit *float64) []trafficHarm {
	if limit == nil || idle > *limit+negligible {
		return nil
	}
	busy := underLoad(t)
	if busy == nil {
		return nil
	}
	moved := r.movedShare(busy) - max(0, -t.Unavailable.Delta)
	if moved <= *limit+negligible {
		return nil
	}
	return []trafficHarm{{kind: busyShiftOverLimit, traffic: t, share: moved, idle: idle}}
}

func (r *Result) busyShiftReason(h trafficHarm, limit float64) Reason {
	message := fmt.Sprintf("under load, %s of the traffic of %s moves (%s when idle); the limit is %s",
		phrase.Percent(h.share), theSubject, phrase.Percent(h.idle), phrase.ExactPercent(limit))
	return newReason(reasonShift, r.Name, r.firstComputedChange(), message).asAdvice(checkBusy).causedBy(r.edit)
}

// withBusyLoad adds a reason if a host's load factor exceeds the limit under load.
func (r *Result) withBusyLoad(reasons []Reason, limit *float64) []Reason {
	if limit == nil || r.busyLoad == nil || !r.busyLoad.Exceeds(*limit) {
		return reasons
	}
	message := fmt.Sprintf("under load, %s%s; the limit is %g", r.busyLoad.message(*limit), r.whenSettled(), *limit)
	reason := newReason(reasonLoad, r.busyLoad.assignment, r.changeOfHost(r.busyLoad.Address), message).asAdvice(checkBusy)
	reason.Load = r.busyLoad
	reason.alias = word(r.Name) // the name of an aggregate cluster is a released approval
	return append(reasons, reason)
}

package scenario

import (
	"math"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// followArrival is Arrivals.Follow for a result that does not trace the requests whose subset only a filter chooses.
func followArrival(all route.Arrivals, arrival route.Arrival) route.ClusterSimulator {
	run, share := all.Follow(arrival), all.ShareLeftToFilters(arrival)
	return func(r *eds.Resource, client diag.Client, o *simulate.Options) (*simulate.Result, error) {
		result, err := run(r, client, o)
		if err == nil {
			leaveToFilter(result, share)
		}
		return result, err
	}
}

// leaveToFilter counts a share of a cluster's requests as untraced instead of lost, because a filter may give them the labels
// that they lack. No label helps a dropped request, or any request if all hosts are down.
func leaveToFilter(r *simulate.Result, share float64) {
	isUp := func(e simulate.Endpoint) bool { return !IsDead(&e) && !hostload.IsDown(e.Health) }
	untraced := min(share*(1-r.Dropped), r.Unavailable)
	if untraced == 0 || r.Subset == nil || !slices.ContainsFunc(r.Endpoints, isUp) {
		return
	}

	stillLost := significant(1 - untraced/r.Unavailable)
	r.Untraced += untraced
	r.Unavailable *= stillLost
	for i := range r.Priorities {
		r.Priorities[i].Unavailable *= stillLost
	}

	if r.Outcome != nil {
		r.Outcome.Failed = significant(r.Outcome.Failed - untraced)
	}
	if r.Sample != nil {
		lost := int64(math.Round(float64(r.Sample.Unavailable) * stillLost))
		r.Sample.Untraced += r.Sample.Unavailable - lost
		r.Sample.Unavailable = lost
	}
}

package scenario

import (
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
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
	if r.Subset != nil {
		untrace(r, "", min(share*(1-r.Dropped), r.Unavailable), r.Unavailable)
	}
}

// LeaveClusterToFilter is leaveToFilter for one cluster in the result of a route. The share is one of that cluster's requests.
func LeaveClusterToFilter(r *simulate.Result, cluster string, share float64) {
	c := &r.Clusters[slices.IndexFunc(r.Clusters, func(c simulate.ClusterShare) bool { return c.Name == cluster })]
	untraced := untrace(r, cluster, min(share*(c.Share-c.Dropped), c.Unavailable), c.Unavailable)
	c.Untraced += untraced
	c.Unavailable = significant(c.Unavailable - untraced)
}

// untrace moves a share of all requests out of those that a cluster has lost, unless all its hosts are down. It returns what it
// has moved. The cluster is "" in its own result.
func untrace(r *simulate.Result, cluster string, untraced, lost float64) float64 {
	isUp := func(e simulate.Endpoint) bool {
		return e.Cluster == cluster && !IsDead(&e) && !outage.IsDown(e.Health)
	}
	if untraced == 0 || !slices.ContainsFunc(r.Endpoints, isUp) {
		return 0
	}

	for i := range r.Priorities {
		if p := &r.Priorities[i]; p.Cluster == cluster {
			p.Unavailable *= significant(1 - untraced/lost)
		}
	}

	stillLost := significant(1 - untraced/r.Unavailable)
	r.Untraced += untraced
	r.Unavailable *= stillLost
	if r.Outcome != nil {
		r.Outcome.Failed = significant(r.Outcome.Failed - untraced)
	}
	if r.Sample != nil {
		lost := int64(math.Round(float64(r.Sample.Unavailable) * stillLost))
		r.Sample.Untraced += r.Sample.Unavailable - lost
		r.Sample.Unavailable = lost
	}
	return untraced
}

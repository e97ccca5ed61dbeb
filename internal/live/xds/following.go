package xds

import (
	"maps"
	"slices"
	"time"

	subs "github.com/edsctl/edsctl/internal/model/subscription"
)

// clusterGate decides which CDS responses the subscriptions follow. Rejected ones are followed only by a fetch, or until one has
// been accepted, so that there are assignments to show.
type clusterGate struct {
	sendsNACKs, isFetch bool
	hasAccepted         bool
}

func newClusterGate(o Options) clusterGate {
	return clusterGate{sendsNACKs: o.Ack == AckValid, isFetch: o.isFetch}
}

// admit takes the reason for which the client rejects a whole response, if any, and reports whether to follow that response.
func (g *clusterGate) admit(rejection error) bool {
	if rejection == nil {
		g.hasAccepted = true
		return true
	}
	return !g.sendsNACKs && (g.isFetch || !g.hasAccepted)
}

// fetchDeadline returns when a new cluster stops waiting for its assignment, or zero if it never does.
func fetchDeadline(e subs.Entry, wait time.Duration, now time.Time) time.Time {
	if t := e.Source.GetInitialFetchTimeout(); t != nil {
		wait = t.AsDuration()
	}
	if wait <= 0 {
		return time.Time{}
	}
	return now.Add(wait)
}

// deadlines has the time at which the wait for each assignment ends.
type deadlines map[string]time.Time

// restart begins the wait of a new or changed cluster.
func (d deadlines) restart(e subs.Entry, wait time.Duration, now time.Time) {
	delete(d, e.Name)
	if at := fetchDeadline(e, wait, now); !at.IsZero() {
		d[e.Name] = at
	}
}

// takeDue removes and returns the names whose time has come, sorted.
func (d deadlines) takeDue(now time.Time) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(d)) {
		if !now.Before(d[name]) {
			delete(d, name)
			names = append(names, name)
		}
	}
	return names
}

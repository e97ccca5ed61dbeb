package rewrite

import (
	"cmp"
	"slices"
	"sort"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
)

// change is something that the list asks for, and that can wait for a later run.
type change struct {
	host            *syncedHost
	made, postponed hostState
}

func (c change) isMade() bool { return c.host.hostState == c.made }

func makeAll(changes []change) {
	for _, c := range changes {
		c.host.hostState = c.made
	}
}

func postponeAll(changes []change) {
	for _, c := range changes {
		c.host.hostState = c.postponed
	}
}

// schedule postpones the part of the plan that a running Envoy cannot take in one update.
// New hosts are added in batches if adding them at once would overload a host or make requests fail while they start. They are
// assumed to answer already, so panic or failover alone causes only a warning. A departure waits if it would cause panic,
// failover, an empty subset or a load above the limit while the new hosts start.
func (p *syncPlan) schedule(views []viewpoint, limit float64) error {
	if len(p.warming) == 0 {
		return nil
	}
	final := p.final()
	arrivals, departures := p.changes()
	if len(arrivals)+len(departures) == 0 {
		return nil
	}

	r := newRehearsal(p, views, final, limit)
	if r.isSafe() {
		return r.err
	}

	postponeAll(arrivals)
	postponeAll(departures)
	p.sortDepartures(departures)

	hasAdvanced := p.advance(r, arrivals, departures)
	if !hasAdvanced {
		// No step is small enough, but the final state has been accepted and must be reached.
		r.limit = max(limit, hostload.DefaultLimit)
		hasAdvanced = p.advance(r, arrivals, departures)
	}
	if !hasAdvanced {
		if err := p.force(r, arrivals, departures); err != nil {
			return cmp.Or(r.err, err)
		}
	}

	for _, c := range slices.Concat(arrivals, departures) {
		if c.host.isListed() && !c.isMade() {
			p.postponed = append(p.postponed, c.host.address)
		}
	}
	return r.err
}

// force makes all arrivals, or else all departures. The latter wait if the hosts that were to take over have gone down since
// the change was accepted, and a run that has nothing else to do is then refused.
func (p *syncPlan) force(r *rehearsal, arrivals, departures []change) error {
	const reason = "the leaving hosts stay in service, because requests would fail without them"
	const advice = "return the hosts that replace them to service first"
	switch {
	case len(arrivals) > 0:
		makeAll(arrivals)
	case !slices.ContainsFunc(r.views, rehearsedView.failsInTheEnd):
		makeAll(departures)
	case proto.Equal(p.after(stepMove), p.old):
		return &RefusedError{Reason: reason, Causes: []string{advice}}
	default:
		p.advise(true, "leaving-hosts-stay", "%s; %s", reason, advice)
	}
	return nil
}

// changes plans a run that does everything, and returns what can wait. Arrivals are new hosts and new weights. Departures
// take a host out of service, or out of its locality or subset. What the list says about health never waits.
func (p *syncPlan) changes() (arrivals, departures []change) {
	for _, h := range p.hosts {
		if !h.isListed() && !h.isParked {
			h.next = p.nextOnLeaving(h.old)
		}
		c := change{host: h, made: h.hostState, postponed: hostState{restored(h.old), h.from}}
		switch {
		case h.isReportedDown(), isDown(h.old), c.made == c.postponed, c.made == hostState{h.old, h.from}:
		case h.old == nil:
			arrivals = append(arrivals, c)
		case !h.isListed():
			c.postponed.next = markedAsLeaving(h.old)
			departures = append(departures, c)
		case h.next.GetHealthStatus() != h.old.GetHealthStatus():
		case h.to != h.from || subsetLabels(h.next) != subsetLabels(h.old):
			departures = append(departures, c)
		case weightOf(h.next) != weightOf(c.postponed.next):
			arrivals = append(arrivals, c)
		}
	}
	return arrivals, departures
}

// nextOnLeaving returns the next state of an unlisted endpoint, or nil if that is its removal.
func (p *syncPlan) nextOnLeaving(e *endpointv3.LbEndpoint) *endpointv3.LbEndpoint {
	switch {
	case !p.isKeptOnRemoval(e):
		return nil
	case !isDown(e):
		return drained(e)
	case !isLeaving(e):
		return markedAsLeaving(e) // so that a list which omits the host just once does not undo the user's drain
	}
	return nil
}

// advance makes as many of the changes as do no harm, and reports whether it has come any closer to the list.
func (p *syncPlan) advance(r *rehearsal, arrivals, departures []change) bool {
	if slices.ContainsFunc(p.hosts, (*syncedHost).goesDown) { // their replacements are needed now
		makeAll(arrivals)
	} else {
		makeMost(arrivals, r.passesGate)
	}
	if grouping.Every(arrivals, change.isMade) {
		makeMost(departures, r.isSafe)
	}
	all := slices.Concat(arrivals, departures)
	return slices.ContainsFunc(all, change.isMade) || makeMost(departures, r.isSafe) || makeMost(halvings(departures), r.isSafe)
}

// halvings returns smaller steps for the hosts that have too large a share to leave at once.
func halvings(departures []change) (steps []change) {
	for _, c := range departures {
		if !c.host.isListed() && weightOf(c.host.old) > 1 {
			c.made.next = halved(c.host.old)
			steps = append(steps, c)
		}
	}
	return steps
}

// maxSearches bounds the simulations of a run if many cohorts of hosts have to wait.
const maxSearches = 16

// makeMost makes the changes in their order for as long as the plan passes a test, and reports whether it made any. A
// change that fails holds back only those of its own cohort.
func makeMost(changes []change, passes func() bool) (madeAny bool) {
	for range maxSearches {
		failsAt := func(i int) bool {
			makeAll(changes[:i+1])
			defer postponeAll(changes)
			return !passes()
		}
		n := len(changes)
		switch {
		case n == 0 || !failsAt(n-1):
		case failsAt(0):
			n = 0
		default:
			n = sort.Search(n, failsAt)
		}
		makeAll(changes[:n])
		madeAny = madeAny || n > 0
		if n == len(changes) {
			break
		}
		blocked := changes[n].cohort()
		changes = grouping.Where(changes[n:], func(c change) bool { return c.cohort() != blocked })
	}
	return madeAny
}

// cohort identifies hosts that have the same effect on the traffic.
type cohort struct {
	group  int
	labels string
	weight uint32
}

func cohortOf(group int, e *endpointv3.LbEndpoint) cohort {
	return cohort{group, subsetLabels(e), weightOf(e)}
}

func (c change) cohort() cohort { return cohortOf(c.host.from, cmp.Or(c.host.old, c.made.next)) }

// sortDepartures makes the cohorts shrink evenly. Hosts that have waited go first, or a list that changes on every run
// could keep them for ever.
func (p *syncPlan) sortDepartures(departures []change) {
	sizes, gone := map[cohort]float64{}, map[cohort]float64{}
	for _, h := range p.hosts {
		if h.old != nil {
			sizes[cohortOf(h.from, h.old)]++
		}
	}
	ranks := make(map[*syncedHost]float64, len(departures))
	for _, c := range departures {
		from := c.cohort()
		gone[from]++
		ranks[c.host] = gone[from] / sizes[from]
		if isLeaving(c.host.old) {
			ranks[c.host]--
		}
	}
	slices.SortStableFunc(departures, func(a, b change) int { return cmp.Compare(ranks[a.host], ranks[b.host]) })
}

package drift

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/edsctl/edsctl/internal/admin/delivery"
)

const (
	// DefaultSettle is long enough for a server to push an update, and for Envoy to reconnect.
	DefaultSettle = 2 * time.Second
	// readingsPerSettle spreads the readings of a proxy, so that a host which comes and goes is seen both ways.
	readingsPerSettle = 10
	maxPollWait       = 30 * time.Second
	maxComparisons    = 3
	loopingRejections = 5
)

// passing are the reasons that a healthy proxy has for a moment while it takes an update or reconnects.
var passing = []Code{CodeDisconnected, CodeConnectionPending, CodeNotReceived, CodeWarming, CodeClusterMissing}

// difference is one change of a cluster, route configuration or listener.
type difference struct {
	subject
	Change
}

// settle reads a live proxy again until it has caught up with its source, because an update may be on its way. A proxy that
// takes updates and still differs may have passed what the source had, so the source is asked again too.
func (o *Options) settle(ctx context.Context, source Source, snapshots []*snapshot, d *decoder) []*snapshot {
	var earlier map[string]*doubts
	for n := 1; ; n++ {
		pending := map[string]*doubts{}
		for _, s := range snapshots {
			if x := newDoubts(s, earlier[s.source]); !x.isEmpty() {
				pending[s.source] = x
			}
		}
		o.await(ctx, source, pending, o.deadline(snapshots[0]), d)
		if n == maxComparisons || !slices.ContainsFunc(slices.Collect(maps.Values(pending)), (*doubts).mayBeOutdated) {
			return snapshots
		}
		again := o.compare(ctx, source, d)
		if again[0].unreadable {
			return snapshots
		}
		snapshots = again
		earlier = pending
	}
}

// deadline returns when a proxy should have caught up. One that uses REST has until after its next poll, if that is soon.
func (o *Options) deadline(s *snapshot) time.Time {
	polls := s.link.Polls
	if polls == nil || polls.Period() > maxPollWait {
		return s.compared.Add(o.Settle)
	}
	s.sawPoll = true
	return s.compared.Add(max(o.Settle, polls.Period(), s.alternationWindow()))
}

// await reads a source at least once more, and until the deadline or until no doubt is pending.
func (o *Options) await(ctx context.Context, source Source, pending map[string]*doubts, deadline time.Time, d *decoder) {
	for first := true; len(pending) > 0 && (first || time.Now().Before(deadline)); first = false {
		select {
		case <-time.After(min(time.Until(deadline), o.Settle/readingsPerSettle)):
		case <-ctx.Done():
			return
		}
		for _, later := range o.read(ctx, source, d) {
			x := pending[later.source]
			if x == nil || later.unreadable {
				continue
			}
			x.compareWith(later)
			if x.isEmpty() {
				delete(pending, later.source)
			}
		}
	}
}

// doubts are the faults of a snapshot that a later reading may not show.
type doubts struct {
	snapshot    *snapshot
	earlier     *doubts // those of the previous comparison, or nil
	history     hostHistory
	problems    problemSet
	differences []difference
	reasons     []reasonKey
	rejections  []reasonKey // counted; a later reading shows whether they go on
	updated     bool        // a later reading has other versions
}

func newDoubts(s *snapshot, earlier *doubts) *doubts {
	x := &doubts{snapshot: s, earlier: earlier}
	if s.unreadable {
		return x
	}
	x.differences = x.problems.differencesOf(s)
	x.history = newHostHistory(s)
	for key, r := range s.found {
		switch {
		case slices.Contains(passing, key.code):
			x.reasons = append(x.reasons, key)
		case key.code == CodeRejected && rejectionCount(r) > 0:
			x.rejections = append(x.rejections, key)
		}
	}
	return x
}

func (x *doubts) isEmpty() bool {
	return len(x.history)+len(x.differences)+len(x.reasons)+len(x.rejections)+len(x.snapshot.offer.unansweredClusters) == 0
}

// mayBeOutdated reports whether the remaining differences may be due to a server that has changed since it was asked.
func (x *doubts) mayBeOutdated() bool {
	return x.updated && x.snapshot.offer.isServer && len(x.differences) > 0
}

// keepOnly dismisses the differences that are not among others.
func (x *doubts) keepOnly(others []difference) {
	remaining := map[difference]bool{}
	for _, d := range others {
		remaining[d] = true
	}

	var lasting []difference
	for _, d := range x.differences {
		if remaining[d] {
			lasting = append(lasting, d)
		} else {
			x.snapshot.caughtUp[d] = true
		}
	}
	x.differences = lasting
}

// compareWith dismisses the faults that a later reading does not show.
func (x *doubts) compareWith(later *snapshot) {
	s := x.snapshot
	x.updated = x.updated || !maps.Equal(s.versions, later.versions)
	if x.updated && x.earlier != nil { // both sides keep changing, so only a lasting difference counts
		x.keepOnly(x.earlier.differences)
	}

	x.history.add(s, later)
	later.expectLike(s)
	x.keepOnly(slices.DeleteFunc(x.problems.differencesOf(later), func(d difference) bool { return s.settingChanged(d, later) }))
	for name := range s.warming {
		if later.warming[name] == nil {
			s.caughtUp[difference{clusterNamed(name), Change{Kind: Warming}}] = true
		}
	}

	isHeld := func(name string) bool { return later.config(name) != nil }
	if names := s.offer.unansweredClusters; len(names) > 0 && !slices.ContainsFunc(names, isHeld) { // they were being removed
		s.offer.unansweredClusters = nil
		s.err = nil
	}

	x.keepLastingReasons(later)
	x.keepOngoingRejections(later)
}

// keepLastingReasons dismisses the reasons that a later reading does not have.
func (x *doubts) keepLastingReasons(later *snapshot) {
	var lasting []reasonKey
	for _, key := range x.reasons {
		if later.found[key] != nil {
			lasting = append(lasting, key)
		} else {
			delete(x.snapshot.found, key)
		}
	}
	x.reasons = lasting
}

// keepOngoingRejections stops watching the rejections whose count has not risen by a later reading.
func (x *doubts) keepOngoingRejections(later *snapshot) {
	var ongoing []reasonKey
	for _, key := range x.rejections {
		if x.snapshot.countRejections(key, later) {
			ongoing = append(ongoing, key)
		}
	}
	x.rejections = ongoing
}

// settingChanged reports whether a difference is in a cluster's setting that has another value in a later reading. A Change may
// not show the values, so equal changes in both readings do not prove that the proxy is stuck.
func (s *snapshot) settingChanged(d difference, later *snapshot) bool {
	if d.Kind != Changed || !d.isOfCluster() {
		return false
	}
	// Settings differ only where both readings have a definition; see expectLike.
	before := newServedCluster(s.config(d.name).definition.Message)
	changes := settingsComparison{later.config(d.name).definition, before}.compare().changes
	return slices.ContainsFunc(changes, func(c Change) bool { return c.Field == d.Field })
}

// countRejections records whether a proxy goes on rejecting updates of a subject, and reports that.
func (s *snapshot) countRejections(key reasonKey, later *snapshot) bool {
	before := rejectionCount(s.found[key])
	now := rejectionCount(later.found[key])
	if now <= before {
		return false
	}
	s.stillRejecting[key.subject] = true
	elapsed := later.taken.Sub(s.taken) // long if the first reading was the caller's
	if now-before >= loopingRejections*uint64(max(1, elapsed/DefaultSettle)) {
		s.found[key].Explanation = delivery.RejectionLoop(now-before, elapsed)
	}
	return true
}

// rejectionCount returns the counter behind a rejection, or 0 if there is none.
func rejectionCount(r *Reason) uint64 {
	if r == nil || len(r.Evidence) == 0 {
		return 0
	}
	n, _ := strconv.ParseUint(r.Evidence[0].Value, 10, 64)
	return n
}

// expectLike gives a later reading of a proxy the expectations of an earlier one, as far as it can be compared with them.
func (s *snapshot) expectLike(earlier *snapshot) {
	s.expected = earlier.expected
	s.surplus = earlier.surplus
	s.expectedListeners, s.followsPeers = earlier.expectedListeners, earlier.followsPeers
	for name, served := range earlier.served {
		if c := s.config(name); c != nil && c.definition != nil {
			s.served[name] = served
		}
	}
	for name, routes := range earlier.expectedRoutes {
		s.expectRoutes(name, routes)
	}
}

// differencesOf compares a proxy with what is expected of it, without recording the result.
func (ps *problemSet) differencesOf(s *snapshot) []difference {
	var all []difference
	add := func(of subject, changes []Change) {
		for _, c := range changes {
			if c.Kind != Warming { // that is among the reasons
				all = append(all, difference{of, c})
			}
		}
	}
	for _, name := range s.comparedClusters() {
		changes, _ := ps.changesOf(s, name)
		add(clusterNamed(name), changes)
	}
	for name := range s.expectedRoutes {
		add(routesNamed(name), ps.routeChanges(s, name))
	}
	for name := range s.expectedListeners {
		add(listenerNamed(name), s.listenerChanges(name))
	}
	return all
}

// standing returns the changes of a subject that the proxy has not caught up with.
func (s *findings) standing(of subject, changes []Change) []Change {
	if len(s.caughtUp) == 0 {
		return changes
	}
	return slices.DeleteFunc(slices.Clone(changes), func(c Change) bool { return s.caughtUp[difference{of, c}] })
}

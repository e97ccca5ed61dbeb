package monitor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// clusterLog is what has been reported about CDS.
type clusterLog struct {
	version   string // last reported
	stream    int    // of the last response
	reported  bool
	hadErrors bool            // the response that was last reported
	removed   map[string]bool // the clusters of named assignments that are gone
	// awaited has the assignments of the clusters that were rejected in the latest response, if they are requested all the same.
	awaited []string
}

func (w *Watcher) held() clusterSet {
	if w.Checker == nil { // the source was never reached
		return clusterSet{}
	}
	return w.Checker.clusters.held
}

// HasClusters reports whether the server has answered the request for clusters.
func (w *Watcher) HasClusters() bool { return w.current().tracker.CDSResponses > 0 }

// receivedClusters reports what a CDS response has changed.
func (w *Watcher) receivedClusters(ev *xds.Event, before clusterSet) {
	if w.Checker.clusters.isRejected() {
		w.reportConnected(ev)
		w.reportClusters(ev, false)
		return
	}

	if len(w.Names) > 0 {
		w.followNamedClusters(ev, before)
	} else {
		w.reportConnected(ev)
		w.followClusters(ev, before)
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(append(before.services(), w.held().services()...)))) {
		w.followUsers(ev, name, before)
	}
	w.refreshClusters(ev, before)
	w.retryStranded(ev)
	w.followInline(ev)
	w.forgetUnused(before)
}

// followUsers keeps the hosts of an assignment from outliving the clusters that held them.
func (w *Watcher) followUsers(ev *xds.Event, name string, before clusterSet) {
	s, users := w.states[name], w.held().users[name]
	if s == nil {
		return
	}

	isKept := slices.ContainsFunc(users, func(c *cluster) bool { return before.serviceOf(c.message.GetName()) == name })
	isNotRequestedAgain := before.byName == nil || len(w.Names) > 0 && w.Checker.Client != diag.Envoy
	switch {
	case isKept || w.isStatic(name):
		w.reportRegained(ev, name)
	case len(users) == 0:
		s.isUnused = true
		delete(w.current().timers, timerKey{CodeStaleAfter, name})
	case isNotRequestedAgain:
		s.isUnused = false
		if s.accepted != nil {
			w.apply(ev, accepted, users...)
		}
	case before.uses(name): // it has passed from one cluster to another, and stays in Envoy's cache
		s.isLost = s.accepted != nil && w.Checker.Client == diag.Envoy
	default:
		*s = state{wasAccepted: s.wasAccepted, stranded: s.stranded}
	}
}

// isStatic reports whether a cluster of the bootstrap uses an assignment.
func (w *Watcher) isStatic(name string) bool {
	return w.Subscriptions != nil && slices.ContainsFunc(w.Subscriptions.Assignments, func(e subscription.Entry) bool { return e.Name == name })
}

// followClusters reports a CDS response, unless it repeats the previous one.
func (w *Watcher) followClusters(ev *xds.Event, before clusterSet) {
	w.reportClusters(ev, !maps.EqualFunc(before.byName, w.held().byName, func(a, b *cluster) bool { return a.service == b.service }))
	w.reportRemovedClusters(ev, before)

	w.clusters.awaited = nil
	for _, c := range ev.Clusters {
		if c.IsEDS() && c.Err == nil && !w.held().uses(c.Service) {
			w.clusters.awaited = append(w.clusters.awaited, c.Service)
		}
	}

	isEmptied := len(before.byName) > 0 && len(w.held().byName)+len(ev.Clusters) == 0
	hasReconnected := w.clusters.stream != ev.Stream && w.current().streaming
	w.clusters.stream = ev.Stream
	if isEmptied && hasReconnected {
		w.warnOnce(ev, CodeEmptied, fmt.Sprint(ev.Stream), "", "the server removed all clusters right after the reconnection; "+
			"it probably answers before it has loaded its configuration, and should wait until it has")
	}
}

// reportClusters emits the event for a CDS response, unless it repeats the previous one.
func (w *Watcher) reportClusters(ev *xds.Event, changed bool) {
	s, checked := &w.clusters, &w.Checker.clusters
	faults := checked.affecting(w.Checker.Only, checked.faults)
	hasErrors := len(faults) > 0
	unversioned := ev.Version == "" && ev.IsDelta() // a delta response is never a mere repeat
	isSame := !changed && !unversioned && ev.Version == s.version
	if s.reported && isSame && hasErrors == s.hadErrors {
		return
	}

	out := w.clustersEvent(ev)
	if hasErrors {
		out.Rejected, out.Report = true, &validate.Report{Findings: grouping.Map(faults, clusterFinding)}
	}
	switch {
	case checked.isRejected():
		out.Text = "envoy rejects the whole response and keeps the previous clusters"
	case hasErrors:
		out.Text = "envoy rejects " + escape.Count(len(faults), "cluster") + " of the response"
	case s.hadErrors:
		out.Text = "accepted"
	}
	if !checked.isRejected() {
		out.NotEDS = withoutEDS(ev.Clusters, checked.hasFault)
	}
	s.version, s.reported, s.hadErrors = ev.Version, true, hasErrors
	w.Emit(out)
}

func (w *Watcher) clustersEvent(ev *xds.Event) Event {
	return Event{Kind: ClustersChanged, Time: ev.Time, Version: ev.Version, Clusters: len(w.held().byName), Subscriptions: len(w.held().users)}
}

// withoutEDS names the clusters whose assignments are not requested, each with the reason.
func withoutEDS(clusters []xds.Cluster, hasFinding func(index int) bool) (reasons []string) {
	for i, c := range clusters {
		switch {
		case c.IsEDS() && hasFinding(i):
		case c.Err != nil:
			reasons = append(reasons, c.Name+": "+c.Err.Error())
		case !c.IsEDS():
			reasons = append(reasons, c.Name+": "+c.Why)
		}
	}
	return reasons
}

// retryStranded judges the assignments again whose clusters Envoy has just accepted. Envoy would only request them now, but
// the server has no reason to send them to edsctl twice.
func (w *Watcher) retryStranded(ev *xds.Event) {
	retry := &xds.Event{Kind: xds.Received, Time: ev.Time, Stream: ev.Stream}
	for _, c := range ev.Clusters {
		if s := w.states[c.Service]; s != nil && s.stranded != nil && w.held().uses(c.Service) {
			retry.Resources = append(retry.Resources, *s.stranded)
			s.stranded = nil
		}
	}
	if len(retry.Resources) > 0 {
		_ = w.Checker.Event(retry) // their responses have been answered
		w.receivedAssignments(retry)
	}
}

// followNamedClusters reports the rejection, removal and return of clusters whose assignments were subscribed by name.
func (w *Watcher) followNamedClusters(ev *xds.Event, before clusterSet) {
	isWatched := func(f validate.Fault) bool {
		return slices.Contains(w.Names, before.serviceOf(ev.Clusters[f.Index].Name))
	}
	if w.clusters.hadErrors || slices.ContainsFunc(w.Checker.clusters.faults, isWatched) {
		w.reportClusters(ev, false)
	}

	if w.clusters.removed == nil {
		w.clusters.removed = map[string]bool{}
	}
	for _, name := range w.reportRemovedClusters(ev, before) {
		w.clusters.removed[name] = true
	}
	for _, c := range ev.Clusters {
		if w.clusters.removed[c.Name] && w.held().byName[c.Name] != nil {
			delete(w.clusters.removed, c.Name)
			out := w.clustersEvent(ev)
			out.Text = fmt.Sprintf("cluster %q is back", c.Name)
			w.Emit(out)
		}
	}
}

// followInline reports the hosts inside the clusters of a response. An assignment from EDS with the same name takes precedence.
func (w *Watcher) followInline(ev *xds.Event) {
	assignments := source.InlineAssignments(ev, w.Checker.Options.EnvoyVersion, func(name string) bool {
		if w.held().uses(name) || !w.held().inline[name] || !w.Checker.shows(name) {
			return false
		}
		if len(w.Names) == 0 {
			return true
		}
		return slices.Contains(w.Names, name) && !w.hasAssignment(name)
	})

	w.Checker.CheckInline(assignments)
	for i := range assignments {
		if !w.exhausted() {
			w.update(ev, &assignments[i])
		}
	}
}

func (w *Watcher) hasAssignment(name string) bool {
	answer := w.current().tracker.Answer(name)
	return answer != nil && answer.Resource != nil
}

// awaitsInline reports whether inline hosts count for Until and MaxUpdates. They do if they are named, or if nothing uses EDS.
func (w *Watcher) awaitsInline() bool {
	if len(w.Names) > 0 {
		return true
	}
	if len(w.held().users) > 0 {
		return false
	}

	l := w.Subscriptions
	return l == nil || len(l.Names(l.Assignments)) == 0
}

// reportRemovedClusters names the clusters that a response has removed, as far as they are watched.
func (w *Watcher) reportRemovedClusters(ev *xds.Event, before clusterSet) (reported []string) {
	for _, name := range slices.Sorted(maps.Keys(before.byName)) {
		if w.held().byName[name] != nil {
			continue
		}
		if before.inline[name] {
			delete(w.states, name)
			w.forgetFindings(name)
		}

		service := before.serviceOf(name)
		isNamedInline := before.inline[name] && slices.Contains(w.Names, name)
		isWatched := len(w.Names) == 0 || slices.Contains(w.Names, service) || isNamedInline
		if isWatched && w.Checker.shows(cmp.Or(service, name)) {
			w.Emit(Event{Kind: Removed, Time: ev.Time, Name: name, Version: ev.Version, Text: "the server has removed this cluster"})
			reported = append(reported, name)
		}
	}
	return reported
}

// refreshClusters applies late or changed clusters to assignments that were subscribed by name.
func (w *Watcher) refreshClusters(ev *xds.Event, before clusterSet) {
	for _, name := range w.Names {
		s := w.states[name]
		if !w.holds(name) || w.exhausted() {
			continue
		}

		previous := s.accepted
		if r := w.Checker.pair(previous.resource); r != previous.resource {
			s.accepted = w.Checker.simulate(r)
			w.refreshWarnings(name, ev.Version)
		}

		change := w.changeOfTwins(name, before)
		if change == nil {
			change = w.Checker.compareClusters(previous, s.accepted)
		}
		if len(change.Changes) > 0 {
			w.updates++
			w.Emit(Event{Kind: Updated, Time: ev.Time, Name: name, Version: ev.Version, Change: change})
		}
	}
}

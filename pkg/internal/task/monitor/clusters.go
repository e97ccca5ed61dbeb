package monitor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/xds"
)

// clusterSet is the state of CDS when the subscribed names come from it.
type clusterSet struct {
	service       map[string]string // by cluster name; empty for a cluster without EDS
	inline        map[string]bool   // the clusters that have their hosts
	subscriptions []string          // the distinct service names, sorted
	version       string            // last reported
	stream        int               // of the last response
	reported      bool
	hadErrors     bool // the response that was last reported
}

// apply takes a CDS response and reports whether it changed anything. A rejected cluster stays as it was.
func (s *clusterSet) apply(ev *xds.Event, static []string) (changed bool) {
	before := s.service
	s.stream = ev.Stream
	s.service = map[string]string{}
	wasInline := s.inline
	s.inline = map[string]bool{}
	if ev.IsDelta() {
		maps.Copy(s.service, before)
		maps.Copy(s.inline, wasInline)
	}
	for _, c := range ev.Clusters {
		switch _, seen := s.service[c.Name]; {
		case slices.Contains(static, c.Name):
		case c.Err == nil:
			s.service[c.Name] = c.Service
			s.inline[c.Name] = subscription.HasInlineHosts(c.Message)
		case !seen:
			s.service[c.Name] = before[c.Name]
			s.inline[c.Name] = wasInline[c.Name] || subscription.HasInlineHosts(c.Message)
		}
	}
	for _, name := range ev.Removed {
		delete(s.service, name)
		delete(s.inline, name)
	}
	maps.DeleteFunc(s.inline, func(_ string, isInline bool) bool { return !isInline })
	s.subscriptions = slices.DeleteFunc(slices.Compact(slices.Sorted(maps.Values(s.service))), func(name string) bool { return name == "" })
	return !maps.Equal(before, s.service)
}

// followClusters reports a CDS response, unless it repeats the previous one.
func (w *Watcher) followClusters(ev *xds.Event) {
	s := &w.clusters
	before := *s
	changed := s.apply(ev, w.StaticClusters)
	maps.DeleteFunc(w.states, func(name string, _ *state) bool {
		_, subscribed := slices.BinarySearch(s.subscriptions, name)
		_, wasSubscribed := slices.BinarySearch(before.subscriptions, name)
		return wasSubscribed && !subscribed
	})

	w.reportClusters(ev, changed)
	w.reportRemovedClusters(ev, before)

	isEmptied := len(before.service) > 0 && len(s.service) == 0
	hasReconnected := before.stream != ev.Stream && w.current().streaming
	if isEmptied && hasReconnected {
		w.warnOnce(ev, CodeEmptied, fmt.Sprint(ev.Stream), "", "the server removed all clusters right after the reconnection; "+
			"it probably answers before it has loaded its configuration, and should wait until it has")
	}
}

// reportClusters emits the event for a CDS response, unless it repeats the previous one.
func (w *Watcher) reportClusters(ev *xds.Event, changed bool) {
	s, checked := &w.clusters, &w.Checker.clusters
	hasErrors := len(checked.faults) > 0
	unversioned := ev.Version == "" && ev.IsDelta() // a delta response is never a mere repeat
	isSame := !changed && !unversioned && ev.Version == s.version
	if s.reported && isSame && hasErrors == s.hadErrors {
		return
	}

	out := Event{
		Kind: ClustersChanged, Time: ev.Time, Version: ev.Version, Clusters: len(s.service), Subscriptions: len(s.subscriptions),
		Rejected: hasErrors, Report: checked.report(),
	}
	switch {
	case checked.isRejected():
		out.Text = "envoy rejects the whole response and keeps the previous clusters"
	case hasErrors:
		out.Text = "envoy rejects " + escape.Count(len(checked.faults), "cluster") + " of the response"
	case s.hadErrors:
		out.Text = "accepted"
	}
	if !checked.isRejected() {
		out.NotEDS = withoutEDS(ev.Clusters)
	}
	s.version, s.reported, s.hadErrors = ev.Version, true, hasErrors
	w.Emit(out)
}

// withoutEDS names the clusters whose assignments are not requested, each with the reason.
func withoutEDS(clusters []xds.Cluster) (reasons []string) {
	for _, c := range clusters {
		switch {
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
		if s := w.states[c.Service]; s != nil && s.stranded != nil {
			r := *s.stranded
			r.Assignment = withCluster(r.Assignment, c)
			retry.Resources = append(retry.Resources, r)
			s.stranded = nil
		}
	}
	if len(retry.Resources) > 0 {
		_ = w.Checker.Event(retry) // their responses have been answered
		w.received(retry)
	}
}

// followNamedClusters reports the removal of clusters whose assignments were subscribed by name.
func (w *Watcher) followNamedClusters(ev *xds.Event) {
	before := w.clusters
	w.clusters.apply(ev, w.StaticClusters)
	if before.hadErrors {
		w.reportClusters(ev, false)
	}
	w.reportRemovedClusters(ev, before)
}

// followInline reports the hosts inside the clusters of a response. An assignment from EDS with the same name takes precedence.
func (w *Watcher) followInline(ev *xds.Event) {
	assignments := source.InlineAssignments(ev, w.Checker.Options.EnvoyVersion, func(name string) bool {
		_, isSubscribed := slices.BinarySearch(w.clusters.subscriptions, name)
		if isSubscribed || !w.clusters.inline[name] || !w.Checker.shows(name) {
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
	if len(w.clusters.subscriptions) > 0 {
		return false
	}

	l := w.Subscriptions
	return l == nil || len(l.Names(l.Assignments)) == 0
}

// reportRemovedClusters names the clusters that a response has removed, as far as they are watched.
func (w *Watcher) reportRemovedClusters(ev *xds.Event, before clusterSet) {
	for _, name := range slices.Sorted(maps.Keys(before.service)) {
		if _, remains := w.clusters.service[name]; remains {
			continue
		}
		if before.inline[name] {
			delete(w.states, name)
		}

		service := before.service[name]
		if s := w.states[service]; s != nil && s.removed && !w.keepsHosts(service) {
			delete(w.states, service)
		}

		isNamedInline := before.inline[name] && slices.Contains(w.Names, name)
		isWatched := len(w.Names) == 0 || slices.Contains(w.Names, service) || isNamedInline
		if isWatched && w.Checker.shows(cmp.Or(service, name)) {
			w.Emit(Event{Kind: Removed, Time: ev.Time, Name: name, Version: ev.Version, Text: "the server has removed this cluster"})
		}
	}
}

// refreshClusters applies late or changed clusters to assignments that were subscribed by name. The server has no reason to
// send those assignments again.
func (w *Watcher) refreshClusters(ev *xds.Event) {
	for _, c := range ev.Clusters {
		s := w.states[c.Service]
		isHeld := s != nil && s.accepted != nil
		if !isHeld || slices.Contains(w.StaticClusters, c.Name) || w.exhausted() {
			continue
		}
		r := w.Checker.clusters.pair(withCluster(s.accepted.resource, c))
		if r == s.accepted.resource {
			continue
		}

		next := w.Checker.simulate(r)
		change := compare(s.accepted, next, w.Checker.Options)
		s.accepted = next
		if len(change.Changes) > 0 {
			w.updates++
			w.Emit(Event{Kind: Updated, Time: ev.Time, Name: c.Service, Version: ev.Version, Change: change})
		}
	}
}

// withCluster returns a copy of r if c is its first cluster or a new version of its cluster, and otherwise r.
func withCluster(r *eds.Resource, c xds.Cluster) *eds.Resource {
	if c.Err != nil || !c.IsEDS() {
		return r
	}
	if old := r.Cluster; old != nil {
		isNewVersion := old.Message.GetName() == c.Name && !proto.Equal(old.Message, c.Message)
		if !isNewVersion {
			return r
		}
	}

	updated := *r
	updated.Cluster = &eds.Cluster{Message: c.Message}
	return &updated
}

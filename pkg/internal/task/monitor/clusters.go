package monitor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/xds"
)

// clusterSet is the state of CDS when the subscribed names come from it.
type clusterSet struct {
	service       map[string]string // by cluster name; empty for a cluster without EDS
	subscriptions []string          // the distinct service names, sorted
	version       string            // last reported
	stream        int               // of the last response
	reported      bool
}

// apply takes a CDS response and reports whether it changed anything. A rejected cluster stays as it was.
func (s *clusterSet) apply(ev *xds.Event, static []string) (changed bool) {
	before := s.service
	s.stream = ev.Stream
	s.service = map[string]string{}
	if ev.IsDelta() {
		maps.Copy(s.service, before)
	}
	for _, c := range ev.Clusters {
		switch _, seen := s.service[c.Name]; {
		case slices.Contains(static, c.Name):
		case c.Err == nil:
			s.service[c.Name] = c.Service
		case !seen:
			s.service[c.Name] = before[c.Name]
		}
	}
	for _, name := range ev.Removed {
		delete(s.service, name)
	}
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
	unversioned := ev.Version == "" && ev.IsDelta() // a delta response is never a mere repeat
	if s.reported && !changed && !unversioned && ev.Version == s.version {
		return
	}
	s.version, s.reported = ev.Version, true
	out := Event{Kind: ClustersChanged, Time: ev.Time, Version: ev.Version, Clusters: len(s.service), Subscriptions: len(s.subscriptions)}
	for _, c := range ev.Clusters {
		switch {
		case c.Err != nil:
			out.NotEDS = append(out.NotEDS, c.Name+": "+c.Err.Error())
		case !c.IsEDS():
			out.NotEDS = append(out.NotEDS, c.Name+": "+c.Why)
		}
	}
	w.Emit(out)
	w.reportRemovedClusters(ev, before)
	if len(before.service) > 0 && len(s.service) == 0 && before.stream != ev.Stream && w.current().streaming {
		w.warnOnce(ev, CodeEmptied, fmt.Sprint(ev.Stream), "", "the server removed all clusters right after the reconnection; "+
			"it probably answers before it has loaded its configuration, and should wait until it has")
	}
}

// followNamedClusters reports the removal of clusters whose assignments were subscribed by name.
func (w *Watcher) followNamedClusters(ev *xds.Event) {
	before := w.clusters
	w.clusters.apply(ev, w.StaticClusters)
	w.reportRemovedClusters(ev, before)
}

// reportRemovedClusters names the clusters that a response has removed, as far as they are watched.
func (w *Watcher) reportRemovedClusters(ev *xds.Event, before clusterSet) {
	for _, name := range slices.Sorted(maps.Keys(before.service)) {
		service := before.service[name]
		_, remains := w.clusters.service[name]
		isWatched := len(w.Names) == 0 || slices.Contains(w.Names, service)
		if !remains && isWatched && w.Checker.shows(cmp.Or(service, name)) {
			w.Emit(Event{Kind: Removed, Time: ev.Time, Name: name, Version: ev.Version, Text: "the server has removed this cluster"})
		}
	}
}

// refreshClusters applies late or changed clusters to assignments that were subscribed by name. The server has no reason to
// send those assignments again.
func (w *Watcher) refreshClusters(ev *xds.Event) {
	for _, c := range ev.Clusters {
		s := w.states[c.Service]
		if s == nil || s.accepted == nil || slices.Contains(w.StaticClusters, c.Name) || w.exhausted() {
			continue
		}
		r := withCluster(s.accepted.resource, c)
		if r == s.accepted.resource {
			continue
		}
		next := w.Checker.simulate(r)
		change := compare(s.accepted, next, w.Checker.Options)
		if s.accepted = next; len(change.Changes) > 0 {
			w.updates++
			w.Emit(Event{Kind: Updated, Time: ev.Time, Name: c.Service, Version: ev.Version, Change: change})
		}
	}
}

// withCluster returns a copy of r if c is its first cluster or a new version of its cluster, and otherwise r.
func withCluster(r *eds.Resource, c xds.Cluster) *eds.Resource {
	if old := r.Cluster; c.Err != nil || !c.IsEDS() || old != nil && (old.Message.GetName() != c.Name || proto.Equal(old.Message, c.Message)) {
		return r
	}
	updated := *r
	updated.Cluster = &eds.Cluster{Message: c.Message}
	return &updated
}

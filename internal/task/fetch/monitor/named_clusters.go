package monitor

import (
	"fmt"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
)

// NamedClusters returns the clusters that the user has named, if their assignments are not subscribed for them yet. The server
// first gets time to send an assignment with the name, except in a wait, which an unused assignment must not end.
func (w *Watcher) NamedClusters() (named []*clusterv3.Cluster) {
	hasWaited := len(w.Until) > 0 || w.current().areNamesOverdue
	for _, name := range w.Checker.named.Given(w.Names) {
		subscribed := w.Checker.named.AssignmentOf(name)
		mayBeAssignment := !hasWaited || w.isAssignment(name)
		if subscribed == "" && mayBeAssignment {
			continue
		}
		if e := w.requestOf(name); e.Name != "" && e.Name != subscribed {
			named = append(named, e.Cluster)
		}
	}
	return named
}

// SelectClusters starts a new run, in which the server is asked for the assignments of the clusters in place of their names.
func (w *Watcher) SelectClusters(server *source.Server, named []*clusterv3.Cluster) {
	server.SelectClusters(named)
	for _, c := range named {
		delete(w.states, envoyapi.EDSName(c)) // a version from an earlier run may be out of date
	}
	w.Resubscribe(server.Names)
	w.Checker.named = server.Named
}

// awaitStaticNames starts a timer at the first request if a cluster of the bootstrap is named, because no response may ever come.
func (w *Watcher) awaitStaticNames(ev *xds.Event) {
	r, key := w.current(), timerKey{CodeUnknownName, "bootstrap"}
	if _, isRunning := r.timers[key]; isRunning || r.areNamesOverdue || r.tracker.Responses > 0 {
		return
	}

	namesCluster := func(name string) bool { return w.requestOf(name).Name != "" && !w.isAssignment(name) }
	if slices.ContainsFunc(w.Names, namesCluster) {
		w.setTimer(key, timer{due: ev.Time.Add(unknownNameAfter), exact: true, fire: func(Event) { r.areNamesOverdue = true }})
	}
}

// isAssignment reports whether a cluster asks for a name, or the server has sent it.
func (w *Watcher) isAssignment(name string) bool {
	return len(w.usersOf(name)) > 0 || w.hasAssignment(name)
}

// requestOf returns what the cluster of the bootstrap or of CDS with one of the user's names asks for, or the zero value.
func (w *Watcher) requestOf(name string) (e subscription.Entry) {
	switch {
	case w.IsGRPCNode:
	case w.Subscriptions != nil && w.Subscriptions.IsStatic(name):
		e, _ = subscription.OfCluster(w.Subscriptions.Static(name))
	case w.held().serviceOf(name) != "":
		e, _ = subscription.OfCluster(w.held().byName[name].message)
	}
	return e
}

// checkNamedClusters fails unless the clusters that were named in place of an assignment still use it.
func (w *Watcher) checkNamedClusters(name string) error {
	for _, cluster := range w.Checker.named.Given(nil) {
		if w.Checker.named.AssignmentOf(cluster) == name && w.requestOf(cluster).Name != name {
			return fmt.Errorf("cluster %q is missing, or no longer uses %q", cluster, name)
		}
	}
	return nil
}

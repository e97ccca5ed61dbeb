package monitor

import (
	"cmp"
	"fmt"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
)

// NamedCluster is a cluster whose name the user has given in place of that of its assignment.
type NamedCluster struct{ Name, Assignment string }

// selection is what the user's names stand for. It is empty while all are taken as assignments.
type selection struct {
	given    []string
	clusters map[string]string // the assignment of each name that is a cluster's
}

// NamedClusters returns the clusters that a wait names, if their assignments are not subscribed for them yet.
func (w *Watcher) NamedClusters() (named []NamedCluster) {
	if len(w.Until) == 0 {
		return nil
	}

	for _, name := range w.givenNames() {
		subscribed, isCluster := w.selection.clusters[name]
		if !isCluster && w.isAssignment(name) {
			continue
		}
		if assignment := w.assignmentOf(name); assignment != "" && assignment != subscribed {
			named = append(named, NamedCluster{name, assignment})
		}
	}
	return named
}

// SelectClusters starts a new run, which has the assignments of the clusters in place of their names.
func (w *Watcher) SelectClusters(named []NamedCluster) {
	if w.selection.clusters == nil {
		w.selection = selection{given: w.Names, clusters: map[string]string{}}
	}
	for _, c := range named {
		w.selection.clusters[c.Name] = c.Assignment
		delete(w.states, c.Assignment) // a version from an earlier run may be out of date
	}

	names := grouping.Map(w.selection.given, func(name string) string { return cmp.Or(w.selection.clusters[name], name) })
	w.Resubscribe(grouping.Distinct(names))
}

func (w *Watcher) givenNames() []string {
	if w.selection.clusters == nil {
		return w.Names
	}
	return w.selection.given
}

// isAssignment reports whether a cluster asks for a name, or the server has sent it.
func (w *Watcher) isAssignment(name string) bool {
	return len(w.usersOf(name)) > 0 || w.hasAssignment(name)
}

// assignmentOf returns the assignment that a cluster of the bootstrap or of CDS asks for, or "".
func (w *Watcher) assignmentOf(cluster string) string {
	if static := w.Subscriptions.Static(cluster); static != nil {
		e, _ := subscription.OfCluster(static)
		return e.Name
	}
	return w.held().serviceOf(cluster)
}

// testedClusters returns the clusters of an assignment in which the condition must hold.
func (w *Watcher) testedClusters(name string) []*clusterv3.Cluster {
	s, users := w.selection, w.usersOf(name)
	isNamedItself := slices.Contains(s.given, name) && s.clusters[name] == ""
	if s.clusters == nil || isNamedItself {
		return users
	}
	return slices.DeleteFunc(users, func(c *clusterv3.Cluster) bool { return s.clusters[c.GetName()] != name })
}

// checkNamedClusters fails unless the clusters that were named in place of an assignment still use it.
func (w *Watcher) checkNamedClusters(name string) error {
	for _, cluster := range w.selection.given {
		if w.selection.clusters[cluster] == name && w.assignmentOf(cluster) != name {
			return fmt.Errorf("cluster %q is missing, or no longer uses %q", cluster, name)
		}
	}
	return nil
}

package deployment

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file finds the routes that an overlay has for the cluster of a bootstrap in its base. No reference leads to them.

// UsersOfHosts is UsersOf for the cluster of an assignment, together with the routes of the overlays that deploy that assignment.
func (d *Deployment) UsersOfHosts(r *eds.Resource) []*Deployment {
	return grouping.Distinct(slices.Concat(d.UsersOf(r.ClusterName()), d.routesInOwnOverlay(r), d.routesInLaterOverlays(r)))
}

// routesInOwnOverlay returns the routes beside an assignment, and those that replace others in its build.
func (d *Deployment) routesInOwnOverlay(r *eds.Resource) (users []*Deployment) {
	if !d.IsPairedByName(r) {
		return nil
	}

	dirs := []string{d.set.locate(r.File).dir}
	for _, x := range d.set.buildOf(r.File).Replacements {
		if x.New != "" {
			dirs = append(dirs, d.set.locate(x.New).dir)
		}
	}

	for _, dir := range grouping.Distinct(dirs) {
		if dir != d.set.locate(r.NamedBy.File).dir {
			users = append(users, d.set.strayRoutes().inFolder[clusterInFolder{dir, r.ClusterName()}]...)
		}
	}
	return users
}

// routesInLaterOverlays returns the routes of the overlays that keep an assignment of their base.
func (d *Deployment) routesInLaterOverlays(r *eds.Resource) (users []*Deployment) {
	if d == nil || d.set == nil {
		return nil
	}
	strays := d.set.strayRoutes().byCluster[r.ClusterName()]
	if len(strays) == 0 {
		return nil
	}

	listing := d.set.listingOf(r.File)
	isLater := func(b *Build) bool { return b != listing.Own }
	if !slices.ContainsFunc(listing.Deployed, isLater) {
		return nil
	}

	for _, stray := range strays {
		if stray.hasRoutingIn(func(file string) bool { return d.IsAddedByOverlay(file, r) }) {
			users = append(users, stray)
		}
	}
	return users
}

// HasLaterRoutes reports whether an overlay keeps an assignment of its base, and has routes of its own for it. d may be nil.
func (d *Deployment) HasLaterRoutes(r *eds.Resource) bool { return len(d.routesInLaterOverlays(r)) > 0 }

// IsAddedByOverlay reports whether an overlay keeps an assignment and its cluster, and gives their proxy a file of listeners or routes.
func (d *Deployment) IsAddedByOverlay(file string, r *eds.Resource) bool {
	if d == nil || d.set == nil || r.Cluster == nil {
		return false
	}
	if v := d.versionsOf(r); v != nil && v.folders[d.set.locate(file).dir] { // the routes go with the hosts beside them
		return false
	}

	return slices.ContainsFunc(d.set.listingOf(file).Deployed, func(b *Build) bool {
		added, hosts, cluster := b.file(file), b.file(r.File), b.file(r.Cluster.File)
		keepsBoth := hosts.ConfigMap != "" && !hosts.IsReplaced && !cluster.IsReplaced
		if !keepsBoth || added.Level <= hosts.Level {
			return false
		}

		isBesideThem := added.ConfigMap == hosts.ConfigMap || added.ConfigMap == cluster.ConfigMap
		old := b.predecessorOf(file)
		return isBesideThem || d.hasRoutingIn(func(own string) bool { return filepath.Clean(own) == old })
	})
}

// hasRoutingIn reports whether the file of any listener or route configuration meets a condition.
func (d *Deployment) hasRoutingIn(matches func(file string) bool) bool {
	d = cmp.Or(d.whole, d)
	hasListener := slices.ContainsFunc(d.listeners, func(l eds.Listener) bool { return matches(l.File) })
	return hasListener || slices.ContainsFunc(d.routes, func(rc eds.RouteConfig) bool { return matches(rc.File) })
}

// clusterInFolder is the name of a cluster, as the files of one folder use it.
type clusterInFolder struct{ dir, cluster string }

// strayRoutes are the deployments without a bootstrap whose routes lead to a cluster that they do not find.
type strayRoutes struct {
	byCluster map[string][]*Deployment
	inFolder  map[clusterInFolder][]*Deployment
}

func (s *Set) findStrayRoutes() strayRoutes {
	found := strayRoutes{byCluster: map[string][]*Deployment{}, inFolder: map[clusterInFolder][]*Deployment{}}
	for _, d := range s.Deployments {
		if d.Bootstrap != nil {
			continue
		}
		for cluster := range d.allSenders() {
			if key := (clusterInFolder{s.locate(d.File).dir, cluster}); d.Assignment(cluster) == nil {
				found.byCluster[cluster] = append(found.byCluster[cluster], d)
				found.inFolder[key] = append(found.inFolder[key], d)
			}
		}
	}
	return found
}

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
	strays := d.set.strayRoutes().inBuild
	if len(strays) == 0 { // spares the reading of the kustomizations
		return nil
	}

	isAdded := func(file string) bool { return d.IsAddedByOverlay(file, r) }
	for _, b := range d.set.listingOf(r.File).Deployed {
		for _, stray := range strays[clusterInBuild{b, r.ClusterName()}] {
			if stray.hasRoutingIn(isAdded) {
				users = append(users, stray)
			}
		}
	}
	return users
}

// HasLaterRoutes reports whether an overlay keeps an assignment of its base, and has routes of its own for it. d may be nil.
func (d *Deployment) HasLaterRoutes(r *eds.Resource) bool { return len(d.routesInLaterOverlays(r)) > 0 }

// IsAddedByOverlay reports whether an overlay keeps an assignment and its cluster, and gives their proxy a file of listeners or routes.
// d may be nil.
func (d *Deployment) IsAddedByOverlay(file string, r *eds.Resource) bool {
	if d == nil || d.set == nil || r.Cluster == nil {
		return false
	}
	if d.set.hasHostsIn[clusterInFolder{d.set.locate(file).dir, r.Name}] { // a patch may deploy the hosts beside the routes
		return false
	}

	return slices.ContainsFunc(d.set.listingOf(file).Deployed, func(b *Build) bool {
		added, hosts, cluster := b.file(file), b.file(r.File), b.file(r.Cluster.File)
		keepsAll := hosts.ConfigMap != "" && !hosts.IsReplaced && !cluster.IsReplaced && !added.IsReplaced
		if !keepsAll || added.Level <= hosts.Level {
			return false
		}

		isBesideThem := added.ConfigMap == hosts.ConfigMap || added.ConfigMap == cluster.ConfigMap
		fillsGap := isBesideThem && cmp.Or(d.whole, d).MayLackSenders()
		return fillsGap || d.hasRoutingFile(b.predecessorOf(file))
	})
}

// BaseOf returns the proxy whose listeners or routes an overlay replaces with a file, if it keeps that proxy's clusters, or else nil.
// It visits all deployments. d may be nil.
func (d *Deployment) BaseOf(file string) *Deployment {
	if d == nil || d.set == nil || d.Bootstrap != nil {
		return nil
	}

	for _, b := range d.set.listingOf(file).Deployed {
		old := b.predecessorOf(file)
		if old == "" {
			continue
		}

		i := slices.IndexFunc(d.set.Deployments, func(proxy *Deployment) bool {
			keepsClusters := proxy.Bootstrap != nil && !b.file(proxy.Bootstrap.File).IsReplaced && !b.file(proxy.Bootstrap.CDSFile).IsReplaced
			return keepsClusters && proxy.hasRoutingFile(old)
		})
		if i >= 0 {
			return d.set.Deployments[i]
		}
	}
	return nil
}

// hasRoutingFile reports whether a file of a build has any of a proxy's listeners or routes.
func (d *Deployment) hasRoutingFile(file string) bool {
	return d.hasRoutingIn(func(own string) bool { return filepath.Clean(own) == file })
}

// hasRoutingIn reports whether the file of any listener or route configuration meets a condition.
func (d *Deployment) hasRoutingIn(matches func(file string) bool) bool {
	d = cmp.Or(d.whole, d)
	hasListener := slices.ContainsFunc(d.listeners, func(l eds.Listener) bool { return matches(l.File) })
	return hasListener || slices.ContainsFunc(d.routes, func(rc eds.RouteConfig) bool { return matches(rc.File) })
}

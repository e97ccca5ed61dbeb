package workspace

import (
	"cmp"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Uses says how some loaded files use the assignments of each file.
type Uses struct {
	byPath    map[string][]assignmentUse                 // by the AbsPath of the assignment's file
	linked    map[string]*File                           // those whose client the links have decided, likewise
	routed    func() map[string][]*deployment.Deployment // by the AbsPath of a file with their routes
	misshapen Misshapen
}

// assignmentUse is an assignment with its cluster, in one proxy.
type assignmentUse struct {
	resource   *eds.Resource
	deployment *deployment.Deployment
}

// UsesIn indexes the assignments that have a cluster in some files.
func UsesIn(files []*File) Uses {
	uses := Uses{byPath: map[string][]assignmentUse{}, linked: map[string]*File{}, misshapen: misshapenIn(files)}
	uses.routed = sync.OnceValue(func() map[string][]*deployment.Deployment { return deploymentsByRoutes(files) })
	for _, f := range files {
		if f.signs != nil {
			uses.linked[AbsPath(f.Name)] = f
		}
		for _, r := range f.Used() {
			hasCluster := r.Cluster != nil && !r.Cluster.Unreadable
			if hasCluster && !f.Referenced {
				path := AbsPath(r.File)
				uses.byPath[path] = append(uses.byPath[path], assignmentUse{r, f.Deployments.Of(r)})
			}
		}
	}
	return uses
}

func deploymentsByRoutes(files []*File) map[string][]*deployment.Deployment {
	routed := map[string][]*deployment.Deployment{}
	for _, set := range grouping.Distinct(grouping.Map(files, func(f *File) *deployment.Set { return f.Deployments })) {
		if set == nil {
			continue
		}
		for _, d := range set.Deployments {
			names := grouping.Map(d.Chains(), func(c *deployment.Chain) string { return c.Parts[len(c.Parts)-1].File })
			for _, name := range grouping.Distinct(names) {
				routed[AbsPath(name)] = append(routed[AbsPath(name)], d)
			}
		}
	}
	return routed
}

// DestinationsOf returns the assignments that the routes of a file would reach through a cluster, once for each proxy.
func (u Uses) DestinationsOf(name, cluster string) (hosts []*eds.Resource) {
	if u.routed == nil {
		return nil
	}
	for _, d := range u.routed()[AbsPath(name)] {
		if r := d.Assignment(cluster); r != nil {
			hosts = append(hosts, r)
		}
	}
	return hosts
}

// Of returns the assignments of a file, once for each cluster and proxy that uses them.
func (u Uses) Of(name string) []*eds.Resource {
	return grouping.Map(u.byPath[AbsPath(name)], func(use assignmentUse) *eds.Resource { return use.resource })
}

// WithClustersFor returns a workspace that gives the assignments of a file the clusters and bootstraps that use them in
// other files, as Config.ClusterFile would. It returns w if no other file uses it, or if a ClusterFile is set.
func (w *Workspace) WithClustersFor(name string, uses Uses) *Workspace {
	with := w.derive()
	with.clusters, with.misshapen, with.clients = clusterOwners{}, uses.misshapen, uses.linked

	var deployments []*deployment.Deployment
	needsRoutes := false // those in other files, wherever the cluster is
	target := AbsPath(name)
	for _, use := range uses.byPath[target] {
		r := use.resource
		if !slices.Contains(deployments, use.deployment) {
			deployments = append(deployments, use.deployment)
		}
		isIdle := outage.Of(outage.Cluster{Proxy: use.deployment, Hosts: r}).Reach == outage.Idle
		needsRoutes = needsRoutes || r.HasSubsets() || isIdle

		hasClusterElsewhere := AbsPath(r.Cluster.File) != target
		hasBootstrapElsewhere := r.Bootstrap != nil && AbsPath(r.Bootstrap.File) != target
		if hasClusterElsewhere || hasBootstrapElsewhere {
			with.clusters.add(cmp.Or(r.NamedBy, r))
		}
	}

	isUsed := len(with.clusters) > 0 || with.misshapen.has(name) || needsRoutes
	if w.config.ClusterFile != "" || !isUsed {
		return w
	}
	with.clusterDeployments = func() []*deployment.Deployment { return deployments }
	return with
}

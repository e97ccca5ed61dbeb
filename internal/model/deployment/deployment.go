package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// Deployment is the configuration of one proxy, as far as the input has it. It is safe for concurrent use.
type Deployment struct {
	File      string         // the bootstrap's file, or else the first file
	Bootstrap *eds.Bootstrap // nil if the input has none

	set       *Set
	clusters  map[string]*eds.Resource
	listeners []eds.Listener
	routes    []eds.RouteConfig
	requested []eds.RouteConfig // see moveRequestedRoutes
	retired   []eds.RouteConfig
	dumped    bool
	unusable  []string // see ClientLacks
	// cdsResponses counts the state-of-the-world CDS responses that were saved from a management server.
	cdsResponses int
	// looseClusters names the clusters in its files that have no bootstrap.
	looseClusters []string

	// receivers are the proxies to which a server may send these listeners and routes. See linkServedRouting.
	receivers []*Deployment
	// hasServedListeners is set if the proxy is among the receivers of some listeners.
	hasServedListeners bool

	aggregates []*eds.Cluster
	routing    routing
	whole      *Deployment // that this one was narrowed from, or nil
}

// Assignment returns the resource of the named cluster, or nil if the cluster is unknown or ambiguous. The resource is Absent
// if the cluster has no assignment or the input lacks it. d may be nil.
func (d *Deployment) Assignment(cluster string) *eds.Resource {
	if d == nil {
		return nil
	}
	if r := d.clusters[cluster]; r != nil {
		return r
	}
	if d.ClientLacks(cluster) {
		return nil
	}
	if d.bootstrapIsComplete() {
		return d.Bootstrap.Assignments[cluster] // a live source lists only the clusters that were asked for
	}

	found, _ := d.set.clusters.nearest(cluster, d.set.locate(d.File), parentDirectory)
	if len(found) == 0 && d.set.isInNamedFile(d.set.clusterFiles, cluster) {
		found = d.set.clusters.inFile(cluster, d.set.clusterFiles[cluster])
	}
	if len(found) == 0 {
		return d.assignmentOfReceivers(cluster)
	}
	return only(found)
}

// ClientLacks reports whether a running gRPC client says that it has no usable version of a cluster. d may be nil.
func (d *Deployment) ClientLacks(cluster string) bool {
	return d != nil && slices.Contains(d.unusable, cluster)
}

// BorrowStatic adds those static clusters of a bootstrap that the deployment lacks. Call it before any concurrent use.
func (d *Deployment) BorrowStatic(b *eds.Bootstrap) {
	for _, c := range b.Clusters {
		if name := c.Message.GetName(); d.Assignment(name) == nil && b.Assignments[name] != nil {
			d.clusters[name] = b.Assignments[name]
		}
	}
}

// Complete reports whether the input has every cluster of the proxy. One CDS response counts, because a server has to list
// every cluster in it. d may be nil.
func (d *Deployment) Complete() bool {
	return d != nil && (d.bootstrapIsComplete() || d.cdsResponses == 1)
}

func (d *Deployment) bootstrapIsComplete() bool {
	if d.Bootstrap == nil {
		return false
	}
	return !d.Bootstrap.HasCDS || d.Bootstrap.CDSFile != "" || d.dumped
}

// Listeners returns the static and dynamic listeners.
func (d *Deployment) Listeners() []eds.Listener { return d.listeners }

// RouteConfigs returns the RDS resources, including those that no listener names.
func (d *Deployment) RouteConfigs() []eds.RouteConfig { return d.routes }

// RetiredRouteConfigs returns the RDS resources that a proxy keeps only while a removed listener or filter chain drains.
func (d *Deployment) RetiredRouteConfigs() []eds.RouteConfig { return d.retired }

// RouteConfig returns the named RDS resource, or nil if it is unknown or ambiguous.
func (d *Deployment) RouteConfig(name string) *eds.RouteConfig {
	for i := range d.routes {
		if rc := &d.routes[i]; rc.Bootstrap != nil && rc.Message.GetName() == name {
			return rc
		}
	}
	found, _ := d.set.routes.nearest(name, d.set.locate(d.File), parentDirectory)
	if len(found) == 0 && d.set.isInNamedFile(d.set.routeFiles, name) {
		found = d.set.routes.inFile(name, d.set.routeFiles[name])
	}
	return only(found)
}

func only[T any](found []*T) *T {
	if len(found) == 1 {
		return found[0]
	}
	return nil
}

package deployment

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// Deployment is the configuration of one proxy, as far as the input has it. It is safe for concurrent use.
type Deployment struct {
	File      string         // the bootstrap's file, or else the first one, apart from those of RequestedRouteConfigs
	Bootstrap *eds.Bootstrap // nil if the input has none

	set        *Set
	clusters   map[string]*eds.Resource
	listeners  []eds.Listener
	routes     []eds.RouteConfig
	requested  []eds.RouteConfig // see RequestedRouteConfigs
	retired    []eds.RouteConfig
	dumped     bool
	isFiltered bool     // its dump may leave out any cluster
	unusable   []string // see ClientLacks
	// cdsResponses counts the state-of-the-world CDS responses that were saved from a management server.
	cdsResponses       int
	hasServedListeners bool
	hasInferredRoutes  bool // only a name says that a listener gets one of its route configurations
	hasOnlyRequested   bool // so far, while it is being linked

	// reached has the clusters that its routes were paired with. One is nil if several are equally likely.
	reached map[string]*eds.Resource
	tied    map[string][]*eds.Resource // those several
	// isLastResort is true for those of reached whose cluster or hosts were paired only for want of others.
	isLastResort map[string]bool
	// served has the route configurations that its listeners were paired with.
	served map[string]*eds.RouteConfig

	suppliers  []*Deployment // see Links.Suppliers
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
	if r, isReached := d.reached[cluster]; isReached && !d.ClientLacks(cluster) {
		return r
	}
	if r := d.clusters[cluster]; r != nil {
		return r
	}
	if d.bootstrapIsComplete() && !d.ClientLacks(cluster) {
		return d.Bootstrap.Assignments[cluster] // a live source lists only the clusters that were asked for
	}
	return nil
}

// ReachesAsLastResort reports whether the routes were paired with a cluster or its hosts only because no other file has them.
func (d *Deployment) ReachesAsLastResort(cluster string) bool { return d.isLastResort[cluster] }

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

// Complete reports whether the input has every cluster of the proxy. A CDS response counts, because a server has to list
// every cluster in it. d may be nil.
func (d *Deployment) Complete() bool {
	if d == nil || cmp.Or(d.whole, d).isFiltered {
		return false
	}
	hasResponse := func(p *Deployment) bool { return p.cdsResponses > 0 }
	return d.bootstrapIsComplete() || hasResponse(d) || slices.ContainsFunc(d.suppliers, hasResponse)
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

// RouteConfig returns the named RDS resource, or nil if it is unknown.
func (d *Deployment) RouteConfig(name string) *eds.RouteConfig {
	if rc := d.served[name]; rc != nil {
		return rc
	}
	if i := slices.IndexFunc(d.routes, func(rc eds.RouteConfig) bool { return rc.Message.GetName() == name }); i >= 0 {
		return &d.routes[i]
	}
	return nil
}

// RequestedRouteConfigs returns those of RouteConfigs that the proxy has only because its listeners request them.
func (d *Deployment) RequestedRouteConfigs() []eds.RouteConfig { return cmp.Or(d.whole, d).requested }

// LacksListeners reports whether the proxy gets listeners from LDS that are not in the input.
func (d *Deployment) LacksListeners() bool {
	usesLDS := d.Bootstrap != nil && d.Bootstrap.Message.GetDynamicResources().GetLdsConfig() != nil
	return usesLDS && !slices.ContainsFunc(d.listeners, func(l eds.Listener) bool { return l.File != d.Bootstrap.File })
}

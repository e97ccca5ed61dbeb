package deployment

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ChecksAtRoute reports whether an input has the routes of a chain, and they are validated against the hosts of an assignment.
// That takes a listener, and a cluster that has only this assignment.
func (d *Deployment) ChecksAtRoute(c *Chain, r *eds.Resource) bool {
	routes := c.Parts[len(c.Parts)-1]
	if c.Listener == nil || d.set.inputs.Neighbours[routes.File] {
		return false
	}
	target := d.set.groups[d.set.owners[routes.Message]].Assignment(r.ClusterName())
	return target != nil && target.Kind() == eds.KindAssignment && target.File == r.File
}

// HasRivals reports whether the cluster of an assignment has other assignments too. d may be nil.
func (d *Deployment) HasRivals(r *eds.Resource) bool {
	return d != nil && d.set != nil && d.set.contested[r.NamedBy]
}

// IsSecondaryTestProxy reports whether the proxy is named for a test environment, as envoy-dev.yaml is, and another one that is not
// uses the same hosts. Its routes may select subsets that only the hosts of its own environment have. d may be nil.
func (d *Deployment) IsSecondaryTestProxy(hosts *eds.Resource) bool {
	if d == nil || d.set == nil {
		return false
	}
	if environment := TestEnvironmentOf(d.File); environment == "" || environment == TestEnvironmentOf(hosts.File) {
		return false
	}

	cluster := hosts.ClusterName()
	own := grouping.Set(d.Senders(cluster), func(s Sender) *routev3.Route { return s.Route })
	isOtherRoute := func(s Sender) bool { return s.Route == nil || !own[s.Route] } // a listener and its RDS file are one proxy
	return slices.ContainsFunc(d.set.Deployments, func(other *Deployment) bool {
		theirs := other.Assignment(cluster)
		isOtherProxy := slices.ContainsFunc(other.Senders(cluster), isOtherRoute) || other.LacksRoutesTo(cluster) && !slices.Contains(d.receivers, other)
		if theirs == nil || !isOtherProxy {
			return false
		}
		mayUseHosts := d.set.absolute(theirs.File) == d.set.absolute(hosts.File) || needsAssignment(theirs) && hosts.NamedBy != nil
		return mayUseHosts && TestEnvironmentOf(other.File) == ""
	})
}

package lint

import (
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const ruleHostRewrite = "host-rewrite-without-hostname"

// hostRewrite reports the first endpoint that has no name for auto_host_rewrite. Other types of clusters name their own hosts.
func hostRewrite(c *Context, report func(diag.Problem)) {
	showsHostnames := c.Resource.Kind() == eds.KindAssignment && !c.Resource.Unreadable && !c.Resource.Shape.ListsHosts()
	if c.Cluster == nil || !showsHostnames || !c.EndpointsUsed() {
		return
	}
	if kind := policy.ClusterType(c.Cluster.Message); kind != policy.TypeStatic && kind != policy.TypeEDS {
		return
	}
	if !c.Deployment.JointUsage(c.ClusterName()).RewritesHost {
		return
	}

	for i, group := range c.Resource.Assignment.GetEndpoints() {
		for j, host := range group.GetLbEndpoints() {
			if host.GetEndpoint() == nil || host.GetEndpoint().GetHostname() != "" {
				continue
			}

			at := diag.Path{}.Field("endpoints").Index(i).Field("lb_endpoints").Index(j).Field("endpoint")
			const text = "a route to cluster %q has auto_host_rewrite, but Envoy leaves the Host header as it is for endpoints without a hostname"
			p := problemf(ruleHostRewrite, at, text, c.ClusterName())
			p.Hint = "give each endpoint a hostname, or replace auto_host_rewrite with host_rewrite_literal"
			report(p)
			return
		}
	}
}

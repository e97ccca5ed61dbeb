package deployment

import (
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
)

// Mirror is a route that also sends copies of its requests to another cluster. The copies have the route's metadata_match.
type Mirror struct {
	Sender // of the original requests
	Policy *routev3.RouteAction_RequestMirrorPolicy
}

// Mirrors returns the routes that copy their requests to a cluster.
func (d *Deployment) Mirrors(cluster string) []Mirror { return d.allMirrors()[cluster] }

func (d *Deployment) allMirrors() map[string][]Mirror {
	d.routing.indexMirrors.Do(func() { d.routing.mirrors = mirrorsByCluster(d.Chains()) })
	return d.routing.mirrors
}

func mirrorsByCluster(chains []*Chain) map[string][]Mirror {
	all := map[string][]Mirror{}
	for _, c := range chains {
		for _, s := range c.senders() {
			if s.Route == nil || s.Cluster == "" {
				continue
			}
			for _, policy := range MirrorPolicies(c.Config, s.Host, s.Route.GetRoute()) {
				all[policy.GetCluster()] = append(all[policy.GetCluster()], Mirror{s, policy})
			}
		}
	}
	return all
}

// MirrorPolicies returns the mirrors of a route. Only the most specific level that has any applies.
func MirrorPolicies(config *routev3.RouteConfiguration, host *routev3.VirtualHost, action *routev3.RouteAction) []*routev3.RouteAction_RequestMirrorPolicy {
	if policies := action.GetRequestMirrorPolicies(); len(policies) > 0 {
		return policies
	}
	if policies := host.GetRequestMirrorPolicies(); len(policies) > 0 {
		return policies
	}
	return config.GetRequestMirrorPolicies()
}

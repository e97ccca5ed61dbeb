package deployment

import (
	"maps"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	httpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/upstreams/http/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// Mirror is a route that also sends copies of its requests to another cluster. The copies have the route's metadata_match.
type Mirror struct {
	Sender // of the original requests
	Policy *routev3.RouteAction_RequestMirrorPolicy
}

// Mirrors returns the routes that copy their requests to a cluster. Copies that reach it through an aggregate do not count.
func (d *Deployment) Mirrors(cluster string) []Mirror { return d.allMirrors()[cluster] }

// MirrorClusters returns the sorted names of the clusters that get copies, apart from those that a header chooses.
func (d *Deployment) MirrorClusters() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d.allMirrors())), func(name string) bool { return name == "" })
}

func (d *Deployment) allMirrors() map[string][]Mirror {
	d.routing.indexMirrors.Do(func() { d.routing.mirrors = d.mirrorsByCluster() })
	return d.routing.mirrors
}

func (d *Deployment) mirrorsByCluster() map[string][]Mirror {
	options := map[string]*httpv3.HttpProtocolOptions{}
	for name := range d.allSenders() {
		if r := d.Assignment(name); r != nil && r.Cluster != nil {
			options[name] = envoyapi.HTTPOptions(r.Cluster.Message)
		}
	}

	all := map[string][]Mirror{}
	for _, c := range d.Chains() {
		for _, s := range c.senders() {
			if s.Route == nil || s.Cluster == "" {
				continue
			}
			for _, policy := range MirrorPolicies(c.Config, s.Host, s.Route.GetRoute(), options[s.Cluster]) {
				all[policy.GetCluster()] = append(all[policy.GetCluster()], Mirror{s, policy})
			}
		}
	}
	return all
}

// MirrorPolicies returns the mirrors of a route to a cluster, whose options may be nil. Only the most specific level that has
// any applies, and the cluster is the most specific.
func MirrorPolicies(
	config *routev3.RouteConfiguration, host *routev3.VirtualHost, action *routev3.RouteAction, cluster *httpv3.HttpProtocolOptions,
) []*routev3.RouteAction_RequestMirrorPolicy {
	if policies := cluster.GetRequestMirrorPolicies(); len(policies) > 0 {
		return policies
	}
	if policies := action.GetRequestMirrorPolicies(); len(policies) > 0 {
		return policies
	}
	if policies := host.GetRequestMirrorPolicies(); len(policies) > 0 {
		return policies
	}
	return config.GetRequestMirrorPolicies()
}

package deployment

import (
	"cmp"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// RetryPolicy returns Envoy's policy for a route to a cluster, which may be nil. The policy of the cluster replaces that of the
// route entirely, which replaces that of the virtual host.
func RetryPolicy(host *routev3.VirtualHost, action *routev3.RouteAction, cluster *clusterv3.Cluster) *routev3.RetryPolicy {
	return cmp.Or(envoyapi.HTTPOptions(cluster).GetRetryPolicy(), action.GetRetryPolicy(), host.GetRetryPolicy())
}

// RetriesOtherPriorities reports whether a route to a cluster has a retry_priority such as previous_priorities. d may be nil.
func (d *Deployment) RetriesOtherPriorities(cluster string) bool {
	return slices.ContainsFunc(d.Senders(cluster), func(s Sender) bool { return d.retryPolicy(s).GetRetryPriority() != nil })
}

// RetriedClusters returns the clusters that a route names whose requests are retried.
func (d *Deployment) RetriedClusters() map[string]bool {
	retried := map[string]bool{}
	for _, c := range d.Chains() {
		for _, s := range c.senders() {
			if d.retryPolicy(s).GetRetryOn() != "" {
				retried[s.Cluster] = true
			}
		}
	}
	return retried
}

func (d *Deployment) retryPolicy(s Sender) *routev3.RetryPolicy {
	if s.Route == nil || s.Cluster == "" {
		return nil
	}

	var cluster *clusterv3.Cluster
	if r := d.Assignment(s.Cluster); r != nil && r.Cluster != nil {
		cluster = r.Cluster.Message
	}
	return RetryPolicy(s.Host, s.Route.GetRoute(), cluster)
}

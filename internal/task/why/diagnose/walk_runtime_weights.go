package diagnose

import (
	"cmp"
	"fmt"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/pkg/diag"
)

// weightedCluster is a cluster in a route's weighted_clusters. proxy is empty unless it is running.
type weightedCluster struct{ proxy, name string }

// findWeightKeys records the runtime keys that override the weights in a proxy's routes.
func (w *walk) findWeightKeys(p *routing.Proxy) {
	if w.Client != diag.Envoy {
		return
	}
	for _, chain := range p.Chains() {
		for _, host := range chain.Config.GetVirtualHosts() {
			for _, r := range host.GetRoutes() {
				w.addWeightKeys(w.runningProxy(p.File), r.GetRoute().GetWeightedClusters())
			}
		}
	}
}

func (w *walk) addWeightKeys(proxy string, split *routev3.WeightedCluster) {
	if split.GetRuntimeKeyPrefix() == "" {
		return
	}
	for _, c := range split.GetClusters() {
		w.weightKeys[weightedCluster{proxy, c.GetName()}] = split.GetRuntimeKeyPrefix() + "." + c.GetName()
	}
}

// weightKey returns the runtime key that decides the weight of a cluster or its aggregate, or "".
func (w *walk) weightKey(p *part) string {
	return w.weightKeys[weightedCluster{p.proxy, cmp.Or(p.Aggregate, p.Name)}]
}

// explainUnused says why the routes in the input give a cluster no requests.
func (w *walk) explainUnused(p *part) explanation {
	name := cmp.Or(p.Aggregate, p.Name)
	switch key := w.weightKey(p); {
	case p.routeLimit().isOff:
		return explanation{clusterUnused, fmt.Sprintf("the route to cluster %q has a runtime_fraction of 0 by the values in the input", name),
			"raise the fraction's default_value, or set its runtime_key; the proxy's /runtime page shows the value in effect"}
	case key != "":
		return explanation{clusterUnused, fmt.Sprintf("the runtime key %s decides the weight of cluster %q, which has no share by the values in the input", key, name),
			fmt.Sprintf("look up %s on the proxy's /runtime page, and set it above 0 if the cluster should get requests", key)}
	case p.isNeeded():
		return explanation{clusterUnused, "the route gives the cluster no share", "raise the cluster's weight in the route"}
	}
	return explanation{clusterUnused, fmt.Sprintf("no route or TCP proxy sends requests to cluster %q", p.Name), "add a route to the cluster, or give it a weight above 0"}
}

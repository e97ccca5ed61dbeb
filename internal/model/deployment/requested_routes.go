package deployment

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// moveRequestedRoutes gives a route configuration without a bootstrap to the only proxy that asks a server for it and has its
// clusters. The others in its file stay where they are.
func (s *Set) moveRequestedRoutes() {
	if len(s.routes) == 0 {
		return
	}

	type request struct {
		routes *eds.RouteConfig
		proxy  *Deployment
	}
	var requests []request
	for _, d := range s.Deployments {
		for _, rc := range d.routesFromServer() {
			if d.canTakeRoutes(rc) {
				requests = append(requests, request{rc, d})
			}
		}
	}

	for _, same := range grouping.By(requests, func(r request) *eds.RouteConfig { return r.routes }) {
		if len(same) > 1 {
			continue
		}
		rc, proxy := same[0].routes, same[0].proxy
		home := s.groups[s.owners[rc.Message]]
		home.routes = slices.DeleteFunc(home.routes, func(other eds.RouteConfig) bool { return other.Message == rc.Message })
		proxy.routes = append(proxy.routes, *rc)
		proxy.requested = append(proxy.requested, *rc)
		s.owners[rc.Message] = group{bootstrap: proxy.Bootstrap}
	}
}

// RequestedRouteConfigs returns those of RouteConfigs that the proxy has only because its listeners request them.
func (d *Deployment) RequestedRouteConfigs() []eds.RouteConfig { return cmp.Or(d.whole, d).requested }

// routesFromServer returns the route configurations without a bootstrap that a proxy's own listeners get from a server.
func (d *Deployment) routesFromServer() (found []*eds.RouteConfig) {
	if d.Bootstrap == nil || d.dumped {
		return nil
	}

	for _, l := range d.listeners {
		for _, c := range listenerChains(l) {
			rds := c.HTTP.GetRds()
			if rds == nil || envoyapi.SourceFile(rds.GetConfigSource()) != "" {
				continue
			}
			if rc := d.RouteConfig(rds.GetRouteConfigName()); rc != nil && d.set.owners[rc.Message].bootstrap == nil {
				found = append(found, rc)
			}
		}
	}
	return grouping.Distinct(found)
}

// canTakeRoutes reports whether a proxy has one of the clusters of some routes, and would not take them from any cluster near them.
func (d *Deployment) canTakeRoutes(rc *eds.RouteConfig) bool {
	home := d.set.groups[d.set.owners[rc.Message]]
	hasCluster := false
	for _, sender := range (&Chain{Config: rc.Message}).senders() {
		if near := home.Assignment(sender.Cluster); near != nil && near != d.Assignment(sender.Cluster) {
			return false
		}
		hasCluster = hasCluster || d.clusters[sender.Cluster] != nil
	}
	return hasCluster
}

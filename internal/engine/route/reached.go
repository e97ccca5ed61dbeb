package route

import (
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
)

// Reached reports, for each route of a virtual host, whether it gets any requests. It does not if its runtime_fraction is 0, or if
// an earlier route takes them all, as one does at the end of a rollout, when its fraction is 100%.
func Reached(host *routev3.VirtualHost, runtime map[string]*structpb.Value) []bool {
	routes := host.GetRoutes()
	sets := requestSets(routes)
	for i, set := range sets {
		set.partial = Fraction(routes[i], runtime) < 1
	}

	takers := newTakers(sets)
	reached := make([]bool, len(routes))
	for i, set := range sets {
		reached[i] = Fraction(routes[i], runtime) > 0 && takers.first(set, i, (*requestSet).hides) == i
	}
	return reached
}

// getsRequests reports whether a route of a proxy passes requests to its clusters, with the runtime with which the proxy starts.
// host is nil for a TCP proxy.
func getsRequests(d *deployment.Deployment, c *deployment.Chain, host *routev3.VirtualHost, index int) bool {
	if host == nil {
		return !fieldclass.MayChooseTCPCluster(c.Listener, c.Filters)
	}
	return d.ReachedRoutes(host, Reached)[index] && !IsHealthCheck(c.HTTP, host.GetRoutes()[index])
}

// SendsRequests reports whether one of the selections is certain to give requests to its subsets.
func (all Selections) SendsRequests(s Selection) bool {
	return getsRequests(all.users[0], s.Chain(), s.host, s.index)
}

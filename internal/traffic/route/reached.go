package route

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/diag"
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

// SendsRequests reports whether a sender of a proxy passes requests to its cluster, with the runtime with which the proxy starts.
func SendsRequests(d *deployment.Deployment, s deployment.Sender, clients []diag.Client) bool {
	runtime := d.Bootstrap.Runtime()
	switch {
	case weightOf(s, runtime) == 0:
		return false
	case getsRequests(d, s.Chain, s.Host, s.Index):
		return true
	case s.Route == nil, !slices.Contains(clients, diag.GRPC), !s.MayServeGRPC():
		return false
	}

	isSkipped := func(earlier *routev3.Route) bool { return grpcIgnores(earlier) != "" } // so it hides nothing from gRPC
	return Fraction(s.Route, runtime) > 0 && slices.ContainsFunc(s.Host.GetRoutes()[:s.Index], isSkipped)
}

// Sender returns the route of a flow that is everything which one route matches.
func (f *Flow) Sender() (_ deployment.Sender, isOneRoute bool) {
	if f.request != nil || f.host == nil || f.index < 0 {
		return deployment.Sender{}, false
	}
	return deployment.Sender{Chain: f.Chain(), Host: f.host, Route: f.host.GetRoutes()[f.index], Index: f.index}, true
}

// SendsRequests reports whether one of the selections is certain to give requests to its subsets.
func (all Selections) SendsRequests(s Selection) bool {
	return getsRequests(all.users[0], s.Chain(), s.host, s.index)
}

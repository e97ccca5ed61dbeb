package route

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// TakesRequests reports whether a route of a virtual host gets any. It does not if its runtime_fraction is 0, or if an earlier
// route takes them all, as one does at the end of a rollout, when its fraction is 100%.
func TakesRequests(host *routev3.VirtualHost, index int, runtime map[string]*structpb.Value) bool {
	routes := host.GetRoutes()
	if Fraction(routes[index], runtime) == 0 {
		return false
	}

	own := newRequestSet(routes[index])
	return !slices.ContainsFunc(routes[:index], func(r *routev3.Route) bool {
		if disjoint(r.GetMatch(), routes[index].GetMatch()) {
			return false
		}
		earlier := newRequestSet(r)
		earlier.partial = Fraction(r, runtime) < 1
		return earlier.hides(own)
	})
}

// SendsRequests reports whether one of the selections is certain to give requests to its subsets of an assignment.
func (all Selections) SendsRequests(s Selection, r *eds.Resource) bool {
	isTestProxy := func(d *deployment.Deployment) bool {
		return d.IsSecondaryTestProxy(r) && slices.Contains(d.Chains(), s.Chain())
	}
	if slices.ContainsFunc(all.users, isTestProxy) {
		return false
	}
	return s.host == nil || TakesRequests(s.host, s.index, all.runtime)
}

// MayBeIdle reports whether the input has the routes of a cluster's proxies, and no request depends on the cluster. Mirrors and
// telemetry do not count. That is enough to doubt an outage, but not to waive a limit, because a script may complete the routes.
// d may be nil.
func MayBeIdle(d *deployment.Deployment, cluster string) bool {
	if d == nil {
		return false
	}

	showsRoutes := false
	for _, user := range d.UsersOf(cluster) {
		senders, runtime := user.Senders(cluster), user.Bootstrap.Runtime()
		sends := func(s deployment.Sender) bool {
			return weightOf(s, runtime) > 0 && (s.Route == nil || TakesRequests(s.Host, s.Index, runtime))
		}
		mayHideRoute := len(senders) == 0 && user.HasUnknownRoutes()
		if mayHideRoute || slices.ContainsFunc(senders, sends) || user.FilterNeeds(cluster) {
			return false
		}
		showsRoutes = showsRoutes || len(senders) > 0 || user.Bootstrap != nil && user.HasAllSenders()
	}
	return showsRoutes
}

package route

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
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

// isReached is Reached for one route of a proxy, with the runtime with which that starts.
func isReached(d *deployment.Deployment, host *routev3.VirtualHost, index int) bool {
	return d.ReachedRoutes(host, Reached)[index]
}

// SendsRequests reports whether one of the selections is certain to give requests to its subsets of an assignment.
func (all Selections) SendsRequests(s Selection, r *eds.Resource) bool {
	isTestProxy := func(d *deployment.Deployment) bool {
		return d.IsSecondaryTestProxy(r) && slices.Contains(d.Chains(), s.Chain())
	}
	proxy := all.users[0]
	mayHaveOtherHosts := slices.ContainsFunc(all.users, isTestProxy) && !proxy.IsAddedByOverlay(s.File(), r)
	if mayHaveOtherHosts || proxy.StubAmong(r, s.File()) != "" {
		return false
	}
	return s.host == nil || isReached(proxy, s.host, s.index)
}

// MayBeIdle reports whether the input has the routes of a cluster's proxies, and no request depends on the cluster. Mirrors and
// telemetry do not count. That is enough to doubt an outage, but not to waive a limit, because a script may complete the routes.
// d may be nil.
func MayBeIdle(d *deployment.Deployment, r *eds.Resource) bool {
	if d == nil {
		return false
	}

	cluster, showsRoutes := r.ClusterName(), false
	for _, user := range d.UsersOfHosts(r) {
		senders, runtime := user.Senders(cluster), user.Bootstrap.Runtime()
		sends := func(s deployment.Sender) bool {
			return weightOf(s, runtime) > 0 && (s.Route == nil || isReached(user, s.Host, s.Index))
		}
		mayHideRoute := len(senders) == 0 && user.HasUnknownRoutes()
		if mayHideRoute || slices.ContainsFunc(senders, sends) || user.FilterNeeds(cluster) {
			return false
		}
		showsRoutes = showsRoutes || len(senders) > 0 || user.Bootstrap != nil && user.HasAllSenders()
	}
	return showsRoutes
}

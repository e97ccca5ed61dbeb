package deployment

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/internal/model/clusterref"
)

// otherRequests are those that Usage does not show.
type otherRequests struct {
	toAnyCluster bool            // some routes are not in the input, or choose their cluster at run time
	clusters     map[string]bool // that mirrors and filters call
}

// MayGetRequests reports whether anything but a TCP proxy may use a cluster. d may be nil.
func (d *Deployment) MayGetRequests(cluster string) bool {
	if !d.Usage(cluster).OnlyTCP() {
		return true
	}
	return slices.ContainsFunc(d.UsersOf(cluster), func(user *Deployment) bool { return user.maySendRequests(cluster) })
}

func (d *Deployment) maySendRequests(cluster string) bool {
	if d.Usage(cluster).HTTP {
		return true
	}
	return d.otherRequests().toAnyCluster || d.otherRequests().clusters[cluster]
}

// MayBeIdle reports whether the input has the routes of a cluster's proxies, and no route or filter gives it requests. That is
// enough to doubt an outage, but not to waive a limit, because a script may complete the routes. d may be nil.
func (d *Deployment) MayBeIdle(cluster string) bool {
	if d == nil {
		return false
	}

	showsRoutes := func(user *Deployment) bool {
		return len(user.Senders(cluster)) > 0 || user.Bootstrap != nil && user.HasAllSenders()
	}
	mayUse := func(user *Deployment) bool {
		isRouted := slices.ContainsFunc(user.Senders(cluster), Sender.MayHaveWeight)
		return isRouted || user.HasUnknownRoutes() || user.otherRequests().clusters[cluster]
	}
	users := d.UsersOf(cluster)
	return slices.ContainsFunc(users, showsRoutes) && !slices.ContainsFunc(users, mayUse)
}

func (d *Deployment) otherRequests() otherRequests {
	d.routing.findOthers.Do(func() { d.routing.others = d.findOtherRequests() })
	return d.routing.others
}

func (d *Deployment) findOtherRequests() otherRequests {
	if d.LacksListeners() || slices.ContainsFunc(d.Chains(), (*Chain).mayRouteAnywhere) {
		return otherRequests{toAnyCluster: true}
	}

	called := map[string]bool{}
	for _, c := range d.Chains() {
		for _, reference := range slices.Concat(clusterref.Within(c.HTTP), clusterref.Within(c.Config)) {
			if reference.Use != clusterref.Health {
				called[reference.Cluster] = true
			}
		}
	}
	return otherRequests{clusters: called}
}

// LacksVirtualHosts reports whether the chain has virtual hosts that are not in the input.
func (c *Chain) LacksVirtualHosts() bool {
	if c.Config == nil {
		return c.HTTP != nil
	}
	return c.Config.GetVhds() != nil
}

func (c *Chain) mayRouteAnywhere() bool {
	hasMatcher := slices.ContainsFunc(c.Config.GetVirtualHosts(), func(h *routev3.VirtualHost) bool { return h.GetMatcher() != nil })
	return hasMatcher || c.LacksVirtualHosts() || slices.ContainsFunc(c.senders(), Sender.choosesAtRunTime)
}

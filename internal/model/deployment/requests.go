package deployment

import (
	"slices"
	"sync"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/clusterref"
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

// ReachedRoutes keeps what find says about the routes of a virtual host, because each of their clusters and subsets may ask.
func (d *Deployment) ReachedRoutes(host *routev3.VirtualHost, find func(*routev3.VirtualHost, map[string]*structpb.Value) []bool) []bool {
	once, _ := d.routing.reached.LoadOrStore(host, sync.OnceValue(func() []bool { return find(host, d.Bootstrap.Runtime()) }))
	return once.(func() []bool)()
}

// FilterNeeds reports whether a filter refuses requests unless a cluster answers its calls.
func (d *Deployment) FilterNeeds(cluster string) bool {
	d.routing.findNeeded.Do(func() { d.routing.needed = neededByFilters(d.Chains(), d.Bootstrap.Runtime()) })
	return d.routing.needed[cluster]
}

func neededByFilters(chains []*Chain, runtime map[string]*structpb.Value) map[string]bool {
	needed := map[string]bool{}
	add := func(config *anypb.Any) {
		if filter := envoyapi.Settings(config); clusterref.FailsClosed(filter, runtime) {
			for _, reference := range clusterref.Within(filter) {
				needed[reference.Cluster] = true
			}
		}
	}

	for _, c := range chains {
		for _, f := range c.Filters.GetFilters() {
			add(f.GetTypedConfig())
		}
		for _, f := range c.HTTP.GetHttpFilters() {
			if clusterref.MakesCalls(f, c.Config) {
				add(f.GetTypedConfig())
			}
		}
	}
	return needed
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

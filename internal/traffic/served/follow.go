package served

import (
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// maxAggregateDepth is the depth to which gRPC follows aggregate clusters.
const maxAggregateDepth = 16

// Getter asks a source for resources by name.
type Getter func(t Type, names []string) ([]Resource, []Missing)

// RouteNames returns the route configurations that the set's listeners ask a server for, sorted.
func (s *Set) RouteNames() []string {
	l := subscription.WithoutBootstrap()
	l.AddListeners(Messages[*listenerv3.Listener](s.Listeners)...)
	return distinct(l.Names(l.Routes))
}

// AssignmentNames returns the assignments that the set's clusters ask a server for, sorted.
func (s *Set) AssignmentNames() []string {
	l := subscription.WithoutBootstrap()
	l.AddClusters(Messages[*clusterv3.Cluster](s.Clusters)...)
	return distinct(l.Names(l.Assignments))
}

// APIListeners returns the listeners that a gRPC client can use.
func APIListeners(listeners []Resource) []Resource {
	return slices.DeleteFunc(slices.Clone(listeners), func(r Resource) bool {
		l, _ := r.Message.(*listenerv3.Listener)
		return l.GetApiListener() == nil
	})
}

// LacksAPIListener reports whether a listener that a gRPC process asks for is of no use to it. The listener of a gRPC server is
// a socket listener whose name includes its address.
func LacksAPIListener(l *listenerv3.Listener) bool {
	address := (&deployment.Chain{Listener: l}).Address()
	isForServer := address != "" && strings.Contains(l.GetName(), address)
	return l.GetApiListener() == nil && !isForServer
}

// Unusable returns the listeners that a gRPC client cannot take as targets.
func Unusable(listeners []Resource) (missing []Missing) {
	for _, l := range Messages[*listenerv3.Listener](listeners) {
		if LacksAPIListener(l) {
			missing = append(missing, Missing{Type: Listeners, Name: l.GetName(), NotAPI: true})
		}
	}
	return missing
}

// FollowTargets adds the routes and clusters that a gRPC client asks for when it dials the names of the set's listeners.
func (s *Set) FollowTargets(get Getter) {
	var missingRoutes, missingClusters []Missing
	s.Routes, missingRoutes = get(Routes, s.RouteNames())
	var names []string
	names, s.AllClusters = s.TargetClusters()
	for range maxAggregateDepth {
		s.Clusters, missingClusters = get(Clusters, names)
		asked := len(names)
		for _, c := range Messages[*clusterv3.Cluster](s.Clusters) {
			names = append(names, policy.AggregateMembers(c)...)
		}
		if names = distinct(names); len(names) == asked {
			break
		}
	}
	s.Missing = slices.Concat(s.Missing, Unusable(s.Listeners), missingRoutes, missingClusters)
}

// TargetClusters returns the clusters of the virtual host that each listener's name selects, and whether the routes name no
// others. If a name selects none, all hosts count, because a client can override its authority.
func (s *Set) TargetClusters() (names []string, areAll bool) {
	var all []string
	for _, c := range s.chains() {
		selected, _ := route.TargetHost(c, diag.GRPCGo)
		ofJava, _ := route.TargetHost(c, diag.GRPCJava) // it ranks wildcards differently
		for _, host := range c.Config.GetVirtualHosts() {
			clusters := clustersOf(host)
			all = append(all, clusters...)
			if selected == nil || host == selected || host == ofJava {
				names = append(names, clusters...)
			}
		}
	}
	names = distinct(names)
	return names, len(names) == len(distinct(all))
}

func clustersOf(host *routev3.VirtualHost) (names []string) {
	for _, r := range host.GetRoutes() {
		names = append(names, r.GetRoute().GetCluster())
		for _, weighted := range r.GetRoute().GetWeightedClusters().GetClusters() {
			if weighted.GetWeight().GetValue() > 0 { // gRPC does not ask for the others
				names = append(names, weighted.GetName())
			}
		}
	}
	return names
}

// distinct returns a sorted copy without repeated and empty names.
func distinct(names []string) []string {
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(names))), func(name string) bool { return name == "" })
}

func (s *Set) chains() []*deployment.Chain {
	var listeners []eds.Listener
	for _, l := range Messages[*listenerv3.Listener](s.Listeners) {
		listeners = append(listeners, eds.Listener{Message: l})
	}
	routes := map[string]*eds.RouteConfig{}
	for _, m := range Messages[*routev3.RouteConfiguration](s.Routes) {
		routes[m.GetName()] = &eds.RouteConfig{Message: m}
	}
	return deployment.Chains(listeners, nil, func(name string) *eds.RouteConfig { return routes[name] })
}

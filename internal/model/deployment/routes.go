package deployment

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/clusterref"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Part is a listener or a route configuration, with the file that it is in.
type Part struct {
	File    string
	Message proto.Message
}

// Chain is a filter chain, an API listener, or a route configuration that no listener refers to.
type Chain struct {
	Parts    []Part // the last one holds the routes
	Name     string // LISTENER, or LISTENER/CHAIN if the listener has several
	Listener *listenerv3.Listener
	Filters  *listenerv3.FilterChain

	HTTP   *hcmv3.HttpConnectionManager
	Config *routev3.RouteConfiguration // nil for TCP, and if the routes are not in the input
	TCP    *tcpv3.TcpProxy
	Spare  controlplane.SpareHosts // of its deployment

	FilterMayChooseSubset bool // kept here because fieldclass.MayChooseSubset reads every route
	MayBePreempted        bool // likewise for fieldclass.MayPreempt

	isAlternative bool // its listener's own deployment has other routes of the same name
}

// Routes returns the listener or route configuration that holds the routes.
func (c *Chain) Routes() proto.Message { return c.Parts[len(c.Parts)-1].Message }

// ListenerName returns the name of the listener, or its address if it has none.
func (c *Chain) ListenerName() string { return cmp.Or(c.Listener.GetName(), c.Address()) }

// Address returns the address of the listener.
func (c *Chain) Address() string {
	if socket := c.Listener.GetAddress().GetSocketAddress(); socket != nil {
		return net.JoinHostPort(socket.GetAddress(), fmt.Sprint(socket.GetPortValue()))
	}
	return c.Listener.GetAddress().GetPipe().GetPath()
}

// routing is derived from a deployment on first use.
type routing struct {
	once   sync.Once
	chains []*Chain
	spare  controlplane.SpareHosts
	usages map[string]Usage

	jointUsages sync.Map // a func() Usage for each cluster

	indexSenders sync.Once
	senders      map[string][]Sender

	indexMirrors sync.Once
	mirrors      map[string][]Mirror

	indexMembers   sync.Once
	aggregatesOver map[string][]*eds.Cluster

	findTemplated sync.Once
	hasTemplated  bool

	indexMinimums sync.Once
	minimums      map[string][]int

	findGaps                     sync.Once
	lacksListeners, hidesSenders bool

	findOthers sync.Once
	others     otherRequests

	findCalls sync.Once
	calls     calls

	findNeeded sync.Once
	needed     map[string]bool

	reached sync.Map // see ReachedRoutes

	identify   sync.Once
	controller *controlplane.Plane
}

// Chains returns the deployment's filter chains, linked with their route configurations.
func (d *Deployment) Chains() []*Chain {
	d.routing.once.Do(func() {
		d.routing.chains = Chains(d.listeners, d.routes, d.RouteConfig)
		d.routing.spare = d.findSpareHosts(d.routing.chains)
		for _, c := range d.routing.chains {
			c.Spare = d.routing.spare
		}
		d.routing.usages = Usages(d.routing.chains, d.aggregates)
	})
	return d.routing.chains
}

// Chains links listeners with their route configurations. find returns the one with a name, or nil.
func Chains(listeners []eds.Listener, configs []eds.RouteConfig, find func(name string) *eds.RouteConfig) []*Chain {
	var chains []*Chain
	for _, l := range listeners {
		chains = append(chains, listenerChains(l)...)
	}
	used := map[string]bool{}
	for _, c := range chains {
		if rds := c.HTTP.GetRds(); rds != nil {
			if found := find(rds.GetRouteConfigName()); found != nil {
				c.Config, c.Parts = found.Message, append(c.Parts, Part{found.File, found.Message})
			}
		}
		c.FilterMayChooseSubset = fieldclass.MayChooseSubset(c.Listener, c.HTTP, c.Config)
		c.MayBePreempted = fieldclass.MayPreempt(c.HTTP, c.Config)
		if c.Config != nil {
			used[c.Config.GetName()] = true // a config dump also repeats inline routes
		}
	}
	for _, c := range configs {
		if name := c.Message.GetName(); !used[name] {
			chains = append(chains, &Chain{Parts: []Part{{c.File, c.Message}}, Name: name, Config: c.Message})
		}
	}
	return chains
}

// ChainsOf returns the chains, in any linked file, that get a route configuration by RDS. d may be nil.
func (d *Deployment) ChainsOf(rc *routev3.RouteConfiguration) []*Chain {
	if d == nil {
		return nil
	}
	return d.set.managers().byRoutes[rc]
}

// ChainsCheckedAt returns those of ChainsOf that are validated with the routes and not with their listener, because that has other
// routes too or its file is not selected. d may be nil.
func (d *Deployment) ChainsCheckedAt(rc *routev3.RouteConfiguration) []*Chain {
	return grouping.Where(d.ChainsOf(rc), func(c *Chain) bool { return c.isAlternative || d.set.inputs.Unselected[c.Parts[0].File] })
}

// ChainsCheckedWith returns the chains of a listener, and their versions with other routes whose file is not selected.
func (d *Deployment) ChainsCheckedWith(l *listenerv3.Listener) []*Chain {
	own := grouping.Where(d.Chains(), func(c *Chain) bool { return c.Listener == l })
	others := grouping.Where(d.set.managers().alternatives[l], func(c *Chain) bool { return d.set.inputs.Unselected[c.Parts[1].File] })
	return append(own, others...)
}

// ManagersOf returns the connection managers of ChainsOf.
func (d *Deployment) ManagersOf(rc *routev3.RouteConfiguration) []*hcmv3.HttpConnectionManager {
	return grouping.Map(d.ChainsOf(rc), func(c *Chain) *hcmv3.HttpConnectionManager { return c.HTTP })
}

// managerIndex has the chains whose connection managers request routes.
type managerIndex struct {
	byRoutes     map[*routev3.RouteConfiguration][]*Chain
	alternatives map[*listenerv3.Listener][]*Chain
}

func (s *Set) findManagers() managerIndex {
	managers := managerIndex{map[*routev3.RouteConfiguration][]*Chain{}, map[*listenerv3.Listener][]*Chain{}}
	byListener := map[proto.Message][]*Chain{}
	for _, d := range s.Deployments {
		for _, c := range d.Chains() {
			if c.Config != nil && c.HTTP.GetRds() != nil {
				managers.byRoutes[c.Config] = append(managers.byRoutes[c.Config], c)
				byListener[c.Listener] = append(byListener[c.Listener], c)
			}
		}
	}

	for _, request := range s.links.Requests { // a listener can have other routes in each environment
		routes := request.Routes.Message.(*routev3.RouteConfiguration)
		for _, c := range byListener[request.Listener.Message] {
			if c.Config != routes && c.Config.GetName() == routes.GetName() {
				other := c.withRoutes(request.Routes.File, routes)
				managers.byRoutes[routes] = append(managers.byRoutes[routes], other)
				managers.alternatives[c.Listener] = append(managers.alternatives[c.Listener], other)
			}
		}
	}
	return managers
}

func (c *Chain) withRoutes(file string, routes *routev3.RouteConfiguration) *Chain {
	with := new(*c)
	with.Config, with.isAlternative = routes, true
	with.Parts = []Part{c.Parts[0], {file, routes}}
	with.FilterMayChooseSubset = fieldclass.MayChooseSubset(c.Listener, c.HTTP, routes)
	return with
}

// Names are those that a listener or a route configuration refers to.
type Names struct {
	Clusters []string
	Idle     []string // those of Clusters that a route gives a weight of 0
	Routes   []string // the route configurations that it requests
}

// NamesIn returns the Names of a message.
func NamesIn(m proto.Message) Names {
	chains := []*Chain{{}}
	switch m := m.(type) {
	case *listenerv3.Listener:
		chains = listenerChains(eds.Listener{Message: m})
	case *routev3.RouteConfiguration:
		chains[0].Config = m
	}

	names := Names{Clusters: grouping.Map(clusterref.Within(m), func(r clusterref.Reference) string { return r.Cluster })}
	for _, c := range chains {
		_, upstreams := c.otherProxy()
		names.Clusters = append(names.Clusters, upstreams...)
		for _, s := range c.senders() {
			names.Clusters = append(names.Clusters, s.Cluster)
			if !s.MayHaveWeight() {
				names.Idle = append(names.Idle, s.Cluster)
			}
		}
		if rds := c.HTTP.GetRds(); rds != nil {
			names.Routes = append(names.Routes, rds.GetRouteConfigName())
		}
	}

	names.Clusters = slices.DeleteFunc(grouping.Distinct(names.Clusters), func(name string) bool { return name == "" })
	names.Routes = grouping.Distinct(names.Routes)
	return names
}

func listenerChains(l eds.Listener) []*Chain {
	whole := Chain{Parts: []Part{{l.File, l.Message}}, Listener: l.Message}
	whole.Name = whole.ListenerName()

	all := l.Message.GetFilterChains()
	if fallback := l.Message.GetDefaultFilterChain(); fallback != nil {
		all = append(slices.Clone(all), fallback)
	}
	if api := l.Message.GetApiListener(); api != nil || len(all) == 0 { // a UDP listener has no chains either
		whole.readProxy(api.GetApiListener())
		return []*Chain{&whole}
	}

	uses := map[string]int{}
	for _, filters := range all {
		uses[filters.GetName()]++
	}

	chains := make([]*Chain, len(all))
	for i, filters := range all {
		c := whole
		c.Filters, chains[i] = filters, &c
		switch {
		case len(all) == 1:
		case filters.GetName() != "" && uses[filters.GetName()] == 1:
			c.Name += "/" + filters.GetName()
		default:
			c.Name += "/" + strconv.Itoa(i)
		}
		for _, f := range filters.GetFilters() {
			c.readProxy(f.GetTypedConfig())
		}
	}
	return chains
}

// readProxy keeps a filter's configuration if it is an HTTP connection manager or a TCP proxy.
func (c *Chain) readProxy(config *anypb.Any) {
	if http := new(hcmv3.HttpConnectionManager); config.UnmarshalTo(http) == nil {
		c.HTTP, c.Config = http, http.GetRouteConfig()
	}
	if tcp := new(tcpv3.TcpProxy); config.UnmarshalTo(tcp) == nil {
		c.TCP = tcp
	}
}

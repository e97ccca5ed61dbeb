package lint

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// routeCheck checks one route configuration or TCP proxy.
type routeCheck struct {
	configCheck
	isTCP     bool
	validated bool // Envoy requires the clusters to exist when it loads the routes
	isSpare   bool // the virtual host gets no requests, so only what Envoy rejects matters
	// emptySubsets caches results by cluster and criteria. It is nil if a filter may choose the subset.
	emptySubsets map[string]bool
	config       *routev3.RouteConfiguration // nil for a TCP proxy
	route        *routev3.Route              // the one that is being checked, or nil
}

// routeConfig checks the domains of a route configuration and where its routes lead.
func (k configCheck) routeConfig(rc *routev3.RouteConfiguration, v envoyapi.Visit) {
	r := routeCheck{configCheck: k, config: rc, validated: v.Field != nil && v.Field.Name() == "route_config"} // the default is on only for inline routes
	if explicit := rc.GetValidateClusters(); explicit != nil {
		r.validated = explicit.GetValue()
	}
	if k.routesChooseSubsets(rc) {
		r.emptySubsets = map[string]bool{}
	}

	inheritsFromTop := func(host *routev3.VirtualHost) bool {
		return len(host.GetRequestMirrorPolicies()) == 0 && inheritsMirrors(host)
	}
	if slices.ContainsFunc(rc.GetVirtualHosts(), inheritsFromTop) {
		r.mirrors(rc.GetRequestMirrorPolicies(), v.Path)
	}

	readers := []diag.Client{diag.Envoy}
	if k.isGRPCResource(rc, v.Path) {
		readers = append(readers, diag.GRPC)
	}

	forwards := sync.OnceValue(func() func(*routev3.Route) bool { return k.forwarding(rc) })
	domains := map[string]string{}
	for i, host := range rc.GetVirtualHosts() {
		at := v.Path.Field("virtual_hosts").Index(i)
		r := r
		r.isSpare = k.c.Deployment.SpareHosts().Has(rc.GetName(), host.GetName())
		reached := sync.OnceValue(func() []bool { return route.Reached(host, k.runtime()) })
		for j, entry := range host.GetRoutes() {
			r.route = entry
			r.isNeeded = func() bool { return !r.isSpare && forwards()(entry) && reached()[j] }
			r.placeholderResponse(at.Field("routes").Index(j))
			r.action(entry.GetRoute(), at.Field("routes").Index(j).Field("route"))
			k.routeSettings(rc, entry, at.Field("routes").Index(j))
		}
		if inheritsMirrors(host) {
			r.mirrors(host.GetRequestMirrorPolicies(), at)
		}
		if !r.isSpare {
			k.shadowedRoutes(host, at, readers...)
		}

		for j, domain := range host.GetDomains() {
			domain = strings.ToLower(domain)
			if owner, taken := domains[domain]; taken {
				says := "Only unique values for domains are permitted. Duplicate entry of domain " + domain
				if domain == "*" {
					says = "Only a single wildcard domain is permitted"
				}
				k.reject(problemf("route-invalid", at.Field("domains").Index(j), "domain %q is already listed in virtual host %q", domain, owner),
					says+" in route "+rc.GetName())
			}
			domains[domain] = host.GetName()
		}
	}
}

// managersOf returns the connection managers that use some routes.
func (k configCheck) managersOf(rc *routev3.RouteConfiguration) []*hcmv3.HttpConnectionManager {
	managers := k.c.Deployment.ManagersOf(rc)
	if inline, ok := k.enclosing.(*hcmv3.HttpConnectionManager); ok {
		managers = append(managers, inline)
	}
	return managers
}

// forwarding returns a test for whether a connection manager passes the requests of a route on. None does for routes that no listener
// of their proxy asks for, or if a filter may answer first.
func (k configCheck) forwarding(rc *routev3.RouteConfiguration) func(*routev3.Route) bool {
	managers := k.managersOf(rc)
	if len(managers) == 0 {
		lacksListeners := k.c.Deployment == nil || len(k.c.Deployment.Listeners()) == 0
		return func(*routev3.Route) bool { return lacksListeners }
	}

	managers = slices.DeleteFunc(slices.Clone(managers), func(m *hcmv3.HttpConnectionManager) bool { return fieldclass.MayPreempt(m, rc) })
	return func(r *routev3.Route) bool {
		return slices.ContainsFunc(managers, func(m *hcmv3.HttpConnectionManager) bool { return !route.IsHealthCheck(m, r) })
	}
}

// runtime returns the keys with which the proxy starts.
func (k configCheck) runtime() map[string]*structpb.Value { return k.c.nearestBootstrap().Runtime() }

const ruleRouteShadowed = "route-shadowed"

// shadowedRoutes reports the hidden routes of a virtual host that some clients read.
func (k configCheck) shadowedRoutes(host *routev3.VirtualHost, at diag.Path, readers ...diag.Client) {
	if coverage.LacksValueIn(k.c.Resource, "match") { // a condition may be missing from a match
		return
	}
	for _, s := range route.Shadowed(host.GetRoutes()) {
		effectOn := func(client diag.Client) diag.Override {
			if slices.Contains(readers, client) && s.HoldsFor(client) {
				return stage.Never.With(diag.Ignore)
			}
			return stage.Never.With(diag.None)
		}
		p := problemf(ruleRouteShadowed, at.Field("routes").Index(s.Index).Field("match"), "%s", s)
		p.Envoy, p.GRPC = effectOn(diag.Envoy), effectOn(diag.GRPC)
		k.report(p)
	}
}

func (r routeCheck) action(a *routev3.RouteAction, at diag.Path) {
	if name := a.GetCluster(); name != "" {
		field := at.Field("cluster")
		r.cluster(name, "cluster", field)
		r.destination(name, field, a.GetMetadataMatch())
	}
	if weighted := a.GetWeightedClusters(); len(weighted.GetClusters()) > 0 {
		r.weightedClusters(weighted, a.GetMetadataMatch(), at.Field("weighted_clusters.clusters"))
	}
	r.mirrors(a.GetRequestMirrorPolicies(), at)
}

// inheritsMirrors reports whether a route of a virtual host uses the mirror policies of the levels above it.
func inheritsMirrors(host *routev3.VirtualHost) bool {
	return slices.ContainsFunc(host.GetRoutes(), func(r *routev3.Route) bool {
		return r.GetRoute() != nil && len(r.GetRoute().GetRequestMirrorPolicies()) == 0
	})
}

func (r routeCheck) mirrors(policies []*routev3.RouteAction_RequestMirrorPolicy, at diag.Path) {
	r.isNeeded = nil // only the copies are lost
	for i, mirror := range policies {
		r.cluster(mirror.GetCluster(), "shadow cluster", at.Field("request_mirror_policies").Index(i).Field("cluster"))
	}
}

func (r routeCheck) weightedClusters(config *routev3.WeightedCluster, match *corev3.Metadata, at diag.Path) {
	runtime := deployment.FixedRuntime(r.c.nearestBootstrap())
	var sum uint64
	var origin string
	complete := true
	for i, c := range config.GetClusters() {
		if c.GetWeight() == nil {
			complete = false
			r.reject(problemf("route-invalid", at.Index(i), "a weighted cluster needs a weight"), "Field 'weight' is missing in: <dump>")
		}
		if c.GetName() == "" && c.GetClusterHeader() == "" {
			r.reject(problemf("route-invalid", at.Index(i), "a weighted cluster needs a name or a cluster_header"), "At least one of name or cluster_header need to be specified")
		}
		if c.GetName() != "" && c.GetClusterHeader() != "" {
			r.reject(problemf("route-invalid", at.Index(i), "name and cluster_header cannot both be set"), "Only one of name or cluster_header can be specified")
		}

		weight, isOverridden := route.RuntimeWeight(config, c, runtime)
		sum += weight
		if isOverridden {
			origin = ", with the keys in layered_runtime"
		}

		r := r
		if atStart, _ := route.RuntimeWeight(config, c, r.runtime()); atStart == 0 {
			r.isNeeded = nil
		}
		getsTraffic := weight > 0
		hasWrittenWeight := c.GetWeight().GetValue() > 0
		isLookedUpAtLoad := r.validated && !r.c.onlyGRPC()
		if getsTraffic || hasWrittenWeight || isLookedUpAtLoad {
			r.cluster(c.GetName(), "weighted cluster", at.Index(i).Field("name"))
		}
		if getsTraffic {
			r.destination(c.GetName(), at.Index(i).Field("name"), match, c.GetMetadataMatch())
		}
	}

	switch {
	case sum == 0 && complete:
		r.reject(problemf("route-invalid", at, "all weights are 0%s", origin), "Sum of weights in the weighted_cluster must be greater than 0.")
	case sum > math.MaxUint32:
		r.reject(problemf("route-invalid", at, "the weights add up to %d, more than 4294967295%s", sum, origin), "The sum of weights of all weighted clusters of route exceeds 4294967295")
	}
}

// tcpProxy checks the clusters of a TCP proxy, which Envoy looks up only when a connection arrives.
func (k configCheck) tcpProxy(proxy *tcpv3.TcpProxy, at diag.Path) {
	if proxy.GetOnDemand() != nil {
		return
	}

	r := routeCheck{configCheck: k, isTCP: true}
	r.isNeeded = func() bool {
		return proxy.GetCluster() != controlplane.NoRouteCluster && !fieldclass.MayChooseTCPCluster(k.inListener, k.inChain)
	}
	if !fieldclass.MayChooseTCPSubset(k.inListener, k.inChain) {
		r.emptySubsets = map[string]bool{}
	}

	r.cluster(proxy.GetCluster(), "cluster", at.Field("cluster"))
	r.destination(proxy.GetCluster(), at.Field("cluster"), proxy.GetMetadataMatch())
	for i, c := range proxy.GetWeightedClusters().GetClusters() {
		field := at.Field("weighted_clusters.clusters").Index(i).Field("name")
		r.cluster(c.GetName(), "weighted cluster", field)
		r.destination(c.GetName(), field, proxy.GetMetadataMatch(), c.GetMetadataMatch())
	}
}

// cluster reports a reference to a cluster that does not exist; role is Envoy's word for the reference.
func (r routeCheck) cluster(name, role string, at diag.Path) {
	boot := r.c.Bootstrap
	isStatic := boot != nil && len(boot.Named(name)) > 0
	if name == "" || isStatic || eds.HasPlaceholder(name) {
		return
	}
	if r.isSpare && !r.validated {
		return
	}

	const rule = "route-cluster-unknown"
	loadsBeforeCDS := r.static && boot != nil && boot.HasCDS
	var p diag.Problem
	switch missing := r.lacksCluster(name); {
	case missing && r.clusters != nil:
		p = r.undefinedCluster(rule, name, at)
	case r.validated && loadsBeforeCDS:
		p = problemf(rule, at, "cluster %q is not static, and Envoy loads static listeners before CDS", name)
		p.Hint = "set `validate_clusters: false` in the route configuration"
	case missing && r.isMonitoring() && !r.c.showsStaticClusters(): // the control plane's bootstrap defines it
		return
	case missing:
		if !r.c.showsAllClusters() {
			r.isNeeded = nil
		}
		p = r.undefinedCluster(rule, name, at)
		p.MayReject = r.validated && !r.lenient && !r.c.onlyGRPC()
		if b := r.c.nearestBootstrap(); b == nil || b.HasCDS {
			p.Message += " by CDS"
		}
		if p.MayReject {
			p.Message += ", so Envoy rejects all these routes"
		} else {
			p.Message += ", so traffic to it fails"
		}
		if r.c.nearestBootstrap() == nil {
			p.Message += " unless the bootstrap defines it"
			p.GRPC = diag.Override{Effect: new(diag.Drop)}
		}
		r.reportUndefined(p, name)
		return
	default:
		return
	}

	if !r.validated {
		p.Message += ": Envoy accepts the configuration, but cannot send traffic there"
		r.reportUndefined(p, name)
		return
	}
	r.reject(p, fmt.Sprintf("route: unknown %s '%s'", role, name))
}

// reportUndefined reports a missing cluster that Envoy accepts. It is no outage if a replacement or a placeholder may put it right.
func (r routeCheck) reportUndefined(p diag.Problem, name string) {
	if d := r.c.Deployment; d.IsReplaced(r.routes()) || d.HasTemplatedCluster() {
		r.isNeeded = nil
	}
	r.explainPlaceholderCluster(&p)
	r.reportFailures(p)
}

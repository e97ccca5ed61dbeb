package lint

import (
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"

	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleGRPCRouting = "grpc-routing-invalid"

// grpcManager checks the connection manager of an API listener, apart from its filters.
func (k configCheck) grpcManager(m *hcmv3.HttpConnectionManager, at diag.Path) {
	if m.GetXffNumTrustedHops() != 0 {
		k.report(problemf(ruleGRPCRouting, at.Field("xff_num_trusted_hops"), "xff_num_trusted_hops must be 0 for gRPC"))
	}
	if len(m.GetOriginalIpDetectionExtensions()) > 0 {
		k.report(problemf(ruleGRPCRouting, at.Field("original_ip_detection_extensions"), "original_ip_detection_extensions must be empty for gRPC"))
	}
	switch source := m.GetRds().GetConfigSource(); {
	case m.GetRouteConfig() != nil:
		k.grpcRoutes(m.GetRouteConfig(), at.Field("route_config"))
		for i, host := range m.GetRouteConfig().GetVirtualHosts() {
			at := at.Field("route_config.virtual_hosts").Index(i)
			k.shadowedRoutes(host, at, diag.GRPC)
			k.grpcClusters(host, at)
		}
	case m.GetRds() == nil:
		k.report(problemf(ruleGRPCRouting, at, "the API listener needs rds or route_config for gRPC"))
	case m.GetRds().GetRouteConfigName() == "":
		k.report(problemf(ruleGRPCRouting, at.Field("rds"), "route_config_name must not be empty for gRPC"))
	case source.GetAds() == nil && source.GetSelf() == nil:
		k.report(problemf(ruleGRPCRouting, at.Field("rds.config_source"), "the config_source of RDS must be ads or self for gRPC"))
	}
}

// isGRPCResource reports whether gRPC gets a route configuration by RDS.
func (k configCheck) isGRPCResource(config *routev3.RouteConfiguration, at diag.Path) bool {
	return len(at) == 0 && route.IsForGRPC(config, k.c.Deployment, k.c.Clients)
}

// grpcClusters reports the undefined clusters to which the inline routes of an API listener send calls.
func (k configCheck) grpcClusters(host *routev3.VirtualHost, at diag.Path) {
	for i, entry := range host.GetRoutes() {
		r := routeCheck{configCheck: k, route: entry}
		at := at.Field("routes").Index(i).Field("route")

		r.cluster(entry.GetRoute().GetCluster(), "cluster", at.Field("cluster"))
		for j, c := range entry.GetRoute().GetWeightedClusters().GetClusters() {
			if c.GetWeight().GetValue() > 0 {
				r.cluster(c.GetName(), "weighted cluster", at.Field("weighted_clusters.clusters").Index(j).Field("name"))
			}
		}
	}
}

// grpcRDS checks a route configuration that is a resource of its own.
func (k configCheck) grpcRDS(config *routev3.RouteConfiguration, at diag.Path) {
	if !k.isGRPCResource(config, at) {
		return
	}
	if config.GetName() == "" {
		k.report(problemf(ruleGRPCRouting, at.Field("name"), "a route configuration needs a name for gRPC"))
	}
	k.grpcRoutes(config, at)
	k.grpcTargetsOf(config, at)
}

func (k configCheck) grpcRoutes(config *routev3.RouteConfiguration, at diag.Path) {
	for _, p := range route.GRPCProblems(config, at, k.c.grpc()) {
		p.Rule = ruleGRPCRouting
		k.report(p)
	}
	grpcIgnoredSettings(k.c, config, at, k.report)
}

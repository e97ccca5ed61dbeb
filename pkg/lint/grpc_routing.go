package lint

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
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
	case m.GetRds() != nil && source.GetAds() == nil && source.GetSelf() == nil:
		k.report(problemf(ruleGRPCRouting, at.Field("rds.config_source"), "the config_source of RDS must be ads or self for gRPC"))
	}
}

// grpcRDS checks a route configuration if an API listener asks for it.
func (k configCheck) grpcRDS(config *routev3.RouteConfiguration, at diag.Path) {
	asks := func(c *deployment.Chain) bool { return c.Config == config && c.Listener.GetApiListener() != nil }
	if k.c.Deployment != nil && slices.ContainsFunc(k.c.Deployment.Chains(), asks) {
		k.grpcRoutes(config, at)
	}
}

func (k configCheck) grpcRoutes(config *routev3.RouteConfiguration, at diag.Path) {
	if problem, where := route.GRPCProblem(config, at, k.c.Getenv); problem != "" {
		k.report(problemf(ruleGRPCRouting, where, "%s", problem))
	}
}

package lint

import (
	"fmt"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	subsetv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/load_balancing_policies/subset/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const ruleGRPCSettingIgnored = "grpc-setting-ignored"

// ignoredSetting is a setting that would decide where calls go or when they fail, and that gRPC does not read.
type ignoredSetting struct{ name, result, hint string }

var (
	ignoredSubsets = ignoredSetting{
		"subsets", "calls go to all hosts of the cluster", "give each subset a cluster, and choose between them in the routes",
	}
	ignoredMetadataMatch = ignoredSetting{"metadata_match", ignoredSubsets.result, ignoredSubsets.hint}
	ignoredSlowStart     = ignoredSetting{
		"slow start", "a new host gets its full share at once", "add new hosts in a locality with a low weight",
	}
	ignoredHealthChecks = ignoredSetting{
		"health_checks", "a host that would fail them still gets calls", "set health_status in the assignment, or use outlier_detection",
	}
	ignoredZoneAware = ignoredSetting{
		"zone-aware routing", "calls do not prefer the client's zone", "serve each zone an assignment with its own hosts at priority 0",
	}
	ignoredTimeout = ignoredSetting{
		"a route's timeout", "it does not limit calls", "use max_stream_duration: {max_stream_duration: DURATION} in the route's action",
	}
)

// grpcIgnoredInCluster reports the ignored settings of a cluster that gRPC can get.
func grpcIgnoredInCluster(c *Context, report func(diag.Problem)) {
	if c.Cluster == nil || c.Cluster.Message == nil {
		return
	}
	if isStatic := c.Bootstrap != nil && c.Origin == eds.OriginBootstrap; !isStatic {
		grpcIgnoredSettings(c, c.Cluster.Message, diag.Path{}.Field("cluster"), report)
	}
}

// grpcIgnoredSettings reports the first use of each ignored setting in a cluster or a route configuration. With another client,
// the setting may be meant for that one.
func grpcIgnoredSettings(c *Context, m proto.Message, at diag.Path, report func(diag.Problem)) {
	if !c.onlyGRPC() {
		return
	}

	reported := map[ignoredSetting]bool{}
	add := func(s ignoredSetting, at diag.Path) {
		if !reported[s] {
			reported[s] = true
			report(diag.Problem{Rule: ruleGRPCSettingIgnored, Path: at, Message: fmt.Sprintf("gRPC ignores %s, so %s", s.name, s.result), Hint: s.hint})
		}
	}
	envoyapi.Walk(m, at, func(v envoyapi.Visit) bool {
		switch m := v.Message.(type) {
		case *endpointv3.ClusterLoadAssignment:
			return false
		case *clusterv3.Cluster_LbSubsetConfig:
			if len(m.GetSubsetSelectors()) > 0 {
				add(ignoredSubsets, v.Path)
			}
		case *subsetv3.Subset:
			add(ignoredSubsets, v.Path)
		case interface{ GetSlowStartWindow() *durationpb.Duration }:
			if m.GetSlowStartWindow().AsDuration() > 0 {
				add(ignoredSlowStart, v.Path)
			}
		case *corev3.HealthCheck:
			add(ignoredHealthChecks, v.Path)
		case interface{ GetRoutingEnabled() *typev3.Percent }:
			if percent := m.GetRoutingEnabled(); percent == nil || percent.GetValue() > 0 {
				add(ignoredZoneAware, v.Path)
			}
		case *routev3.RouteAction:
			if m.GetTimeout().AsDuration() > 0 && m.GetMaxStreamDuration() == nil {
				add(ignoredTimeout, v.Path.Field("timeout"))
			}
		case *corev3.Metadata:
			if v.Field != nil && v.Field.Name() == "metadata_match" && len(m.GetFilterMetadata()) > 0 {
				add(ignoredMetadataMatch, v.Path)
			}
			return false
		}
		return true
	})
}

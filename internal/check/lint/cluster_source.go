package lint

import (
	"fmt"
	"math"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const noSourceSpecifier = "Missing config source specifier in envoy::config::core::v3::ConfigSource"

// bySource checks where an EDS cluster gets its assignment from, in the order of Envoy
// (subscription_factory_impl.cc, subscriptionFromConfigSource; config/utility.cc).
func (b *build) bySource() {
	if b.kind != policy.TypeEDS || b.m.GetEdsClusterConfig() == nil {
		return
	}
	at := inCluster("eds_cluster_config.eds_config")
	config := b.m.GetEdsClusterConfig().GetEdsConfig()
	if boot := b.c.Bootstrap; boot.LacksNode() {
		p := missingNode()
		b.envoy(stageSource, p.Rule, p.Path, p.Message, nodeUser(boot, config)+nodeRequired)
		b.problem(p.Rule, p.Path, p.Message).Hint = p.Hint
	}
	switch source := config.GetConfigSourceSpecifier().(type) {
	case *corev3.ConfigSource_Path:
		if source.Path == "" { // path_config_source has a constraint for it
			b.envoy(stageSource, "cluster-constraint", at.Field("path"), "the path of the EDS file is empty", "paths must refer to an existing path in the system: '' does not exist")
		}
		b.fileSource(&corev3.PathConfigSource{Path: source.Path}, at)
	case *corev3.ConfigSource_PathConfigSource:
		b.fileSource(source.PathConfigSource, at.Field("path_config_source"))
	case *corev3.ConfigSource_ApiConfigSource:
		b.apiSource(source.ApiConfigSource, at.Field("api_config_source"))
		if hasZeroDelay(config) {
			b.envoyEffect(diag.Crash, stagePoll, "eds-source-cluster-unknown", at.Field("api_config_source.refresh_delay"), zeroDelayWords, zeroDelayCrash)
		}
	case *corev3.ConfigSource_Ads:
		b.adsSource(at)
	default:
		if config == nil || config.GetSelf() != nil {
			b.envoy(stageSource, "eds-cluster-without-config", at, "an EDS cluster needs an eds_config that says where its assignment comes from", noSourceSpecifier)
		}
	}
}

// fileSource checks how changes of an EDS file are noticed (filesystem_subscription_impl.cc): unless it is told otherwise,
// Envoy watches the directory in the path. Whether the file is there is known on its host only (eds-path-not-found).
func (b *build) fileSource(s *corev3.PathConfigSource, at diag.Path) {
	const rule = "cluster-constraint"
	watched, polled := s.GetWatchedDirectory() != nil, s.GetPollInterval() != nil
	switch path := s.GetPath(); {
	case watched && polled:
		b.envoy(stageSource, rule, at.Field("poll_interval"), "poll_interval and watched_directory cannot both be set",
			"PathConfigSource poll_interval and watched_directory cannot both be set")
	case !watched && !polled && path != "" && !strings.Contains(path, "/") && !eds.HasPlaceholder(path):
		message := fmt.Sprintf("path %q has no directory that Envoy could watch", path)
		b.envoy(stageSource, rule, at.Field("path"), message, "invalid file path "+path)
		b.problem(rule, at.Field("path"), message).Hint = fmt.Sprintf("write `./%s`", path)
	}
}

// nodeUser is what misses the node first: the subscription of the cluster, or the ADS stream in state of the world, which is
// set up between the clusters whose assignments come from files and the others (cluster_manager_impl.cc, initialize).
func nodeUser(boot *eds.Bootstrap, config *corev3.ConfigSource) string {
	isFile := config.GetPathConfigSource() != nil || config.GetPath() != "" //nolint:staticcheck // deprecated, and in use
	if boot.HasADS && !boot.ADSIsDelta && !isFile {
		return "ads"
	}
	return envoyapi.AssignmentURL(envoyapi.V3)
}

func comesByCDS(c *Context) bool {
	return c.Source == eds.FromCDS || !c.InLoadAssignment() && c.Origin == eds.OriginCDS
}

// adsSource checks a cluster from CDS. One in the bootstrap gets the warning of needsADS instead.
func (b *build) adsSource(at diag.Path) {
	if comesByCDS(b.c) && b.surroundingsKnown() && (b.c.Bootstrap == nil || !b.c.Bootstrap.HasADS) {
		b.envoy(stageSource, "eds-ads-not-configured", at.Field("ads"), "eds_config is ads, but no dynamic_resources.ads_config was found",
			"ADS must be configured to support an ADS config source")
	}
}

// surroundingsKnown tells whether what stands around the cluster is known: its bootstrap is at hand, or the user said how
// the cluster arrives, so that it is judged as if it were all that there is.
func (b *build) surroundingsKnown() bool {
	return b.c.Bootstrap != nil || b.c.SourceGiven && b.c.InLoadAssignment() && b.c.Cluster != nil && !b.c.Cluster.FromFlag && b.c.Resource.Shape != eds.ShapeConfigDump
}

// apiSource checks an api_config_source.
func (b *build) apiSource(s *corev3.ApiConfigSource, at diag.Path) {
	const rule = "eds-source-cluster-unknown"
	says := func(field, message, text string) { b.envoy(stageSource, rule, at.Field(field), message, text) }
	switch r := sourceServers(b.c, s).below(at); {
	case isAggregatedSource(s):
	case r != nil:
		b.envoy(stageSource, rule, r.at, r.message, r.says)
	default:
		b.sourceClusters(s, at)
	}
	if r := transportVersion(s).below(at); r != nil {
		b.envoy(stageSource, "transport-api-version-v2", r.at, r.message, r.says)
	}
	switch {
	case s.GetApiType() == 0:
		says("api_type", "api_type must be set: GRPC, DELTA_GRPC or REST",
			"REST_LEGACY no longer a supported ApiConfigSource. Please specify an explicit supported api_type in the following config: <dump>")
	case isAggregatedSource(s):
		says("api_type", fmt.Sprintf("api_type %s is not supported here: use ads", s.GetApiType()), fmt.Sprintf("Unsupported config source %s", s.GetApiType()))
	case s.GetApiType() == corev3.ApiConfigSource_REST && s.GetRefreshDelay() == nil:
		says("refresh_delay", "a REST source needs a refresh_delay", "refresh_delay is required for REST API configuration sources")
	case isGRPCSource(s):
		b.refuse(stageSource, grpcSource(s).below(at))
	}
}

func transportVersion(s *corev3.ApiConfigSource) *refusal {
	if s.GetTransportApiVersion() != corev3.ApiVersion_V2 {
		return nil
	}
	return &refusal{diag.Path{}.Field("transport_api_version"), "transport_api_version V2 was removed from Envoy: use V3",
		"V2 xDS transport protocol version is deprecated in <dump>"}
}

func isGRPCSource(s *corev3.ApiConfigSource) bool {
	return s.GetApiType() == corev3.ApiConfigSource_GRPC || s.GetApiType() == corev3.ApiConfigSource_DELTA_GRPC
}

func isAggregatedSource(s *corev3.ApiConfigSource) bool {
	return s.GetApiType() == corev3.ApiConfigSource_AGGREGATED_GRPC || s.GetApiType() == corev3.ApiConfigSource_AGGREGATED_DELTA_GRPC
}

// grpcSource: the client of the stream (grpc/async_client_impl.cc, AsyncClientImpl::create), then its limits
// (config/utility.cc, parseRateLimitSettings).
func grpcSource(s *corev3.ApiConfigSource) *refusal {
	if len(s.GetGrpcServices()) == 0 {
		return nil
	}
	at := diag.Path{}.Field("grpc_services").Index(0)
	if backOff := s.GetGrpcServices()[0].GetEnvoyGrpc().GetRetryPolicy().GetRetryBackOff(); backOff.GetMaxInterval() != nil &&
		backOff.GetMaxInterval().AsDuration() < backOff.GetBaseInterval().AsDuration() {
		return &refusal{at.Field("envoy_grpc.retry_policy.retry_back_off.max_interval"), "max_interval is less than base_interval",
			"max_interval must be greater than or equal to the base_interval"}
	}
	for i, h := range s.GetGrpcServices()[0].GetInitialMetadata() {
		if s.GetGrpcServices()[0].GetEnvoyGrpc() != nil && !modifiable(h.GetKey()) {
			return &refusal{at.Field("initial_metadata").Index(i).Field("key"), fmt.Sprintf("header %q cannot be set", h.GetKey()), ":-prefixed or host headers may not be modified"}
		}
	}
	if rate := s.GetRateLimitSettings().GetFillRate(); rate != nil && (math.IsNaN(rate.GetValue()) || math.IsInf(rate.GetValue(), 0)) {
		return &refusal{diag.Path{}.Field("rate_limit_settings.fill_rate"), "fill_rate is not a number",
			fmt.Sprintf("The value of fill_rate in RateLimitSettings (%s) must not be NaN nor Inf", strings.ToLower(strings.TrimPrefix(fmt.Sprint(rate.GetValue()), "+")))}
	}
	return nil
}

// sourceServers checks that a source names its servers in the way that its api_type requires.
func sourceServers(c *Context, s *corev3.ApiConfigSource) *refusal {
	const message = "envoy.config.core.v3.ApiConfigSource"
	isGRPC := isGRPCSource(s)
	names, services, maxServices := len(s.GetClusterNames()), len(s.GetGrpcServices()), 1
	if c.guardOn("envoy.restart_features.xds_failover_support") { // the second service is the failover
		maxServices = 2
	}
	atNames, atServices := diag.Path{}.Field("cluster_names"), diag.Path{}.Field("grpc_services")
	switch {
	case names == 0 && services == 0:
		return &refusal{nil, "the config source names no cluster", "API configs must have either a gRPC service or a cluster name defined: <dump>"}
	case isGRPC && names > 0:
		return &refusal{atNames, "cluster_names is for REST: a gRPC source needs grpc_services", message + "::(AGGREGATED_)(DELTA_)GRPC must not have a cluster name specified: <dump>"}
	case isGRPC && services > maxServices:
		return &refusal{atServices, "a gRPC source must have one service, or two with xDS failover",
			fmt.Sprintf("%s::(AGGREGATED_)(DELTA_)GRPC must have no more than %d gRPC services specified: <dump>", message, maxServices)}
	case !isGRPC && services > 0:
		return &refusal{atServices, "grpc_services needs api_type GRPC or DELTA_GRPC", message + ", if not a gRPC type, must not have a gRPC service specified: <dump>"}
	case !isGRPC && names != 1:
		return &refusal{atNames, "a REST source needs exactly one cluster name", message + " must have a singleton cluster name specified: <dump>"}
	}
	return nil
}

// sourceClusters: what a config source names must be a primary cluster, one that needs no other to be initialised. Envoy
// does not look at that of DELTA_GRPC (config/utility.cc, checkApiConfigSourceSubscriptionBackingCluster).
func (b *build) sourceClusters(s *corev3.ApiConfigSource, at diag.Path) {
	if !b.surroundingsKnown() {
		return
	}
	check := func(name string, at diag.Path) {
		if !isPrimary(b.c.Bootstrap, name) {
			b.envoy(stageSource, "eds-source-cluster-unknown", at, fmt.Sprintf("cluster %q is not a static cluster of the bootstrap, or is itself an EDS cluster", name),
				fmt.Sprintf(unknownSourceCluster, name))
		}
	}
	for i, name := range s.GetClusterNames() {
		check(name, at.Field("cluster_names").Index(i))
	}
	if len(s.GetGrpcServices()) > 0 && s.GetApiType() == corev3.ApiConfigSource_GRPC {
		if grpc := s.GetGrpcServices()[0].GetEnvoyGrpc(); grpc != nil {
			check(grpc.GetClusterName(), at.Field("grpc_services").Index(0).Field("envoy_grpc.cluster_name"))
		}
	}
}

// isPrimary tells whether a cluster of that name is in the bootstrap and can be reached before EDS works
// (cluster_manager_impl.cc, primary_clusters_): an EDS cluster can when it reads a file.
func isPrimary(boot *eds.Bootstrap, name string) bool {
	if boot == nil {
		return false
	}
	return slices.ContainsFunc(boot.Named(name), func(other *eds.Cluster) bool {
		m := other.Message
		config := m.GetEdsClusterConfig().GetEdsConfig()
		return m.GetType().String() != "EDS" || m.GetClusterType() != nil || config.GetPathConfigSource() != nil || config.GetPath() != "" //nolint:staticcheck // still read
	})
}

package lint

import (
	"fmt"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	healthv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/health_check/v3"
	thriftv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/thrift_proxy/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/clusterref"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const (
	ruleClusterUnknown = "cluster-unknown"
	ruleNeedsHTTP2     = "cluster-needs-http2"
)

// Envoy's errors, as formats for the name of a cluster.
const (
	unknownGRPCCluster   = "Unknown gRPC client cluster '%s'"
	unknownSourceCluster = "envoy.config.core.v3.ApiConfigSource must have a statically defined non-EDS cluster: " +
		"'%s' does not exist, was added via api, or is an EDS cluster"
)

// clusterLookup says how Envoy finds the cluster of a setting. With the zero value, it does so only when it needs a connection.
type clusterLookup struct {
	errorFormat string // set if Envoy looks the cluster up when it loads the setting
	staticOnly  bool   // a cluster from CDS does not count
	ownRule     bool   // given a bootstrap, the rule for the config source reports a failure
}

// extensionLookup returns how an extension, which may be nil, finds a cluster.
func extensionLookup(extension proto.Message, use clusterref.Use) clusterLookup {
	if thrift, ok := extension.(*thriftv3.ThriftProxy); ok {
		if validate := thrift.GetRouteConfig().GetValidateClusters(); validate == nil || validate.GetValue() {
			return clusterLookup{errorFormat: "route: unknown thrift cluster '%s'"}
		}
	}
	switch proto.MessageName(extension) {
	case "envoy.config.trace.v3.ZipkinConfig":
		return clusterLookup{errorFormat: "envoy.tracers.zipkin: unknown cluster '%s'"}
	case "envoy.config.trace.v3.DatadogConfig":
		return clusterLookup{errorFormat: "envoy.tracers.datadog: unknown cluster '%s'"}
	case "envoy.extensions.access_loggers.fluentd.v3.FluentdAccessLogConfig":
		return clusterLookup{errorFormat: "cluster '%s' was not found", staticOnly: true}
	case "envoy.config.metrics.v3.StatsdSink":
		return clusterLookup{errorFormat: "tcp statsd: unknown cluster '%s'", staticOnly: true}
	case "envoy.config.metrics.v3.MetricsServiceConfig", "envoy.extensions.stat_sinks.open_telemetry.v3.SinkConfig":
		if use == clusterref.GRPCService {
			return clusterLookup{errorFormat: unknownGRPCCluster, staticOnly: true}
		}
	}
	return clusterLookup{}
}

// sourceLookup returns how the config source at a path finds its cluster.
func sourceLookup(source *corev3.ApiConfigSource, at diag.Path) clusterLookup {
	within := func(fields ...string) bool { return passesThrough(at, fields...) }
	switch {
	case within("ads_config", "hds_config", "load_stats_config"):
		return clusterLookup{errorFormat: unknownGRPCCluster, staticOnly: true, ownRule: within("ads_config")}
	case source.GetApiType() == corev3.ApiConfigSource_DELTA_GRPC:
		return clusterLookup{staticOnly: within("cds_config")} // CDS cannot supply the cluster of its own server
	case within("cds_config", "eds_config", "lds_config", "rds"):
		return clusterLookup{errorFormat: unknownSourceCluster, staticOnly: true, ownRule: true}
	case within("rtds_config", "config_discovery"):
		return clusterLookup{errorFormat: unknownSourceCluster, staticOnly: true}
	}
	return clusterLookup{}
}

func passesThrough(path diag.Path, fields ...string) bool {
	return slices.ContainsFunc(path, func(s diag.Step) bool { return slices.Contains(fields, s.Name) })
}

// references checks the clusters that a message names. Routes and the local cluster have rules of their own.
func (k configCheck) references(v envoyapi.Visit) {
	for _, ref := range clusterref.At(v) {
		if ref.Use == clusterref.Route || ref.Use == clusterref.LocalCluster || eds.HasPlaceholder(ref.Cluster) {
			continue
		}
		k.isNeeded = func() bool { return k.needsCluster(v.Message, ref) }
		lookup := extensionLookup(k.enclosing, ref.Use)
		if source, ok := v.Message.(*corev3.ApiConfigSource); ok {
			lookup = sourceLookup(source, v.Path)
		}
		if !lookup.ownRule || k.c.Bootstrap == nil {
			k.clusterExists(ref, lookup)
		}
		if ref.Use != clusterref.Health {
			k.hasHosts(ref.Cluster, ref.Path, k.inListener)
		}
		if ref.Use == clusterref.GRPCService && sendsGRPCOverHTTP1(k.c.clusterNamed(ref.Cluster)) {
			p := problemf(ruleNeedsHTTP2, ref.Path, "cluster %q uses HTTP/1.1 for these calls, but a gRPC server needs HTTP/2", ref.Cluster)
			p.Hint = "set `explicit_http_config: {http2_protocol_options: {}}` in the cluster's HttpProtocolOptions"
			k.reportFailures(p)
		}
	}
}

// needsCluster reports whether requests fail without the cluster that a message names. They do not for telemetry, or behind a
// filter that fails open.
func (k configCheck) needsCluster(m proto.Message, ref clusterref.Reference) bool {
	if _, isSource := m.(*corev3.ApiConfigSource); isSource {
		isOfProxy := k.c.Deployment != nil // fetch and watch judge only the data, and warn of their bootstrap
		return isOfProxy && passesThrough(ref.Path, "ads_config", "cds_config", "eds_config", "lds_config", "rds", "sds_config")
	}
	if passesThrough(ref.Path, "http_filters") && !clusterref.MakesCalls(k.inFilter, k.managersRoutes()) {
		return false
	}
	if readiness, ok := m.(*healthv3.HealthCheck); ok {
		return !readiness.GetPassThroughMode().GetValue()
	}
	return clusterref.FailsClosed(k.enclosing, k.runtime()) || deployment.LeadsUpstream(k.enclosing, ref.Path)
}

// managersRoutes returns the routes of the connection manager that the walk is in, or nil if they are not in the input.
func (k configCheck) managersRoutes() *routev3.RouteConfiguration {
	if rds := k.inManager.GetRds(); rds != nil && k.c.Deployment != nil {
		if found := k.c.Deployment.RouteConfig(rds.GetRouteConfigName()); found != nil {
			return found.Message
		}
	}
	return k.inManager.GetRouteConfig()
}

// clusterExists reports a cluster that is not there when Envoy looks for it. It needs the bootstrap, where such
// clusters are usually defined.
func (k configCheck) clusterExists(ref clusterref.Reference, lookup clusterLookup) {
	boot := k.c.nearestBootstrap()
	if boot == nil || len(boot.Named(ref.Cluster)) > 0 {
		return
	}

	atLoad := lookup.errorFormat != ""
	needsStatic := lookup.staticOnly || atLoad && k.static
	found := k.c.Deployment.Assignment(ref.Cluster)
	dumped := found != nil && found.Shape == eds.ShapeConfigDump // a dumped bootstrap is read without its static clusters
	var p diag.Problem
	switch {
	case k.lacksCluster(ref.Cluster):
		p = k.undefinedCluster(ruleClusterUnknown, ref.Cluster, ref.Path)
	case needsStatic && !dumped:
		p = problemf(ruleClusterUnknown, ref.Path, "cluster %q is not static, and Envoy cannot use one from CDS here", ref.Cluster)
		p.MissingCluster = ref.Cluster
	default:
		return
	}

	certain := k.c.Bootstrap != nil && (needsStatic || k.clusters != nil)
	if atLoad && certain {
		k.reject(p, fmt.Sprintf(lookup.errorFormat, ref.Cluster))
		return
	}

	if !k.c.showsAllClusters() {
		k.isNeeded = nil
	}
	switch {
	case passesThrough(ref.Path, "tracing", "access_log", "upstream_log", "stats_sinks"):
		p.Message += ", so the data for it is lost"
		k.warn(p)
	case ref.Use == clusterref.Health:
		p.Message += ", so the filter fails every health check"
		k.reportFailures(p)
	default:
		p.Message += ", so every call to it fails"
		k.reportFailures(p)
	}
}

// nearestBootstrap returns the resource's own bootstrap, or else the one of its deployment, or nil.
func (c *Context) nearestBootstrap() *eds.Bootstrap {
	if c.Bootstrap == nil && c.Deployment != nil {
		return c.Deployment.Bootstrap
	}
	return c.Bootstrap
}

// lacksCDS keeps the answer of subscription.LacksCDS, which reads the whole bootstrap.
func (c *Context) lacksCDS() bool {
	if c.isCDSMissing == nil {
		c.isCDSMissing = new(subscription.LacksCDS(c.nearestBootstrap()))
	}
	return *c.isCDSMissing
}

// showsStaticClusters reports whether the input has the proxy's bootstrap, and not just its node.
func (c *Context) showsStaticClusters() bool {
	b := c.nearestBootstrap()
	return b != nil && b.Message.GetStaticResources() != nil
}

// showsAllClusters reports whether the input has the proxy's bootstrap, and the whole CDS response if it asks for one. Otherwise a
// cluster that seems to be missing may be elsewhere.
func (c *Context) showsAllClusters() bool {
	return deployment.ShowsAllClusters(c.Bootstrap) || c.Deployment.HasAllClusters()
}

// clusterNamed returns a cluster of the same proxy, or nil.
func (c *Context) clusterNamed(name string) *eds.Cluster {
	if r := c.Deployment.Assignment(name); r != nil {
		return r.Cluster
	}
	if b := c.Resource.Surroundings(); b != nil && len(b.Named(name)) > 0 {
		return b.Named(name)[0]
	}
	return nil
}

// lacksCluster reports whether the input lists all clusters of the proxy, and none has the name.
func (c *Context) lacksCluster(name string) bool {
	b := c.Resource.Surroundings()
	allStatic := b != nil && !b.HasCDS
	return c.clusterNamed(name) == nil && (allStatic || c.Deployment.Lacks(name))
}

func (k configCheck) lacksCluster(name string) bool {
	if k.clusters != nil {
		return !k.clusters[name]
	}
	return k.c.lacksCluster(name)
}

// maxSuggestionCandidates bounds the work for each unknown name, since a misplaced list can make every name unknown.
const maxSuggestionCandidates = 500

func (k configCheck) undefinedCluster(rule, name string, at diag.Path) diag.Problem {
	p := problemf(rule, at, "cluster %q is not defined", name)
	p.MissingCluster = name
	if k.c.lacksCDS() {
		p.Hint = subscription.AddCDS
	}
	if len(k.clusters) <= maxSuggestionCandidates {
		if near, ok := diag.Nearest(name, slices.Sorted(maps.Keys(k.clusters))); ok {
			p.Hint = fmt.Sprintf("did you mean `%s`?", near)
		}
	}
	return p
}

// sendsGRPCOverHTTP1 reports whether Envoy's gRPC client is known to get HTTP/1.1 from a cluster, which may be nil.
// That includes a cluster that follows the downstream protocol, because these calls have no downstream.
func sendsGRPCOverHTTP1(c *eds.Cluster) bool {
	if c == nil || c.Unreadable {
		return false
	}
	if c.Message.GetLbPolicy() == clusterv3.Cluster_CLUSTER_PROVIDED || policy.ClusterType(c.Message) == policy.TypeAggregate {
		return false // the connections may belong to other clusters
	}

	if options, ok := c.HTTPOptions(); ok {
		multiplexed := options.Explicit && (options.HTTP2 || options.HTTP3)
		return options.Upstream && !options.Auto && !multiplexed
	}
	return c.Message.GetHttp2ProtocolOptions() == nil || c.Message.GetProtocolSelection() == clusterv3.Cluster_USE_DOWNSTREAM_PROTOCOL //nolint:staticcheck // deprecated, and in use
}

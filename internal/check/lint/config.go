package lint

import (
	"fmt"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	metricsv3 "github.com/envoyproxy/go-control-plane/envoy/config/metrics/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

var configRules = []string{
	"config-constraint", "config-source-invalid", "filter-order", ruleFormatInvalid, ruleGRPCListenerFilters, ruleHeaderProtected, "listener-invalid",
	rulePerFilterUnused, ruleRegexInvalid, ruleRegexTooLarge, "route-cluster-unknown", "route-invalid", ruleRouteShadowed, "secret-unknown",
	ruleGRPCNoUsableRoute, ruleGRPCRouting, ruleGRPCTargetUnmatched, ruleTLSInspectorMissing, "typed-config-missing",
	ruleClusterUnknown, ruleNoHosts, ruleNeedsHTTP2, ruleRouterMissing, ruleTLSDirection, ruleBackendUnusable,
}

// stageListeners is where Envoy creates listeners and extensions, after all static clusters.
const stageListeners diag.Stage = "15-config"

// Config checks a bootstrap, listener or route configuration; c.Resource is the entry of its eds.Config. clusters has
// the names of all static and dynamic clusters of the proxy, or is nil if they are not all known.
func Config(c *Context, m proto.Message, clusters map[string]bool, report func(diag.Problem)) {
	k := configCheck{c: c, report: report, clusters: clusters, stage: stageListeners}
	var at diag.Path
	if _, k.static = m.(*bootstrapv3.Bootstrap); k.static {
		at = at.Field("bootstrap")
	}
	k.constraints(m, at)
	if l, ok := m.(*listenerv3.Listener); ok {
		k.prefix = "Error adding/updating listener(s) " + l.GetName() + ": "
	}
	k.walk(m, at)
}

// In returns the context with another deployment.
func (c *Context) In(d *deployment.Deployment) *Context {
	if d == c.Deployment {
		return c
	}
	other := new(*c)
	other.Deployment, other.isCDSMissing = d, nil
	return other
}

// clusterExtensions checks the typed configurations in a cluster, such as TLS and HTTP options.
func clusterExtensions(c *Context, report func(diag.Problem)) {
	hasCluster := c.Cluster != nil && c.Cluster.Message != nil
	if c.AssignmentsOnly || !hasCluster || c.Resource.Shape == eds.ShapeConfigDump {
		return
	}

	k := configCheck{c: c, report: report, stage: stageSocket}
	own := k
	own.report = func(p diag.Problem) { // the rule for health checks covers the others
		if p.Rule == ruleFormatInvalid || p.Rule == ruleRegexTooLarge {
			report(p)
		}
	}

	envoyapi.Walk(c.Cluster.Message, diag.Path{}.Field("cluster"), func(v envoyapi.Visit) bool {
		switch v.Message.(type) {
		case *endpointv3.ClusterLoadAssignment, *clusterv3.LoadBalancingPolicy, *clusterv3.Cluster_CustomClusterType, *corev3.Metadata:
			return false // these have their own checks
		}
		if v.Packed {
			k.extension(v)
		} else {
			own.texts(v)
			k.references(v)
			k.sourceStarts(v)
			k.tlsDirection(v)
		}
		return !v.Packed
	})
}

// configCheck walks a part of the configuration. It is passed by value, so changes apply to one subtree.
type configCheck struct {
	c        *Context
	report   func(diag.Problem)
	clusters map[string]bool
	static   bool       // the part is in the bootstrap
	stage    diag.Stage // of its problems
	prefix   string     // that Envoy puts before its errors
	lenient  bool       // Envoy may never look at the part, so its mistakes are only warnings

	enclosing  proto.Message                // the innermost extension around the part, or nil
	inListener *listenerv3.Listener         // the last one that the walk has entered, or nil
	inChain    *listenerv3.FilterChain      // likewise
	inManager  *hcmv3.HttpConnectionManager // likewise
	inFilter   *hcmv3.HttpFilter            // likewise

	// isNeeded reports whether requests certainly depend on the setting that is being checked. It is nil if they may not.
	isNeeded func() bool

	ownOperators  bool // an extension may add command operators for format strings
	beforeRuntime bool // Envoy reads the part before it has a runtime
}

// isMonitoring reports whether the part is in a connection manager that carries no user traffic.
func (k configCheck) isMonitoring() bool {
	manager, _ := k.enclosing.(*hcmv3.HttpConnectionManager)
	return deployment.IsMonitoring(manager)
}

// reject reports a mistake for which Envoy refuses the configuration with the error text says.
func (k configCheck) reject(p diag.Problem, says string) {
	if k.lenient {
		k.warn(p)
		return
	}
	p.Envoy = diag.Override{Effect: new(diag.Reject), Stage: k.stage, Message: k.prefix + says}
	k.report(p)
}

// warn reports a mistake that does not change Envoy's verdict.
func (k configCheck) warn(p diag.Problem) {
	p.Envoy = stage.Never.With(diag.Ignore)
	k.report(p)
}

// reportFailures reports a mistake that Envoy accepts, but that makes requests or calls fail. If it isNeeded, it is an outage.
func (k configCheck) reportFailures(p diag.Problem) {
	p.FailsRequests = k.isNeeded != nil && k.isNeeded()
	p.Envoy = stage.Never.With(diag.Drop)
	k.report(p)
}

func always() bool { return true }

func problemf(rule string, at diag.Path, format string, args ...any) diag.Problem {
	return diag.Problem{Rule: rule, Path: at, Message: fmt.Sprintf(format, args...)}
}

// walk checks m and everything in it.
func (k configCheck) walk(m proto.Message, at diag.Path) {
	envoyapi.Walk(m, at, func(v envoyapi.Visit) bool {
		switch {
		case v.Packed:
			k.extension(v)
			return false
		case !k.lenient && mayBeSkipped(v):
			below := k
			below.lenient = true
			below.walk(v.Message, v.Path)
			return false
		}

		k.typedConfig(v)
		k.texts(v)
		k.references(v)
		k.sourceStarts(v)
		k.tlsDirection(v)

		switch m := v.Message.(type) {
		case *listenerv3.ApiListener:
			k.apiListener(m, v.Path)
			return false
		case *corev3.Metadata, *structpb.Struct:
			return false // data for others to interpret
		case *bootstrapv3.Bootstrap:
			k.dynamicResources(m.GetDynamicResources(), v.Path.Field("dynamic_resources"))
			k.listenAddress(m.GetAdmin().GetAddress(), v.Path.Field("admin.address"))
		case *bootstrapv3.Bootstrap_StaticResources:
			k.staticListeners(m.GetListeners(), v.Path.Field("listeners"))
			return false
		case *metricsv3.StatsConfig:
			early := k
			early.beforeRuntime = true
			early.walk(m.GetStatsMatcher(), v.Path.Field("stats_matcher"))
			return false
		case *listenerv3.Listener:
			k.inListener = m
			k.listener(m, v.Path)
			k.grpcTarget(m, v.Path)
		case *listenerv3.FilterChain:
			k.inChain = m
			filterOrder(k, "network", m.GetFilters(), v.Path.Field("filters"))
		case *hcmv3.HttpConnectionManager:
			k.inManager = m
			filterOrder(k, "http", m.GetHttpFilters(), v.Path.Field("http_filters"))
			k.router(m, v.Path)
			k.perFilterConfigs(m.GetRouteConfig(), v.Path.Field("route_config"), m)
		case *hcmv3.HttpFilter:
			k.inFilter = m
		case *hcmv3.Rds:
			k.rds(m, v.Path)
		case *tlsv3.SdsSecretConfig:
			k.secret(m, v)
		case *routev3.RouteConfiguration:
			k.routeConfig(m, v)
			k.grpcRDS(m, v.Path)
			k.perFilterConfigs(m, v.Path, k.c.Deployment.ManagersOf(m)...)
		case *routev3.RetryPolicy_RetryBackOff:
			k.backOff(m, v.Path)
		case *tcpv3.TcpProxy:
			k.tcpProxy(m, v.Path)
		}
		return true
	})
}

// texts checks the strings that Envoy parses further when it loads a message.
func (k configCheck) texts(v envoyapi.Visit) {
	k.formats(v)
	k.headerChanges(v)
	k.regex(v)
}

// mayBeSkipped reports whether Envoy may load the configuration without looking into a message.
func mayBeSkipped(v envoyapi.Visit) bool {
	if filter, ok := v.Message.(interface{ GetIsOptional() bool }); ok {
		return filter.GetIsOptional()
	}
	if tls, ok := v.Message.(*tlsv3.CommonTlsContext); ok { // inline certificates win over SDS
		return len(tls.GetTlsCertificates()) > 0 && len(tls.GetTlsCertificateSdsSecretConfigs()) > 0
	}
	return v.Field != nil && v.Field.FullName() == "envoy.config.bootstrap.v3.Bootstrap.tracing"
}

package lint

import (
	"fmt"
	"slices"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
)

const nodeRequired = ": node 'id' and 'cluster' are required. Set it either in 'node' config or via --service-node and --service-cluster options."

// dynamicResources checks where a bootstrap gets its clusters and listeners from.
func (k configCheck) dynamicResources(d *bootstrapv3.Bootstrap_DynamicResources, at diag.Path) {
	ads := d.GetAdsConfig()
	if r := adsConfig(k.c, ads).below(at.Field("ads_config")); r != nil {
		k.reject(problemf("config-source-invalid", r.at, "%s", r.message), r.says)
	}
	if services := ads.GetGrpcServices(); len(services) > 0 {
		k.adsCluster(services[0].GetEnvoyGrpc().GetClusterName(), at.Field("ads_config.grpc_services").Index(0).Field("envoy_grpc.cluster_name"))
	}
	if ads.GetApiType() == corev3.ApiConfigSource_GRPC {
		k.needsNode("ads")
	}
	if d.GetCdsResourcesLocator() == "" {
		k.subscription(d.GetCdsConfig(), at.Field("cds_config"), &clusterv3.Cluster{})
	}
	if d.GetLdsResourcesLocator() == "" {
		k.subscription(d.GetLdsConfig(), at.Field("lds_config"), &listenerv3.Listener{})
	}
}

// adsCluster checks the cluster of the ADS server, which Envoy needs before it creates those that ask a server for endpoints.
func (k configCheck) adsCluster(name string, at diag.Path) {
	if name == "" || isPrimary(k.c.Bootstrap, name) {
		return
	}

	p := problemf("config-source-invalid", at, "cluster %q is not a static cluster of the bootstrap", name)
	if len(k.c.Bootstrap.Named(name)) > 0 {
		p.Message = fmt.Sprintf("ADS cannot use cluster %q, which gets its own endpoints from a server", name)
		p.Hint = "use a STATIC or DNS cluster that has the address of the control plane"
	}
	k.reject(p, fmt.Sprintf(unknownGRPCCluster, name))
}

// adsConfig checks the settings of the ADS stream, which may be nil.
func adsConfig(c *Context, ads *corev3.ApiConfigSource) *refusal {
	switch servers := sourceServers(c, ads); {
	case ads == nil:
		return nil
	case servers != nil && !isAggregatedSource(ads):
		return servers
	case !isGRPCSource(ads):
		return &refusal{diag.Path{}.Field("api_type"), "ADS needs api_type GRPC or DELTA_GRPC", "envoy.config.core.v3.ApiConfigSource type must be of non-aggregated gRPC: <dump>"}
	}
	return transportVersion(ads)
}

// needsNode reports a bootstrap without the node that a subscriber needs. The message is the same for all subscribers,
// so that it is shown once.
func (k configCheck) needsNode(subscriber string) {
	if k.c.Bootstrap.LacksNode() {
		k.reject(missingNode(), subscriber+nodeRequired)
	}
}

func missingNode() diag.Problem {
	return diag.Problem{
		Rule: "node-id-missing", Path: diag.Path{}.Field("bootstrap.node"),
		Message: "node.id and node.cluster are required for xDS (clusters, endpoints, listeners, routes or secrets from a config source)",
		Hint:    "if Envoy is started with --service-node and --service-cluster, pass --node-id and --node-cluster",
	}
}

// rds checks where a connection manager gets its routes from. An xdstp: name can take its source from the bootstrap.
func (k configCheck) rds(m *hcmv3.Rds, at diag.Path) {
	if m.GetConfigSource() == nil && !strings.HasPrefix(m.GetRouteConfigName(), "xdstp:") {
		k.reject(problemf("config-source-invalid", at, "rds has no config_source"),
			"An RDS config must have either a 'config_source' or an xDS-TP based 'route_config_name'. Error while parsing RDS config:\n<dump>")
	}
	k.subscription(m.GetConfigSource(), at.Field("config_source"), &routev3.RouteConfiguration{})
}

// subscription checks the config source, if there is one, for resources of the given type.
func (k configCheck) subscription(source *corev3.ConfigSource, at diag.Path, resource proto.Message) {
	if source == nil {
		return
	}
	k.needsNode("type.googleapis.com/" + string(proto.MessageName(resource)))
	b := &build{c: k.c, index: map[string]int{}} // the rules are those for the source of an EDS cluster
	switch s := source.GetConfigSourceSpecifier().(type) {
	case *corev3.ConfigSource_Path:
		b.fileSource(&corev3.PathConfigSource{Path: s.Path}, at) //nolint:staticcheck // deprecated, and in use
	case *corev3.ConfigSource_PathConfigSource:
		b.fileSource(s.PathConfigSource, at.Field("path_config_source"))
	case *corev3.ConfigSource_ApiConfigSource:
		b.apiSource(s.ApiConfigSource, at.Field("api_config_source"))
	case *corev3.ConfigSource_Self:
		k.reject(problemf("config-source-invalid", at.Field("self"), "Envoy does not implement the source self: use ads, api_config_source or path_config_source"), noSourceSpecifier)
	}
	for _, p := range b.problems {
		p.Rule = "config-source-invalid"
		k.reject(p, p.Envoy.Message)
	}
}

// secret checks a reference to a secret: a dynamic one needs a node, and a static one must be defined.
func (k configCheck) secret(ref *tlsv3.SdsSecretConfig, v envoyapi.Visit) {
	if v.Field == nil || k.c.Bootstrap == nil || k.c.Bootstrap.Message == nil {
		return
	}
	var subscriber, unknown string
	switch v.Field.Name() {
	case "tls_certificate_sds_secret_configs":
		subscriber, unknown = "TlsCertificateSdsApi", "Unknown static secret: "
	case "validation_context_sds_secret_config":
		subscriber, unknown = "CertificateValidationContextSdsApi", "Unknown static certificate validation context: "
	case "session_ticket_keys_sds_secret_config":
		subscriber, unknown = "TlsSessionTicketKeysSdsApi", "Unknown tls session ticket keys: "
	default:
		subscriber = "GenericSecretSdsApi" // of a filter, which decides what a missing secret means
	}
	named := func(s *tlsv3.Secret) bool { return s.GetName() == ref.GetName() }
	switch {
	case ref.GetSdsConfig() != nil:
		k.needsNode(subscriber)
	case unknown != "" && !slices.ContainsFunc(k.c.Bootstrap.Message.GetStaticResources().GetSecrets(), named):
		k.reject(problemf("secret-unknown", v.Path.Field("name"), "secret %q has no sds_config and is not in static_resources.secrets", ref.GetName()), unknown+ref.GetName())
	}
}

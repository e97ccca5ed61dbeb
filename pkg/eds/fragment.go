package eds

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// fragments are the messages that people paste without what is around them. The first that has all keys of a text is taken.
var fragments = []struct {
	message     protoreflect.FullName
	what, where string
}{
	{"envoy.config.endpoint.v3.LbEndpoint", "an endpoint", "{cluster_name: NAME, endpoints: [{lb_endpoints: [HERE]}]}"},
	{"envoy.config.endpoint.v3.LocalityLbEndpoints", "a locality's endpoints", "{cluster_name: NAME, endpoints: [HERE]}"},
	{"envoy.config.endpoint.v3.Endpoint", "an endpoint", "{cluster_name: NAME, endpoints: [{lb_endpoints: [{endpoint: HERE}]}]}"},
	{"envoy.config.core.v3.Address", "an address", "{cluster_name: NAME, endpoints: [{lb_endpoints: [{endpoint: {address: HERE}}]}]}"},
	{"envoy.config.endpoint.v3.ClusterLoadAssignment.Policy", "an assignment's policy", "{cluster_name: NAME, policy: HERE}"},
	{"envoy.config.bootstrap.v3.Bootstrap.StaticResources", "a bootstrap", "{static_resources: HERE}"},
	{"envoy.config.route.v3.VirtualHost", "a virtual host", "{virtual_hosts: [HERE]}, with a name, domains and routes"},
	{"envoy.config.route.v3.Route", "a route", `{virtual_hosts: [{name: NAME, domains: ["*"], routes: [HERE]}]}`},
	{"envoy.config.listener.v3.Filter", "a filter", "a listener's filter_chains[].filters, or a connection manager's http_filters"},
	{"envoy.config.listener.v3.FilterChain", "a filter chain", "{static_resources: {listeners: [{address: ADDRESS, filter_chains: [HERE]}]}}"},
	{"envoy.config.cluster.v3.Cluster", "a cluster", "{static_resources: {clusters: [HERE]}}, with a name and a type"},
	{listenerMessage, "a listener", "{static_resources: {listeners: [HERE]}}, with an address and filter_chains"},
	{routeConfigMessage, "a route configuration", "a connection manager's route_config, or an RDS response"},
	{
		"envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager", "an HTTP connection manager",
		"the typed_config of a filter in a listener's filter_chains",
	},
}

// fragmentHint says what a file must be wrapped in if it is a part of a configuration or a list of addresses, or returns "".
func (r *reader) fragmentHint() string {
	if len(r.file.Docs) == 0 || !r.file.Docs[0].Root.IsValid() {
		return ""
	}
	root := r.file.Docs[0].Root
	if hint := addressListHint(root); hint != "" {
		return hint
	}
	var keys []string
	for _, item := range envoyjson.Items(root) {
		if !envoyjson.IsMapping(item) {
			return ""
		}
		for key := range keyed(item) {
			keys = append(keys, key)
		}
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return key == "@type" })
	if !slices.ContainsFunc(keys, func(key string) bool { return key != "name" && key != "metadata" && key != "type" }) {
		return "" // any file may have these
	}
	for _, f := range fragments {
		if hasFields(f.message, keys) {
			return fmt.Sprintf("this looks like part of %s; to check it, put it in %s", f.what, f.where)
		}
	}
	return ""
}

func hasFields(message protoreflect.FullName, keys []string) bool {
	found, err := envoyapi.Types.FindMessageByName(message)
	if err != nil {
		return false
	}
	fields := found.Descriptor().Fields()
	return !slices.ContainsFunc(keys, func(key string) bool { return fields.ByTextName(key) == nil && fields.ByJSONName(key) == nil })
}

// addressListHint says how to make an assignment of a list or of lines that begin with an address, or returns "".
func addressListHint(root document.Node) string {
	first := root.Target()
	if envoyjson.IsSequence(first) {
		first = first.First().Target()
	}
	if first.Kind() != document.Scalar {
		return ""
	}
	address, _, _ := strings.Cut(first.Text(), " ") // YAML folds the lines of a plain text
	_, ipErr := netip.ParseAddr(address)
	if _, err := netip.ParseAddrPort(address); err != nil && ipErr != nil {
		return ""
	}
	return fmt.Sprintf("this is a list of addresses; an assignment is %s, which 'edsctl create NAME --csv FILE' writes from lines of IP:PORT",
		decode.NestedAddress("ClusterLoadAssignment", address))
}

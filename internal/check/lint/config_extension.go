package lint

import (
	"fmt"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	httpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/upstreams/http/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
)

// isValidated reports whether Envoy is known to check the constraints of the content of an Any. That is up to each
// extension, so it holds only for the kinds that the conformance suite tries one by one.
func isValidated(v envoyapi.Visit) bool {
	name := proto.MessageName(v.Message)
	if v.Field.Name() == "typed_per_filter_config" {
		return name.Parent() != "envoy.extensions.filters.http.grpc_http1_reverse_bridge.v3"
	}
	return typedKinds[v.Field.ContainingMessage().FullName()] != "" || name == envoyapi.HTTPOptionsName || name.Parent().Parent().Name() == "compressor"
}

// extension checks the content of an Any. Of the messages that a TypedStruct can stand for, it checks only HTTP options.
func (k configCheck) extension(v envoyapi.Visit) {
	if options, isHTTP := envoyapi.FromTypedStruct(v.Message).(*httpv3.HttpProtocolOptions); isHTTP && options != v.Message {
		v.Message, v.Path = options, v.Path.Field("value")
	}

	k.enclosing = v.Message
	k.lenient = k.lenient || !isValidated(v)
	k.ownOperators = k.ownOperators || proto.MessageName(v.Message).Name() == "GenericProxy"
	k.constraints(v.Message, v.Path)
	k.walk(v.Message, v.Path)
}

// constraints checks the durations and the declared constraints of a message, up to the Anys in it.
func (k configCheck) constraints(m proto.Message, at diag.Path) {
	durations(m, at, func(path diag.Path, d *durationpb.Duration) {
		if reason := DurationError(d); reason != "" {
			k.reject(problemf("duration-invalid", path, durationWords), reason)
		}
	})
	for _, v := range violations(m) {
		if v.oneof && strings.HasPrefix(string(v.message.FullName()), envoyapi.HTTPOptionsName) {
			continue // reported by protocolOptions
		}
		if strings.HasPrefix(v.value, `"`) {
			v.value = "" // it may be a credential
		}

		words := v.words()
		if v.message.Name() == "PreviousPrioritiesConfig" { // still a warning, because the policy may never retry
			words += ", so Envoy crashes at the first request that this policy may retry"
		}
		k.reject(problemf("config-constraint", at.Join(v.path), "%s", words), "Proto constraint validation failed ("+v.chain+")")
	}
}

// typedExtension is a message that selects an extension.
type typedExtension interface {
	GetName() string
	GetTypedConfig() *anypb.Any
}

// typedKinds names the messages that cannot do without a typed_config.
var typedKinds = map[protoreflect.FullName]string{
	"envoy.config.accesslog.v3.AccessLog":                                    "access log",
	"envoy.config.core.v3.TransportSocket":                                   "transport socket",
	"envoy.config.listener.v3.Filter":                                        "network filter",
	"envoy.config.listener.v3.ListenerFilter":                                "listener filter",
	"envoy.config.metrics.v3.StatsSink":                                      "stats sink",
	"envoy.config.overload.v3.ResourceMonitor":                               "resource monitor",
	"envoy.config.route.v3.RetryPolicy.RetryHostPredicate":                   "retry host predicate",
	"envoy.config.trace.v3.Tracing.Http":                                     "tracer",
	"envoy.extensions.filters.network.http_connection_manager.v3.HttpFilter": "http filter",
}

// typedConfig reports an extension that Envoy cannot find, because it looks extensions up by type and not by name.
func (k configCheck) typedConfig(v envoyapi.Visit) {
	e, ok := v.Message.(typedExtension)
	kind := typedKinds[proto.MessageName(v.Message)]
	if !ok || kind == "" {
		return
	}
	if dynamic, ok := e.(interface {
		GetConfigDiscovery() *corev3.ExtensionConfigSource
	}); ok && dynamic.GetConfigDiscovery() != nil {
		return
	}

	typ := string(e.GetTypedConfig().MessageName())
	var p diag.Problem
	switch actual := filterKind(typ); {
	case e.GetTypedConfig().GetTypeUrl() == "" || typ == "google.protobuf.Empty":
		p = problemf("typed-config-missing", v.Path, "%s %q needs a typed_config: Envoy finds extensions by type, not by name", kind, e.GetName())
		p.RemovedAPI = true
		if name := envoyapi.FilterMessage(e.GetName()); name != "" {
			p.Hint = fmt.Sprintf("add `typed_config: {\"@type\": type.googleapis.com/%s}`", name)
			if envoyapi.NeedsNoSettings(e.GetName()) && filterKind(string(name)) == kind {
				p.Replacement = "type.googleapis.com/" + string(name)
			}
		}
	case actual != "" && actual != kind:
		p = problemf("typed-config-missing", v.Path.Field("typed_config"), "%s %q has a type that is for %ss", kind, e.GetName(), actual)
	default:
		return
	}

	looksUpByName := k.c.guardOff("envoy.reloadable_features.no_extension_lookup_by_name") && k.c.EnvoyVersion < lookupByNameRemoved
	k.lenient = k.lenient || looksUpByName
	k.reject(p, fmt.Sprintf(unregisteredExtension, e.GetName(), typ))
}

const unregisteredExtension = "Didn't find a registered implementation for '%s' with type URL: '%s'"

// lookupByNameRemoved is the first minor version in which no runtime guard restores the lookup of extensions by name.
const lookupByNameRemoved = 39

// filterKind returns the kind of filter that a message configures, or "".
func filterKind(message string) string {
	for _, kind := range []string{"http", "network", "listener"} {
		if strings.HasPrefix(message, "envoy.extensions.filters."+kind+".") {
			return kind + " filter"
		}
	}
	return ""
}

// terminalFilters maps the messages of the common filters that end a chain to their names in Envoy.
var terminalFilters = map[protoreflect.FullName]string{
	"envoy.extensions.filters.http.router.v3.Router":                                    "envoy.filters.http.router",
	"envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager": "envoy.filters.network.http_connection_manager",
	"envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy":                            "envoy.filters.network.tcp_proxy",
}

// filterOrder reports a terminal filter that is followed by another filter.
func filterOrder[F typedExtension](k configCheck, kind string, filters []F, at diag.Path) {
	for i, f := range filters[:max(len(filters)-1, 0)] {
		if name := terminalFilters[f.GetTypedConfig().MessageName()]; strings.HasPrefix(name, "envoy.filters."+kind) {
			k.reject(problemf("filter-order", at.Index(i), "filter %q must be the last in its chain, but %q follows it", f.GetName(), filters[i+1].GetName()),
				fmt.Sprintf("Error: terminal filter named %s of type %s must be the last filter in a %s filter chain.", f.GetName(), name, kind))
		}
	}
}

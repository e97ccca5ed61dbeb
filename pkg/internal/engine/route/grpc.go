package route

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grpcenv"
)

// grpcIgnores returns the field that makes grpc-go skip a route, or "".
func grpcIgnores(r *routev3.Route) string {
	switch {
	case len(r.GetMatch().GetQueryParameters()) > 0:
		return "query_parameters"
	case r.GetRoute().GetClusterHeader() != "":
		return "cluster_header"
	case r.GetRoute().GetInlineClusterSpecifierPlugin() != nil:
		return "inline_cluster_specifier_plugin"
	}
	return ""
}

// forwardsGRPC reports whether a gRPC client sends the calls that match a route to a cluster.
func forwardsGRPC(r *routev3.Route) bool { return r.GetRoute() != nil && grpcIgnores(r) == "" }

// localMatch returns the match of the flow's route if that route does not forward, and otherwise nil.
func (f *Flow) localMatch() *routev3.RouteMatch {
	if f == nil || f.host == nil || f.index < 0 || f.host.GetRoutes()[f.index].GetRoute() != nil {
		return nil
	}
	return f.host.GetRoutes()[f.index].GetMatch()
}

// IsHTTPOnly reports whether the flow is a local reply for a path, such as /healthz, that cannot be a gRPC /SERVICE/METHOD.
func (f *Flow) IsHTTPOnly() bool {
	path := f.localMatch().GetPath()
	return path != "" && strings.Count(path, "/") != 2
}

// MayBeHTTPOnly reports whether the flow is a local reply for a path or prefix that has no PACKAGE.SERVICE. Whether any gRPC
// call matches it depends on the names of the services.
func (f *Flow) MayBeHTTPOnly() bool {
	path := cmp.Or(f.localMatch().GetPath(), f.localMatch().GetPrefix())
	service, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return service != "" && strings.Index(service, ".") <= 0
}

// GRPCProblem describes and locates the first setting that Envoy accepts but that makes grpc-go reject the whole route
// configuration. The description is empty if there is none.
func GRPCProblem(config *routev3.RouteConfiguration, at diag.Path, env grpcenv.Env) (string, diag.Path) {
	const noRetries = "num_retries: 0"
	for h, host := range config.GetVirtualHosts() {
		at := at.Field("virtual_hosts").Index(h)
		for i, r := range host.GetRoutes() {
			what, field := unsupportedByGRPC(r.GetMatch()), "match"
			if what == "" && forwardsGRPC(r) && hasZeroRetries(r.GetRoute().GetRetryPolicy()) {
				what, field = noRetries, "route.retry_policy.num_retries"
			}
			if what == "" && grpcIgnores(r) == "" {
				what, field = unsupportedRouteOverride(r, env)
			}
			if what != "" {
				return fmt.Sprintf("route %s of virtual host %s uses %s, which gRPC does not support", routeName(r, i), host.GetName(), what),
					at.Field("routes").Index(i).Field(field)
			}
		}
		what, field := unsupportedOverride(host.GetTypedPerFilterConfig(), env), overridesField
		if hasZeroRetries(host.GetRetryPolicy()) {
			what, field = noRetries, "retry_policy.num_retries"
		}
		if what != "" {
			return fmt.Sprintf("virtual host %s uses %s, which gRPC does not support", host.GetName(), what), at.Field(field)
		}
	}
	return "", at
}

func lacksLeadingSlash(r *routev3.Route) bool {
	path := cmp.Or(r.GetMatch().GetPath(), r.GetMatch().GetPrefix(), "/")
	return !strings.HasPrefix(path, "/") && !eds.HasPlaceholder(path)
}

func hasZeroRetries(p *routev3.RetryPolicy) bool {
	return p.GetNumRetries() != nil && p.GetNumRetries().GetValue() == 0
}

func unsupportedByGRPC(match *routev3.RouteMatch) string {
	if len(match.GetQueryParameters()) > 0 { // skipped before it is checked
		return ""
	}
	switch match.GetPathSpecifier().(type) {
	case *routev3.RouteMatch_Prefix, *routev3.RouteMatch_Path, *routev3.RouteMatch_SafeRegex:
	default:
		return describePath(match)
	}
	for _, h := range match.GetHeaders() {
		if h.GetHeaderMatchSpecifier() == nil {
			return "a header matcher with only a name"
		}
	}
	return ""
}

// UnusableByGRPC says why a virtual host forwards no call of a gRPC client, or returns "" if it may forward some.
func UnusableByGRPC(host *routev3.VirtualHost) string {
	if slices.ContainsFunc(host.GetRoutes(), func(r *routev3.Route) bool { return forwardsGRPC(r) && !lacksLeadingSlash(r) }) {
		return ""
	}
	reason := fmt.Sprintf("virtual host %s has no route that gRPC can use", host.GetName())
	for _, r := range host.GetRoutes() {
		if field := grpcIgnores(r); field != "" {
			return reason + ", because it skips routes with " + field
		}
		if lacksLeadingSlash(r) {
			return reason + `, because the path of every call begins with "/"`
		}
	}
	return reason
}

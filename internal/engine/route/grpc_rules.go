package route

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"

	"github.com/edsctl/edsctl/internal/base/grpcenv"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
)

// IsForGRPC reports whether gRPC's rules apply to a route configuration: an API listener asks for it, or no listener does and
// gRPC is among the clients. The deployment may be nil.
func IsForGRPC(config *routev3.RouteConfiguration, d *deployment.Deployment, clients []diag.Client) bool {
	var users []*deployment.Chain
	if d != nil {
		users = keep(d.Chains(), func(c *deployment.Chain) bool { return c.Config == config && c.Listener != nil })
	}

	if len(users) == 0 {
		return slices.Contains(clients, diag.GRPC)
	}
	return slices.ContainsFunc(users, func(c *deployment.Chain) bool { return c.Listener.GetApiListener() != nil })
}

// unsupported is a setting that grpc-go rejects. It is zero if there is none.
type unsupported struct{ what, field string }

func inField(field, what string) unsupported {
	if what == "" {
		return unsupported{}
	}
	return unsupported{what, field}
}

// GRPCProblems returns the message and path of each part for which grpc-go rejects a whole route configuration. Envoy's rules
// do not apply: grpc-go accepts a repeated domain, for example.
func GRPCProblems(config *routev3.RouteConfiguration, at diag.Path, env grpcenv.Env) (problems []diag.Problem) {
	add := func(subject string, at diag.Path, u unsupported) {
		problems = append(problems, diag.Problem{Path: at.Field(u.field), Message: subject + " uses " + u.what + ", which gRPC does not support"})
	}
	plugins := map[string]bool{} // true if grpc-go has the type
	for i, p := range config.GetClusterSpecifierPlugins() {
		name := p.GetExtension().GetName()
		plugins[name] = p.GetExtension().GetTypedConfig().MessageName() == "grpc.lookup.v1.RouteLookupClusterSpecifier"
		if !plugins[name] && !p.GetIsOptional() {
			what := fmt.Sprintf("the cluster specifier plugin %q without is_optional", name)
			add("the route configuration", at.Field("cluster_specifier_plugins").Index(i), inField("extension", what))
		}
	}
	for h, host := range config.GetVirtualHosts() {
		at := at.Field("virtual_hosts").Index(h)
		for i, r := range host.GetRoutes() {
			if u := unsupportedInRoute(r, plugins, env); u.what != "" {
				add(fmt.Sprintf("route %s of virtual host %s", routeName(r, i), host.GetName()), at.Field("routes").Index(i), u)
			}
		}
		override := inField(overridesField, unsupportedOverride(host.GetTypedPerFilterConfig(), env))
		if u := cmp.Or(unsupportedRetries("retry_policy", host.GetRetryPolicy()), override); u.what != "" {
			add("virtual host "+host.GetName(), at, u)
		}
	}
	return problems
}

// unsupportedInRoute stops where grpc-go decides to skip the route, because it checks nothing after that.
func unsupportedInRoute(r *routev3.Route, plugins map[string]bool, env grpcenv.Env) unsupported {
	if len(r.GetMatch().GetQueryParameters()) > 0 {
		return unsupported{}
	}
	action := r.GetRoute()
	found := inField("match", unsupportedMatch(r.GetMatch()))
	for _, policy := range action.GetHashPolicy() {
		found = cmp.Or(found, inField("route.hash_policy", invalidRegex(policy.GetHeader().GetRegexRewrite().GetPattern())))
	}
	plugin := action.GetClusterSpecifierPlugin()
	switch isSupported, isDeclared := plugins[plugin]; {
	case found.what != "", grpcIgnores(r) != "", isDeclared && !isSupported:
		return found
	case plugin != "" && !isDeclared:
		return inField("route.cluster_specifier_plugin", fmt.Sprintf("the undeclared cluster specifier plugin %q", plugin))
	}
	return cmp.Or(
		inField("route.weighted_clusters", unsupportedSplit(action.GetWeightedClusters(), env)),
		unsupportedRetries("route.retry_policy", action.GetRetryPolicy()),
		inField(overridesField, unsupportedOverride(r.GetTypedPerFilterConfig(), env)))
}

func unsupportedMatch(match *routev3.RouteMatch) string {
	switch match.GetPathSpecifier().(type) {
	case *routev3.RouteMatch_Prefix, *routev3.RouteMatch_Path, *routev3.RouteMatch_SafeRegex:
	case nil:
		return "a match without a prefix, path or safe_regex"
	default:
		return describePath(match)
	}
	if match.GetRuntimeFraction().GetDefaultValue().GetDenominator() > typev3.FractionalPercent_MILLION {
		return "a runtime_fraction with an unknown denominator"
	}
	what := invalidRegex(match.GetSafeRegex())
	for _, h := range match.GetHeaders() {
		what = cmp.Or(what, unsupportedHeader(h))
	}
	return what
}

func unsupportedHeader(h *routev3.HeaderMatcher) string {
	pattern := headerPattern(h)
	_, isExact := pattern.GetMatchPattern().(*matcherv3.StringMatcher_Exact)
	switch {
	case h.GetHeaderMatchSpecifier() == nil:
		return "a header matcher with only a name"
	case pattern == nil, isExact:
		return ""
	case pattern.GetSafeRegex() == nil && pattern.GetPrefix()+pattern.GetSuffix()+pattern.GetContains() == "":
		return "an empty or custom pattern for the header " + h.GetName()
	}
	return invalidRegex(pattern.GetSafeRegex())
}

func invalidRegex(m *matcherv3.RegexMatcher) string {
	if m == nil {
		return ""
	}
	if _, err := regexp.Compile(m.GetRegex()); err != nil {
		return fmt.Sprintf("the regular expression %q", m.GetRegex())
	}
	return ""
}

func unsupportedSplit(split *routev3.WeightedCluster, env grpcenv.Env) (what string) {
	var total uint64
	for _, c := range split.GetClusters() {
		if weight := c.GetWeight().GetValue(); weight > 0 { // grpc-go skips the others
			total += uint64(weight)
			what = cmp.Or(what, unsupportedOverride(c.GetTypedPerFilterConfig(), env))
		}
	}
	if split != nil && (total == 0 || total > math.MaxUint32) {
		return fmt.Sprintf("weights that add up to %d", total)
	}
	return what
}

func unsupportedRetries(field string, p *routev3.RetryPolicy) unsupported {
	switch backOff := p.GetRetryBackOff(); {
	case p.GetNumRetries() != nil && p.GetNumRetries().GetValue() == 0:
		return inField(field+".num_retries", "num_retries: 0")
	case backOff != nil && backOff.GetBaseInterval().AsDuration() <= 0:
		return inField(field+".retry_back_off", "a retry_back_off without a positive base_interval")
	case backOff.GetMaxInterval() != nil && backOff.GetMaxInterval().AsDuration() <= 0:
		return inField(field+".retry_back_off", "a max_interval that is not positive")
	}
	return unsupported{}
}

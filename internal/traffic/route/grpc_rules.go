package route

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"

	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
)

// IsForGRPC reports whether gRPC's rules apply to a route configuration: an API listener asks for it, or no listener does and
// gRPC is among the clients. The deployment may be nil.
func IsForGRPC(config *routev3.RouteConfiguration, d *deployment.Deployment, clients []diag.Client) bool {
	var users []*deployment.Chain
	if d != nil {
		users = keep(d.Chains(), func(c *deployment.Chain) bool { return c.Config == config && c.Listener != nil })
		users = slices.Concat(users, d.ChainsOf(config))
	}

	if len(users) == 0 {
		return slices.Contains(clients, diag.GRPC)
	}
	return slices.ContainsFunc(users, func(c *deployment.Chain) bool { return c.Listener.GetApiListener() != nil })
}

// unsupported is a setting that a client rejects. It is zero if there is none.
type unsupported struct {
	what, field string
	failsCalls  bool // the client accepts it, and fails the calls of the route
}

func inField(field, what string) unsupported {
	if what == "" {
		return unsupported{}
	}
	return unsupported{what: what, field: field}
}

// GRPCProblems returns the message and path of each part for which a client rejects a whole route configuration, or with
// which it FailsRequests. Envoy's rules do not apply: gRPC accepts a repeated domain, for example.
func GRPCProblems(config *routev3.RouteConfiguration, at diag.Path, client grpclib.Client) (problems []diag.Problem) {
	add := func(subject string, at diag.Path, u unsupported) {
		p := diag.Problem{Path: at.Field(u.field), Message: subject + " uses " + u.what + ", which gRPC does not support"}
		if u.failsCalls {
			p.GRPC, p.FailsRequests = stage.Never.With(diag.Drop), true
		}
		problems = append(problems, p)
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
			if u := unsupportedInRoute(r, plugins, client); u.what != "" {
				add(fmt.Sprintf("route %s of virtual host %s", routeName(r, i), host.GetName()), at.Field("routes").Index(i), u)
			}
		}
		override := inField(overridesField, unsupportedOverride(host.GetTypedPerFilterConfig(), client))
		if u := cmp.Or(unsupportedHostRetries(host, client), override, unsupportedDomains(host, client)); u.what != "" {
			add("virtual host "+host.GetName(), at, u)
		}
	}
	return problems
}

// unsupportedInRoute stops where grpc-go decides to skip the route, because it checks nothing after that.
func unsupportedInRoute(r *routev3.Route, plugins map[string]bool, client grpclib.Client) unsupported {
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
	case client.Has(grpclib.RejectsLocalReplies) && action == nil && r.GetNonForwardingAction() == nil:
		return unsupportedAction(r)
	case plugin != "" && !isDeclared:
		return inField("route.cluster_specifier_plugin", fmt.Sprintf("the undeclared cluster specifier plugin %q", plugin))
	}
	return cmp.Or(
		inField("route.weighted_clusters", unsupportedSplit(action.GetWeightedClusters(), client)),
		unsupportedRetries("route.retry_policy", action.GetRetryPolicy(), client),
		inField(overridesField, unsupportedOverride(r.GetTypedPerFilterConfig(), client)))
}

// unsupportedAction describes a route that answers calls itself.
func unsupportedAction(r *routev3.Route) unsupported {
	m := r.ProtoReflect()
	if field := m.WhichOneof(m.Descriptor().Oneofs().ByName("action")); field != nil {
		return inField(string(field.Name()), string(field.Name()))
	}
	return inField("route", "no action")
}

func unsupportedDomains(host *routev3.VirtualHost, client grpclib.Client) unsupported {
	i := slices.IndexFunc(host.GetDomains(), isMalformedDomain)
	switch {
	case !client.Has(grpclib.RejectsBadDomains):
	case len(host.GetDomains()) == 0:
		return inField("domains", "an empty list of domains")
	case i >= 0:
		return inField("domains", fmt.Sprintf("the domain %q", host.GetDomains()[i]))
	}
	return unsupported{}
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

func unsupportedSplit(split *routev3.WeightedCluster, client grpclib.Client) (what string) {
	var total uint64
	for _, c := range split.GetClusters() {
		if c.GetWeight() == nil && client.Has(grpclib.RequiresSplitWeights) {
			return fmt.Sprintf("the weighted cluster %q without a weight", c.GetName())
		}
		if weight := c.GetWeight().GetValue(); weight > 0 { // grpc-go skips the others
			total += uint64(weight)
			what = cmp.Or(what, unsupportedOverride(c.GetTypedPerFilterConfig(), client))
		}
	}
	if split != nil && (total == 0 || total > math.MaxUint32) {
		return fmt.Sprintf("weights that add up to %d", total)
	}
	return what
}

func unsupportedHostRetries(host *routev3.VirtualHost, client grpclib.Client) unsupported {
	if client.Has(grpclib.SkipsHostRetries) {
		return unsupported{}
	}
	return unsupportedRetries("retry_policy", host.GetRetryPolicy(), client)
}

func unsupportedRetries(field string, p *routev3.RetryPolicy, client grpclib.Client) unsupported {
	noRetries := inField(field+".num_retries", "num_retries: 0")
	switch backOff := p.GetRetryBackOff(); {
	case hasZeroRetries(p) && !client.Has(grpclib.FailsWithoutRetries):
		return noRetries
	case backOff != nil && backOff.GetBaseInterval().AsDuration() <= 0:
		return inField(field+".retry_back_off", "a retry_back_off without a positive base_interval")
	case backOff.GetMaxInterval() != nil && backOff.GetMaxInterval().AsDuration() <= 0:
		return inField(field+".retry_back_off", "a max_interval that is not positive")
	case client.Has(grpclib.RequiresOrderedDelays) && backOff.GetMaxInterval() != nil && backOff.GetMaxInterval().AsDuration() < backOff.GetBaseInterval().AsDuration():
		return inField(field+".retry_back_off", "a max_interval below its base_interval")
	case failsForRetries(p, client):
		noRetries.failsCalls = true
		return noRetries
	}
	return unsupported{}
}

func hasZeroRetries(p *routev3.RetryPolicy) bool {
	return p.GetNumRetries() != nil && p.GetNumRetries().GetValue() == 0
}

// failsForRetries reports whether a client accepts the retry policy of a route, and then fails the route's calls.
func failsForRetries(p *routev3.RetryPolicy, client grpclib.Client) bool {
	isRetried := func(condition string) bool {
		status := strings.ReplaceAll(strings.ToLower(strings.TrimSpace(condition)), "_", "-")
		return slices.Contains([]string{"cancelled", "deadline-exceeded", "internal", "resource-exhausted", "unavailable"}, status)
	}
	return client.Has(grpclib.FailsWithoutRetries) && hasZeroRetries(p) && slices.ContainsFunc(strings.Split(p.GetRetryOn(), ","), isRetried)
}

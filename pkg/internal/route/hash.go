package route

import (
	"regexp"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/lb/envoy"
	"github.com/edsctl/edsctl/pkg/lb/grpc"
)

const (
	noHashPolicy  = "the route has no hash_policy, so each request gets a random hash"
	nothingToHash = "the request has nothing that hash_policy reads, so it gets a random hash (--request-header)"
)

func unknownHash(source string) string {
	return "the request hash depends on " + source + "; the shares are averages over all hashes"
}

// requestHash returns the hash that a route computes for the request, or a note that says why there is no single one.
func (s *splitter) requestHash(r *routev3.Route) (hash *uint64, note string) {
	switch {
	case len(r.GetRoute().GetHashPolicy()) == 0:
		return nil, noHashPolicy
	case s.request == nil:
		return nil, ""
	case s.client == diag.GRPC:
		return s.grpcHash(r.GetRoute().GetHashPolicy())
	}
	path, _ := s.request.header(":path")
	request := envoy.Request{Headers: s.request.headers, Path: path}
	var policies []envoy.HashPolicy
	for _, p := range r.GetRoute().GetHashPolicy() {
		policy := envoy.HashPolicy{Header: p.GetHeader().GetHeaderName(), Cookie: p.GetCookie().GetName(), QueryParameter: p.GetQueryParameter().GetName()}
		if rewrite := p.GetHeader().GetRegexRewrite(); rewrite != nil {
			re, err := regexp.Compile(rewrite.GetPattern().GetRegex())
			if err != nil {
				return nil, unknownHash("a regex_rewrite that does not compile")
			}
			policy.Regex, policy.Substitution = re, rewrite.GetSubstitution()
		}
		_, present := envoy.RequestHash([]envoy.HashPolicy{policy}, request)
		switch {
		case p.GetConnectionProperties().GetSourceIp():
			return nil, unknownHash("the client's IP address")
		case p.GetFilterState() != nil:
			return nil, unknownHash("filter state")
		case p.GetCookie().GetTtl() != nil && !present:
			return nil, unknownHash("the cookie " + policy.Cookie + ", which Envoy generates")
		case policy.Header != "" && (s.request.isUnknown(policy.Header) || s.rewrites(r, policy.Header)):
			return nil, unknownHash("the header " + policy.Header + ", which Envoy sets or changes")
		}
		policies = append(policies, policy)
		if _, ok := envoy.RequestHash(policies, request); ok && p.GetTerminal() {
			break
		}
	}
	if value, ok := envoy.RequestHash(policies, request); ok {
		return &value, ""
	}
	return nil, nothingToHash
}

// headerEditor is a level of a route configuration that can change request headers.
type headerEditor interface {
	GetRequestHeadersToAdd() []*corev3.HeaderValueOption
	GetRequestHeadersToRemove() []string
}

// rewrites reports whether a route changes a header on the way to the cluster.
func (s *splitter) rewrites(r *routev3.Route, header string) bool {
	action := r.GetRoute()
	switch header {
	case ":authority":
		return action.GetHostRewriteSpecifier() != nil
	case ":path":
		return action.GetPrefixRewrite() != "" || action.GetPathRewrite() != "" || action.GetRegexRewrite() != nil || action.GetPathRewritePolicy() != nil
	}
	editors := []headerEditor{s.chain.Config, s.host, r}
	for _, c := range action.GetWeightedClusters().GetClusters() {
		editors = append(editors, c)
	}
	var names []string
	for _, e := range editors {
		names = append(names, e.GetRequestHeadersToRemove()...)
		for _, added := range e.GetRequestHeadersToAdd() {
			names = append(names, added.GetHeader().GetKey())
		}
	}
	return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, header) })
}

func (s *splitter) grpcHash(configs []*routev3.RouteAction_HashPolicy) (hash *uint64, note string) {
	var policies []grpc.HashPolicy
	headers := map[string][]string{}
	for _, p := range configs {
		if p.GetFilterState().GetKey() == "io.grpc.channel_id" {
			return nil, unknownHash("the channel")
		}
		name, rewrite := p.GetHeader().GetHeaderName(), p.GetHeader().GetRegexRewrite()
		if headers[name] = s.request.values(name); len(headers[name]) == 0 || strings.HasSuffix(name, "-bin") {
			continue
		}
		policies = append(policies, grpc.HashPolicy{Header: name, Regex: rewrite.GetPattern().GetRegex(), Substitution: rewrite.GetSubstitution()})
		if p.GetTerminal() {
			break
		}
	}
	value, ok, err := grpc.RequestHash(policies, headers)
	switch {
	case err != nil:
		return nil, unknownHash("a regex_rewrite that does not compile")
	case !ok:
		return nil, nothingToHash
	}
	return &value, ""
}

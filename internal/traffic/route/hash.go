package route

import (
	"regexp"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/internal/traffic/lb/grpc"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// HashedSplit is the code of the note that a route's hash_policy does not apply to its weights.
const HashedSplit = "hashed-split"

// hash is what the hash policies make of a request.
type hash struct {
	value  *uint64
	note   string // why there is no single value
	random bool   // no policy applies, so the request's random number is used
	absent bool   // there is no hash policy
}

func unknownHash(source string) hash {
	return hash{note: "the request hash depends on " + source + "; the shares are averages over all hashes"}
}

// hashSources names what hash policies read.
func hashSources(configs []*routev3.RouteAction_HashPolicy) string {
	var sources []string
	for _, p := range configs {
		source := "filter state"
		switch {
		case p.GetHeader() != nil:
			source = "the header " + p.GetHeader().GetHeaderName()
		case p.GetCookie() != nil:
			source = "the cookie " + p.GetCookie().GetName()
		case p.GetQueryParameter() != nil:
			source = "the query parameter " + p.GetQueryParameter().GetName()
		case p.GetConnectionProperties() != nil:
			source = "the client's IP address"
		}
		sources = append(sources, source)
	}
	return strings.Join(sources, " and ")
}

func nothingToHash() hash {
	return hash{note: "the request has nothing that hash_policy reads, so it gets a random hash (--request-header)", random: true}
}

// cluster returns the resource of a cluster, or nil.
func (s *splitter) cluster(name string) *eds.Resource {
	if s.options.Clusters == nil {
		return nil
	}
	return s.options.Clusters.Assignment(name)
}

func (s *splitter) definition(name string) *clusterv3.Cluster {
	if r := s.cluster(name); r != nil && r.Cluster != nil {
		return r.Cluster.Message
	}
	return nil
}

// clusterHash returns the hash with which a cluster picks an endpoint. In Envoy, the hash_policy of the load balancer
// replaces that of the cluster, which replaces that of the route.
func (s *splitter) clusterHash(to destination) hash {
	if cluster := s.definition(to.cluster); s.client == diag.Envoy {
		if policies := deployment.BalancerHashPolicy(cluster); len(policies) > 0 && s.options.Policy == "" {
			return s.requestHash(to.route, policies)
		}
		for _, member := range policy.AggregateMembers(cluster) {
			if len(deployment.BalancerHashPolicy(s.definition(member))) > 0 {
				return unknownHash("the hash_policy of each member's load balancer")
			}
		}
		if policies := envoyapi.HTTPOptions(cluster).GetHashPolicy(); len(policies) > 0 {
			return s.requestHash(to.route, policies)
		}
	}
	return s.requestHash(to.route, to.route.GetRoute().GetHashPolicy())
}

// noteStickyWeights says what is assumed if use_hash_policy divides requests whose hash is not known.
func (s *splitter) noteStickyWeights(config *routev3.WeightedCluster) {
	const text = "use_hash_policy picks the cluster by the request hash; the shares are averages over all hashes"
	for _, c := range config.GetClusters() {
		r := s.cluster(c.GetName())
		if r != nil && slices.ContainsFunc(r.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetPriority() > 0 }) {
			s.note("use_hash_policy", text+" and ignore that ring_hash and maglev pick the priority by the same hash, which can skew them")
			return
		}
	}
	s.note("use_hash_policy", text)
}

// requestHash applies hash policies to the request, which takes route r.
func (s *splitter) requestHash(r *routev3.Route, configs []*routev3.RouteAction_HashPolicy) hash {
	switch {
	case len(configs) == 0:
		return hash{note: "the route has no hash_policy, so each request gets a random hash", random: true, absent: true}
	case s.request == nil:
		return unknownHash(hashSources(configs) + ", which hash_policy reads")
	case s.client == diag.GRPC:
		return s.grpcHash(configs)
	}
	return s.envoyHash(r, configs)
}

// envoyHash combines the hashes of the policies, up to a terminal one that leaves the request with a hash.
func (s *splitter) envoyHash(r *routev3.Route, configs []*routev3.RouteAction_HashPolicy) hash {
	path, _ := s.request.header(":path")
	request := envoy.Request{Headers: s.request.headers, Path: path}

	var policies []envoy.HashPolicy
	for _, p := range configs {
		policy := envoy.HashPolicy{Header: p.GetHeader().GetHeaderName(), Cookie: p.GetCookie().GetName(), QueryParameter: p.GetQueryParameter().GetName()}
		if rewrite := p.GetHeader().GetRegexRewrite(); rewrite != nil {
			re, err := regexp.Compile(rewrite.GetPattern().GetRegex())
			if err != nil {
				return unknownHash("a regex_rewrite that does not compile")
			}
			policy.Regex, policy.Substitution = re, rewrite.GetSubstitution()
		}

		_, present := envoy.RequestHash([]envoy.HashPolicy{policy}, request)
		switch {
		case p.GetConnectionProperties().GetSourceIp():
			return unknownHash("the client's IP address, which hash_policy reads")
		case p.GetFilterState() != nil:
			return unknownHash("filter state, which hash_policy reads")
		case p.GetCookie().GetTtl() != nil && !present:
			return unknownHash("the cookie " + policy.Cookie + ", which Envoy generates for hash_policy")
		case policy.Header != "" && (s.request.isUnknown(policy.Header) || s.rewrites(r, policy.Header)):
			return unknownHash("the header " + policy.Header + ", which Envoy sets or changes")
		}

		policies = append(policies, policy)
		if _, ok := envoy.RequestHash(policies, request); ok && p.GetTerminal() {
			break
		}
	}

	if value, ok := envoy.RequestHash(policies, request); ok {
		return hash{value: &value}
	}
	return nothingToHash()
}

// headerEditor is a level of a route configuration that can change request headers.
type headerEditor interface {
	GetRequestHeadersToAdd() []*corev3.HeaderValueOption
	GetRequestHeadersToRemove() []string
}

// rewrites reports whether a route changes a header on the way to the cluster.
func (s *splitter) rewrites(r *routev3.Route, header string) bool {
	action := r.GetRoute()
	switch strings.ToLower(header) {
	case ":authority", "host":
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

func (s *splitter) grpcHash(configs []*routev3.RouteAction_HashPolicy) hash {
	var policies []grpc.HashPolicy
	headers := map[string][]string{}
	for _, p := range configs {
		if p.GetFilterState().GetKey() == "io.grpc.channel_id" {
			return unknownHash("the channel")
		}
		name, rewrite := p.GetHeader().GetHeaderName(), p.GetHeader().GetRegexRewrite()
		headers[name] = s.request.values(name)
		if len(headers[name]) == 0 || strings.HasSuffix(name, "-bin") {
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
		return unknownHash("a regex_rewrite that does not compile")
	case !ok:
		return nothingToHash()
	}
	return hash{value: &value}
}

package route

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/traffic/retry"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const weightedAction = "weighted clusters"

// act applies a route's action to the requests that it takes.
func (s *splitter) act(r *routev3.Route, index int, d draw) {
	match := simulate.RouteMatch{Name: routeName(r, index), Match: describeMatch(r.GetMatch()), Share: d.share}
	untraced := s.Untraced

	switch {
	case s.refusesUpgrade(r):
		match.Action = "status 403"
		s.LocalReply += d.share
		s.note("upgrade_configs", "Envoy responds with 403, because upgrade_configs does not enable %s", s.request.upgrade)
	case len(r.GetRouteSpecifiers()) > 0 && s.client == diag.Envoy:
		match.Action = "route_specifiers"
		s.untraced(d.share, "route %s has route_specifiers, which are not modelled", match.Name)
	case r.GetRoute() != nil && s.request == nil && s.client == diag.Envoy && IsHealthCheck(s.chain.HTTP, r):
		match.Action = "answered by the health_check filter"
		s.LocalReply += d.share
	case s.client == diag.GRPC && failsForRetries(r.GetRoute().GetRetryPolicy(), s.grpc()):
		match.Action = "unsupported retry_policy"
		s.noRoute(d.share, fmt.Sprintf("%s cannot use num_retries: 0 in route %s", s.grpc().Library, match.Name))
	case r.GetRoute() != nil:
		match.Action = s.forward(r, match.Name, d)
	case s.client == diag.GRPC:
		match.Action = "unsupported action"
		s.noRoute(d.share, fmt.Sprintf("route %s does not forward to a cluster", match.Name))
	case r.GetRedirect() != nil:
		match.Action = "redirect"
		s.LocalReply += s.passFilters(d.share, destination{route: r})
	case r.GetDirectResponse() != nil:
		match.Action = fmt.Sprintf("direct response %d", r.GetDirectResponse().GetStatus())
		s.LocalReply += s.passFilters(d.share, destination{route: r})
	default:
		match.Action = "handled by a filter"
		s.untraced(d.share, "route %s leaves the request to a filter (filter_action or non_forwarding_action), which is not modelled", match.Name)
	}

	if s.Untraced == untraced { // otherwise a note has named the setting
		s.path = append(s.path, r)
	}
	s.Route.Matches = append(s.Route.Matches, match)
}

// forward sends requests to the clusters of a route and returns a description of the action.
func (s *splitter) forward(r *routev3.Route, name string, d draw) string {
	action := r.GetRoute()
	target := simulate.Target{Cluster: action.GetCluster(), Share: d.share, Why: "route " + name}
	if s.client == diag.Envoy {
		target.MetadataMatch = SubsetCriteria(action.GetMetadataMatch())
		target.HighPriority = action.GetPriority() == corev3.RoutingPriority_HIGH
		s.noteExtraRequests(action)
	}
	switch {
	case action.GetWeightedClusters() != nil:
		s.forwardWeighted(r, target, d)
		return weightedAction
	case action.GetClusterHeader() != "":
		s.forwardTo(target, action.GetClusterHeader(), destination{route: r})
		return "cluster from header " + action.GetClusterHeader()
	case action.GetCluster() != "":
		s.forwardTo(target, "", destination{route: r})
		return "cluster " + action.GetCluster()
	}
	plugin := cmp.Or(action.GetClusterSpecifierPlugin(), action.GetInlineClusterSpecifierPlugin().GetExtension().GetName())
	s.untraced(d.share, "route %s gets its cluster from the cluster_specifier_plugin %s, which is not modelled", name, plugin)
	return "cluster from plugin " + plugin
}

func (s *splitter) forwardWeighted(r *routev3.Route, common simulate.Target, d draw) {
	action := r.GetRoute()
	config := action.GetWeightedClusters()
	weights, total := s.weights(config)
	if total == 0 {
		s.untraced(d.share, "the weights of %s add up to 0", common.Why)
		return
	}

	hash := s.requestHash(r, action.GetHashPolicy())
	number := s.fixedNumber(config, hash.value)
	if s.client == diag.Envoy && config.GetUseHashPolicy().GetValue() && number == nil {
		s.noteStickyWeights(config)
		if !hash.random {
			d = anyNumber(d.share)
		}
	}

	isSplit := !slices.Contains(weights, total)
	isSticky := config.GetUseHashPolicy().GetValue() || config.GetHeaderName() != ""
	scattersKeys := isSplit && !hash.absent && !isSticky
	if s.client == diag.Envoy && scattersKeys {
		s.note(HashedSplit, "hash_policy does not choose among weighted clusters, so one key reaches all of them; use_hash_policy keeps it on one")
	}

	low := uint64(0)
	for i, c := range config.GetClusters() {
		high := low + weights[i]
		target := common
		target.Cluster, target.Why = c.GetName(), fmt.Sprintf("weight %d of %d", weights[i], total)
		switch {
		case number == nil:
			target.Share = d.between(low, high, total)
			if differs(target.Share, d.share*float64(weights[i])/float64(total)) {
				s.note("shared-number", sharedNumberNote)
			}
		case *number%total >= low && *number%total < high:
			target.Why += ", selected by the request"
		default:
			target.Share, target.Why = 0, target.Why+", not selected by the request"
		}

		if s.client == diag.Envoy {
			target.MetadataMatch = SubsetCriteria(action.GetMetadataMatch(), c.GetMetadataMatch())
		}
		s.forwardTo(target, c.GetClusterHeader(), destination{route: r, weighted: c})
		low = high
	}
}

// weights returns the weights of the clusters after runtime overrides.
func (s *splitter) weights(config *routev3.WeightedCluster) (weights []uint64, total uint64) {
	for _, c := range config.GetClusters() {
		weight, isOverridden := RuntimeWeight(config, c, s.runtime)
		if prefix := config.GetRuntimeKeyPrefix(); prefix != "" && s.client == diag.Envoy && !isOverridden {
			s.ask(diag.NeedsRuntime, "runtime-default", "clusters without the runtime key %s.CLUSTER have their configured weight", prefix)
		}
		weights, total = append(weights, weight), total+weight
	}
	return weights, total
}

// RuntimeWeight returns the weight that the runtime gives one of the clusters, or else its configured one.
func RuntimeWeight(config *routev3.WeightedCluster, c *routev3.WeightedCluster_ClusterWeight, runtime map[string]*structpb.Value) (weight uint64, isOverridden bool) {
	if prefix := config.GetRuntimeKeyPrefix(); prefix != "" {
		if n, ok := eds.RuntimeInteger(runtime[prefix+"."+c.GetName()]); ok {
			return uint64(uint32(n)), true
		}
	}
	return uint64(c.GetWeight().GetValue()), false
}

// fixedNumber returns the number that the request supplies in place of the random one, or nil.
func (s *splitter) fixedNumber(config *routev3.WeightedCluster, hash *uint64) *uint64 {
	if s.client == diag.GRPC || s.request == nil {
		return nil
	}
	if config.GetUseHashPolicy().GetValue() {
		return hash
	}
	value, _ := s.request.header(config.GetHeaderName())
	if n, err := strconv.ParseUint(value, 10, 64); err == nil {
		return &n
	}
	return nil
}

// forwardTo sends requests through the filters to a cluster. If header is set, the request names the cluster.
func (s *splitter) forwardTo(target simulate.Target, header string, to destination) {
	if header != "" {
		if s.request == nil || s.request.isUnknown(header) {
			s.untraced(target.Share, "the header %s names the cluster; run 'edsctl simulate --route HOST/PATH --request-header NAME=VALUE'", header)
			return
		}
		values := s.request.values(header)
		if len(values) == 0 || values[0] == "" {
			s.Unavailable += s.passFilters(target.Share, to)
			s.ask(diag.NeedsHeaders, "cluster_header", "the request fails because it has no %s header to name the cluster", header)
			return
		}
		target.Cluster = values[0]
	}
	to.cluster = target.Cluster
	hash := s.clusterHash(to)
	target.Hash, target.HashNote, target.Share = hash.value, hash.note, s.passFilters(target.Share, to)
	if s.client == diag.Envoy {
		target.Retry, target.RandomHash = s.retryPolicy(to), hash.absent
		if s.addsInvalidHeader(to) {
			s.Unavailable += target.Share
			target.Share = 0
		}
	}
	s.addTarget(target)
}

func (s *splitter) addTarget(target simulate.Target) {
	s.step("cluster %s gets %s (%s)", target.Cluster, phrase.ExactPercent(target.Share), target.Why)
	s.Targets = append(s.Targets, target)
}

// proxyTCP splits the connections of a TCP proxy.
func (s *splitter) proxyTCP() {
	proxy := s.chain.TCP
	match := simulate.RouteMatch{Name: "tcp_proxy", Match: "all connections", Action: weightedAction, Share: 1}
	if names := s.chain.Filters.GetFilterChainMatch().GetServerNames(); len(names) > 0 {
		match.Match = "server name " + phrase.List(names, phrase.Many)
	}

	target := simulate.Target{Cluster: proxy.GetCluster(), Share: 1, Why: "TCP proxy", TCP: true, MetadataMatch: SubsetCriteria(proxy.GetMetadataMatch())}
	target.Retry = retry.Attempts(uint64(proxy.GetMaxConnectAttempts().GetValue()))
	target.RandomHash = len(proxy.GetHashPolicy()) == 0
	if target.RandomHash {
		target.HashNote = "the TCP proxy has no hash_policy, so each connection gets a random hash"
	} else {
		target.HashNote = unknownHash("the connection, through the TCP proxy's hash_policy").note
	}

	total := uint64(0)
	for _, c := range proxy.GetWeightedClusters().GetClusters() {
		total += uint64(c.GetWeight())
	}
	switch {
	case fieldclass.MayChooseTCPCluster(s.chain.Listener, s.chain.Filters):
		match.Action = "cluster from a filter"
		s.untraced(1, "a filter may choose the cluster of the TCP proxy, which is not modelled")
	case proxy.GetCluster() != "":
		match.Action = "cluster " + proxy.GetCluster()
		s.addTarget(target)
	case total == 0:
		s.untraced(1, "the TCP proxy has no cluster with a weight")
	default:
		for _, c := range proxy.GetWeightedClusters().GetClusters() {
			target.Cluster, target.Share = c.GetName(), float64(c.GetWeight())/float64(total)
			target.Why = fmt.Sprintf("weight %d of %d", c.GetWeight(), total)
			target.MetadataMatch = SubsetCriteria(proxy.GetMetadataMatch(), c.GetMetadataMatch())
			s.addTarget(target)
		}
	}
	s.Route.Matches = append(s.Route.Matches, match)
}

// SubsetCriteria merges the envoy.lb keys of several metadata_match fields. Later ones win.
func SubsetCriteria(matches ...*corev3.Metadata) map[string]any {
	merged := map[string]any{}
	for _, m := range matches {
		maps.Copy(merged, m.GetFilterMetadata()["envoy.lb"].AsMap())
	}
	return merged
}

// noteExtraRequests mentions load that a route causes beyond the first attempt of each request.
func (s *splitter) noteExtraRequests(action *routev3.RouteAction) {
	for _, cluster := range s.clustersOf(action) {
		for _, mirror := range deployment.MirrorPolicies(s.chain.Config, s.host, action, envoyapi.HTTPOptions(s.definition(cluster))) {
			s.note("request_mirror_policies", "requests are also mirrored to %s; the shares do not include the copies", cmp.Or(mirror.GetCluster(), "the cluster in header "+mirror.GetClusterHeader()))
		}
	}

	retriesOtherPriorities := func(cluster string) bool {
		return deployment.RetryPolicy(s.host, action, s.definition(cluster)).GetRetryPriority() != nil
	}
	if slices.ContainsFunc(s.clustersOf(action), retriesOtherPriorities) {
		s.note("retry_priority", "the shares are those of first attempts; retry_priority sends retries to other priorities")
	}
}

// clustersOf returns the clusters to which a route gives a weight. The name of one that is chosen at run time is empty.
func (s *splitter) clustersOf(action *routev3.RouteAction) (names []string) {
	config := action.GetWeightedClusters()
	if config == nil {
		return []string{action.GetCluster()}
	}

	for _, c := range config.GetClusters() {
		if weight, _ := RuntimeWeight(config, c, s.runtime); weight > 0 {
			names = append(names, c.GetName())
		}
	}
	return names
}

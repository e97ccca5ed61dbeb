package diagnose

import (
	"fmt"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	extprocv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ext_proc/v3"
	ratelimitv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ratelimit/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/clusterref"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// call is the use of a cluster by a filter, such as ext_authz, that requests pass.
type call struct {
	filter, cluster string
	chain           *deployment.Chain
	effect          Effect // of the cluster's failure
}

func (c *call) consequence() string {
	outcome := map[Effect]string{
		Failing:  "and refuses requests if that fails",
		Warning:  "but lets requests pass if that fails",
		Possible: "and edsctl cannot tell which requests need that call",
	}
	return fmt.Sprintf("filter %q calls the cluster, %s", c.filter, outcome[c.effect])
}

// calls collects the calls of one proxy's filters.
type calls struct {
	all  []call
	seen map[chainFilter]bool
}

type chainFilter struct {
	chain   *deployment.Chain
	name    string
	isAsked bool // the question is about the requests
}

// passFilters records the filters that the requests of a split pass, and the clusters that those call.
func (w *walk) passFilters(p *routing.Proxy, split *simulate.Split, found *calls) {
	chain := p.ChainOf(split)
	isAsked := w.asksAboutRoute(split)
	if chain != nil && isAsked {
		w.passed.add(chain, p.Deployment, split.Filters...)
	}

	ofEnvoy := chain != nil && chain.Filters != nil && w.Client == diag.Envoy
	if ofEnvoy && route.AnswersNothing(chain.HTTP) && isAsked {
		w.add(Cause{
			Code: ruleRouterMissing, Effect: Failing, Subject: chain.Name, stage: atRoute, proxy: w.runningProxy(p.File),
			Message: fmt.Sprintf("listener %q has no http_filters, so no request is answered", chain.Name), Fix: fixOf(ruleRouterMissing),
			Evidence: []Evidence{{File: chain.Parts[0].File, Name: "listener", Value: chain.Name}},
		})
	}
	for _, name := range split.Filters {
		if isAsked {
			w.filters[name] = true
		}
		if chain == nil || found.seen[chainFilter{chain, name, isAsked}] {
			continue
		}
		found.seen[chainFilter{chain, name, isAsked}] = true
		for _, config := range slices.Concat(configsNamed(chain.Filters.GetFilters(), name), configsNamed(chain.HTTP.GetHttpFilters(), name)) {
			for _, c := range callsOf(chain, name, config) {
				if w.named[c.cluster] {
					w.passed.add(chain, p.Deployment, name)
				}
				if isAsked && c.effect == Failing {
					w.needed[c.cluster] = true
				}
				found.all = append(found.all, c)
			}
		}
	}
}

// configsNamed returns the configurations of the filters with a name, without those of unknown types.
func configsNamed[F interface {
	GetName() string
	GetTypedConfig() *anypb.Any
}](filters []F, name string) []proto.Message {
	var configs []proto.Message
	for _, f := range filters {
		if f.GetName() != name {
			continue
		}
		if config, err := envoyapi.Unpack(f.GetTypedConfig()); err == nil {
			configs = append(configs, config)
		}
	}
	return configs
}

func callsOf(chain *deployment.Chain, filter string, config proto.Message) []call {
	clusters, effect := calledClusters(config), effectOfFailedCall(config)
	if len(clusters) == 0 {
		return nil
	}
	if limiter, ok := config.(*ratelimitv3.RateLimit); ok {
		if !mayBeCalled(chain, filter) {
			return nil
		}
		if denied := limiter.GetFailureModeDenyPercent(); denied != nil && denied.GetDefaultValue().GetNumerator() == 0 {
			effect = Warning
		}
	}

	if others := overridingClusters(chain.Config, filter); len(others) > 0 {
		clusters = append(clusters, others...)
		if effect == Failing {
			effect = Possible
		}
	}
	out := make([]call, len(clusters))
	for i, cluster := range clusters {
		out[i] = call{filter, cluster, chain, effect}
	}
	return out
}

// mayBeCalled is false for an HTTP filter that calls its service for no route.
func mayBeCalled(chain *deployment.Chain, filter string) bool {
	return slices.ContainsFunc(chain.HTTP.GetHttpFilters(), func(f *hcmv3.HttpFilter) bool {
		return f.GetName() == filter && (f.GetDisabled() || clusterref.MakesCalls(f, chain.Config)) // a route may turn it on
	})
}

// calledClusters returns the clusters of the gRPC and HTTP services in a configuration.
func calledClusters(config proto.Message) []string {
	var clusters []string
	for _, ref := range clusterref.Within(config) {
		if ref.Use == clusterref.GRPCService || ref.Use == clusterref.HTTPService {
			clusters = append(clusters, ref.Cluster)
		}
	}
	return clusters
}

// overridingClusters returns the clusters that some routes make a filter call instead of its own.
func overridingClusters(routes *routev3.RouteConfiguration, filter string) []string {
	var clusters []string
	add := func(overrides map[string]*anypb.Any) {
		if config := overrides[filter]; config != nil {
			clusters = append(clusters, calledClusters(config)...)
		}
	}
	add(routes.GetTypedPerFilterConfig())
	for _, host := range routes.GetVirtualHosts() {
		add(host.GetTypedPerFilterConfig())
		for _, r := range host.GetRoutes() {
			add(r.GetTypedPerFilterConfig())
			for _, weighted := range r.GetRoute().GetWeightedClusters().GetClusters() {
				add(weighted.GetTypedPerFilterConfig())
			}
		}
	}
	return clusters
}

// effectOfFailedCall returns what becomes of requests if the service of a filter cannot be reached. They fail if all of
// them need the call. The effect is only possible if some do, and a warning if the filter fails open.
func effectOfFailedCall(config proto.Message) Effect {
	m := config.ProtoReflect()
	field := func(name protoreflect.Name) protoreflect.FieldDescriptor { return m.Descriptor().Fields().ByName(name) }
	isSet := func(name protoreflect.Name) bool { return field(name) != nil && m.Has(field(name)) }
	processor, _ := config.(*extprocv3.ExternalProcessor)
	switch {
	case isSet("failure_mode_allow"), isSet("shadow_mode"):
		return Warning
	case field("failure_mode_deny") != nil && !isSet("failure_mode_deny") && !isSet("failure_mode_deny_percent"):
		return Warning
	case field("failure_mode_allow") == nil: // rate limits apply to requests with descriptors, and JWKS to those with tokens
		return Possible
	case isSet("filter_enabled"), isSet("filter_enabled_metadata"), isSet("observability_mode"),
		processor.GetProcessingMode().GetRequestHeaderMode() == extprocv3.ProcessingMode_SKIP:
		return Possible
	}
	return Failing
}

// isNeededCall reports whether requests are those of a filter, and the requests to the named cluster fail with them.
func (w *walk) isNeededCall(from origin) bool {
	return w.Name != "" && from.call != nil && w.needed[from.call.cluster]
}

// examineCalls examines each cluster that filters call, for the filter that suffers most from its failure.
func (w *walk) examineCalls(p *routing.Proxy, found *calls, o *simulate.Options) error {
	slices.SortStableFunc(found.all, func(a, b call) int { return a.effect.rank() - b.effect.rank() })
	done := map[string]bool{"": true}
	for _, c := range found.all {
		if done[c.cluster] {
			continue
		}
		done[c.cluster] = true
		if p.Bootstrap == nil && p.Lacks(c.cluster) && w.runningProxy(p.File) == "" {
			w.gap(fmt.Sprintf("cluster %q, which filter %q calls and the bootstrap may define", c.cluster, c.filter), "")
			continue
		}

		from, before := origin{proxy: w.runningProxy(p.File), call: &c, facts: outage.Facts{Reach: outage.Certain}}, len(w.Causes)
		if err := w.examineTarget(simulate.Target{Cluster: c.cluster, Share: 1}, o, from); err != nil {
			return err
		}

		for i, cause := range w.Causes {
			isNew := i >= before
			isAboutCluster := cause.proxy == from.proxy && cause.isAbout(admindump.OfCluster, c.cluster)
			if (isNew || isAboutCluster) && cause.Effect == c.effect {
				cause.Message += "; " + c.consequence()
				cause.absorb(&Cause{Effect: c.effect, Evidence: from.evidence()})
			}
		}
	}
	return nil
}

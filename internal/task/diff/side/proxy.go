package side

import (
	"maps"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/model/clusterref"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Proxy is a deployment with a bootstrap, listeners or routes.
type Proxy struct {
	*deployment.Deployment
	Routing  *routing.Proxy             // nil if it has no listeners or routes
	Clients  []diag.Client              // for which it is judged
	Options  *simulate.Options          // for the simulation of its routes; nil without Routing
	Runtime  map[string]*structpb.Value // the runtime values that its routes see
	Clusters []*eds.Resource            // one resource for each
	Splits   func() []*simulate.Split   // Envoy's, one for each route; only Targets and Untraced are valid

	texts   func() map[string]bool         // see mentionedTexts
	targets map[TargetKey]*simulate.Result // see SimulateTarget
	routed  func() map[string][]string     // see routedLabels
}

func (p *Proxy) splitRoutes() []*simulate.Split {
	return route.NewTable(p.Chains()).Splits(p.Runtime, p.Options)
}

// Uses reports whether a route of a proxy leads to a cluster, or another of its settings refers to it.
func (p *Proxy) Uses(cluster string) bool {
	if usage := p.Usage(cluster); usage.HTTP || usage.TCP {
		return true
	}
	if !p.texts()[cluster] {
		return false
	}
	return slices.ContainsFunc(slices.Collect(maps.Keys(p.settings())), func(m proto.Message) bool {
		return slices.ContainsFunc(clusterref.Within(m), func(ref clusterref.Reference) bool { return ref.Cluster == cluster })
	})
}

// SendsTo is like Uses, but leaves out the routes that give a cluster a weight of 0.
func (p *Proxy) SendsTo(cluster string) bool {
	return p.Uses(cluster) && (p.MayCall(cluster) || !route.SelectedSubsets(p.Deployment, cluster, &simulate.Options{}).IsIdle())
}

// MayUse reports whether anything in a proxy, which may be nil, can send requests to a cluster.
func (p *Proxy) MayUse(cluster string) bool {
	routingIsUnknown := p == nil || len(p.Splits()) == 0 || p.LacksListeners()
	if routingIsUnknown || p.texts()[cluster] {
		return true
	}
	return slices.ContainsFunc(p.Splits(), func(s *simulate.Split) bool {
		return s.Untraced > 0 || slices.ContainsFunc(s.Targets, func(t simulate.Target) bool { return t.Cluster == cluster })
	})
}

// mentionedTexts returns the values in a proxy that can be names of clusters, including the quoted parts of scripts.
func (p *Proxy) mentionedTexts() map[string]bool {
	messages := p.settings()
	for _, rc := range p.RouteConfigs() { // also those that an inline one of the same name hides
		messages[p.SpareHosts().RemoveFrom(rc.Message)] = true
	}
	for _, r := range p.Clusters {
		messages[r.Cluster.Message] = true
	}

	texts := map[string]bool{}
	add := func(v protoreflect.Value) {
		for part := range strings.FieldsFuncSeq(v.String(), func(r rune) bool { return r == '"' || r == '\'' }) {
			texts[part] = true
		}
	}

	for m := range messages {
		WalkSettings(m, func(inner proto.Message) {
			for f, v := range inner.ProtoReflect().Range {
				switch {
				case f.Kind() != protoreflect.StringKind || f.Name() == "name" || f.Name() == "stat_prefix":
				case f.IsList():
					for i := range v.List().Len() {
						add(v.List().Get(i))
					}
				default:
					add(v)
				}
			}
		})
	}
	return texts
}

// settings returns the bootstrap of a proxy, its listeners and the route configurations that it can use.
func (p *Proxy) settings() map[proto.Message]bool {
	messages := map[proto.Message]bool{}
	if p.Bootstrap != nil && p.Bootstrap.Message != nil {
		messages[p.Bootstrap.Message] = true
	}
	for _, ch := range p.Chains() {
		for _, part := range ch.Parts {
			messages[withoutSpareHosts(part.Message, ch)] = true
		}
	}
	return messages
}

func withoutSpareHosts(part proto.Message, ch *deployment.Chain) proto.Message {
	if part == ch.Config {
		return ch.Spare.RemoveFrom(ch.Config)
	}
	return part
}

// IsClosedFor reports whether a cluster has a breaker of zero for the protocol and the routing priority of a target.
func (p *Proxy) IsClosedFor(cluster string, t simulate.Target) bool {
	priority := corev3.RoutingPriority_DEFAULT
	if t.HighPriority {
		priority = corev3.RoutingPriority_HIGH
	}
	closed := failover.ClosedBreakers(ClusterOf(p.Assignment(cluster)), priority, p.Bootstrap, p.Runtime)
	return slices.ContainsFunc(closed, func(b failover.Breaker) bool {
		if t.TCP {
			return b.TCP
		}
		return b.HTTP
	})
}

// IsFromLDS reports whether a chain is a filter chain of a listener that is not in the proxy's bootstrap.
func (p *Proxy) IsFromLDS(ch *deployment.Chain) bool {
	isStatic := p.Bootstrap != nil && slices.Contains(p.Bootstrap.Message.GetStaticResources().GetListeners(), ch.Listener)
	return ch.Filters != nil && !isStatic
}

// RemovalOf is the edit that removes a cluster from a proxy.
func (p *Proxy) RemovalOf(cluster string) result.Edit {
	return result.NewEdit(result.EditRemoval, p, cluster)
}

// MembersOf returns the members of an aggregate cluster, and nil for any other.
func (p *Proxy) MembersOf(cluster string) []string {
	return policy.AggregateMembers(ClusterOf(p.Assignment(cluster)))
}

package lint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const ruleNoHosts = "destination-without-hosts"

// hasHosts reports a reference to a cluster that can never have a host.
func (k configCheck) hasHosts(name string, at diag.Path, routes proto.Message) {
	cluster := k.c.clusterNamed(name)
	if cluster == nil {
		return
	}
	empty := k.c.listsNoHosts(name)
	if members := policy.AggregateMembers(cluster.Message); len(members) > 0 {
		empty = !slices.ContainsFunc(members, func(member string) bool { return !k.c.listsNoHosts(member) })
	}
	if empty && !isBlackHole(name) {
		p := problemf(ruleNoHosts, at, "cluster %q has no endpoints, so all traffic to it fails", name)
		if target := k.c.Deployment.Assignment(name); target != nil {
			p = k.c.withPairing(p, target, routes)
		}
		k.reportFailures(p)
	}
}

// isBlackHole reports whether a cluster is named as one that is empty on purpose, as service meshes have.
func isBlackHole(cluster string) bool { return strings.Contains(strings.ToLower(cluster), "blackhole") }

// listsNoHosts reports whether a cluster has to list its own hosts, and lists none. EDS has a rule of its own.
func (c *Context) listsNoHosts(name string) bool {
	r := c.Deployment.Assignment(name)
	if r == nil || r.Shape == eds.ShapeConfigDump || hasEndpoints(r) {
		return false
	}

	isUndecoded := r.Unreadable && !coverage.IsDecoded(r)
	if isUndecoded || r.Cluster.Unreadable || mayHaveLostHosts(r) {
		return false
	}

	kind := policy.ClusterType(r.Cluster.Message)
	return kind == policy.TypeStatic || kind == policy.TypeStrictDNS
}

// mayHaveLostHosts reports whether an error in the text may be why a resource has no endpoints: an unknown field where they
// belong, such as the removed "hosts" or a misspelt "lb_endpoints".
func mayHaveLostHosts(r *eds.Resource) bool {
	inAssignment := func(p diag.Problem) bool {
		return decode.RefusesBootstrap(p) && len(p.Path) > 0 && p.Path[0].Name != "policy"
	}
	if slices.ContainsFunc(r.Problems, inAssignment) {
		return true
	}

	inCluster := func(p diag.Problem) bool {
		isUnknownKey := p.Rule == "unknown-field" || p.Rule == "merge-key"
		if !isUnknownKey || len(p.Path) != 1 {
			return false
		}
		if p.Path[0].Name == "hosts" {
			return true
		}
		meant := p.Meant.From(p.Path)
		mayMeanAssignment := meant == nil || meant[0].Name == "load_assignment"
		return !p.RemovedAPI && mayMeanAssignment
	}
	isInline := r.Cluster != nil && r.Source.InLoadAssignment()
	return isInline && slices.ContainsFunc(r.Cluster.Problems, inCluster)
}

func hasEndpoints(r *eds.Resource) bool {
	return slices.ContainsFunc(r.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return len(g.GetLbEndpoints()) > 0 })
}

// routesChooseSubsets reports whether the filters before some routes are known, and cannot set metadata.
func (k configCheck) routesChooseSubsets(rc *routev3.RouteConfiguration) bool {
	if manager, inline := k.enclosing.(*hcmv3.HttpConnectionManager); inline {
		return !fieldclass.MayChooseSubset(k.inListener, manager, rc)
	}
	chains := k.c.Deployment.ChainsOf(rc)
	return len(chains) > 0 && !slices.ContainsFunc(chains, route.HasMetadataFilter)
}

// destination checks that the requests of a route, or the connections of a TCP proxy, find a host in a cluster.
func (r routeCheck) destination(name string, at diag.Path, matches ...*corev3.Metadata) {
	if r.isSpare {
		return
	}
	r.hasHosts(name, at, r.routes())
	target := r.c.firstWithHosts(name)
	if r.emptySubsets == nil || target == nil || coverage.LacksValueIn(r.c.Resource, "metadata_match") {
		return
	}
	if m := target.Cluster.Message; m.GetLbSubsetConfig() == nil && m.GetLoadBalancingPolicy() == nil {
		return
	}
	criteria := route.SubsetCriteria(matches...)
	key := fmt.Sprintf("%s %#v", name, criteria)
	if _, known := r.emptySubsets[key]; !known {
		r.emptySubsets[key] = r.c.subsetIsEmpty(name, target, criteria, r.isTCP)
	}
	if !r.emptySubsets[key] || !r.c.Deployment.Meets(r.routes(), target) {
		return
	}
	p := problemf(ruleNoHosts, at, "the route selects no subset of cluster %q that has a usable host, so its requests fail", name)
	if r.isTCP { // with the labels in the message, a template's samples cause no finding
		p.Message = fmt.Sprintf("cluster %q has no usable host for connections with %s, so the TCP proxy closes them", name, cmp.Or(route.SubsetName(criteria), "no metadata_match"))
		if names := subsetNames(target, r.c.EnvoyVersion); len(criteria) > 0 && len(names) > 0 {
			p.Message += " (its hosts have " + phrase.List(names, phrase.Many) + ")"
		}
	}
	balancing := policy.ForEnvoy(target.Cluster.Message, r.c.EnvoyVersion)
	p.Hint = cmp.Or(r.c.labels.Of(target.Assignment).NearMiss(target, criteria),
		"make metadata_match equal the keys of a subset selector and the envoy.lb metadata of a host; or "+remedy.SubsetFallback(&balancing))
	if outage.IsEmptyOrDrained(target) && !target.IsLoadedByPath() || !r.c.showsHosts(target) {
		r.isNeeded = nil
	}
	r.reportFailures(r.c.withPairing(p, target, r.routes()))
}

// firstWithHosts returns a cluster or, for an aggregate cluster, its first member that has hosts. It may return nil.
func (c *Context) firstWithHosts(name string) *eds.Resource {
	r := c.Deployment.Assignment(name)
	if !r.IsAggregate() {
		return r
	}
	for _, member := range policy.AggregateMembers(r.Cluster.Message) {
		if own := c.Deployment.Assignment(member); own != nil && hasEndpoints(own) {
			return own
		}
	}
	return nil
}

// routes returns the listener or route configuration that is being checked.
func (r routeCheck) routes() proto.Message {
	if r.inListener != nil {
		return r.inListener
	}
	return r.config
}

func subsetNames(r *eds.Resource, envoyVersion int) []string {
	subsets := hostload.LabelledSubsets(r.Cluster.Message, hostload.HostsOf(r), envoyVersion)
	delete(subsets, "") // the requests without metadata
	return slices.Sorted(maps.Keys(subsets))
}

// subsetIsEmpty reports whether no request to a cluster finds a host. r is the cluster, or the member that has its subsets.
func (c *Context) subsetIsEmpty(cluster string, r *eds.Resource, criteria map[string]any, isTCP bool) bool {
	hasKnownHosts := coverage.IsDecoded(r) && hasEndpoints(r)
	if !hasKnownHosts || !r.HasSubsets() || c.plainlyMatches(r, criteria) {
		return false
	}

	target := simulate.Target{Cluster: cluster, Share: 1, MetadataMatch: criteria, TCP: isTCP}
	options := &simulate.Options{Clusters: c.Deployment, OnlySubset: &c.labels, SmallTables: true}
	result, err := simulate.FromSplit(&simulate.Split{Targets: []simulate.Target{target}}, diag.Envoy, options)
	if err != nil {
		return false
	}

	const roundingError = 1e-9
	served := 1 - result.Unavailable - result.Dropped
	return result.Unavailable > 0 && served < roundingError
}

// plainlyMatches reports whether a selector has exactly the keys of the criteria, and a host their values. A placeholder matches any
// value. That spares most routes a simulation.
func (c *Context) plainlyMatches(r *eds.Resource, criteria map[string]any) bool {
	keys := slices.Sorted(maps.Keys(criteria))
	hasKeys := func(s *clusterv3.Cluster_LbSubsetConfig_LbSubsetSelector) bool {
		return slices.Equal(slices.Sorted(slices.Values(s.GetKeys())), keys)
	}
	if !slices.ContainsFunc(r.Cluster.Message.GetLbSubsetConfig().GetSubsetSelectors(), hasKeys) {
		return false
	}

	hasValues := func(e *endpointv3.LbEndpoint) bool {
		labels := e.GetMetadata().GetFilterMetadata()["envoy.lb"].GetFields()
		return !slices.ContainsFunc(keys, func(key string) bool {
			label := labels[key].GetStringValue()
			if label == "" {
				return true
			}
			wanted, _ := criteria[key].(string)
			return label != wanted && !isVariable(label) && !isVariable(wanted)
		})
	}
	groups := r.Assignment.GetEndpoints()

	literal := maps.Clone(criteria)
	maps.DeleteFunc(literal, func(_ string, value any) bool {
		wanted, _ := value.(string)
		return isVariable(wanted)
	})
	if len(literal) == 0 {
		return slices.ContainsFunc(groups, func(g *endpointv3.LocalityLbEndpoints) bool {
			return slices.ContainsFunc(g.GetLbEndpoints(), hasValues)
		})
	}

	index := c.labels.Of(r.Assignment)
	isMember := func(at selector.Ref) bool { return hasValues(groups[at.Group].GetLbEndpoints()[at.Index]) }
	hasTemplatedMember := func(key string) bool { return slices.ContainsFunc(index.Templated(key), isMember) }
	return slices.ContainsFunc(index.Matching(literal), isMember) || slices.ContainsFunc(keys, hasTemplatedMember)
}

func isVariable(label string) bool { return eds.HasPlaceholder(label) || placeholder.HasSample(label) }

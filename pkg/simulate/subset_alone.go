package simulate

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// simulateSubsetAlone is the speed-up that Options.OnlySubset asks for: Envoy's model gets only the hosts of the selected subset. It
// returns nil if the other hosts could change the result.
func (s *run) simulateSubsetAlone(r *eds.Resource) *Result {
	members := s.separableSubset(r)
	if len(members) == 0 {
		return nil
	}

	// Samples of the other hosts keep every locality in the model, and the notes that depend on a host's health.
	alone := *s
	index := s.o.OnlySubset.Of(r.Assignment)
	alone.modelled = index.WithSamples(members)
	result, err := alone.simulateModelled(r)
	if err != nil || !result.isServedBy(s.o.MetadataMatch) { // the full simulation reports the error
		return nil
	}

	result.keepOnly(members)
	result.HealthyInCluster = new(float64(index.Healthy) / float64(index.Hosts))
	return result
}

// separableSubset returns the hosts of the selected subset if it may be simulated alone, and otherwise nil.
func (s *run) separableSubset(r *eds.Resource) []selector.Ref {
	o := s.o
	if o.OnlySubset == nil || len(o.MetadataMatch) == 0 || s.client != diag.Envoy {
		return nil
	}

	hasWhatIfs := len(o.Changes) > 0 || o.Policy != ""
	describesAllHosts := o.Explain || o.Requests > 0
	if hasWhatIfs || describesAllHosts {
		return nil
	}
	if _, kind := describeCluster(clusterOf(r), r.Source); kind != kindEDS && kind != kindStatic {
		return nil
	}

	balancing := envoyPolicy(new(policy.ForEnvoy(clusterOf(r), s.version())))
	subset := balancing.Subset
	if subset == nil || subset.Inner != nil || balancing.Name == envoy.LoadAwareLocality {
		return nil
	}
	if subset.ScaleLocalityWeight || subset.MetadataFallbackList {
		return nil
	}

	index := o.OnlySubset.Of(r.Assignment)
	if !index.IsPlain() {
		return nil
	}
	return index.Matching(o.MetadataMatch)
}

// isServedBy reports whether hosts in service that have all of some labels get every request that is not dropped. The result of a
// fallback, a panic or a loss depends on the other hosts too.
func (r *Result) isServedBy(labels map[string]any) bool {
	fallsBack := r.Subset == nil || r.Subset.Kind != "subset" || len(r.Subset.Match) < len(labels)
	panics := slices.ContainsFunc(r.Priorities, func(p Priority) bool { return p.Panic })
	usesDownHost := slices.ContainsFunc(r.Endpoints, func(e Endpoint) bool {
		return e.Share > 0 && e.Class != ClassHealthy && e.Class != ClassDegraded
	})
	return !fallsBack && !panics && !usesDownHost && r.Unavailable == 0
}

// keepOnly removes the other endpoints, and the hash table, which refers to their positions.
func (r *Result) keepOnly(members []selector.Ref) {
	r.Endpoints = slices.DeleteFunc(r.Endpoints, func(e Endpoint) bool {
		return !labelindex.Contains(members, selector.Ref{Group: e.Group, Index: e.Index})
	})
	r.pick, r.ring, r.hashNames = nil, nil, nil
}

// narrowed returns an assignment with all of its groups, but only some of its hosts.
func narrowed(cla *endpointv3.ClusterLoadAssignment, hosts []selector.Ref) resolved {
	groups := cla.GetEndpoints()
	out := resolved{
		cla:    &endpointv3.ClusterLoadAssignment{ClusterName: cla.GetClusterName(), Policy: cla.GetPolicy()},
		origin: make([][]selector.Ref, len(groups)),
		name:   make([][]string, len(groups)),
	}
	for _, group := range groups {
		out.cla.Endpoints = append(out.cla.Endpoints, &endpointv3.LocalityLbEndpoints{
			Locality: group.GetLocality(), LoadBalancingWeight: group.GetLoadBalancingWeight(), Priority: group.GetPriority(),
		})
	}

	for _, at := range hosts {
		group := out.cla.Endpoints[at.Group]
		group.LbEndpoints = append(group.LbEndpoints, groups[at.Group].GetLbEndpoints()[at.Index])
		out.origin[at.Group] = append(out.origin[at.Group], at)
		out.name[at.Group] = append(out.name[at.Group], "")
	}
	return out
}

// hostsInGroup counts the hosts of a group of the model, including those that it is not given.
func (s *run) hostsInGroup(in *envoy.Input, group int) int {
	if s.modelled != nil {
		return len(s.assignment().GetEndpoints()[group].GetLbEndpoints())
	}
	return len(in.Groups[group].Endpoints)
}

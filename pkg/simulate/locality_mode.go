package simulate

import (
	"math"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// LocalityModeUnknown reports whether an assignment has locality weights, and neither its cluster nor the options say
// whether Envoy uses them. o may be nil.
func LocalityModeUnknown(r *eds.Resource, client diag.Client, o *Options) bool {
	if o == nil {
		o = &Options{}
	}

	isDecided := r.Cluster != nil || o.LocalityWeighted != nil || o.followsOriginalAPI(r)
	if client != diag.Envoy || isDecided || !r.Shows().Has(eds.ShowsPolicy) {
		return false
	}
	return HasLocalityWeights(r.Assignment) || o.SetsLocalityWeights()
}

// LocalityModeMatters reports whether an assignment has no cluster, and a default one would give its endpoints other
// shares in Envoy than a locality-weighted one.
func LocalityModeMatters(r *eds.Resource) bool {
	o := &Options{}
	if !LocalityModeUnknown(r, diag.Envoy, o) {
		return false
	}
	plain, err := FromResource(r, diag.Envoy, o)
	if err != nil {
		return false
	}
	weighted, err := FromResource(r, diag.Envoy, o.WithLocalityWeights())
	return err == nil && !weighted.SameShares(plain)
}

// SetsLocalityWeights reports whether one of the what-ifs changes the weight of a locality.
func (o *Options) SetsLocalityWeights() bool {
	return slices.ContainsFunc(o.Changes, func(c Change) bool { return c.Kind == SetLocalityWeight })
}

// HasLocalityWeights reports whether an assignment has several localities and gives a weight to any of them.
func HasLocalityWeights(cla *endpointv3.ClusterLoadAssignment) bool {
	groups := cla.GetEndpoints()
	return len(groups) > 1 && slices.ContainsFunc(groups, func(g *endpointv3.LocalityLbEndpoints) bool {
		return g.GetLoadBalancingWeight() != nil
	})
}

// WithLocalityWeights returns a copy of the options, which may be nil, in which Envoy uses locality weights.
func (o *Options) WithLocalityWeights() *Options {
	out := Options{}
	if o != nil {
		out = *o
	}
	out.LocalityWeighted = new(true)
	return &out
}

// SameShares reports whether two results of one assignment give each endpoint the same share.
func (r *Result) SameShares(other *Result) bool {
	return slices.EqualFunc(r.Endpoints, other.Endpoints, func(a, b Endpoint) bool {
		return math.Abs(a.Share-b.Share) < 1e-9
	})
}

package simulate

import (
	"cmp"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/shallow"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// changedResource is a resource with the what-ifs in it.
type changedResource struct {
	*eds.Resource
	outages
	missed []Missed
	notes  diag.Notes // on changes that do less than they say
}

// Apply returns a resource with the Changes, Drops and OverprovisioningFactor in its assignment, and leaves r as it is.
// A change that selects no endpoint changes nothing.
func (o *Options) Apply(r *eds.Resource) *eds.Resource {
	if WithoutEndpoints(r) {
		return r
	}

	tolerant := *o
	tolerant.Optional = true
	changed, _ := applyChanges(r, &tolerant) // its only error is for a change without endpoints
	return changed.Resource
}

// applyChanges returns the resource with the what-ifs in it, itself when there are none. The resource that was passed in
// stays as it is.
func applyChanges(r *eds.Resource, o *Options) (changedResource, error) {
	out := changedResource{Resource: r}
	edits := slices.ContainsFunc(o.Changes, func(c Change) bool { return c.Kind != Unreachable && c.Kind != SetAge })
	if edits || len(o.Drops) > 0 || o.OverprovisioningFactor != nil {
		clone := *r
		clone.Assignment = shallow.Assignment(r.Assignment)
		if !hasUnhealthy(r.Assignment) {
			clone.CoarseHealth = false // the health that a what-if sets is exact
		}
		if r.Original == proto.Message(r.Assignment) || oldapi.IsResolved(r) {
			clone.Original = clone.Assignment
		}
		out.Resource = &clone
	}
	for i, c := range o.Changes {
		view := selectable(out.Resource)
		refs, misses := selector.SelectEach(c.Selector, view)
		if len(misses) > 0 && !o.Optional {
			return out, misses[0]
		}
		for _, err := range misses {
			out.missed = append(out.missed, Missed{i, err})
		}

		switch {
		case len(refs) == 0:
		case c.Kind == SetAge: // not part of the assignment; see applyAges
		case c.Kind == Unreachable:
			out.record(c, view, refs)
		default:
			out.notes = append(out.notes, c.shortfall(len(refs))...)
			c.apply(out.Assignment, out.record(c, view, refs))
		}
	}
	if factor := o.OverprovisioningFactor; factor != nil {
		envoyapi.SetDisableOverprovisioning(out.Assignment.GetPolicy(), false)
		policyOf(out.Assignment).OverprovisioningFactor = wrapperspb.UInt32(*factor)
	}
	for _, d := range o.Drops {
		out.notes = append(out.notes, d.apply(policyOf(out.Assignment))...)
	}
	return out, nil
}

// policyOf returns the policy of an editable assignment, after adding one if it has none.
func policyOf(cla *endpointv3.ClusterLoadAssignment) *endpointv3.ClusterLoadAssignment_Policy {
	if cla.Policy == nil {
		cla.Policy = &endpointv3.ClusterLoadAssignment_Policy{}
	}
	return cla.Policy
}

// selectable returns the view of an assignment that selectors are matched against.
func selectable(r *eds.Resource) *endpointv3.ClusterLoadAssignment {
	return selector.View(r, cmp.Or(clusterOf(r).GetName(), r.Name))
}

// shortfall returns a note if the change asks for more endpoints than it selects, or for a percentage that rounds to none.
func (c Change) shortfall(selected int) diag.Notes {
	if c.Kind == Fail && c.Percent != nil && *c.Percent > 0 && c.amount(selected) == 0 {
		return diag.Notes{diag.Notef("fails-none", "%g%% of the %s that %q selects rounds to 0", *c.Percent, escape.Count(selected, "endpoint"), c.Selector)}
	}
	if c.Kind != Fail || c.Count == nil || *c.Count <= selected {
		return nil
	}
	return diag.Notes{{Code: "selects-fewer", Text: fmt.Sprintf("%q selects fewer than %d endpoints: all of them fail", c.Selector, *c.Count)}}
}

// apply edits the given endpoints.
func (c Change) apply(cla *endpointv3.ClusterLoadAssignment, refs []selector.Ref) {
	for _, ref := range refs {
		e := shallow.Endpoint(cla, ref.Group, ref.Index)
		switch c.Kind {
		case SetHealth:
			e.HealthStatus = c.Health
		case SetWeight:
			e.LoadBalancingWeight = wrapperspb.UInt32(c.Weight)
		case SetLocalityWeight:
			cla.Endpoints[ref.Group].LoadBalancingWeight = wrapperspb.UInt32(c.Weight)
		case Fail:
			if e.HealthStatus != corev3.HealthStatus_DRAINING { // which no failed check takes from it: it stays excluded
				e.HealthStatus = corev3.HealthStatus_UNHEALTHY
			}
		}
	}
}

package simulate

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/selector"
)

// Share is the share of the endpoints that a selector picks, at most 1. Errors: it picks none.
func (r *Result) Share(s selector.Selector) (float64, error) {
	refs, err := s.Select(r.cla)
	if err != nil {
		return 0, err
	}
	selected := make(map[selector.Ref]bool, len(refs))
	for _, ref := range refs {
		selected[ref] = true
	}

	// Kahan summation keeps the error within the tolerance of assertions, however many hosts there are.
	var sum, excess float64
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if selected[selector.Ref{Group: e.Group, Index: e.Index}] {
			term := e.Share - excess
			next := sum + term
			sum, excess = next, (next-sum)-term
		}
	}
	return min(sum, 1), nil
}

// Definition returns the messages that define one of the result's endpoints, with what-ifs applied. They must not be
// modified. They are nil if the result does not come from a simulation.
func (r *Result) Definition(e *Endpoint) (*endpointv3.LocalityLbEndpoints, *endpointv3.LbEndpoint) {
	if r.cla == nil {
		return nil, nil
	}
	group := r.cla.GetEndpoints()[e.Group]
	return group, group.GetLbEndpoints()[e.Index]
}

// bound takes away what adding up floating-point numbers puts on top of 1.
func (r *Result) bound() {
	r.Unavailable = min(r.Unavailable, 1)
	for i := range r.Priorities {
		p := &r.Priorities[i]
		p.Share, p.Unavailable = min(p.Share, 1), min(p.Unavailable, 1)
		for j := range p.Localities {
			p.Localities[j].Share = min(p.Localities[j].Share, 1)
		}
	}
	for i := range r.Endpoints {
		r.Endpoints[i].Share = min(r.Endpoints[i].Share, 1)
	}
}

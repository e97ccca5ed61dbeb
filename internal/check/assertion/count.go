package assertion

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// selectEndpoints returns the endpoints of a result that a selector picks. The error says why there are none.
func selectEndpoints(r *simulate.Result, s selector.Selector) ([]*simulate.Endpoint, error) {
	assignment := &endpointv3.ClusterLoadAssignment{}
	places := map[int]int{} // in assignment, by Endpoint.Group
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if _, isAdded := places[e.Group]; !isAdded {
			group, _ := r.Definition(e)
			places[e.Group] = len(assignment.Endpoints)
			assignment.Endpoints = append(assignment.Endpoints, group)
		}
	}

	refs, err := s.Select(assignment)
	if err != nil {
		return nil, err
	}
	isSelected := make(map[selector.Ref]bool, len(refs))
	for _, ref := range refs {
		isSelected[ref] = true
	}

	var selected []*simulate.Endpoint
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; isSelected[selector.Ref{Group: places[e.Group], Index: e.Index}] {
			selected = append(selected, e)
		}
	}
	return selected, nil
}

// count returns how many endpoints a selector picks, and how many of those are healthy.
func count(r *simulate.Result, s selector.Selector) (all, healthy int) {
	selected, _ := selectEndpoints(r, selector.ForCounting(s)) // none is an answer too
	for _, e := range selected {
		if e.Class == simulate.ClassHealthy {
			healthy++
		}
	}
	return len(selected), healthy
}

// nameTestOf lets a DNS name stand for the addresses of the endpoints that it selects.
func nameTestOf(r *simulate.Result) NameTest {
	addressesByName := map[string]map[string]bool{}
	return func(address, name string) bool {
		addresses, isKnown := addressesByName[name]
		if !isKnown {
			if s, isName := selector.ByDNSName(name); isName {
				selected, _ := selectEndpoints(r, s) // the scope warns if there are none
				addresses = grouping.Set(selected, func(e *simulate.Endpoint) string { return e.Address })
			}
			addressesByName[name] = addresses
		}
		return addresses[address]
	}
}

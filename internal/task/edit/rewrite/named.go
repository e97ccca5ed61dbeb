package rewrite

import (
	"errors"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/pkg/selector"
)

// ErrNamedEndpoint is the error of an edit that would have to change named_endpoints.
var ErrNamedEndpoint = errors.New("cannot make this edit to a named endpoint")

// RefuseNamed returns a verb that fails if one of the selectors matches a named endpoint.
func (all Selectors) RefuseNamed(verb author.Verb) author.Verb {
	first := verb.Steps[0]
	verb.Steps = slices.Clone(verb.Steps)
	verb.Steps[0] = func(cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
		for _, s := range all {
			if name := selectedName(s, cla); name != "" {
				return nil, fmt.Errorf("%s: %w", name, ErrNamedEndpoint)
			}
		}
		return first(cla)
	}
	return verb
}

// selectedName returns the first endpoint_name among the selected endpoints, or "".
func selectedName(s selector.Selector, cla *endpointv3.ClusterLoadAssignment) string {
	if len(cla.GetNamedEndpoints()) == 0 {
		return ""
	}

	refs, _ := s.Select(cla) // the verb decides whether it needs a match
	for _, r := range refs {
		if name := cla.Endpoints[r.Group].LbEndpoints[r.Index].GetEndpointName(); name != "" {
			return name
		}
	}
	return ""
}

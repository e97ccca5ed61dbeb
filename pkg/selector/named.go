package selector

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// withNamedEndpoints lets terms see the addresses of named endpoints. A Func gets the originals, because it may compare pointers.
func (s Selector) withNamedEndpoints(cla *endpointv3.ClusterLoadAssignment) *endpointv3.ClusterLoadAssignment {
	if slices.ContainsFunc(s.terms, func(t term) bool { return t.key == funcKey }) {
		return cla
	}
	return envoyapi.InlineNamedEndpoints(cla)
}

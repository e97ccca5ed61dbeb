package simulate

import (
	"cmp"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

// usualHeaders is a number of headers that ordinary responses stay below.
const usualHeaders = 10

// cutOffUnconnectable makes the hosts unreachable to which Envoy can never connect, so that the outcome counts their requests.
func (s *run) cutOffUnconnectable() {
	if s.client != diag.Envoy || !s.o.wantsOutcome() {
		return
	}

	refusesKeepalive := len(failover.RefusedKeepalives(s.cluster(), s.assignment())) > 0
	fails := func(e *endpointv3.LbEndpoint) bool {
		isTCP := e.GetEndpoint().GetAddress().GetSocketAddress() != nil
		return refusesKeepalive && isTCP || !failover.MayConnect(s.resource.Bootstrap, e.GetEndpoint())
	}
	hasOne := func(g *endpointv3.LocalityLbEndpoints) bool { return slices.ContainsFunc(g.GetLbEndpoints(), fails) }
	if !slices.ContainsFunc(s.assignment().GetEndpoints(), hasOne) {
		return
	}

	hosts := selector.Func("unconnectable", func(_ *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool { return fails(e) })
	s.unreachable = append(s.unreachable, Change{Kind: Unreachable, Selector: hosts})
}

// noteFailingSettings names the values in a cluster that Envoy accepts, but that make requests fail after a host is chosen.
func (s *run) noteFailingSettings() {
	c := s.cluster()
	for _, keepalive := range failover.RefusedKeepalives(c, s.resource.Assignment) {
		s.result.note("socket-option", "%s", keepalive)
	}
	options := cmp.Or(envoyapi.HTTPOptions(c).GetCommonHttpProtocolOptions(), c.GetCommonHttpProtocolOptions()) //nolint:staticcheck // deprecated, and in use
	if limit := options.GetMaxHeadersCount(); limit != nil && limit.GetValue() < usualHeaders {
		s.result.note("max_headers_count", "max_headers_count is %d, so a request fails if its response has more headers", limit.GetValue())
	}
}

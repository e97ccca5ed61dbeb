package simulate

import (
	"cmp"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/failover"
)

// usualHeaders is a number of headers that ordinary responses stay below.
const usualHeaders = 10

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

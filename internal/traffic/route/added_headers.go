package route

import (
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"golang.org/x/net/http/httpguts"
)

// headerAdder is a level of the configuration that adds headers.
type headerAdder interface {
	GetRequestHeadersToAdd() []*corev3.HeaderValueOption
	GetResponseHeadersToAdd() []*corev3.HeaderValueOption
}

// addsInvalidHeader reports whether the requests for a destination are certain to fail because of the name of an added
// header, which Envoy checks only when it sends one. It notes the invalid names that may do harm.
func (s *splitter) addsInvalidHeader(to destination) (fails bool) {
	invalid := func(h *corev3.HeaderValueOption) bool {
		isAdded := h.GetAppendAction() != corev3.HeaderValueOption_OVERWRITE_IF_EXISTS && (h.GetHeader().GetValue() != "" || h.GetKeepEmptyValue())
		return isAdded && !httpguts.ValidHeaderFieldName(strings.TrimPrefix(h.GetHeader().GetKey(), ":"))
	}
	for _, level := range []headerAdder{to.weighted, to.route, s.host, s.chain.Config} {
		for _, h := range level.GetRequestHeadersToAdd() {
			switch name := h.GetHeader().GetKey(); {
			case !invalid(h):
			case strings.Contains(h.GetHeader().GetValue(), "%"):
				s.note("doubtful-header", "request_headers_to_add has the invalid name %q, so Envoy responds with 503 unless the value is empty", name)
			default:
				fails = true
				s.note("invalid-header", "request_headers_to_add has the invalid name %q, so Envoy responds with 503", name)
			}
		}
		for _, h := range level.GetResponseHeadersToAdd() {
			if invalid(h) {
				s.note("doubtful-header", "response_headers_to_add has the invalid name %q, so clients may refuse the responses", h.GetHeader().GetKey())
			}
		}
	}
	return fails
}

package route

import (
	"cmp"
	"slices"
	"strconv"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/retry"
)

const (
	retryOnHeader    = "x-envoy-retry-on"
	maxRetriesHeader = "x-envoy-max-retries"
)

// retryPolicy returns what Envoy does when a host of the destination refuses the connection.
func (s *splitter) retryPolicy(to destination) retry.Policy {
	action := to.route.GetRoute()
	config := deployment.RetryPolicy(s.host, action, s.definition(to.cluster))
	if why := s.notRetriable(config.GetRetriableRequestHeaders()); why != "" {
		return retry.Policy{Inactive: why}
	}

	var request retry.Request
	if timeout := action.GetTimeout(); timeout != nil {
		request.Timeout = new(timeout.AsDuration())
	}

	var unmodelled []string
	header := func(name string) (value string) {
		switch {
		case s.request == nil:
		case s.request.isUnknown(name):
			unmodelled = append(unmodelled, "the header "+name+", which only internal clients may send")
		default:
			value, _ = s.request.header(name)
		}
		if s.rewrites(to.route, name) {
			unmodelled = append(unmodelled, "the header "+name+", which the route changes")
		}
		return value
	}
	request.RetryOn = header(retryOnHeader)
	if n, err := strconv.ParseUint(header(maxRetriesHeader), 10, 32); err == nil {
		request.MaxRetries = new(uint32(n))
	}

	if cmp.Or(action.GetHedgePolicy(), s.host.GetHedgePolicy()) != nil {
		unmodelled = append(unmodelled, "hedge_policy")
	}
	if cmp.Or(action.GetRetryPolicyTypedConfig(), s.host.GetRetryPolicyTypedConfig()) != nil {
		unmodelled = append(unmodelled, "retry_policy_typed_config")
	}

	policy := retry.Read(config, request)
	policy.Unmodelled = append(policy.Unmodelled, unmodelled...)
	return policy
}

// notRetriable says why retriable_request_headers rules retries out, or returns "".
func (s *splitter) notRetriable(headers []*routev3.HeaderMatcher) string {
	matches := func(h *routev3.HeaderMatcher) bool {
		return !s.request.isUnknown(h.GetName()) && (&matcher{request: s.request, client: s.client}).header(h)
	}
	switch {
	case len(headers) == 0:
		return ""
	case s.request == nil:
		return "requests are assumed not to match retriable_request_headers"
	case !slices.ContainsFunc(headers, matches):
		return "the request does not match retriable_request_headers"
	}
	return ""
}

package lint

import (
	"fmt"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleHeaderProtected = "header-protected"

// headerChanges checks the headers that routes and local replies add and remove.
func (k configCheck) headerChanges(v envoyapi.Visit) {
	check := func(name, verb string, at diag.Path) {
		if !modifiable(name) {
			p := problemf(ruleHeaderProtected, at, "the header %q cannot be %s here", name, verb)
			p.Hint = "use the route's host_rewrite_literal or prefix_rewrite"
			k.reject(p, ":-prefixed or host headers may not be "+verb)
		}
	}
	if added := addedHeader(v); added != nil {
		check(added.GetKey(), "modified", v.Path.Field("header.key"))
	}
	if m, ok := v.Message.(interface {
		GetRequestHeadersToRemove() []string
		GetResponseHeadersToRemove() []string
	}); ok && v.Message.ProtoReflect().Descriptor().ParentFile().Package() == routePackage {
		for i, name := range m.GetRequestHeadersToRemove() {
			check(name, "removed", v.Path.Field("request_headers_to_remove").Index(i))
		}
		for i, name := range m.GetResponseHeadersToRemove() {
			check(name, "removed", v.Path.Field("response_headers_to_remove").Index(i))
		}
	}
}

const defaultBodyLimit = 4096

// routeSettings reports the settings of a route that contradict each other or exceed a limit.
func (k configCheck) routeSettings(rc *routev3.RouteConfiguration, r *routev3.Route, at diag.Path) {
	a := r.GetRoute()
	rewrites := []bool{a.GetPrefixRewrite() != "", a.GetRegexRewrite() != nil, a.GetPathRewritePolicy() != nil, a.GetPathRewrite() != ""}
	if first := slices.Index(rewrites, true); first >= 0 && slices.Contains(rewrites[first+1:], true) {
		k.reject(problemf("route-invalid", at.Field("route"), "only one of prefix_rewrite, regex_rewrite, path_rewrite and path_rewrite_policy can be set"),
			"Specify only one of prefix_rewrite, regex_rewrite or path_rewrite_policy")
	}
	limit, body := defaultBodyLimit, r.GetDirectResponse().GetBody()
	if own := rc.GetMaxDirectResponseBodySizeBytes(); own != nil {
		limit = int(own.GetValue())
	}
	if size := len(body.GetInlineString()) + len(body.GetInlineBytes()); limit > 0 && size > limit {
		p := problemf("route-invalid", at.Field("direct_response.body"), "the body has %d bytes, and the limit is %d", size, limit)
		p.Hint = "raise max_direct_response_body_size_bytes in the route configuration"
		k.reject(p, fmt.Sprintf("response body size is %d bytes; maximum is %d", size, limit))
	}
}

// backOff checks the intervals of a retry policy. Envoy reads them in whole milliseconds, and as at least one.
func (k configCheck) backOff(b *routev3.RetryPolicy_RetryBackOff, at diag.Path) {
	base, limit := b.GetBaseInterval(), b.GetMaxInterval()
	if limit != nil && max(limit.AsDuration().Milliseconds(), 1) < base.AsDuration().Milliseconds() {
		k.reject(problemf("route-invalid", at, "max_interval is shorter than base_interval (%s and %s)", canonical.Duration(limit), canonical.Duration(base)),
			"retry_policy.max_interval must greater than or equal to the base_interval")
	}
}

package route

import (
	"fmt"
	"strconv"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"

	"github.com/edsctl/edsctl/internal/text/redact"
)

// describeMatch lists the conditions of a route: `prefix /api, header x-canary is "1"`.
func describeMatch(match *routev3.RouteMatch) string {
	parts := []string{describePath(match)}
	add := func(kind, name, test string, invert bool) {
		if invert {
			kind = "not " + kind
		}
		parts = append(parts, kind+" "+name+" "+test)
	}
	for _, h := range match.GetHeaders() {
		test := describeTest(h.GetName(), headerPattern(h), wantsPresent(h))
		if span := h.GetRangeMatch(); span != nil {
			test = fmt.Sprintf("in [%d, %d)", span.GetStart(), span.GetEnd())
		}
		add("header", h.GetName(), test, h.GetInvertMatch())
	}
	for _, q := range match.GetQueryParameters() {
		add("query", q.GetName(), describeTest(q.GetName(), q.GetStringMatch(), q.GetQueryParameterMatchSpecifier() == nil || q.GetPresentMatch()), false)
	}
	for _, c := range match.GetCookies() {
		add("cookie", c.GetName(), describeTest(c.GetName(), c.GetStringMatch(), true), c.GetInvertMatch())
	}
	if match.GetGrpc() != nil {
		parts = append(parts, "grpc")
	}
	parts = append(parts, connectionConditions(match)...)
	if match.GetRuntimeFraction() != nil {
		parts = append(parts, "runtime_fraction")
	}
	return strings.Join(parts, ", ")
}

func describePath(match *routev3.RouteMatch) string {
	switch p := match.GetPathSpecifier().(type) {
	case *routev3.RouteMatch_Prefix:
		if p.Prefix == "" {
			return "any path"
		}
		return "prefix " + p.Prefix
	case *routev3.RouteMatch_Path:
		return "path " + p.Path
	case *routev3.RouteMatch_PathSeparatedPrefix:
		return "path_separated_prefix " + p.PathSeparatedPrefix
	case *routev3.RouteMatch_SafeRegex:
		return "regex " + p.SafeRegex.GetRegex()
	case *routev3.RouteMatch_ConnectMatcher_:
		return "CONNECT"
	}
	if template := pathTemplate(match); template != "" {
		return "template " + template
	}
	return "custom path matcher"
}

// describeTest describes the test of a header, query parameter or cookie.
func describeTest(name string, pattern *matcherv3.StringMatcher, present bool) string {
	quote := func(value string) string { return strconv.Quote(redact.Generated(value)) }
	if redact.IsSecretHeader(name) {
		quote = func(string) string { return redact.Placeholder }
	}
	switch p := pattern.GetMatchPattern().(type) {
	case *matcherv3.StringMatcher_Exact:
		return "is " + quote(p.Exact)
	case *matcherv3.StringMatcher_Prefix:
		return "starts with " + quote(p.Prefix)
	case *matcherv3.StringMatcher_Suffix:
		return "ends with " + quote(p.Suffix)
	case *matcherv3.StringMatcher_Contains:
		return "contains " + quote(p.Contains)
	case *matcherv3.StringMatcher_SafeRegex:
		return "matches " + quote(p.SafeRegex.GetRegex())
	case *matcherv3.StringMatcher_Custom:
		return "passes a custom matcher"
	}
	if present {
		return "is present"
	}
	return "is absent"
}

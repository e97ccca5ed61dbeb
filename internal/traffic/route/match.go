package route

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	templatev3 "github.com/envoyproxy/go-control-plane/envoy/extensions/path/match/uri_template/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
)

// matcher tests the conditions of one route. A condition that it cannot decide passes and is added to undecided.
type matcher struct {
	request   *received
	client    diag.Client
	undecided []string
	// joinHeaders matches a repeated header as one comma-separated value, not value by value.
	joinHeaders bool
}

func (m *matcher) cannotDecide(what string) bool {
	m.undecided = append(m.undecided, what)
	return true
}

// mismatch names the first condition that the request fails, or returns "". It leaves runtime_fraction to the caller.
func (m *matcher) mismatch(match *routev3.RouteMatch) string {
	if !m.path(match) {
		return "path"
	}
	for _, h := range match.GetHeaders() {
		if !m.header(h) {
			return "header " + h.GetName()
		}
	}
	if m.client == diag.GRPC { // ignores the remaining conditions
		return ""
	}
	for _, q := range match.GetQueryParameters() {
		if !m.queryParameter(q) {
			return "query parameter " + q.GetName()
		}
	}
	for _, c := range match.GetCookies() {
		value, present := lookUp(strings.Join(m.request.values("cookie"), ";"), ";", c.GetName())
		if !m.invert(c.GetInvertMatch(), func() bool { return present && m.text(c.GetStringMatch(), strings.Trim(value, `"`)) }) {
			return "cookie " + c.GetName()
		}
	}
	if kind, _ := m.request.header("content-type"); match.GetGrpc() != nil && !isGRPC(kind) {
		return "content-type"
	}
	m.undecided = append(m.undecided, connectionConditions(match)...)
	return ""
}

func isGRPC(contentType string) bool {
	return contentType == "application/grpc" || strings.HasPrefix(contentType, "application/grpc+")
}

// connectionConditions lists the conditions of a route that the request alone does not decide.
func connectionConditions(match *routev3.RouteMatch) []string {
	var names []string
	if match.GetTlsContext() != nil {
		names = append(names, "tls_context")
	}
	if len(match.GetDynamicMetadata()) > 0 {
		names = append(names, "dynamic_metadata")
	}
	if len(match.GetFilterState()) > 0 {
		names = append(names, "filter_state")
	}
	return names
}

// invert negates a test if asked to, but lets an undecided one pass either way.
func (m *matcher) invert(invert bool, test func() bool) bool {
	before := len(m.undecided)
	return test() != invert || len(m.undecided) > before
}

func (m *matcher) path(match *routev3.RouteMatch) bool {
	if method, _ := m.request.header(":method"); method == "CONNECT" || match.GetConnectMatcher() != nil {
		return method == "CONNECT" && match.GetConnectMatcher() != nil
	}
	fold := envoyapi.Folding(match.GetCaseSensitive() != nil && !match.GetCaseSensitive().GetValue())
	path := m.request.path
	switch p := match.GetPathSpecifier().(type) {
	case *routev3.RouteMatch_Prefix:
		return strings.HasPrefix(fold(path), fold(p.Prefix))
	case *routev3.RouteMatch_Path:
		return fold(path) == fold(p.Path)
	case *routev3.RouteMatch_PathSeparatedPrefix:
		return strings.HasPrefix(fold(path)+"/", fold(p.PathSeparatedPrefix)+"/")
	case *routev3.RouteMatch_SafeRegex:
		return m.regex(p.SafeRegex.GetRegex(), path)
	}
	if template := pathTemplate(match); template != "" {
		return m.regex(templateRegex(template), path)
	}
	return m.cannotDecide("its path matcher")
}

func pathTemplate(match *routev3.RouteMatch) string {
	var config templatev3.UriTemplateMatchConfig
	if match.GetPathMatchPolicy().GetTypedConfig().UnmarshalTo(&config) != nil {
		return ""
	}
	return config.GetPathTemplate()
}

// templateRegex translates a URI template. "*" and "{name}" match one segment, and "**" any number of them.
func templateRegex(template string) string {
	const segment = `-a-zA-Z0-9._~%!$&'()*+,;:@=`
	template = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(template, "*")
	template = regexp.MustCompile(`\{\w+=([^}]*)\}`).ReplaceAllString(template, "$1")
	return strings.NewReplacer(`\*\*`, "["+segment+"/]*", `\*`, "["+segment+"]+").Replace(regexp.QuoteMeta(template))
}

func (m *matcher) header(h *routev3.HeaderMatcher) bool {
	if m.request.isUnknown(h.GetName()) {
		return m.cannotDecide(fmt.Sprintf("the header %s, which Envoy sets or removes (%s)", h.GetName(), m.request.unknown[strings.ToLower(h.GetName())]))
	}

	value, present := m.request.header(h.GetName())
	if m.client == diag.Envoy && h.GetTreatMissingHeaderAsEmpty() {
		present = true
	}
	pattern, span := headerPattern(h), h.GetRangeMatch()
	if pattern == nil && span == nil {
		return (present == wantsPresent(h)) != h.GetInvertMatch()
	}

	values := m.request.values(h.GetName())
	if m.joinHeaders || len(values) == 0 {
		values = []string{value}
	}
	passes := func(value string) bool {
		if span != nil {
			n, err := strconv.ParseInt(value, 10, 64)
			return err == nil && m.isInRange(n, span)
		}
		return matchesAnyValue(h, m.client) || m.text(pattern, value)
	}
	// A missing header fails a test of its value even if the test is inverted.
	return present && m.invert(h.GetInvertMatch(), func() bool { return slices.ContainsFunc(values, passes) })
}

func (m *matcher) isInRange(n int64, span *typev3.Int64Range) bool {
	includesEnd := m.client == diag.GRPC && grpclib.Client{Library: m.request.library}.Has(grpclib.IncludesRangeEnd)
	if includesEnd {
		return span.GetStart() <= n && n <= span.GetEnd()
	}
	return span.GetStart() <= n && n < span.GetEnd()
}

// matchesAnyValue reports whether a condition is an empty exact_match, which Envoy takes for a wildcard.
func matchesAnyValue(h *routev3.HeaderMatcher, client diag.Client) bool {
	_, legacyExact := h.GetHeaderMatchSpecifier().(*routev3.HeaderMatcher_ExactMatch)
	return legacyExact && client == diag.Envoy && headerPattern(h).GetExact() == ""
}

func wantsPresent(h *routev3.HeaderMatcher) bool {
	return h.GetHeaderMatchSpecifier() == nil || h.GetPresentMatch()
}

// headerPattern returns the string matcher of a header, also for the older fields that string_match replaced.
//
//nolint:staticcheck // Envoy and gRPC still accept the deprecated fields.
func headerPattern(h *routev3.HeaderMatcher) *matcherv3.StringMatcher {
	out := &matcherv3.StringMatcher{}
	switch s := h.GetHeaderMatchSpecifier().(type) {
	case *routev3.HeaderMatcher_ExactMatch:
		out.MatchPattern = &matcherv3.StringMatcher_Exact{Exact: s.ExactMatch}
	case *routev3.HeaderMatcher_PrefixMatch:
		out.MatchPattern = &matcherv3.StringMatcher_Prefix{Prefix: s.PrefixMatch}
	case *routev3.HeaderMatcher_SuffixMatch:
		out.MatchPattern = &matcherv3.StringMatcher_Suffix{Suffix: s.SuffixMatch}
	case *routev3.HeaderMatcher_ContainsMatch:
		out.MatchPattern = &matcherv3.StringMatcher_Contains{Contains: s.ContainsMatch}
	case *routev3.HeaderMatcher_SafeRegexMatch:
		out.MatchPattern = &matcherv3.StringMatcher_SafeRegex{SafeRegex: s.SafeRegexMatch}
	default:
		return h.GetStringMatch()
	}
	return out
}

func (m *matcher) queryParameter(q *routev3.QueryParameterMatcher) bool {
	value, present := lookUp(m.request.query, "&", q.GetName())
	if pattern := q.GetStringMatch(); pattern != nil {
		return present && m.text(pattern, value)
	}
	return present == (q.GetQueryParameterMatchSpecifier() == nil || q.GetPresentMatch())
}

func (m *matcher) text(pattern *matcherv3.StringMatcher, value string) bool {
	isMatch, isKnown := envoyapi.MatchString(pattern, value)
	switch {
	case isKnown:
		return isMatch
	case pattern.GetSafeRegex() != nil:
		return m.cannotDecide(fmt.Sprintf("the regular expression %q, which does not compile", pattern.GetSafeRegex().GetRegex()))
	}
	return m.cannotDecide("a custom string matcher")
}

// regex reports whether an expression matches the whole value.
func (m *matcher) regex(expression, value string) bool {
	pattern := &matcherv3.StringMatcher_SafeRegex{SafeRegex: &matcherv3.RegexMatcher{Regex: expression}}
	return m.text(&matcherv3.StringMatcher{MatchPattern: pattern}, value)
}

package route

import (
	"cmp"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	"google.golang.org/protobuf/proto"
)

// conditions returns a copy of a route's match without its runtime_fraction. Deprecated spellings and explicit defaults are
// replaced, so that matches with the same meaning are equal.
func conditions(r *routev3.Route) *routev3.RouteMatch {
	match := proto.CloneOf(cmp.Or(r.GetMatch(), &routev3.RouteMatch{}))
	match.RuntimeFraction = nil
	if match.GetCaseSensitive().GetValue() {
		match.CaseSensitive = nil
	}
	removeEngine(match.GetSafeRegex())
	for _, h := range match.GetHeaders() {
		h.Name = strings.ToLower(h.GetName())
		if h.GetHeaderMatchSpecifier() == nil {
			h.HeaderMatchSpecifier = &routev3.HeaderMatcher_PresentMatch{PresentMatch: true}
		}
		pattern := headerPattern(h)
		removeEngine(pattern.GetSafeRegex())
		if exact, ok := pattern.GetMatchPattern().(*matcherv3.StringMatcher_Exact); pattern != nil && (!ok || exact.Exact != "") { // an empty exact_match matches any value
			h.HeaderMatchSpecifier = &routev3.HeaderMatcher_StringMatch{StringMatch: pattern}
		}
	}
	for _, q := range match.GetQueryParameters() {
		removeEngine(q.GetStringMatch().GetSafeRegex())
	}
	return match
}

// removeEngine removes an empty google_re2, which is the default.
func removeEngine(m *matcherv3.RegexMatcher) {
	if m != nil && proto.Size(m.GetGoogleRe2()) == 0 { //nolint:staticcheck // deprecated, and in use
		m.EngineType = nil
	}
}

package route

import (
	"cmp"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"
)

// WithRivals widens the flow of a route to all requests that meet its conditions, including those that a runtime_fraction
// gives to other routes. It returns nil if those routes depend on more than these conditions.
func (f *Flow) WithRivals() *Flow {
	if wide, isExact := f.widen(); isExact {
		return wide
	}
	return nil
}

// widen is WithRivals for the requests that meet no narrower conditions. isExact is set if it holds for the others too.
func (f *Flow) widen() (_ *Flow, isExact bool) {
	wide, own := *f, conditions(f.host.GetRoutes()[f.index])
	isExact = true
	for i, r := range f.host.GetRoutes() {
		partial := r.GetMatch().GetRuntimeFraction() != nil
		switch {
		case disjoint(r.GetMatch(), own):
		case covers(conditions(r), own):
			wide.rivals = append(wide.rivals, i)
			if !partial {
				return &wide, isExact
			}
		case i > f.index || partial: // an earlier fraction would skew the random numbers of only some of the requests
			isExact = false
		}
	}
	return &wide, isExact
}

// followRivals is matchRoutes for requests that are known to meet the conditions of the given routes.
func (s *splitter) followRivals(indices []int) {
	s.note("rivals", "the shares are fractions of the requests that meet this route's other conditions, except those that an earlier route with different conditions takes")
	rest := anyNumber(1)
	for _, i := range indices {
		if r := s.host.GetRoutes()[i]; rest.share > 0 && !s.skips(r) {
			var taken draw
			taken, rest = s.applyFraction(r, rest)
			s.act(r, i, taken)
		}
	}
	s.passOn(rest)
}

// covers reports whether every request that matches b is certain to match a.
func covers(a, b *routev3.RouteMatch) bool {
	if proto.Equal(a, b) {
		return true
	}

	prefix := a.GetPrefix()
	onlyPrefix := proto.Equal(a, &routev3.RouteMatch{PathSpecifier: &routev3.RouteMatch_Prefix{Prefix: prefix}})
	return onlyPrefix && b.GetConnectMatcher() == nil && strings.HasPrefix(pathStart(b), prefix)
}

// disjoint reports whether it is certain that no path matches both.
func disjoint(a, b *routev3.RouteMatch) bool {
	x, y := pathStart(a), pathStart(b)
	diverge := !strings.HasPrefix(x, y) && !strings.HasPrefix(y, x)
	aEndsTooSoon := a.GetPath() == x && len(x) < len(y)
	bEndsTooSoon := b.GetPath() == y && len(y) < len(x)
	return diverge || aEndsTooSoon || bEndsTooSoon
}

// pathStart returns what every matching path starts with.
func pathStart(m *routev3.RouteMatch) string {
	if m.GetCaseSensitive() != nil && !m.GetCaseSensitive().GetValue() {
		return "/"
	}
	return cmp.Or(m.GetPrefix(), m.GetPath(), m.GetPathSeparatedPrefix(), "/")
}

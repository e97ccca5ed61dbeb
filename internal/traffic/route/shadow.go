package route

import (
	"fmt"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Shadow is a route that Envoy never chooses, because an earlier one takes all of its requests.
type Shadow struct {
	Index, By int
	routes    []*routev3.Route
}

func (s Shadow) String() string {
	label := func(i int) string {
		return fmt.Sprintf("%s (%s)", routeName(s.routes[i], i), describeMatch(s.routes[i].GetMatch()))
	}
	return fmt.Sprintf("route %s is never chosen, because the earlier route %s matches all of its requests", label(s.Index), label(s.By))
}

// HoldsFor reports whether a client uses the earlier route.
func (s Shadow) HoldsFor(client diag.Client) bool {
	return client == diag.Envoy || grpcIgnores(s.routes[s.By]) == ""
}

// Took reports whether the earlier route is one of those that took a request.
func (s Shadow) Took(r *simulate.Route) bool {
	return slices.ContainsFunc(r.Matches, func(m simulate.RouteMatch) bool { return m.Name == routeName(s.routes[s.By], s.By) })
}

// Shadowed returns the routes of a virtual host that are certain to be hidden by one earlier route.
func Shadowed(routes []*routev3.Route) []Shadow {
	if len(routes) < 2 {
		return nil
	}
	var out []Shadow
	sets := requestSets(routes)
	takers := newTakers(sets)
	for i, set := range sets {
		if by := takers.first(set, i, (*requestSet).hides); by < i {
			out = append(out, Shadow{i, by, routes})
		}
	}
	return out
}

// hides reports whether the route of s is certain to leave no request for that of a later set.
func (s *requestSet) hides(later *requestSet) bool {
	havePaths := s.path.GetPathSpecifier() != nil && later.path.GetPathSpecifier() != nil
	return havePaths && !s.partial && s.contains(later)
}

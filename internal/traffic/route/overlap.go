package route

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Handover says that requests which one route took may go to another one after a change.
type Handover struct {
	From int // index in the old routes
	To   int // index in the new routes, or -1 if the requests may match none
	// All is set if it is certain that every request of the old route meets the conditions of the new one, runtime_fraction aside.
	All bool
	// Undecided is set if an edited route may take these requests first, because it may have only widened a condition.
	Undecided bool
}

// Handovers compares two versions of the routes of a virtual host. origins has, for each new route, the index of the old
// route with the same conditions, or -1. The result errs towards listing a handover that no request makes.
// b is the bootstrap of the new version, or nil.
func Handovers(before, after []*routev3.Route, origins []int, clients []diag.Client, b *eds.Bootstrap) (handovers []Handover) {
	successors := slices.Repeat([]int{-1}, len(before))
	for j, i := range origins {
		if i >= 0 {
			successors[i] = j
		}
	}
	if len(before) == len(after) && !slices.Contains(origins, -1) && slices.IsSorted(origins) {
		return nil
	}

	was, now := requestSets(before), requestSets(after)
	var edited []*requestSet
	for j, set := range now {
		if origins[j] < 0 {
			edited = append(edited, set)
		}
	}
	for i, set := range was {
		if successors[i] < 0 {
			set.implied, set.undecided = widenedConditions(set, edited, clients, b)
		}
	}
	formerTakers, currentTakers := newTakers(was), newTakers(now)
	for _, set := range slices.Concat(was, now) {
		set.lastOld, set.lastNew = formerTakers.lastChance(set), currentTakers.lastChance(set)
	}

	// keepOrder reports whether old route i and new route j are in both versions, and neither has overtaken the other.
	keepOrder := func(i, j int) bool {
		if successors[i] < 0 || origins[j] < 0 {
			return false
		}
		wasAhead, isAhead := origins[j] < i, j < successors[i]
		return origins[j] == i || wasAhead == isAhead
	}

	for i, from := range was {
		if from.lastOld < i {
			continue // it takes no requests
		}
		lastCertain := from.lastChanceAtBest(currentTakers)
		for j, to := range now[:min(from.lastNew+1, len(now))] {
			isReachable := to.lastOld >= i && to.lastNew >= j
			if isReachable && !keepOrder(i, j) && from.overlaps(to) {
				handovers = append(handovers, Handover{From: i, To: j, All: to.contains(from), Undecided: j > lastCertain})
			}
		}

		keepsFraction := successors[i] >= 0 && from.partial
		if from.lastNew == len(now) && !keepsFraction && !from.isSharedAmong(now) {
			handovers = append(handovers, Handover{From: i, To: -1, Undecided: lastCertain < len(now)})
		}
	}
	return handovers
}

// requestSet is the requests that meet the conditions of a route.
type requestSet struct {
	path       *routev3.RouteMatch // only the conditions on the path
	start      string              // what every matching path starts with
	conditions []string            // the others, encoded
	values     []valueCondition    // those of them that test a header or a query parameter
	exact      map[string]string   // the required values of headers, and after a "?" those of query parameters
	paths      func() *pathSet     // may return nil
	partial    bool                // the route takes only a fraction of the set
	// implied and undecided are conditions of other routes; see widenedConditions.
	implied, undecided []string
	// lastOld and lastNew are the indexes of the last routes that can get any of the requests.
	lastOld, lastNew int
}

func requestSets(routes []*routev3.Route) []*requestSet {
	sets := make([]*requestSet, len(routes))
	for i, r := range routes {
		sets[i] = newRequestSet(r)
	}
	return sets
}

func newRequestSet(r *routev3.Route) *requestSet {
	match := conditions(r)
	s := &requestSet{
		path:  &routev3.RouteMatch{PathSpecifier: match.PathSpecifier, CaseSensitive: match.CaseSensitive},
		exact: map[string]string{}, partial: r.GetMatch().GetRuntimeFraction() != nil,
	}
	s.start = pathStart(match)
	s.paths = sync.OnceValue(func() *pathSet { return newPathSet(s.path, s.ignoresCase()) })
	if match.GetSafeRegex() != nil {
		if re, err := regexp.Compile(strings.TrimPrefix(match.GetSafeRegex().GetRegex(), "^")); err == nil {
			s.start, _ = re.LiteralPrefix()
		}
	}

	for _, h := range match.GetHeaders() {
		s.values = append(s.values, valueCondition{h, "header" + encode(h)})
		if p := headerPattern(h); p.GetExact() != "" && !p.GetIgnoreCase() && !h.GetInvertMatch() {
			s.exact[strings.ToLower(h.GetName())] = p.GetExact()
		}
	}
	for _, q := range match.GetQueryParameters() {
		s.values = append(s.values, valueCondition{queryAsHeader(q), "query" + encode(q)})
		if value := q.GetStringMatch().GetExact(); value != "" {
			s.exact["?"+q.GetName()] = strings.ToLower(value) // either side may ignore case
		}
	}

	for _, c := range s.values {
		s.conditions = append(s.conditions, c.encoded)
	}
	match.PathSpecifier, match.CaseSensitive, match.Headers, match.QueryParameters = nil, nil, nil, nil
	if proto.Size(match) > 0 {
		s.conditions = append(s.conditions, encode(match))
	}
	return s
}

// lastChanceAtBest returns what lastNew would be if the requests met all undecided conditions.
func (s *requestSet) lastChanceAtBest(routes *takers) int {
	if len(s.undecided) == 0 {
		return s.lastNew
	}
	best := *s
	best.implied = slices.Concat(s.implied, s.undecided)
	return routes.lastChance(&best)
}

// contains reports whether it is certain that every request of other is in s.
func (s *requestSet) contains(other *requestSet) bool {
	coversStart := s.start == "/" || strings.HasPrefix(other.start, s.start)
	if !coversStart || s.asksMoreThan(other) {
		return false
	}
	if other.path.GetConnectMatcher() != nil || proto.Equal(s.path, other.path) {
		return proto.Equal(s.path, other.path)
	}
	if s.needsAutomata(other) {
		return other.paths().isWithin(s.paths())
	}

	start, ignoresCase := other.start, s.ignoresCase()
	if ignoresCase {
		start = strings.ToLower(cmp.Or(other.path.GetPrefix(), other.path.GetPath(), other.path.GetPathSeparatedPrefix(), start))
	}
	startsWith := func(prefix string) bool {
		if ignoresCase {
			prefix = strings.ToLower(prefix)
		}
		return prefix == "/" || strings.HasPrefix(start, prefix)
	}

	switch p := s.path.GetPathSpecifier().(type) {
	case *routev3.RouteMatch_Prefix:
		return startsWith(p.Prefix)
	case *routev3.RouteMatch_PathSeparatedPrefix:
		if startsWith(p.PathSeparatedPrefix + "/") {
			return true
		}
	case *routev3.RouteMatch_SafeRegex:
		// A regular expression does not see the query.
		expr := strings.TrimSuffix(strings.TrimPrefix(p.SafeRegex.GetRegex(), "^"), "$")
		isPrefix := expr == regexp.QuoteMeta(s.start)+".*"
		if isPrefix && !strings.Contains(s.start, "?") {
			return startsWith(s.start)
		}
	}
	return other.isOnePath() && s.matchesPath(other.start)
}

// asksMoreThan reports whether s has a condition, besides those on the path, that other lacks.
func (s *requestSet) asksMoreThan(other *requestSet) bool {
	return slices.ContainsFunc(s.conditions, func(c string) bool {
		return !slices.Contains(other.conditions, c) && !slices.Contains(other.implied, c)
	})
}

// needsAutomata reports whether one of two sets has a regular expression, and both have a pathSet.
func (s *requestSet) needsAutomata(other *requestSet) bool {
	hasRegex := s.path.GetSafeRegex() != nil || other.path.GetSafeRegex() != nil
	return hasRegex && s.paths() != nil && other.paths() != nil
}

// isSharedAmong reports whether it is certain that several routes together take every request of s.
func (s *requestSet) isSharedAmong(routes []*requestSet) bool {
	var takers []*pathSet
	for _, r := range routes {
		takesWholePaths := !r.partial && !r.asksMoreThan(s)
		if takesWholePaths && r.overlaps(s) && r.paths() != nil {
			takers = append(takers, r.paths())
		}
	}
	return len(takers) > 1 && s.paths() != nil && s.paths().isWithin(takers...)
}

// ignoresCase reports whether case_sensitive is false and applies, which it does not to a regular expression.
func (s *requestSet) ignoresCase() bool {
	return s.path.GetCaseSensitive() != nil && !s.path.GetCaseSensitive().GetValue() && s.path.GetSafeRegex() == nil
}

// overlaps reports whether a request can be in both sets.
func (s *requestSet) overlaps(other *requestSet) bool {
	for name, value := range s.exact {
		if required, ok := other.exact[name]; ok && required != value {
			return false
		}
	}
	switch {
	case (s.path.GetConnectMatcher() == nil) != (other.path.GetConnectMatcher() == nil):
		return false
	case s.isOnePath():
		return other.matchesPath(s.start) || other.path.GetPathMatchPolicy() != nil
	case other.isOnePath():
		return other.overlaps(s)
	}
	if !strings.HasPrefix(s.start, other.start) && !strings.HasPrefix(other.start, s.start) {
		return false
	}
	return !s.needsAutomata(other) || s.paths().mayMeet(other.paths())
}

func (s *requestSet) isOnePath() bool { return s.path.GetPath() != "" && s.path.GetPath() == s.start }

// matchesPath reports whether a path is certain to meet the conditions on the path.
func (s *requestSet) matchesPath(path string) bool {
	m := matcher{request: &received{path: path}, client: diag.Envoy}
	return m.path(s.path) && len(m.undecided) == 0
}

// HostFor returns the virtual host that serves a domain, which may have a wildcard, or nil.
func HostFor(config *routev3.RouteConfiguration, domain string) *routev3.VirtualHost {
	if domain == "*" {
		domain = "\x00" // a name that only "*" matches
	}
	hosts := &routev3.RouteConfiguration{VirtualHosts: config.GetVirtualHosts()}
	return findHost(hosts, &received{headers: []Header{{":authority", domain}}}, diag.Envoy)
}

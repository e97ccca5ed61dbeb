package route

import (
	"math/rand/v2"
	"regexp"
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
)

// TestPathSetsAgreeWithRegexp compares random expressions on all short paths.
func TestPathSetsAgreeWithRegexp(t *testing.T) {
	t.Parallel()
	paths := []string{"/"}
	for i := 0; len(paths) < 1300; i++ {
		paths = append(paths, paths[i]+"a", paths[i]+"B", paths[i]+"/", paths[i]+"ü")
	}
	parts := []string{"a", "B", "/", ".", ".*", "[^/]+", "(a|B/)", "a?", "/+", "(?i:b)", "($|/)", "(^a|B)", "[aB]{2}", `\b`, `\B`}
	random := rand.New(rand.NewPCG(1, 2))
	generate := func() (*regexp.Regexp, *pathSet) {
		expr := "^/"
		for range 1 + random.IntN(3) {
			expr += parts[random.IntN(len(parts))]
		}
		match := &routev3.RouteMatch{PathSpecifier: &routev3.RouteMatch_SafeRegex{SafeRegex: &matcherv3.RegexMatcher{Regex: expr}}}
		return regexp.MustCompile(expr + "$"), newPathSet(match, false)
	}
	var within, apart int
	for range 200 {
		a, inA := generate()
		b, inB := generate()
		if inA == nil || inB == nil {
			continue
		}
		if path, _ := findPath([]*pathSet{inA}, []*pathSet{inB}); path != "" && (!a.MatchString(path) || b.MatchString(path)) {
			t.Errorf("%q is said to match %s and not %s", path, a, b)
		}
		isWithin, meet := inA.isWithin(inB), inA.mayMeet(inB)
		for _, path := range paths {
			if a.MatchString(path) && (b.MatchString(path) && !meet || !b.MatchString(path) && isWithin) {
				t.Fatalf("%s and %s: within %t, meet %t, but there is %q", a, b, isWithin, meet, path)
			}
		}
		if isWithin {
			within++
		} else if !meet {
			apart++
		}
	}
	if within < 5 || apart < 5 {
		t.Errorf("only %d pairs are nested and %d disjoint", within, apart)
	}
}

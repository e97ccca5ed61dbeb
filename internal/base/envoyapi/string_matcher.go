package envoyapi

import (
	"regexp"
	"strings"

	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
)

// MatchString reports whether a value matches a pattern. The result is unknown for a custom matcher, and for a regular expression
// that does not compile.
func MatchString(pattern *matcherv3.StringMatcher, value string) (isMatch, isKnown bool) {
	fold := Folding(pattern.GetIgnoreCase())
	switch p := pattern.GetMatchPattern().(type) {
	case *matcherv3.StringMatcher_Exact:
		return fold(value) == fold(p.Exact), true
	case *matcherv3.StringMatcher_Prefix:
		return strings.HasPrefix(fold(value), fold(p.Prefix)), true
	case *matcherv3.StringMatcher_Suffix:
		return strings.HasSuffix(fold(value), fold(p.Suffix)), true
	case *matcherv3.StringMatcher_Contains:
		return strings.Contains(fold(value), fold(p.Contains)), true
	case *matcherv3.StringMatcher_SafeRegex:
		return matchRegex(p.SafeRegex.GetRegex(), value)
	}
	return false, false
}

// matchRegex reports whether an expression matches the whole value.
func matchRegex(expression, value string) (isMatch, isKnown bool) {
	re, err := regexp.Compile(expression)
	if err != nil {
		return false, false
	}
	re.Longest()
	at := re.FindStringIndex(value)
	return at != nil && at[0] == 0 && at[1] == len(value), true
}

// Folding returns the function to apply to two texts before they are compared.
func Folding(ignoreCase bool) func(string) string {
	if ignoreCase {
		return strings.ToLower
	}
	return func(s string) string { return s }
}

package admindump

import (
	"regexp"
	"slices"
	"strings"
)

// StatsMatcher chooses the statistics that an Envoy keeps.
type StatsMatcher struct {
	RejectAll bool                              `json:"reject_all"`
	Excluded  struct{ Patterns []statPattern }  `json:"exclusion_list"`
	Included  *struct{ Patterns []statPattern } `json:"inclusion_list"`
}

// keeps reports whether the proxy is known to keep a statistic. m may be nil.
func (m *StatsMatcher) keeps(name string) bool {
	matches := func(p statPattern) bool { return p.matches(name) }
	mayMatch := func(p statPattern) bool { return p.Custom != nil || p.matches(name) }
	switch {
	case m == nil:
		return true
	case m.Included != nil:
		return slices.ContainsFunc(m.Included.Patterns, matches)
	}
	return !m.RejectAll && !slices.ContainsFunc(m.Excluded.Patterns, mayMatch)
}

// statPattern is a StringMatcher.
type statPattern struct {
	Exact, Prefix, Suffix, Contains string

	Regex      *struct{ Regex string } `json:"safe_regex"`
	Custom     *struct{}
	IgnoreCase bool `json:"ignore_case"`
}

func (p statPattern) matches(name string) bool {
	if p.Regex != nil {
		isMatch, _ := regexp.MatchString("^(?:"+p.Regex.Regex+")$", name) // Envoy has accepted it
		return isMatch
	}

	text := p.Exact + p.Prefix + p.Suffix + p.Contains // only one is set
	if p.IgnoreCase {
		name, text = strings.ToLower(name), strings.ToLower(text)
	}
	switch {
	case p.Prefix != "":
		return strings.HasPrefix(name, text)
	case p.Suffix != "":
		return strings.HasSuffix(name, text)
	case p.Contains != "":
		return strings.Contains(name, text)
	}
	return name == text
}

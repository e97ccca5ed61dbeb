package route

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/re2"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// widening says whether a new condition takes all requests of an old one.
type widening uint8

const (
	losesSome widening = iota
	mayKeepAll
	keepsAll
)

// valueCondition tests a header, or a query parameter as if it were a header whose name starts with "?".
type valueCondition struct {
	*routev3.HeaderMatcher
	encoded string // as in requestSet.conditions
}

func queryAsHeader(q *routev3.QueryParameterMatcher) *routev3.HeaderMatcher {
	h := &routev3.HeaderMatcher{Name: "?" + q.GetName()}
	switch test := q.GetQueryParameterMatchSpecifier().(type) {
	case *routev3.QueryParameterMatcher_StringMatch:
		h.HeaderMatchSpecifier = &routev3.HeaderMatcher_StringMatch{StringMatch: test.StringMatch}
	case *routev3.QueryParameterMatcher_PresentMatch:
		h.HeaderMatchSpecifier = &routev3.HeaderMatcher_PresentMatch{PresentMatch: test.PresentMatch}
	}
	return h
}

// widenedConditions returns the conditions of the edited routes that all requests of a replaced route meet, or may meet.
// Each condition must be wide enough by itself, so splitting a route for GET|POST into one for each method counts as a loss.
func widenedConditions(replaced *requestSet, edited []*requestSet, clients []diag.Client, b *eds.Bootstrap) (certain, undecided []string) {
	for _, was := range replaced.values {
		for _, route := range edited {
			for _, now := range route.values {
				isNewTest := now.Name == was.Name && now.encoded != was.encoded
				if !isNewTest || !replaced.overlaps(route) {
					continue
				}
				switch compareConditions(was, now, clients, b) {
				case keepsAll:
					certain = append(certain, now.encoded)
				case mayKeepAll:
					undecided = append(undecided, now.encoded)
				case losesSome:
				}
			}
		}
	}
	return certain, undecided
}

// compareConditions returns the worst result among the clients.
func compareConditions(was, now valueCondition, clients []diag.Client, b *eds.Bootstrap) widening {
	if slices.Contains(clients, diag.Envoy) && now.isTooLarge(b) && !was.isTooLarge(b) {
		return losesSome
	}

	result := keepsAll
	mayRepeat := !strings.HasPrefix(now.Name, ":")
	if mayRepeat && now.isInverted() && !was.isInverted() {
		result = mayKeepAll // one request can have both a wanted and an excluded value
	}
	for _, client := range clients {
		result = min(result, seekLostValue(was, now, client))
	}
	return result
}

// seekLostValue has the automata propose a value that only the old condition accepts, and the client's matcher confirm it.
func seekLostValue(was, now valueCondition, client diag.Client) widening {
	isLost := func(value string) bool { return was.accepts(client, value) && !now.accepts(client, value) }
	losesMissing := was.accepts(client) && !now.accepts(client)
	switch {
	case losesMissing, slices.ContainsFunc(slices.Concat(was.samples(), now.samples()), isLost):
		return losesSome
	case headerPattern(was.HeaderMatcher) == nil && headerPattern(now.HeaderMatcher) == nil:
		return keepsAll // the samples cover ranges and presence
	}

	oldExpr, oldIsExact := was.expression(client)
	newExpr, newIsExact := now.expression(client)
	foreign := slices.DeleteFunc([]rune(oldExpr+newExpr), func(r rune) bool { return r <= unicode.MaxASCII })
	alphabet := slices.Concat(pathCharacters, []rune(" \t?#"), foreign)
	before, after := newAutomaton(oldExpr, alphabet), newAutomaton(newExpr, alphabet)
	if before == nil || after == nil {
		return losesSome
	}

	// A lost value meets the old condition, and fails the new one.
	var inside, outside []*pathSet
	if was.isInverted() {
		outside = append(outside, before)
	} else {
		inside = append(inside, before)
	}
	if now.isInverted() {
		inside = append(inside, after)
	} else {
		outside = append(outside, after)
	}

	value, found, complete := findText(inside, outside)
	switch {
	case found && isLost(value):
		return losesSome
	case found, !complete, !oldIsExact, !newIsExact, !before.isExact(), !after.isExact():
		return mayKeepAll
	}
	return keepsAll
}

// accepts reports whether a request with these values of the header may meet the condition.
func (c valueCondition) accepts(client diag.Client, values ...string) bool {
	m := matcher{request: &received{}, client: client}
	for _, value := range values {
		m.request.headers = append(m.request.headers, Header{c.Name, value})
	}
	return m.header(c.HeaderMatcher)
}

// samples returns a value that is not a number, and the numbers on both sides of each end of a range.
func (c valueCondition) samples() []string {
	values := []string{"x"}
	if span := c.GetRangeMatch(); span != nil {
		for _, n := range []int64{span.Start - 1, span.Start, span.End - 1, span.End} {
			values = append(values, strconv.FormatInt(n, 10))
		}
	}
	return values
}

// expression matches the values that the condition accepts, or those that it refuses if it is inverted.
func (c valueCondition) expression(client diag.Client) (expr string, isExact bool) {
	if span := c.GetRangeMatch(); span != nil {
		const maxNumbers = 200
		var numbers []string
		for n := span.Start; n < span.End && len(numbers) < maxNumbers; n++ {
			numbers = append(numbers, strconv.FormatInt(n, 10))
		}
		return strings.Join(numbers, "|"), false
	}

	pattern := headerPattern(c.HeaderMatcher)
	if pattern == nil || matchesAnyValue(c.HeaderMatcher, client) {
		return ".*", true
	}
	if pattern.GetIgnoreCase() {
		expr = "(?i)"
	}
	switch p := pattern.GetMatchPattern().(type) {
	case *matcherv3.StringMatcher_Exact:
		return expr + regexp.QuoteMeta(p.Exact), true
	case *matcherv3.StringMatcher_Prefix:
		return expr + regexp.QuoteMeta(p.Prefix) + ".*", true
	case *matcherv3.StringMatcher_Suffix:
		return expr + ".*" + regexp.QuoteMeta(p.Suffix), true
	case *matcherv3.StringMatcher_Contains:
		return expr + ".*" + regexp.QuoteMeta(p.Contains) + ".*", true
	case *matcherv3.StringMatcher_SafeRegex:
		return p.SafeRegex.GetRegex(), true
	}
	return ".*", false
}

func (c valueCondition) isInverted() bool {
	testsValue := headerPattern(c.HeaderMatcher) != nil || c.GetRangeMatch() != nil
	wantsMatch := testsValue || wantsPresent(c.HeaderMatcher)
	return wantsMatch == c.InvertMatch
}

// isTooLarge reports whether the condition's regular expression exceeds the limit of an Envoy with that bootstrap.
func (c valueCondition) isTooLarge(b *eds.Bootstrap) bool {
	regex := headerPattern(c.HeaderMatcher).GetSafeRegex()
	limit, _ := deployment.RegexLimit(regex, b)
	size, err := re2.ProgramSize(regex.GetRegex(), re2.Latin1)
	return err == nil && uint64(size) > limit
}

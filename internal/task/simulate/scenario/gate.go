package scenario

import (
	"cmp"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Violation is a false assertion, an overloaded host or too many failed requests.
type Violation struct {
	Result     *simulate.Result
	Message    string
	Details    []string
	IsOverload bool

	assertion string // that is false
}

// String names the result and the violation, without the details.
func (v Violation) String() string {
	return fmt.Sprintf("%s (%s): %s", v.Result.Name, phrase.Client(v.Result.Client), v.Message)
}

// orDropped follows "fail" in a text about Plan.MaxFailed, which counts drops too.
func orDropped(r *simulate.Result) string {
	if r.Dropped > 0 {
		return " or are dropped"
	}
	return ""
}

// check applies the assertions and limits to one result, and records in its context which of them it breaks.
func (p *Plan) check(scope *assertion.Scope, r *simulate.Result, c *ResultContext) ([]Violation, error) {
	asserted := r
	if c.usual != nil { // assertions may read the capacity
		asserted = new(*r)
		asserted.Capacity = c.usual.Capacity
	}
	violations, err := falseAssertions(scope, p.Assertions, asserted)
	if err != nil {
		return nil, err
	}
	c.FalseAssertions = assertionsOf(violations)

	return append(onRoute(c.route, violations...), p.checkLimits(r, c)...), nil
}

func assertionsOf(violations []Violation) []string {
	return grouping.Map(violations, func(v Violation) string { return v.assertion })
}

// checkLimits is check without the assertions.
func (p *Plan) checkLimits(r *simulate.Result, c *ResultContext) (violations []Violation) {
	if p.Capacity > 0 {
		violations = onRoute(c.limitedRoute, overloadViolations(cmp.Or(c.usual, r))...)
	}
	if details, asSimulated := excessFailures(r, c.FailUndetected, p.MaxFailed); len(details) > 0 && !c.isExempt {
		c.ExceedsMaxFailed = true
		c.ExceedsAsSimulated = asSimulated
		message := fmt.Sprintf("more than %s of requests fail%s", phrase.ExactPercent(*p.MaxFailed), orDropped(r))
		violations = append(violations, onRoute(c.route, Violation{Result: r, Message: message, Details: details})...)
	}
	return violations
}

// onRoute adds the name of a route, which may be empty, to the details of some violations.
func onRoute(route string, violations ...Violation) []Violation {
	if route == "" {
		return violations
	}
	for i := range violations {
		violations[i].Details = append(slices.Clip(violations[i].Details), "these are the requests of route "+route)
	}
	return violations
}

func (o *Outcome) scope() *assertion.Scope {
	var scope assertion.Scope
	for _, r := range o.Results {
		scope.Add(o.plan.Assertions, r)
	}
	return &scope
}

func (o *Outcome) unmatchedIn(scope *assertion.Scope) map[*assertion.Assertion][]string {
	checked := slices.DeleteFunc(slices.Clone(o.Results), func(r *simulate.Result) bool { return !hasShares(r) })
	warnings := map[*assertion.Assertion][]string{}
	for _, a := range o.plan.Assertions {
		warnings[a] = scope.Unmatched(a, checked)
	}
	return warnings
}

func falseAssertions(scope *assertion.Scope, assertions []*assertion.Assertion, r *simulate.Result) (out []Violation, err error) {
	outcomes, err := scope.Evaluate(assertions, r)
	if err != nil {
		return nil, fmt.Errorf("%s (%s): %w", r.Name, r.Client, err)
	}
	for _, outcome := range outcomes {
		if !outcome.Holds {
			text := outcome.Assertion.String()
			out = append(out, Violation{Result: r, Message: "assertion is false: " + text, Details: outcome.Values, assertion: text})
		}
	}
	return out, nil
}

func overloadViolations(r *simulate.Result) []Violation {
	details := overloads(r)
	if len(details) == 0 {
		return nil
	}
	message := fmt.Sprintf("an endpoint exceeds the capacity of %g requests/s", r.Capacity.RPS)
	return []Violation{{Result: r, Message: message, Details: details, IsOverload: true}}
}

// overloads describes the first few situations in which a host is above its capacity.
func overloads(r *simulate.Result) []string {
	var lines []string
	add := func(when string, h *simulate.HostLoad) {
		lines = append(lines, fmt.Sprintf("%s, %s gets %s", when, h.Address, phrase.RateBeside(h.Rate, r.Capacity.RPS)))
	}
	if r.Capacity != nil && r.Capacity.Overloaded > 0 {
		add("as simulated", r.Capacity.Hottest)
	}
	for _, f := range r.Failures {
		if f.Overloaded > 0 {
			add("if "+f.Name+" fails", f.Hottest)
		}
	}
	return firstFew(lines)
}

// worstCase returns the share of requests that fail, whether or not the client is told of the failure.
func worstCase(f simulate.Failure) float64 { return max(f.FailReported, f.FailUnreported) }

// failUnreported returns the share of requests that fail if the endpoints of the Fail changes behind a result only refuse
// connections. It is 0 if there are no such changes.
func failUnreported(s *Subject, r *simulate.Result) (float64, error) {
	options := sharesOnly(s.Options)
	options.Changes = slices.DeleteFunc(slices.Clone(options.Changes), func(c simulate.Change) bool { return c.Kind == simulate.Fail })
	if len(options.Changes) == len(s.Options.Changes) {
		return 0, nil
	}
	down := map[host]bool{}
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; IsDead(e) {
			down[hostOf(r.Definition(e))] = true
		}
	}
	failed := selector.Func("failed", func(g *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool { return down[hostOf(g, e)] })
	options.Changes = append(options.Changes, simulate.Change{Kind: simulate.Unreachable, Selector: failed})
	unreported, err := s.Simulate(options)
	if err != nil || unreported.Outcome == nil {
		return 0, err
	}
	return unreported.Outcome.Failed, nil
}

// excessFailures describes the worst few situations in which more requests fail than a limit, which may be nil.
// asSimulated is set if that takes none of the ranked failures.
func excessFailures(r *simulate.Result, unreported float64, limit *float64) (lines []string, asSimulated bool) {
	if limit == nil || r.Outcome == nil {
		return nil, false
	}

	add := func(when string, failed float64) {
		if exceeds(failed, limit) {
			lines = append(lines, fmt.Sprintf("%s, %s of requests fail%s", when, phrase.ShareBeside(failed, *limit), orDropped(r)))
		}
	}
	if unreported > r.Outcome.Failed+tolerance {
		add("if the simulated failure is not reported", unreported)
	} else {
		add("as simulated", r.Outcome.Failed)
	}
	asSimulated = len(lines) > 0

	for _, f := range slices.SortedStableFunc(slices.Values(r.Failures), func(a, b simulate.Failure) int { return cmp.Compare(worstCase(b), worstCase(a)) }) {
		when := "if " + f.Name + " fails"
		if f.FailUnreported > f.FailReported+tolerance {
			when += " and is not reported"
		}
		add(when, worstCase(f))
	}
	return firstFew(lines), asSimulated
}

// exceeds reports whether a share is above a limit, which may be nil.
func exceeds(share float64, limit *float64) bool { return limit != nil && share > *limit+tolerance }

func firstFew(lines []string) []string {
	const limit = 5
	if len(lines) > limit {
		return slices.Concat(lines[:limit], []string{fmt.Sprintf("and %d more", len(lines)-limit)})
	}
	return lines
}

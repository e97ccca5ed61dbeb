package assertion

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file evaluates CEL expressions over simulation results: the fields of the JSON output by their names, and
// share, count and healthy, which take a selector and return the share of its endpoints, their number and the number of the
// healthy ones. Numbers within 1e-12 compare as equal, and addresses, health and localities compare as in selectors.

// Assertion is a compiled expression.
type Assertion struct {
	text     string
	ast      *cel.Ast
	analysis *Analysis
}

// Compile parses and checks expressions. An error names the expression and what is wrong in it.
func Compile(texts []string) ([]*Assertion, error) {
	if len(texts) == 0 {
		return nil, nil
	}
	env, err := newEnvironment(nil)
	if err != nil {
		return nil, err
	}
	var out []*Assertion
	for _, text := range texts {
		checked, err := compile(env, text)
		if err != nil {
			return nil, hint.With(fmt.Errorf("assertion %q: %w", text, err), PercentHints(text)...)
		}
		if t := checked.OutputType(); !t.IsExactType(types.BoolType) && !t.IsExactType(types.DynType) {
			return nil, fmt.Errorf("assertion %q: must be true or false, but has type %s", text, t)
		}

		analysis := Analyze(checked)
		for _, argument := range analysis.Arguments(CountFunction, HealthyFunction) {
			if _, err := selector.Parse(argument); err != nil {
				return nil, fmt.Errorf("assertion %q: %w", text, err)
			}
		}
		out = append(out, &Assertion{text: text, ast: checked, analysis: analysis})
	}
	return out, nil
}

// String is the expression as written.
func (a *Assertion) String() string { return a.text }

// Outcome is what an assertion came to.
type Outcome struct {
	Assertion *Assertion
	Holds     bool
	// Values are the parts of a false assertion with their values, the inner ones first: share("zone=a") = 0.7.
	Values []string
}

// Evaluate applies assertions to a result. Errors: an expression cannot be computed, for instance because the selector
// of a share matches nothing.
// A selector that has matched within the scope may match nothing in r.
func (s *Scope) Evaluate(assertions []*Assertion, r *simulate.Result) ([]Outcome, error) {
	if len(assertions) == 0 {
		return nil, nil
	}
	fields, err := fieldsOf(r)
	if err != nil {
		return nil, err
	}
	var out []Outcome
	for _, a := range assertions {
		outcome, err := a.evaluate(s.functions(a, r), nameTestOf(r), fields)
		if err != nil {
			return nil, fmt.Errorf("assertion %q: %w", a.text, oneLine(err))
		}
		out = append(out, outcome)
	}
	return out, nil
}

func (a *Assertion) evaluate(functions selectorFunctions, answersTo NameTest, fields map[string]any) (Outcome, error) {
	env, err := newEnvironment(functions)
	if err != nil {
		return Outcome{}, err
	}
	program, err := env.Program(a.ast, cel.EvalOptions(cel.OptTrackState), a.analysis.Operators(answersTo, nil))
	if err != nil {
		return Outcome{}, err
	}
	value, details, err := program.Eval(fields)
	for _, name := range []string{"fleet", "failures", "capacity"} {
		if err != nil && fields[name] == nil && Uses(a.text, name) {
			return Outcome{}, fmt.Errorf("%s is available only with --%s", name, name)
		}
	}
	if err != nil && fields["outcome"] == nil && Uses(a.text, "outcome") {
		return Outcome{}, errors.New("outcome is available only with --unreachable or --max-failed")
	}
	return a.outcomeOf(value, details, err)
}

// outcomeOf interprets what a program has returned.
func (a *Assertion) outcomeOf(value ref.Val, details *cel.EvalDetails, err error) (Outcome, error) {
	switch {
	case err != nil && strings.Contains(err.Error(), "no such overload"):
		return Outcome{}, fmt.Errorf("%w (numbers in a result are doubles: write 2.0 instead of 2)", err)
	case err != nil:
		return Outcome{}, err
	}
	holds, ok := value.Value().(bool)
	if !ok {
		return Outcome{}, fmt.Errorf("must be true or false, but is %s", show(value))
	}
	out := Outcome{Assertion: a, Holds: holds}
	if !holds {
		out.Values = explain(a.ast.NativeRep(), details.State())
	}
	return out, nil
}

func (s *Scope) functions(a *Assertion, r *simulate.Result) selectorFunctions {
	return func(name, text string) (float64, error) {
		selection, err := selector.Parse(text)
		if err != nil {
			return 0, err
		}
		if name == ShareFunction {
			return s.share(r, selection)
		}

		s.recordTerms(a, selection, r) // Add does not see a selector that the expression computes
		return countFor(name, r, selection), nil
	}
}

// countFor computes count or healthy.
func countFor(function string, r *simulate.Result, selection selector.Selector) float64 {
	all, healthy := count(r, selection)
	if function == HealthyFunction {
		return float64(healthy)
	}
	return float64(all)
}

func (s *Scope) share(r *simulate.Result, selection selector.Selector) (float64, error) {
	for _, member := range selector.Members(selection) {
		if _, err := r.Share(member); err != nil && !s.matched[member.String()] {
			return 0, err
		}
	}
	sum, _ := r.Share(selection) // it is 0 if the selector matches only in other results
	return sum, nil
}

// fieldsOf is a result as the JSON output has it. Fields that are left out there are null, so that an expression can ask
// for them.
func fieldsOf(r *simulate.Result) (map[string]any, error) {
	if r.Labels == nil { // only a reported result has them already
		r = new(*r)
		r.Labels = shares.ByLabel(r)
	}

	text, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	fields := map[string]any{"labels": []any{}} // JSON omits an empty list
	if err := json.Unmarshal(text, &fields); err != nil {
		return nil, err
	}
	for _, name := range Variables() {
		switch {
		case fields[name] != nil:
		case IsShare(name): // JSON omits some when they are 0
			fields[name] = 0.0
		default:
			fields[name] = nil
		}
	}
	return fields, nil
}

// oneLine puts the lines of an error into one.
func oneLine(err error) error {
	if lines := strings.Split(err.Error(), "\n"); len(lines) > 1 {
		return errors.New(strings.Join(lines, "; "))
	}
	return err
}

package assertion

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"cel.dev/cel-go/cel"

	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file evaluates standing assertions, which are those of a project's settings. They apply to many results, and may come from
// a stranger.

// MaxCost limits the work of the standing assertions in one run. The unit is CEL's, which is about one operation.
const MaxCost = 10_000_000

// endpointsPerCost is how many endpoints a selector can test for one unit of cost.
const endpointsPerCost = 5

// ErrTooCostly says that the assertions have used up MaxCost.
var ErrTooCostly = fmt.Errorf("the assertions exceed the cost limit of %d operations", MaxCost)

// flagVariables are the fields of a result that only a flag of simulate fills.
var flagVariables = []string{"capacity", "failures", "fleet", "keys", "outcome", "route", "rps", "sample", "steps", "what_ifs"}

// CheckStanding returns the first mistake in a standing assertion.
func CheckStanding(text string) error {
	if err := checkSize(text); err != nil {
		return fmt.Errorf("the assertion is too large for the cost limit: %w", err)
	}
	compiled, err := Compile([]string{text})
	if err != nil {
		return err
	}

	mistakes := Mistakes(text)
	for _, name := range flagVariables {
		if compiled[0].analysis.Uses(name) {
			mistakes = append(mistakes, name+" needs a flag of simulate, so the settings cannot use it")
		}
	}
	for _, argument := range compiled[0].analysis.Arguments(ShareFunction) {
		if _, err := selector.Parse(argument); err != nil {
			mistakes = append(mistakes, err.Error())
		}
	}
	if len(mistakes) > 0 {
		return fmt.Errorf("assertion %q: %s", text, mistakes[0])
	}
	return nil
}

// Standing evaluates standing assertions within MaxCost. The zero value is ready, and safe for concurrent use.
type Standing struct {
	cost atomic.Uint64

	mu   sync.Mutex
	idle []*evaluator
}

// Spend adds to the cost of the run, and returns ErrTooCostly once that is above the limit.
func (s *Standing) Spend(cost uint64) error {
	if s.cost.Add(cost) > MaxCost {
		return ErrTooCostly
	}
	return nil
}

// Evaluate applies an assertion to a result. The share of no endpoint is 0.
func (s *Standing) Evaluate(a *Assertion, in *Input) (Outcome, error) {
	if err := s.Spend(1); err != nil {
		return Outcome{}, err
	}

	e := s.takeEvaluator()
	defer s.release(e)
	program, err := e.programOf(a)
	if err != nil {
		return Outcome{}, err
	}

	e.in = in
	value, details, err := program.Eval(in)
	var cost uint64
	if actual := details.ActualCost(); actual != nil {
		cost = *actual
	}
	if err != nil && strings.Contains(err.Error(), "cost limit exceeded") {
		cost = MaxCost
	}
	if err := s.Spend(cost); err != nil {
		return Outcome{}, err
	}

	outcome, err := a.outcomeOf(value, details, errors.Join(in.err, err))
	if err != nil {
		return Outcome{}, oneLine(err)
	}
	return outcome, nil
}

func (s *Standing) takeEvaluator() *evaluator {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.idle) == 0 {
		return &evaluator{run: s, programs: map[*Assertion]cel.Program{}, patterns: map[string]pattern{}}
	}
	e := s.idle[len(s.idle)-1]
	s.idle = s.idle[:len(s.idle)-1]
	return e
}

func (s *Standing) release(e *evaluator) {
	e.in = nil
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, e)
}

// evaluator keeps programs, which take much longer to plan than to run. Their functions read its current input.
type evaluator struct {
	run      *Standing
	env      *cel.Env
	programs map[*Assertion]cel.Program
	patterns map[string]pattern // by their source
	in       *Input
}

func (e *evaluator) programOf(a *Assertion) (_ cel.Program, err error) {
	if e.env == nil {
		if e.env, err = newEnvironment(e.compute); err != nil {
			return nil, err
		}
	}
	if e.programs[a] == nil {
		answersTo := func(address, name string) bool { return e.in.answersTo(address, name) }
		e.programs[a], err = e.env.Program(a.ast, a.analysis.Operators(answersTo, e.spendOnOperands), cel.CustomDecoratorV2(e.replaceMatches), e.spendOnLoops(a),
			cel.EvalOptions(cel.OptTrackState), cel.CostTracking(e), cel.CostLimit(MaxCost))
	}
	return e.programs[a], err
}

// selectorCall is a call of share, count or healthy.
type selectorCall struct{ function, selector string }

func (e *evaluator) compute(function, text string) (float64, error) {
	call, r := selectorCall{function, text}, e.in.result
	if value, isKnown := e.in.values[call]; isKnown {
		return value, nil
	}

	terms := strings.Count(text, ",") + 1 // parsing compares each with the others
	e.spend(terms * (selectorCost + terms + len(r.Endpoints)/endpointsPerCost))
	selection, err := selector.Parse(text)
	if err != nil {
		return 0, err
	}

	if function == ShareFunction {
		e.in.values[call], _ = r.Share(selection) // the error says that there is no such endpoint
	} else {
		e.in.values[call] = countFor(function, r, selection)
	}
	return e.in.values[call], nil
}

// Input is a result as the assertions see it. It is not safe for concurrent use.
type Input struct {
	result    *simulate.Result
	answersTo NameTest
	values    map[selectorCall]float64
	fields    map[string]any
	err       error
}

// NewInput returns the input for a result.
func NewInput(r *simulate.Result) *Input {
	return &Input{result: r, answersTo: nameTestOf(r), values: map[selectorCall]float64{}}
}

// ResolveName is for CEL. The fields are converted only now, because most assertions only call functions.
func (in *Input) ResolveName(name string) (any, bool) {
	if in.fields == nil && in.err == nil {
		in.fields, in.err = fieldsOf(in.result)
	}
	value, ok := in.fields[name]
	return value, ok
}

// Parent is for CEL.
func (*Input) Parent() cel.Activation { return nil }

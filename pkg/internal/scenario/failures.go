package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/parallel"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// failureWorkers bounds memory, since each worker holds a complete result.
const failureWorkers = 4

// analyzeFailures fails each member of the plan's domain in turn and adds the ranked outcomes to base.
func (p *Plan) analyzeFailures(s Subject, base *simulate.Result, progress func(float64)) error {
	faults := p.Failures.faults(base)
	outcomes := make([]simulate.Failure, len(faults))
	notes, errs := make([]diag.Notes, len(faults)), make([]error, len(faults))
	var mu sync.Mutex
	done := 0
	parallel.For(len(faults), failureWorkers, func(i int) {
		outcomes[i], notes[i], errs[i] = faults[i].analyze(s, p.Capacity)
		mu.Lock()
		defer mu.Unlock()
		done++
		progress(float64(done) / float64(len(faults)))
	})
	if err := cmp.Or(errs...); err != nil {
		return err
	}
	slices.SortStableFunc(outcomes, worstFirst)
	base.Failures = outcomes
	seen := base.TypedNotes()
	for i := range faults {
		for _, note := range notes[i] {
			switch {
			case !seen.Add(note):
			case strings.HasPrefix(note.Code, "outcome"): // these hold for any failure
				base.AddNotes(note)
			default:
				base.AddNotes(note.About(fmt.Sprintf("if %s fails", faults[i].selector)))
			}
		}
	}
	if len(faults) > 0 {
		base.AddNotes(p.failureNotes(base)...)
	}
	return nil
}

// analyze simulates the fault twice: reported to the client, and left to the client's own detection.
func (f *fault) analyze(s Subject, capacity float64) (simulate.Failure, diag.Notes, error) {
	var results []*simulate.Result
	var notes diag.Notes
	for _, kind := range []simulate.ChangeKind{simulate.Fail, simulate.Unreachable} {
		options := sharesOnly(s.Options)
		options.Outcome, options.Changes = true, append(slices.Clone(options.Changes), simulate.Change{Kind: kind, Selector: f.selector})
		r, err := s.Simulate(options)
		if err != nil {
			return simulate.Failure{}, nil, err
		}
		if len(r.Endpoints) == 0 || r.Outcome == nil {
			return simulate.Failure{}, nil, errors.New("cannot simulate the failure of " + f.selector.String() + ": " + r.Message)
		}
		results, notes = append(results, r), append(notes, r.TypedNotes()...)
	}
	out := f.outcome(results[0], capacity)
	out.FailReported, out.FailUnreported = results[0].Outcome.Failed, results[1].Outcome.Failed
	// FailUnreported shows what these notes warn of.
	return out, slices.DeleteFunc(notes, func(n diag.Note) bool { return n.Code == "unmonitored" }), nil
}

// outcome summarizes the result of a simulation with the fault.
func (f *fault) outcome(r *simulate.Result, capacity float64) simulate.Failure {
	out := simulate.Failure{Name: f.selector.String(), Equivalent: f.equivalent, Lost: r.Unavailable, Untraced: r.Untraced}
	failed := func(e *simulate.Endpoint) bool { return f.selector.Match(r.Definition(e)) }
	dead := func(e *simulate.Endpoint) bool { return isDown(e) || failed(e) }
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if !dead(e) {
			continue
		}
		out.ToDead = min(out.ToDead+e.Share, 1)
		if e.Class != simulate.ClassDuplicate && failed(e) {
			out.Failed++
		}
	}
	out.Hottest, out.Overloaded = hostLoads(r, dead, capacity)
	return out
}

// worstFirst orders failures by the requests that fail, then by the load of the hottest survivor, then by the requests
// that fail if the failure is not reported.
func worstFirst(a, b simulate.Failure) int {
	failing := func(f simulate.Failure) float64 { return math.Round((f.Lost + f.ToDead) / tolerance) }
	hottest := func(f simulate.Failure) float64 {
		if f.Hottest == nil {
			return 0
		}
		return math.Round(f.Hottest.Share / tolerance)
	}
	return cmp.Or(cmp.Compare(failing(b), failing(a)), cmp.Compare(hottest(b), hottest(a)),
		cmp.Compare(math.Round(b.FailUnreported/tolerance), math.Round(a.FailUnreported/tolerance)))
}

func (p *Plan) failureNotes(r *simulate.Result) diag.Notes {
	notes := diag.Notes{{Code: "failures", Text: "failure analysis assumes that the client already sees the failed endpoints as unhealthy, except under \"fail if unreported\""}}
	if r.Fleet != nil && (p.Failures == Zone || p.Failures == Region) {
		notes.Add(diag.Note{Code: "failures", Text: fmt.Sprintf("callers in a failed %s are assumed to keep sending requests", p.Failures)})
	}
	if p.Capacity > 0 && p.MaxFailed == nil && slices.ContainsFunc(r.Failures, func(f simulate.Failure) bool { return worstCase(f) > 0 }) {
		notes.Add(diag.Note{Code: "capacity", Text: "--capacity checks only surviving hosts; to limit failed requests too, add --max-failed PERCENT"})
	}
	return notes
}

package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Plan says what to compute for each subject, besides its shares.
type Plan struct {
	Compare  bool               // also simulate without the what-ifs
	Sweep    *selector.Selector // fail 0 to 100% of these endpoints
	Failures Domain             // fail each of these in turn; empty for none
	Capacity float64            // requests per second that one host can serve; 0 for no limit
	// MaxFailed, if set, is the share of requests that may fail, as simulated and after each of the Failures.
	MaxFailed *float64
	// ChecksSpares applies MaxFailed even to a cluster that gets no requests, because the user has named it.
	ChecksSpares bool
	// Assertions must hold for each result that has shares.
	Assertions []*assertion.Assertion
	// Question has the what-ifs in words. Run adds what the other fields ask for.
	Question Question
	// ForPeople also computes the parts of each ResultContext that only text, Markdown and HTML show.
	ForPeople bool
	// WhatIfs describes the what-ifs in the options of the subjects. Each result and sweep repeats it.
	WhatIfs []string
	// Progress, if set, receives an estimate of the fraction of the work that is done.
	Progress func(done float64)

	onlyLimits bool // nothing reads the results, except to check Capacity and MaxFailed
}

// Outcome is the result of a Plan, judged by its assertions and limits.
type Outcome struct {
	Results []*simulate.Result // one per subject
	Before  []*simulate.Result // with Plan.Compare, one per subject
	Sweeps  []*simulate.Sweep  // with Plan.Sweep, one per subject that has selected endpoints
	Swept   []*simulate.Result // for each sweep, the state before its first step
	// NotSwept are the results that have no sweep because they have no shares.
	NotSwept []*simulate.Result

	Violations []Violation
	Failure    string // names the first rejection or violation; empty if the run passes
	// Undecided is set if the run has no Failure, and still does not pass.
	Undecided *WeightingError
	// Unmatched has the warnings of a run that passes, about assertions that may hold only because they found no endpoint.
	Unmatched map[*assertion.Assertion][]string

	plan     *Plan
	contexts []ResultContext // for each result
	// beforeCache is apart from that of the results, because a cache shares only the latest list of a cluster's endpoints.
	beforeCache simulate.Cache
}

// Run simulates the subjects and judges the results. A selector may match nothing in some of them, but it is an error if it
// matches nothing in all of them.
func (p *Plan) Run(ctx context.Context, subjects []Subject) (*Outcome, error) {
	if err := checkTables(subjects); err != nil {
		return nil, err
	}

	if p.MaxFailed != nil && !p.ChecksSpares {
		subjects = p.withExemptions(subjects)
	}

	out, err := p.run(ctx, subjects)
	if err != nil {
		return nil, err
	}

	chosen, err := out.chooseArrivals(ctx, subjects)
	if err != nil {
		return nil, err
	}
	if chosen != nil {
		subjects = chosen
		if out, err = p.run(ctx, subjects); err != nil {
			return nil, err
		}
	}

	if p.Sweep == nil {
		if err := p.addSubstitutes(ctx, subjects, out); err != nil {
			return nil, err
		}
	}
	if err := out.judge(ctx, subjects); err != nil {
		return nil, err
	}
	return out, nil
}

func (p *Plan) addSubstitutes(ctx context.Context, subjects []Subject, out *Outcome) error {
	for i, r := range out.Results {
		if Rejected(r) {
			out.contexts[i].Substitute = p.substitute(ctx, subjects[i], r)
		}
	}
	return ctx.Err()
}

func (p *Plan) run(ctx context.Context, subjects []Subject) (*Outcome, error) {
	out := &Outcome{Results: []*simulate.Result{}, plan: p, contexts: make([]ResultContext, len(subjects))}
	analyses, err := p.simulateAll(ctx, subjects, out)
	if err != nil {
		return nil, err
	}
	if err := unmatchedChanges(out.Results); err != nil {
		return nil, err
	}
	traced := func(r *simulate.Result) bool { return len(r.Endpoints) > 0 || r.Untraced == 0 }
	if p.Capacity > 0 && !slices.ContainsFunc(out.Results, traced) {
		return nil, hint.Errorf("--capacity: no request can be traced to an endpoint; run without --capacity to see why")
	}
	decided := func(r *simulate.Result) bool {
		return r.Untraced < 1-tolerance && r.Verdict != diag.NotApplicable
	}
	if p.MaxFailed != nil && !slices.ContainsFunc(out.Results, decided) {
		return nil, hint.Errorf("--max-failed: no request can be traced to an endpoint; run without --max-failed to see why")
	}
	if p.Sweep != nil && !slices.ContainsFunc(out.NotSwept, Rejected) {
		if err := unmatchedSweep(*p.Sweep, out); err != nil {
			return nil, err
		}
	}
	if err := p.analyze(ctx, analyses); err != nil {
		return nil, err
	}
	return out, nil
}

func (p *Plan) analyze(ctx context.Context, analyses []*analysis) error {
	for i, a := range analyses {
		if err := a.run(ctx, p.progressOf(i, len(analyses))); err != nil {
			return fmt.Errorf("%s: %w", a.subject.Name, err)
		}
	}
	return nil
}

// progressOf returns a function that reports the progress within one of several equal steps.
func (p *Plan) progressOf(step, steps int) func(float64) {
	return func(done float64) {
		if p.Progress != nil {
			p.Progress((float64(step) + min(done, 1)) / float64(steps))
		}
	}
}

// simulateAll computes the results and prepares their failure analyses, so that the limits apply before those start.
func (p *Plan) simulateAll(ctx context.Context, subjects []Subject, out *Outcome) (analyses []*analysis, err error) {
	routes, rows := 0, 0
	for i, s := range subjects {
		s = s.prepared(ctx)
		out.contexts[i] = contextOf(&s)

		run, progress := p.simulate, p.progressOf(i, len(subjects))
		if p.Sweep != nil {
			run = p.sweep
		} else if p.Failures != "" {
			progress = func(float64) {} // the analyses take most of the time
		}
		if err := run(&s, out, progress); err != nil {
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		}
		progress(1)

		result := out.Results[i]
		result.WhatIfs = p.WhatIfs
		out.contexts[i].InBootstrap = isInBootstrap(s.Resource, result.Cause)
		if s.Client == diag.Envoy && result.Accepted() {
			out.contexts[i].Obstacle = s.Obstacle
		}

		if result.Route != nil {
			routes++
			rows += len(result.Endpoints)
		}
		if err := checkRouteRows(routes, rows); err != nil {
			return nil, err
		}

		if p.Failures != "" && p.Sweep == nil && hasShares(result) {
			analyses = append(analyses, p.newAnalysis(s, result))
		}
	}
	return analyses, checkFailureCost(p.Failures, analyses)
}

// prepared returns a copy of the subject that tolerates unmatched selectors and stops when ctx is done.
func (s Subject) prepared(ctx context.Context) Subject {
	options, run := *s.Options, s.Simulate
	options.Optional = true
	s.Options = &options
	s.Simulate = func(o *simulate.Options) (*simulate.Result, error) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		return run(o)
	}
	return s
}

func (p *Plan) simulate(s *Subject, out *Outcome, progress func(float64)) error {
	requests, done := float64(s.Options.Requests), 0.0
	s.Options.Progress = func(n int64) {
		done += float64(n)
		progress(done / requests)
	}

	s.Options.Outcome = s.Options.Outcome || p.MaxFailed != nil
	resultContext := &out.contexts[len(out.Results)]
	if p.Compare {
		requests *= 2
		original := s.beforeEdits()
		before, err := original.simulateModes(withoutWhatIfs(original.Options))
		if err != nil {
			return err
		}
		out.Before = append(out.Before, before)
		resultContext.Before = before
	} else if p.ForPeople {
		resultContext.Before = beforeWhatIfs(s, &out.beforeCache)
	}

	s.Options = ValidateOnce(s.Options)
	result, err := s.simulateModes(s.Options)
	if err != nil {
		return err
	}
	out.Results = append(out.Results, result)
	if !hasShares(result) {
		return nil
	}

	if p.Capacity > 0 || p.Failures != "" {
		noteOneZone(s.Options, result)
	}
	if p.capacityFor(s) > 0 {
		loads := meterFor(result, p.Capacity).loads(result)
		result.Capacity = &simulate.Capacity{RPS: p.Capacity, Hottest: loads.hottest(result.RPS), Overloaded: loads.overloaded}
		if result.Untraced > 0 {
			result.AddNotes(diag.Note{Code: "capacity", Text: "--capacity does not count the requests that are not traced to an endpoint"})
		}
	}
	if p.MaxFailed != nil && result.Untraced > 0 {
		result.AddNotes(diag.Note{Code: "max-failed", Text: "--max-failed does not count the requests that are not traced to an endpoint"})
	}

	resultContext.IsUnselected = s.Unedited == nil && isUnselected(s.Options, result)
	if resultContext.Weighted, err = examineWeights(s, result, resultContext.Before); err != nil {
		return err
	}
	if err := p.measureUndetected(s, result, resultContext); err != nil {
		return err
	}
	p.noteOmissions(s, result, resultContext)

	if p.ForPeople {
		resultContext.BeforeDetection, err = beforeDetection(s, result)
	}
	return err
}

// capacityFor returns the capacity that applies to the result of a subject, or 0.
func (p *Plan) capacityFor(s *Subject) float64 {
	if s.usual != nil {
		return 0
	}
	return p.Capacity
}

// noteOneZone says if the loads of hosts are those of a single zone-aware proxy.
func noteOneZone(o *simulate.Options, r *simulate.Result) {
	prefersZone := r.ZoneAware.Mode == "direct" || r.ZoneAware.Mode == "residual"
	if !prefersZone || r.Fleet != nil {
		return
	}

	text := "host loads assume that all requests come from this proxy's zone"
	if o.NodeLocality == nil && len(o.HashKeys) == 0 { // they exclude --fleet
		text += "; --fleet sums over all callers"
	}
	r.AddNotes(diag.Note{Code: "one-zone", Text: text})
}

func isUnselected(o *simulate.Options, r *simulate.Result) bool {
	others := *o
	others.Changes = nil
	if HasWhatIfs(&others) {
		return false
	}

	for i, change := range o.Changes {
		isMissed := slices.ContainsFunc(r.Missed, func(m simulate.Missed) bool { return m.Change == i })
		matches := func(e simulate.Endpoint) bool { return change.Selector.Match(r.Definition(&e)) }
		if !isMissed || slices.ContainsFunc(r.Endpoints, matches) { // a list can be missed in part
			return false
		}
	}
	return len(o.Changes) > 0
}

// measureUndetected sets ResultContext.FailUndetected and FailUndetectedIfWeighted if they are needed.
func (p *Plan) measureUndetected(s *Subject, result *simulate.Result, resultContext *ResultContext) error {
	lacksCluster := result.Cluster == nil && result.Route == nil
	isShown := p.ForPeople && lacksCluster
	if p.MaxFailed == nil && !isShown && !slices.ContainsFunc(result.Notes, IsAboutUnnoticedFailure) {
		return nil
	}

	failed, err := failUnreported(s, result)
	if err != nil {
		return err
	}
	resultContext.FailUndetected = failed
	if p.MaxFailed != nil && result.Outcome != nil && failed > result.Outcome.Failed+tolerance {
		note := diag.Notef("max-failed", "if the failure is not reported, %s of requests fail", phrase.Percent(failed))
		note.Routine = true // people get it as a fact
		result.AddNotes(note)
	}

	if !isShown || !s.lacksLocalityMode(result, s.Options) {
		return nil
	}
	weighted := *s
	weighted.Options = s.Options.WithLocalityWeights()
	failedIfWeighted, err := failUnreported(&weighted, result)
	resultContext.FailUndetectedIfWeighted = &failedIfWeighted
	return err
}

func (p *Plan) sweep(s *Subject, out *Outcome, progress func(float64)) error {
	const longestSweep = 102 // the state before, then one run per percent
	runs := 0.0
	sweep, first, err := simulate.RunSweep(func(o *simulate.Options) (*simulate.Result, error) {
		progress(runs / longestSweep)
		runs++
		return s.Simulate(o)
	}, ValidateOnce(s.Options), *p.Sweep)
	_, noMatch := errors.AsType[*selector.NoMatchError](err)
	switch {
	case noMatch && first != nil: // see unmatchedSweep
	case err != nil:
		return err
	case sweep == nil:
		out.NotSwept = append(out.NotSwept, first)
	default:
		sweep.WhatIfs = p.WhatIfs
		sweep.Notes = append(sweep.Notes, filterNotes(frontOf(s, first))...)
		out.Sweeps = append(out.Sweeps, sweep)
		out.Swept = append(out.Swept, first)
	}
	out.Results = append(out.Results, first)
	return nil
}

func hasShares(r *simulate.Result) bool { return r.Accepted() || len(r.Endpoints) > 0 }

// Rejected reports whether the client would not use the configuration behind a result.
func Rejected(r *simulate.Result) bool {
	return !r.Accepted() && r.Verdict != diag.NotApplicable
}

// HasWhatIfs reports whether the options change the configuration, so that there is a before and an after.
func HasWhatIfs(o *simulate.Options) bool {
	return len(o.Changes)+len(o.Drops) > 0 || o.Policy != "" ||
		o.PanicThreshold != nil || o.OverprovisioningFactor != nil || o.LocalityWeighted != nil
}

func withoutWhatIfs(o *simulate.Options) *simulate.Options {
	before := *o
	before.Changes = nil
	before.Drops = nil
	before.Policy = ""
	before.PanicThreshold = nil
	before.OverprovisioningFactor = nil
	if !o.SetsLocalityWeights() { // or else the mode describes the cluster, and the weights are what is compared
		before.LocalityWeighted = nil
	}
	return &before
}

// sharesOnly returns a copy of the options without the extras that do not affect shares.
func sharesOnly(o *simulate.Options) *simulate.Options {
	out := *o
	out.HashKeys, out.Requests, out.Explain, out.Optional = nil, 0, false, true
	return &out
}

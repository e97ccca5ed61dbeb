package simulate

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/task/simulate/simulateview"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
)

func isForPrograms(format string) bool {
	return format == "json" || format == "yaml" || format == "csv"
}

// report writes the outcome to every target, adds the remarks on standard error, and returns the result of the command.
func (r *simulateRun) report(loaded loadedSubjects, outcome *scenario.Outcome) error {
	nameEnvironments(outcome, loaded.environments)
	result := *loaded.result
	result.Failure = outcome.Failure
	result.IsQuiet = len(outcome.Violations) > 0 // they are printed in any case
	notes := outcome.InputNotes(loaded.gaps.Notes, append(r.dropNotes(loaded, outcome.Results), loaded.editNotes(outcome.Results)...))

	write := r.writeResults
	if r.sweep != "" {
		write = r.writeSweeps
	}
	err := errors.Join(
		write(&result, outcome, notes),
		r.warnIneffective(r.cmd, r.env, loaded.subjects, outcome),
		undecidedError(outcome),
	)
	r.noteBesideCSV(r.env, outcome.Reported())
	r.reportViolations(outcome)
	r.warnOfUnmatched(outcome)

	gaps := inputs.Gaps{Notes: notes.All, Skipped: loaded.gaps.Skipped}
	if r.printsTable() { // which names the obstacles itself
		gaps.Notes = notes.ForPeople
	}
	return r.finish(gaps, &result, err)
}

func nameEnvironments(outcome *scenario.Outcome, environments workspace.Environments) {
	for _, r := range slices.Concat(outcome.Results, outcome.Before, outcome.Swept, outcome.NotSwept) {
		r.Environments = environments.Of(r.File, r.Name)
	}
	for _, sweep := range outcome.Sweeps {
		sweep.Environments = environments.Of(sweep.File, sweep.Name)
	}
}

func undecidedError(outcome *scenario.Outcome) error {
	if outcome.Undecided == nil {
		return nil
	}
	return hint.With(exit.UsageError(outcome.Undecided), "pass --cluster, or say which case applies with --locality-weighted or --locality-weighted=false")
}

func (o *simulateOptions) printsTable() bool {
	return slices.ContainsFunc(o.outputs, func(t output.Target) bool { return t.File == "" && t.Format == "table" })
}

// writeResults gives people an obstacle in the first line, and programs in each verdict and in a note.
func (r *simulateRun) writeResults(result *output.Outcome, outcome *scenario.Outcome, notes scenario.InputNotes) error {
	advice := flagset.AdviceFor(r.cmd)
	forPeople := &simulateview.Simulation{
		Results: outcome.Results,
		Before:  outcome.Before,
		Notes:   append(slices.Concat(notes.OfEdits, r.ShownNotes(notes.ForPeople)).Format(advice), violationNotes(outcome)...),
		Context: outcome.Context(notes),
	}
	forPrograms := &simulateview.Simulation{
		Results: outcome.WithObstacles(outcome.Results),
		Before:  outcome.WithObstacles(outcome.Before),
		Notes:   append(notes.All.Format(advice), violationNotes(outcome)...),
		Context: scenario.Context{Question: forPeople.Context.Question},
	}

	write := func(w io.Writer, format string, options layout.Options) error {
		shown := forPeople
		if isForPrograms(format) {
			shown = forPrograms
		}
		return redact.HideConfidential(shown, r.env.Confidential).Write(w, format, options)
	}
	return result.WriteReports(r.cmd.Context(), r.env, r.outputs, write, output.RenderOptions(r.cmd, r.env))
}

func (r *simulateRun) writeSweeps(result *output.Outcome, outcome *scenario.Outcome, notes scenario.InputNotes) error {
	with := func(shown diag.Notes) *simulateview.Sweeps {
		out := &simulateview.Sweeps{Sweeps: outcome.Sweeps, Rejected: outcome.NotSwept, Notes: shown.Format(flagset.AdviceFor(r.cmd))}
		out.Context = outcome.Context(notes)
		return redact.HideConfidential(out, r.env.Confidential)
	}
	out := with(r.ShownNotes(notes.All))

	write := func(w io.Writer, format string, options layout.Options) error {
		if isForPrograms(format) {
			return with(notes.All).Write(w, format, options)
		}
		return out.Write(w, format, options)
	}
	err := result.WriteReports(r.cmd.Context(), r.env, r.outputs, write, output.RenderOptions(r.cmd, r.env))
	if err == nil && r.plot != "" && len(out.Sweeps) > 0 {
		err = writePlot(r.cmd.Context(), r.env, r.plot, out)
	}
	return err
}

func violationNotes(outcome *scenario.Outcome) (notes []string) {
	for _, v := range outcome.Violations {
		notes = append(notes, "failed: "+v.String())
	}
	if outcome.Undecided != nil {
		notes = append(notes, "undecided: "+outcome.Undecided.Error())
	}
	return notes
}

// reportViolations prints false assertions and overloads. The table shows the latter, so they are not repeated on its screen.
func (r *simulateRun) reportViolations(outcome *scenario.Outcome) {
	isBesideTable := r.printsTable() && console.IsTerminal(r.env.Stdout) && console.IsTerminal(r.env.Stderr)
	for _, v := range outcome.Violations {
		if v.IsOverload && isBesideTable {
			continue
		}

		fmt.Fprintf(r.env.Stderr, "edsctl: %s\n", escape.Line(v.String()))
		for _, line := range v.Details {
			fmt.Fprintf(r.env.Stderr, "  %s\n", escape.Line(line))
		}
	}
}

func (r *simulateRun) warnOfUnmatched(outcome *scenario.Outcome) {
	for _, a := range r.compiled {
		for _, warning := range redact.HideConfidential(outcome.Unmatched[a], r.env.Confidential) {
			whatif.WarnOfAssertion(r.env, "--assert", a.String(), warning)
		}
	}
}

// simulatedFiles are the files of what is simulated, and of its clusters.
func simulatedFiles(all []workspace.Assignment) []string {
	var files []string
	for i := range all {
		files = append(files, all[i].File)
		if c := all[i].Cluster; c != nil {
			files = append(files, c.File)
		}
	}
	return files
}

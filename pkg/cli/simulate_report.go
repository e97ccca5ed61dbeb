package cli

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/render"
)

func isForPrograms(format string) bool {
	return format == "json" || format == "yaml" || format == "csv"
}

// write gives people an obstacle in the first line, and programs in each verdict and in a note.
func (o *simulateOptions) write(cmd *cobra.Command, env *Env, outcome *scenario.Outcome) error {
	if o.sweep != "" {
		return o.writeSweeps(cmd, env, outcome)
	}

	o.gaps.dropRepeated(outcome.Results)
	checks := func(word func(scenario.Violation) string) (notes []string) {
		for _, v := range outcome.Violations {
			notes = append(notes, "failed: "+word(v))
		}
		for _, v := range outcome.Warnings {
			notes = append(notes, "warning: "+word(v))
		}
		return notes
	}

	obstacles := outcome.ObstacleNotes()
	gaps := o.gaps
	gaps.notes = slices.Clone(gaps.notes)
	gaps.addNotes(obstacles...)
	o.gaps.notes = slices.DeleteFunc(o.gaps.notes, func(n diag.Note) bool { return slices.Contains(obstacles, n) })

	forPeople := &render.Simulation{Results: outcome.Results, Before: outcome.Before, Notes: append(o.gaps.notes.Format(adviceFor(cmd)), checks(scenario.Violation.Text)...)}
	forPeople.Context = outcome.Context(o.gaps.notes)

	forPrograms := &render.Simulation{
		Results: outcome.WithObstacles(outcome.Results), Before: outcome.WithObstacles(outcome.Before),
		Notes: append(gaps.notes.Format(adviceFor(cmd)), checks(scenario.Violation.String)...),
	}
	if !slices.ContainsFunc(o.outputs, func(t target) bool { return t.file == "" && t.format == "table" }) {
		o.gaps = gaps // so that standard error names the obstacles
	}

	write := func(w io.Writer, format string, options render.Options) error {
		report := forPeople
		if isForPrograms(format) {
			report = forPrograms
		}
		return redact.HideConfidential(report, env.confidential).Write(w, format, options)
	}
	return o.outcome.writeReports(cmd.Context(), env, o.outputs, write, renderOptions(cmd, env))
}

func (o *simulateOptions) writeSweeps(cmd *cobra.Command, env *Env, outcome *scenario.Outcome) error {
	o.gaps.addNotes(outcome.ObstacleNotes()...)
	out := &render.Sweeps{Sweeps: outcome.Sweeps, Rejected: outcome.NotSwept, Notes: o.gaps.notes.Format(adviceFor(cmd))}
	out.Context = outcome.Context(o.gaps.notes)
	out = redact.HideConfidential(out, env.confidential)
	err := o.outcome.writeReports(cmd.Context(), env, o.outputs, out.Write, renderOptions(cmd, env))
	if err == nil && o.plot != "" && len(out.Sweeps) > 0 {
		err = writePlot(cmd.Context(), env, o.plot, out)
	}
	return err
}

// reportViolations prints false assertions and overloads.
func reportViolations(env *Env, outcome *scenario.Outcome) {
	report := func(label string, list []scenario.Violation) {
		for _, v := range list {
			fmt.Fprintf(env.Stderr, "%s: %s\n", label, escape.Line(v.Text()))
			for _, line := range v.Details {
				fmt.Fprintf(env.Stderr, "  %s\n", escape.Line(line))
			}
		}
	}
	report("warning", outcome.Warnings)
	report("edsctl", outcome.Violations)
}

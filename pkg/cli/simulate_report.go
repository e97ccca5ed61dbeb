package cli

import (
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/render"
)

func isForPrograms(format string) bool {
	return format == "json" || format == "yaml" || format == "csv"
}

// write gives people an obstacle in the first line, and programs in each verdict and in a note.
func (o *simulateOptions) write(cmd *cobra.Command, env *Env, outcome *scenario.Outcome, violations, warnings []scenario.Violation) error {
	if o.sweep != "" {
		return o.writeSweeps(cmd, env, outcome)
	}

	o.gaps.dropRepeated(outcome.Results)
	checks := func(word func(scenario.Violation) string) (notes []string) {
		for _, v := range violations {
			notes = append(notes, "failed: "+word(v))
		}
		for _, v := range warnings {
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
	forPeople.Context = scenario.Context{Question: o.question(cmd.Flags()), Results: outcome.Contexts(violations)}
	if i := slices.IndexFunc(o.gaps.notes, obstacle.IsRejection); i >= 0 {
		forPeople.Context.RejectedAt = o.gaps.notes[i].File
		if at := o.gaps.notes[i].At; at.IsKnown() {
			forPeople.Context.RejectedAt += ":" + at.String()
		}
	}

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
	out.Context = scenario.Context{Question: o.question(cmd.Flags()), Swept: outcome.Swept}
	out = redact.HideConfidential(out, env.confidential)
	err := o.outcome.writeReports(cmd.Context(), env, o.outputs, out.Write, renderOptions(cmd, env))
	if err == nil && o.plot != "" && len(out.Sweeps) > 0 {
		err = writePlot(cmd.Context(), env, o.plot, out)
	}
	return err
}

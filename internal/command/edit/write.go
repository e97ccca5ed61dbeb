package edit

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/files/atomicfile"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/pkg/diag"
)

// writeEdits saves the files if all of them may be written, or previews them, and says what changed.
func writeEdits(ctx context.Context, r *editing.Request, planned []*editing.Planned) error {
	edits := r.Judge(planned) // first, because it can take long, and an interrupt must leave the old files
	refusal := errors.Join(grouping.Map(edits, editing.Judged.Err)...)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case r.DryRun:
	case refusal != nil:
		for _, e := range edits {
			e.Target.PrintFindings(r.Env.Stderr, e.Verdict.Errors, e.Data)
		}
		return refusal
	default:
		if err := saveEdits(ctx, edits); err != nil {
			return err
		}
	}
	return errors.Join(showEdits(ctx, r, edits), refusal)
}

func saveEdits(ctx context.Context, edits []editing.Judged) error {
	var versions []rewrite.Version
	for _, e := range edits {
		if !e.IsEmpty() && !e.Target.IsStdin() {
			versions = append(versions, rewrite.Version{File: e.Target.File, Data: e.Data})
		}
	}

	err := rewrite.SaveAll(ctx, versions)
	if err != nil && len(versions) > 1 && !errors.Is(err, atomicfile.ErrPartial) {
		return hint.With(err, "no file was changed")
	}
	return err
}

func showEdits(ctx context.Context, r *editing.Request, edits []editing.Judged) error {
	if changed := slices.DeleteFunc(slices.Clone(edits), editing.Judged.IsEmpty); len(changed) > 1 && !r.Verbose {
		return summarizeEdits(ctx, edits, r.DryRun)
	}
	for _, e := range edits {
		if e.Target.IsImplied && !e.IsEmpty() && !r.DryRun {
			e.Report.Notes.Add(diag.Notef("file-written", "wrote %s", e.Target.Name))
		}
		if err := cmp.Or(showEdit(ctx, r, e), e.Shortfall); err != nil {
			return err
		}
	}
	return nil
}

// showEdit prints the report on one file. In a dry run it follows the diff, so that it stays on the screen.
func showEdit(ctx context.Context, r *editing.Request, e editing.Judged) error {
	if r.DryRun {
		err := finishEdit(ctx, e.Planned, r.DryRun)
		reportEdit(e, r.DryRun, r.Verbose)
		return err
	}

	reportEdit(e, r.DryRun, r.Verbose)
	return finishEdit(ctx, e.Planned, r.DryRun)
}

// summarizeEdits prints one report for several files. It comes after their diffs, so that its warnings stay on the screen.
func summarizeEdits(ctx context.Context, edits []editing.Judged, dryRun bool) error {
	summary := &rewrite.Report{}
	for _, e := range edits {
		e.Report.Unapplied = slices.Concat(e.Report.Unapplied, e.Verdict.Errors, e.Verdict.Warnings)
		summary.Files = append(summary.Files, e.Report)
		if err := finishEdit(ctx, e.Planned, dryRun); err != nil {
			return err
		}
	}
	edits[0].Target.PrintReport(summary, false)
	return nil
}

// reportEdit says what changed.
func reportEdit(e editing.Judged, dryRun, verbose bool) {
	t := e.Target
	t.PrintFindings(t.Env.Stderr, slices.Concat(e.Verdict.Errors, e.Verdict.Warnings), e.Data)
	switch {
	case !e.IsEmpty():
		t.PrintReport(e.Report, verbose)
	case !e.QuietIfEmpty || dryRun || verbose:
		console.PrintLine(t.Env.Stderr, "%s: nothing to change", t.Name)
		t.PrintReport(e.Report, verbose)
	}
}

// finishEdit prints the result or its diff if it is not saved in a file.
func finishEdit(ctx context.Context, e *editing.Planned, dryRun bool) error {
	t := e.Target
	if dryRun || t.IsStdin() {
		return t.Write(ctx, e.Data, dryRun)
	}
	if !e.IsEmpty() {
		editing.WarnOfLink(t.Env, t.Name)
	}
	return nil
}

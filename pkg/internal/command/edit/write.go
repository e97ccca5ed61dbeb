package edit

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// writeEdits saves all files or none, or previews them, and says what changed.
func writeEdits(ctx context.Context, r *editing.Request, edits []*editing.Planned) error {
	descriptions := make([]*rewrite.Report, len(edits))
	var versions []rewrite.Version
	for i, e := range edits {
		descriptions[i] = r.Describe(e) // first, because it can take long, and an interrupt must leave the old files
		if !r.DryRun && !e.IsEmpty() && !e.Target.IsStdin() {
			versions = append(versions, rewrite.Version{File: e.Target.File, Data: e.Data})
		}
	}
	if err := rewrite.SaveAll(ctx, versions); err != nil {
		if len(versions) > 1 && !errors.Is(err, atomicfile.ErrPartial) {
			return hint.With(err, "no file was changed")
		}
		return err
	}
	if changed := slices.DeleteFunc(slices.Clone(edits), (*editing.Planned).IsEmpty); len(changed) > 1 && !r.Verbose {
		return summarizeEdits(ctx, edits, descriptions, r.DryRun)
	}
	for i, e := range edits {
		if e.Target.IsImplied && !e.IsEmpty() && !r.DryRun {
			descriptions[i].Notes.Add(diag.Notef("file-written", "wrote %s", e.Target.Name))
		}
		if err := cmp.Or(showEdit(ctx, r, e, descriptions[i]), e.Refusal); err != nil {
			return err
		}
	}
	return nil
}

// showEdit prints the report on one file. In a dry run it follows the diff, so that it stays on the screen.
func showEdit(ctx context.Context, r *editing.Request, e *editing.Planned, description *rewrite.Report) error {
	if r.DryRun {
		err := finishEdit(ctx, e, r.DryRun)
		reportEdit(e, description, r.DryRun, r.Verbose)
		return err
	}

	reportEdit(e, description, r.DryRun, r.Verbose)
	return finishEdit(ctx, e, r.DryRun)
}

// summarizeEdits prints one report for several files. It comes after their diffs, so that its warnings stay on the screen.
func summarizeEdits(ctx context.Context, edits []*editing.Planned, descriptions []*rewrite.Report, dryRun bool) error {
	for i, e := range edits {
		descriptions[i].Unapplied = append(descriptions[i].Unapplied, e.Warnings...)
		if err := finishEdit(ctx, e, dryRun); err != nil {
			return err
		}
	}
	edits[0].Target.PrintReport(&rewrite.Report{Files: descriptions}, false)
	return nil
}

// reportEdit says what changed.
func reportEdit(e *editing.Planned, description *rewrite.Report, dryRun, verbose bool) {
	t := e.Target
	t.PrintFindings(t.Env.Stderr, e.Warnings, e.Data)
	switch {
	case !e.IsEmpty():
		t.PrintReport(description, verbose)
	case !e.QuietIfEmpty || dryRun || verbose:
		console.PrintLine(t.Env.Stderr, "%s: nothing to change", t.Name)
		t.PrintReport(description, verbose)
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

package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// writeEdits saves all files or none, or previews them, and says what changed.
func writeEdits(ctx context.Context, r *editRequest, edits []*plannedEdit) error {
	descriptions := make([]*rewrite.Report, len(edits))
	var versions []rewrite.Version
	for i, e := range edits {
		descriptions[i] = r.describe(e) // first, because it can take long, and an interrupt must leave the old files
		if !r.dryRun && !e.isEmpty() && !e.file.isStdin() {
			versions = append(versions, rewrite.Version{File: e.file.File, Data: e.Data})
		}
	}
	if err := rewrite.SaveAll(ctx, versions); err != nil {
		if len(versions) > 1 && !errors.Is(err, atomicfile.ErrPartial) {
			return hint.With(err, "no file was changed")
		}
		return err
	}
	if changed := slices.DeleteFunc(slices.Clone(edits), (*plannedEdit).isEmpty); len(changed) > 1 && !r.verbose {
		return summarizeEdits(ctx, edits, descriptions, r.dryRun)
	}
	for i, e := range edits {
		if e.file.isImplied && !e.isEmpty() && !r.dryRun {
			descriptions[i].Notes.Add(diag.Notef("file-written", "wrote %s", e.file.Name))
		}
		reportEdit(e, descriptions[i], r.dryRun, r.verbose)
		if err := cmp.Or(finishEdit(ctx, e, r.dryRun), e.refusal); err != nil {
			return err
		}
	}
	return nil
}

// summarizeEdits prints one report for several files. It comes after their diffs, so that its warnings stay on the screen.
func summarizeEdits(ctx context.Context, edits []*plannedEdit, descriptions []*rewrite.Report, dryRun bool) error {
	for i, e := range edits {
		descriptions[i].Unapplied = append(descriptions[i].Unapplied, e.warnings...)
		if err := finishEdit(ctx, e, dryRun); err != nil {
			return err
		}
	}
	edits[0].file.printReport(&rewrite.Report{Files: descriptions}, false)
	return nil
}

// reportEdit says what changed.
func reportEdit(e *plannedEdit, description *rewrite.Report, dryRun, verbose bool) {
	t := e.file
	t.printFindings(t.env.Stderr, e.warnings, e.Data)
	switch {
	case !e.isEmpty():
		t.printReport(description, verbose)
	case !e.quietIfEmpty || dryRun || verbose:
		console.PrintLine(t.env.Stderr, "%s: nothing to change", t.Name)
		t.printReport(description, verbose)
	}
}

// finishEdit prints the result or its diff if it is not saved in a file.
func finishEdit(ctx context.Context, e *plannedEdit, dryRun bool) error {
	t := e.file
	if dryRun || t.isStdin() {
		return t.write(ctx, e.Data, dryRun)
	}
	if !e.isEmpty() {
		warnOfLink(t.env, t.Name)
	}
	return nil
}

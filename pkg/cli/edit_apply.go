package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/selector"
)

// plannedEdit is the new version of a file, before it is written.
type plannedEdit struct {
	*author.Edited
	file     *editedFile
	shares   []rewrite.Traffic // that a shift has reached
	remarks  []rewrite.Remark  // printed after the effect
	warnings []diag.Finding    // that the file did not have before
	// quietIfEmpty is set for an edit that runs unattended, where any output becomes a mail.
	quietIfEmpty bool
	// refusal is returned after the write, if the edit does only a part of what was asked.
	refusal error
}

func (e *plannedEdit) isEmpty() bool { return bytes.Equal(e.Data, e.file.Data) }

// plan applies a verb to the selected assignments of a file.
func (o *editOptions) plan(t *editedFile, verb author.Verb) (*plannedEdit, error) {
	verb.Optional = o.all
	chosen, err := o.pick(t)
	if err != nil {
		return nil, err
	}

	edited, err := t.Edit(chosen, verb)
	if errors.Is(err, rewrite.ErrNamedEndpoint) {
		err = hint.With(err, o.namedEndpointHint(t))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", t.Name, err)
	}
	return &plannedEdit{Edited: edited, file: t}, nil
}

func (o *editOptions) namedEndpointHint(t *editedFile) string {
	if t.Profile.Validation.AsDocumented { // --fix would either keep the names or remove all of the original API
		return "change named_endpoints by hand, or replace each endpoint_name with its endpoint"
	}
	return "to put named endpoints in place, run: " + o.fixCommand(t)
}

func (o *editOptions) fixCommand(t *editedFile) string {
	words := []string{"edsctl", "validate", "--fix", t.Name}
	if t.isStdin() {
		words[len(words)-1] = "-"
	}
	if o.dryRun {
		words = append(words, "--dry-run")
	}
	return shellWords(words)
}

// apply plans an edit of each file, and writes the files if all results are valid. A selector must match in one of them.
func (o *editOptions) apply(ctx context.Context, files editedFiles, plan planner) error {
	var assignments []workspace.Assignment
	for _, t := range files {
		for _, r := range cmp.Or(t.linked, t.File).Resources {
			assignments = append(assignments, workspace.Assignment{Resource: r})
		}
	}
	if err := resolveNodeLocality(o.shared, assignments); err != nil {
		return err
	}

	var edits []*plannedEdit
	var noMatch error
	for _, t := range files {
		e, err := plan(t)
		if _, ok := errors.AsType[*selector.NoMatchError](err); ok {
			noMatch = usageError(err)
			continue
		}
		if err == nil {
			err = e.review(ctx, o.allowInvalid)
		}
		if err != nil {
			return err
		}
		e.remarks = append(e.remarks, t.TemplateRemarks(e.Data)...)
		edits = append(edits, e)
	}

	if len(edits) == 0 {
		return noMatch
	}
	return o.writeEdits(ctx, edits)
}

// writeEdits saves all files or none, or previews them, and says what changed.
func (o *editOptions) writeEdits(ctx context.Context, edits []*plannedEdit) error {
	descriptions := make([]*rewrite.Report, len(edits))
	var versions []rewrite.Version
	for i, e := range edits {
		descriptions[i] = o.describe(e) // first, because it can take long, and an interrupt must leave the old files
		if !o.dryRun && !e.isEmpty() && !e.file.isStdin() {
			versions = append(versions, rewrite.Version{File: e.file.File, Data: e.Data})
		}
	}
	if err := rewrite.SaveAll(ctx, versions); err != nil {
		if len(versions) > 1 && !errors.Is(err, atomicfile.ErrPartial) {
			return hint.With(err, "no file was changed")
		}
		return err
	}
	if changed := slices.DeleteFunc(slices.Clone(edits), (*plannedEdit).isEmpty); len(changed) > 1 && o.verbose == 0 {
		return o.summarize(ctx, edits, descriptions)
	}
	for i, e := range edits {
		if e.file.isImplied && !e.isEmpty() && !o.dryRun {
			descriptions[i].Notes.Add(diag.Notef("file-written", "wrote %s", e.file.Name))
		}
		e.report(descriptions[i], o.dryRun, o.verbose > 0)
		if err := cmp.Or(e.finish(ctx, o.dryRun), e.refusal); err != nil {
			return err
		}
	}
	return nil
}

// summarize prints one report for several files. It comes after their diffs, so that its warnings stay on the screen.
func (o *editOptions) summarize(ctx context.Context, edits []*plannedEdit, descriptions []*rewrite.Report) error {
	for i, e := range edits {
		descriptions[i].Unapplied = append(descriptions[i].Unapplied, e.warnings...)
		if err := e.finish(ctx, o.dryRun); err != nil {
			return err
		}
	}
	edits[0].file.printReport(&rewrite.Report{Files: descriptions}, false)
	return nil
}

// review records the new warnings, or prints the findings that prevent the edit and fails.
func (e *plannedEdit) review(ctx context.Context, allowInvalid bool) error {
	if ctx.Err() != nil || e.isEmpty() {
		return ctx.Err()
	}
	t := e.file
	findings, ok := t.Review(e.File, allowInvalid)
	if ok {
		e.warnings = findings
		return nil
	}
	t.printFindings(t.env.Stderr, findings, e.Data)
	if _, tolerable := t.Review(e.File, true); !tolerable {
		return &codeError{exitFindings, fmt.Errorf("%s: nothing was written because the edit adds errors", t.Name)}
	}
	hints := []string{"the file already had these errors; to edit it anyway, use --allow-invalid"}
	if slices.ContainsFunc(findings, func(f diag.Finding) bool { return f.Rule == "template-unrendered" }) {
		hints = append(hints, "to edit a template and keep its placeholders, give their values with --var or --env-file")
	}
	return &codeError{exitFindings, hint.With(fmt.Errorf("%s: nothing was written because the result has errors", t.Name), hints...)}
}

// report says what changed.
func (e *plannedEdit) report(description *rewrite.Report, dryRun, verbose bool) {
	t := e.file
	t.printFindings(t.env.Stderr, e.warnings, e.Data)
	switch {
	case !e.isEmpty():
		t.printReport(description, verbose)
	case !e.quietIfEmpty || dryRun || verbose:
		printLine(t.env.Stderr, "%s: nothing to change", t.Name)
		t.printReport(description, verbose)
	}
}

// finish prints the result or its diff if it is not saved in a file.
func (e *plannedEdit) finish(ctx context.Context, dryRun bool) error {
	t := e.file
	if dryRun || t.isStdin() {
		return t.write(ctx, e.Data, dryRun)
	}
	if !e.isEmpty() {
		warnOfLink(t.env, t.Name)
	}
	return nil
}

// describe says what changes, how the traffic moves and what that result assumes.
func (o *editOptions) describe(e *plannedEdit) *rewrite.Report {
	t := e.file
	r := &rewrite.Report{File: t.Name, Notes: slices.Clone(t.contextNotes)}
	for _, c := range e.Changes {
		r.Changes = append(r.Changes, rewrite.Changes{Name: c.Name, Notes: c.TypedNotes()})
	}
	r.AddShares(e.shares)
	if e.isEmpty() {
		r.Remarks = e.remarks
		return r
	}

	judged, after := t.File, e.File
	if t.linked != nil {
		judged = t.linked
		after = judged.Parse(e.Data)
	}

	r.Remarks = t.OldAPIWarning(e.File)
	if isRejected := len(r.Remarks) > 0; !isRejected { // or a running Envoy applies no part of the edit
		r.Unapplied = o.unapplied(judged, after)
	}
	judged.Judge(r, after, o.settings, o.sync.limit())
	r.Remarks = slices.Concat(r.Remarks, grouping.Map(o.otherProxyWarnings(e), rewrite.Warning), e.remarks)
	return r
}

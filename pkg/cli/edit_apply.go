package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/selector"
)

// plannedEdit is the new version of a file, before it is written.
type plannedEdit struct {
	*author.Edited
	file *editedFile
	// traffic returns the effect of the edit. It is nil if the changes say it all.
	traffic func() ([]rewrite.Traffic, error)
	remarks []rewrite.Remark // printed after the effect
	// drainsFirst is set if the edit removes only hosts that Envoy no longer uses, so that it is harmless if Envoy keeps them.
	drainsFirst bool
}

func (e *plannedEdit) isEmpty() bool { return bytes.Equal(e.Data, e.file.Data) }

// plan applies a verb to the selected assignments of a file.
func (o *editOptions) plan(t *editedFile, verb author.Verb) (*plannedEdit, error) {
	verb.Optional = o.all
	names, err := o.pick(t)
	if err != nil {
		return nil, err
	}
	edited, err := t.Edit(names, verb)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", t.Name, err)
	}
	return &plannedEdit{Edited: edited, file: t}, nil
}

// apply plans an edit of each file, and writes the files if all results are valid. A selector must match in one of them.
func (o *editOptions) apply(ctx context.Context, files editedFiles, plan planner) error {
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
		edits = append(edits, e)
	}
	if len(edits) == 0 {
		return noMatch
	}
	return writeEdits(ctx, edits, o.dryRun)
}

// writeEdits saves all files or none, or previews them, and says what changed.
func writeEdits(ctx context.Context, edits []*plannedEdit, dryRun bool) error {
	descriptions := make([][]string, len(edits))
	var versions []rewrite.Version
	for i, e := range edits {
		descriptions[i] = e.describe() // first, because it can take long, and an interrupt must leave the old files
		if !dryRun && !e.isEmpty() && !e.file.isStdin() {
			versions = append(versions, rewrite.Version{File: e.file.File, Data: e.Data})
		}
	}
	if err := rewrite.SaveAll(ctx, versions); err != nil {
		if len(versions) > 1 && !errors.Is(err, atomicfile.ErrPartial) {
			return hint.With(err, "no file was changed")
		}
		return err
	}
	for i, e := range edits {
		if err := e.report(ctx, descriptions[i], dryRun); err != nil {
			return err
		}
	}
	return nil
}

// review prints the new findings, and fails if they prevent the edit.
func (e *plannedEdit) review(ctx context.Context, allowInvalid bool) error {
	if ctx.Err() != nil || e.isEmpty() {
		return ctx.Err()
	}
	t := e.file
	findings, ok := t.Review(e.File, allowInvalid)
	t.printFindings(t.env.Stderr, findings, e.Data)
	if ok {
		return nil
	}
	if _, tolerable := t.Review(e.File, true); !tolerable {
		return &codeError{exitFindings, fmt.Errorf("%s: nothing was written because the edit adds errors", t.Name)}
	}
	return &codeError{exitFindings, hint.With(fmt.Errorf("%s: nothing was written because the result has errors", t.Name),
		"the file already had these errors; to edit it anyway, use --allow-invalid")}
}

// report says what changed, and prints the result or its diff if it is not saved in a file.
func (e *plannedEdit) report(ctx context.Context, description []string, dryRun bool) error {
	t := e.file
	for _, line := range description {
		printLine(t.env.Stderr, "%s", line)
	}
	if e.isEmpty() {
		printLine(t.env.Stderr, "%s: nothing to change", t.Name)
	} else {
		t.warnUnapplied(e.File, e.drainsFirst)
	}
	for _, r := range e.remarks {
		level := "note"
		if r.IsWarning {
			level = "warning"
		}
		printLine(t.env.Stderr, "%s: %s", level, r.Text)
	}
	if dryRun || t.isStdin() {
		return t.write(ctx, e.Data, dryRun)
	}
	return nil
}

// describedChanges is how many changes or shares of an assignment are named one by one.
const describedChanges = 20

// describe returns the lines that say what changes, how the traffic moves and what that result assumes.
func (e *plannedEdit) describe() (lines []string) {
	add := func(name, noun string, messages []string) {
		if len(messages) > describedChanges+1 {
			messages = append(slices.Clip(messages[:describedChanges]), fmt.Sprintf("and %s more", escape.Count(len(messages)-describedChanges, noun)))
		}
		for _, m := range messages {
			lines = append(lines, name+": "+m)
		}
	}
	for _, c := range e.Changes {
		add(c.Name, "change", c.Messages)
	}
	if e.traffic == nil {
		return lines
	}
	traffic, err := e.traffic()
	var notes []string
	if err != nil {
		notes = append(notes, "the effect on traffic is unknown: "+err.Error())
	}
	for _, t := range traffic {
		if r := t.Result; !r.Accepted() {
			notes = append(notes, fmt.Sprintf("the effect on traffic is unknown: %s does not accept %s", r.Client, r.Name))
			continue
		}
		add(t.Result.Name, "share", describeMoves(t))
		if t.Mode != rewrite.WeightedMode { // which repeats them
			notes = append(notes, t.Result.Notes...)
		}
	}
	seen := map[string]bool{}
	for _, note := range notes {
		if !seen[note] {
			seen[note], lines = true, append(lines, "note: "+note)
		}
	}
	return lines
}

func describeMoves(t rewrite.Traffic) (messages []string) {
	r := t.Result
	under := r.Client + ", " + r.Policy
	if r.Cluster != nil && r.Cluster.Name != r.Name {
		under += ", cluster " + r.Cluster.Name
	}
	if t.Mode != "" {
		under += ", " + t.Mode
	}
	if len(t.Moves) == 0 {
		return []string{"no traffic moves (" + under + ")"}
	}
	for _, m := range t.Moves {
		of, each := m.Of, ""
		if m.Alike > 0 {
			of, each = fmt.Sprintf("%s and %d more", m.Of, m.Alike), " each"
		}
		messages = append(messages, fmt.Sprintf("share of %s: %s -> %s%s (%s)", of, phrase.Percent(m.Before), phrase.Percent(m.After), each, under))
	}
	return messages
}

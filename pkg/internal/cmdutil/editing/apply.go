package editing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/cmdline"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Planned is the new version of a file, before it is written.
type Planned struct {
	*author.Edited
	Target   editTarget
	shares   []rewrite.Traffic // that a shift has reached
	remarks  []rewrite.Remark  // printed after the effect
	Warnings []diag.Finding    // that the file did not have before
	// QuietIfEmpty is set for an edit that runs unattended, where any output becomes a mail.
	QuietIfEmpty bool
	// Refusal is returned after the write, if the edit does only a part of what was asked.
	Refusal error
}

func (e *Planned) IsEmpty() bool { return bytes.Equal(e.Data, e.Target.Data) }

// plan applies a verb to the selected assignments of a file.
func (r *Request) plan(t editTarget, verb author.Verb) (*Planned, error) {
	verb.Optional = t.choice.All
	chosen, err := t.choice.Pick(t.File, t.linked)
	if err != nil {
		return nil, explainChoice(err)
	}

	edited, err := t.Edit(chosen, verb)
	if errors.Is(err, rewrite.ErrNamedEndpoint) {
		err = hint.With(err, r.namedEndpointHint(t))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", t.Name, err)
	}
	return &Planned{Edited: edited, Target: t}, nil
}

func (r *Request) namedEndpointHint(t editTarget) string {
	if t.Profile.Validation.AsDocumented { // --fix would either keep the names or remove all of the original API
		return "change named_endpoints by hand, or replace each endpoint_name with its endpoint"
	}
	return "to put named endpoints in place, run: " + r.fixCommand(t)
}

func (r *Request) fixCommand(t editTarget) string {
	words := []string{"edsctl", "validate", "--fix", t.Name}
	if t.IsStdin() {
		words[len(words)-1] = "-"
	}
	if r.DryRun {
		words = append(words, "--dry-run")
	}
	return cmdline.Join(words)
}

// apply plans an edit of each file, and calls use if all results are valid. A selector must match in one of them.
func (r *Request) apply(ctx context.Context, targets []editTarget, plan planner, use editConsumer) error {
	var edits []*Planned
	var noMatch error
	for _, t := range targets {
		e, err := plan(t)
		if _, ok := errors.AsType[*selector.NoMatchError](err); ok {
			noMatch = exit.UsageError(err)
			continue
		}
		if err == nil {
			err = e.review(ctx, r.Flags.AllowInvalid, r.Scope.Refused())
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
	if err := r.checkUnusedHosts(edits); err != nil {
		return err
	}
	return use(edits)
}

// review records the new warnings, or prints the findings that prevent the edit and fails.
func (e *Planned) review(ctx context.Context, allowInvalid bool, refused string) error {
	if ctx.Err() != nil || e.IsEmpty() {
		return ctx.Err()
	}
	t := e.Target
	findings, ok := t.Review(e.File, allowInvalid)
	if ok {
		e.Warnings = findings
		return nil
	}
	t.PrintFindings(t.Env.Stderr, findings, e.Data)
	if _, tolerable := t.Review(e.File, true); !tolerable {
		return exit.WithCode(exit.Findings, fmt.Errorf("%s: %s because the change adds errors", t.Name, refused))
	}
	hints := []string{"the file already had these errors; to edit it anyway, use --allow-invalid"}
	if slices.ContainsFunc(findings, func(f diag.Finding) bool { return f.Rule == "template-unrendered" }) {
		hints = append(hints, "to edit a template and keep its placeholders, give their values with --var or --env-file")
	}
	return exit.WithCode(exit.Findings, hint.With(fmt.Errorf("%s: %s because the result has errors", t.Name, refused), hints...))
}

package editing

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Planned is the new version of a file, before it is written.
type Planned struct {
	*author.Edited
	Target  editTarget
	shares  []rewrite.Traffic // that a shift has reached
	remarks []rewrite.Remark  // printed after the effect
	// statesOutage is set if the command line says that requests may be left without a host.
	statesOutage bool
	// QuietIfEmpty is set for an edit that runs unattended, where any output becomes a mail.
	QuietIfEmpty bool
	// Shortfall is returned after the write, if the edit does only a part of what was asked.
	Shortfall error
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
		return nil, explainChoice(fmt.Errorf("%s: %w", t.Name, err))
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

// apply plans an edit of each file, and calls use with the results. A selector must match in one of them.
func (r *Request) apply(ctx context.Context, targets []editTarget, plan planner, use editConsumer) error {
	var edits []*Planned
	var noMatch error
	for _, t := range targets {
		e, err := plan(t)
		if _, ok := errors.AsType[*selector.NoMatchError](err); ok {
			noMatch = exit.UsageError(err)
			continue
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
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

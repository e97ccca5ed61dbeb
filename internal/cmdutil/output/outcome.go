package output

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// Outcome collects how a run ends. A command completes it before WriteReports, and returns what exit makes of it.
type Outcome struct {
	outcome.Run
	errs    []error // those of the gaps, with their exit codes and hints
	IsQuiet bool    // the failure needs no line on standard error
}

// AddGaps records the inputs that were not read or answered. err may be nil or joined.
func (r *Outcome) AddGaps(err error) {
	for _, leaf := range exit.Leaves(err) {
		kind := outcome.Unread
		if exit.CodeOf(leaf) == exit.Unanswered {
			kind = outcome.Unanswered
		}
		r.AddGap(kind, leaf)
	}
}

func (r *Outcome) AddGap(kind outcome.Kind, err error) {
	gap := outcome.Gap{Kind: kind, Message: err.Error()}
	if slices.Contains(r.Gaps, gap) { // a source can be given twice
		return
	}

	r.errs = append(r.errs, err)
	if !exit.IsReported(err) {
		r.Gaps = append(r.Gaps, gap)
	}
}

func (r *Outcome) IsComplete() bool { return len(r.errs) == 0 }

// WriteReports gives the outcome to the writer of every target. If they are all files, it names a failure on standard error.
func (r *Outcome) WriteReports(
	ctx context.Context, env *console.Process, targets []Target, write func(io.Writer, string, layout.Options) error, options func(Target) layout.Options,
) error {
	shown := redact.HideConfidential(&r.Run, env.Confidential)
	shown = redact.Report(shown)
	err := WriteTargets(ctx, env, targets, write, func(t Target) layout.Options {
		o := options(t)
		o.Outcome = shown
		return o
	})
	if err != nil || r.Failure == "" || r.IsQuiet {
		return err
	}

	files := grouping.Map(targets, func(t Target) string { return t.File })
	switch {
	case len(files) == 0:
		console.PrintLine(env.Stderr, "edsctl: %s", shown.Failure)
	case !slices.Contains(files, ""):
		console.PrintFacts(env.Stderr, "edsctl: "+shown.Failure, "see "+strings.Join(files, ", "))
	}
	return nil
}

// Exit returns the result of a command. stopped is the error that ended it early, or nil.
func (r *Outcome) Exit(stopped error) error {
	err := errors.Join(errors.Join(r.errs...), stopped)
	if r.Failure != "" {
		return errors.Join(err, exit.FindingsError())
	}
	return err
}

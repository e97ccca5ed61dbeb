package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/outcome"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
)

// runOutcome collects how a run ends. A command completes it before writeReports, and returns what exit makes of it.
type runOutcome struct {
	outcome.Run
	errs    []error // those of the gaps, with their exit codes and hints
	isQuiet bool    // the failure needs no line on standard error
}

// addGaps records the inputs that were not read or answered. err may be nil or joined.
func (r *runOutcome) addGaps(err error) {
	for _, leaf := range exit.Leaves(err) {
		kind := outcome.Unread
		if exit.CodeOf(leaf) == exit.Unanswered {
			kind = outcome.Unanswered
		}
		r.addGap(kind, leaf)
	}
}

func (r *runOutcome) addGap(kind outcome.Kind, err error) {
	gap := outcome.Gap{Kind: kind, Message: err.Error()}
	if slices.Contains(r.Gaps, gap) { // a source can be given twice
		return
	}

	r.errs = append(r.errs, err)
	if !exit.IsReported(err) {
		r.Gaps = append(r.Gaps, gap)
	}
}

func (r *runOutcome) isComplete() bool { return len(r.errs) == 0 }

// writeReports gives the outcome to the writer of every target. If they are all files, it names a failure on standard error.
func (r *runOutcome) writeReports(ctx context.Context, env *console.Process, targets []target, write func(io.Writer, string, layout.Options) error, options func(target) layout.Options) error {
	shown := redact.HideConfidential(&r.Run, env.Confidential)
	shown = redact.Report(shown)
	err := writeTargets(ctx, env, targets, write, func(t target) layout.Options {
		o := options(t)
		o.Outcome = shown
		return o
	})
	if err != nil || r.Failure == "" || r.isQuiet {
		return err
	}

	files := grouping.Map(targets, func(t target) string { return t.file })
	switch {
	case len(files) == 0:
		console.PrintLine(env.Stderr, "edsctl: %s", shown.Failure)
	case !slices.Contains(files, ""):
		console.PrintLine(env.Stderr, "edsctl: %s; see %s", shown.Failure, strings.Join(files, ", "))
	}
	return nil
}

// exit returns the result of a command. stopped is the error that ended it early, or nil.
func (r *runOutcome) exit(stopped error) error {
	err := errors.Join(errors.Join(r.errs...), stopped)
	if r.Failure != "" {
		return errors.Join(err, exit.FindingsError())
	}
	return err
}

// noteKeptReports names the report files that an incomplete run has left as they were, because CI would show them as its result.
func noteKeptReports(env *console.Process, cmd *cobra.Command, code int) {
	if cmd == nil || code != exit.Failure && code != exit.Unanswered {
		return
	}
	flag := cmd.Flags().Lookup("output")
	if flag == nil {
		return
	}

	if targets, ok := flag.Value.(*targetList); ok {
		for _, t := range *targets.Items {
			noteIfKept(env, t.file)
		}
	}
}

func noteIfKept(env *console.Process, file string) {
	if isRegularFile(file) && !slices.Contains(env.Replaced, file) {
		console.PrintLine(env.Stderr, "note: %s was not replaced, because this run is incomplete", file)
	}
}

func isRegularFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

package editing

import (
	"context"
	"errors"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/pkg/diag"
)

// FindScope finds the files that the paths of an edit name.
func FindScope(ctx context.Context, ws *workspace.Workspace, paths []string) (*rewrite.Scope, error) {
	scope, err := rewrite.FindScope(ctx, ws, paths)
	return scope, explainChoice(err)
}

// explainChoice gives an error in the choice of files, assignments or routes its exit code.
func explainChoice(err error) error {
	if errors.As(err, new(*rewrite.ChoiceError)) || errors.As(err, new(*author.ForeignZoneError)) {
		return exit.UsageError(err)
	}
	return err
}

// explainLeftOut adds the warnings about files that were left out to an error, because the edit may be meant for one of them.
// A refusal of the result needs no such explanation.
func explainLeftOut(err error, warnings diag.Notes) error {
	if err == nil || len(warnings) == 0 || exit.CodeOf(err) == exit.Findings {
		return err
	}

	hints := warnings.Format(nil)
	if more := len(hints) - phrase.Many; more > 0 {
		hints = append(hints[:phrase.Many], "the edit also left out "+escape.Count(more, "other file"))
	}
	return hint.With(err, append(hints, hint.Of(err)...)...)
}

// checkUnparsed names the files of a directory that cannot be parsed. They are an error with --all, which changes all files or none.
func (r *Request) checkUnparsed(choice rewrite.Choice) error {
	if !choice.All {
		warnOfUnparsed(r.Env, r.Scope.Loaded)
		return nil
	}

	var errs []error
	for _, cause := range rewrite.Unparsed(r.Scope.Loaded) {
		errs = append(errs, hint.With(hint.Errorf("%w; %s", cause, r.Scope.Refused()), "correct the file, or name the others one by one"))
	}
	return errors.Join(errs...)
}

func warnOfUnparsed(env *console.Process, files []*workspace.File) {
	for _, cause := range rewrite.Unparsed(files) {
		console.PrintLine(env.Stderr, "warning: skipped a file that cannot be parsed: %v", cause)
	}
}

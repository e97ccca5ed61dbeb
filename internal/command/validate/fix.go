package validate

import (
	"context"
	"errors"
	"io/fs"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// fixAll makes the safe fixes in all files, or previews them and fails if there are any. Files that cannot be read are
// left to the report, except in a preview, which has none.
func fixAll(ctx context.Context, env *console.Process, ws *workspace.Workspace, args []string, preview bool) error {
	files, err := ws.Find(ctx, args)
	if err != nil && len(files) == 0 {
		return err
	}
	misshapen, unparsed := ws.FindUnusable(ctx, files)
	ws = ws.WithMisshapen(misshapen)

	var errs []error
	if preview {
		errs = append(errs, err)
	}
	differing := map[string]bool{}
	for _, file := range files {
		if file.Name == input.Stdin && !preview {
			return errFixStdin()
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		t, err := editing.Open(ctx, env, ws, file, !preview)
		if preview || isLockFailure(err) {
			errs = append(errs, err)
		}
		if err != nil {
			continue
		}
		fixed, err := fixFile(ctx, env, t, preview)
		t.Unlock()
		if errors.Is(err, checkout.ErrLeaves) { // its findings are reported as usual
			console.PrintLine(env.Stderr, "note: not fixed: %s", err)
			continue
		}
		errs = append(errs, err)
		if fixed {
			differing[file.Name] = true
		}
	}
	if !preview {
		return errors.Join(errs...)
	}

	for _, r := range unparsed {
		if !differing[r.File] {
			console.PrintLine(env.Stderr, "note: not checked for fixes: %s", workspace.AbsentError(r))
		}
	}
	if err := errors.Join(errs...); err != nil || len(differing) == 0 {
		return err
	}
	return exit.FindingsError()
}

func isLockFailure(err error) bool {
	_, isLock := errors.AsType[*output.LockError](err)
	return isLock && !errors.Is(err, fs.ErrPermission)
}

func errFixStdin() error {
	return hint.With(exit.Usagef("--fix: cannot modify standard input"), "use --fix --dry-run to preview the fixes")
}

// fixFile makes the fixes of one file.
func fixFile(ctx context.Context, env *console.Process, t *editing.OpenFile, preview bool) (changed bool, err error) {
	result := t.Fix()
	if len(result.Fixes) == 0 {
		return false, nil
	}
	if err := t.Write(ctx, result.Data, preview); err != nil {
		return false, err
	}
	for _, f := range result.Fixes {
		done := "fixed"
		if preview {
			done = "can be fixed"
		}
		console.PrintLine(env.Stderr, "%s:%d: %s: %s [%s]", t.Name, f.Line, done, f.Message, f.Rule)
	}
	return true, nil
}

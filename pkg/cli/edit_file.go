package cli

import (
	"context"
	"io"
	"os"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/output"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/internal/view/editview"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
	"github.com/edsctl/edsctl/pkg/internal/view/validateview"
)

// editedFile is a file that edit, format or validate --fix is working on.
type editedFile struct {
	*rewrite.File
	env          *console.Process
	unlock       func()
	contextNotes diag.Notes
	isImplied    bool // the command line does not show that the edit goes to this file
	// otherBootstraps also load the file, which was reached through another.
	otherBootstraps []string
	// linked is the file with the clusters of its neighbours, if it has some but is validated without them.
	linked *rewrite.File
}

// readEdited reads a file, after locking it if lock is set. The caller must call unlock.
func readEdited(ctx context.Context, env *console.Process, ws *workspace.Workspace, file *input.File, lock bool) (t *editedFile, err error) {
	t = &editedFile{env: env, unlock: func() {}}
	if to, outside := ws.Destination(file); lock && file.Name != input.Stdin && outside == nil {
		if t.unlock, err = output.LockFile(ctx, env, file.Name, to); err != nil {
			return nil, err
		}
	}
	if t.File, err = rewrite.Read(ctx, ws, file); err != nil {
		t.unlock()
		return nil, err
	}
	return t, nil
}

func (t *editedFile) isStdin() bool { return t.Name == input.Stdin }

// write saves the new contents, or previews them as a diff.
func (t *editedFile) write(ctx context.Context, data []byte, preview bool) error {
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case preview:
		return output.PrintDiff(t.env, t.Name, t.Data, data)
	case t.isStdin():
		_, err := t.env.DocumentOutput().Write(data)
		return err
	}
	if err := t.Save(ctx, data); err != nil {
		return err
	}
	warnOfLink(t.env, t.Name)
	return nil
}

// warnOfLink says that Envoy misses a write through a symbolic link, because it waits for a move to the path that it reads.
func warnOfLink(env *console.Process, name string) {
	if target, err := os.Readlink(name); err == nil {
		console.PrintLine(env.Stderr, "warning: %s is a link to %s, and Envoy does not reload a link whose target is replaced; "+
			"give Envoy the target's path, or move a new link into place", name, target)
	}
}

// printReport prints to standard error, because standard output may carry the edited file or its patch.
func (t *editedFile) printReport(r *rewrite.Report, verbose bool) {
	env := t.env
	options := layout.Options{Color: env.Colors(env.Stderr), Width: env.Width(env.Stderr), Verbose: verbose}
	_ = editview.Write(env.RawStderr(), r, options) // as for any other message
}

// printFindings prints findings in the new contents of the file, each with its source line.
func (t *editedFile) printFindings(w io.Writer, findings []diag.Finding, data []byte) {
	var lines workspace.Lines
	lines.Add(t.Name, data)
	_ = validateview.Findings(w, t.InSource(findings, data), lines.Line, layout.Options{Width: t.env.Width(w)}) // as for any other message
}

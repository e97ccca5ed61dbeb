package editing

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/edit/editview"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
)

// OpenFile is a file that edit, format or validate --fix is working on.
type OpenFile struct {
	*rewrite.File
	Env          *console.Process
	Unlock       func()
	contextNotes diag.Notes
	IsImplied    bool // the command line does not show that the edit goes to this file
	// otherBootstraps also load the file, which was reached through another.
	otherBootstraps []string
	// linked is the file with the clusters of its neighbours, if it has some but is validated without them.
	linked *rewrite.File
}

// Open reads a file, after locking it if lock is set. The caller must call unlock.
func Open(ctx context.Context, env *console.Process, ws *workspace.Workspace, file *input.File, lock bool) (t *OpenFile, err error) {
	t = &OpenFile{Env: env, Unlock: func() {}}
	if to, outside := ws.Destination(file); lock && file.Name != input.Stdin && outside == nil {
		if t.Unlock, err = output.LockFile(ctx, env, file.Name, to); err != nil {
			return nil, err
		}
	}
	if t.File, err = rewrite.Read(ctx, ws, file); err != nil {
		t.Unlock()
		return nil, err
	}
	return t, nil
}

func (t *OpenFile) IsStdin() bool { return t.Name == input.Stdin }

// Write saves the new contents, or previews them as a diff.
func (t *OpenFile) Write(ctx context.Context, data []byte, preview bool) error {
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case preview:
		return output.PrintDiff(t.Env, t.Name, t.Data, data)
	case t.IsStdin():
		_, err := t.Env.DocumentOutput().Write(data)
		return err
	}
	if err := t.Save(ctx, data); err != nil {
		return err
	}
	WarnOfLink(t.Env, t.Name)
	return nil
}

// WarnOfLink says that Envoy misses a write through a symbolic link, because it waits for a move to the path that it reads.
func WarnOfLink(env *console.Process, name string) {
	if target, err := os.Readlink(name); err == nil {
		console.PrintFacts(env.Stderr, fmt.Sprintf("warning: %s is a link to %s, and Envoy does not reload a link whose target is replaced", name, target),
			"give Envoy the target's path, or move a new link into place")
	}
}

// PrintReport prints to standard error, because standard output may carry the edited file or its patch.
func (t *OpenFile) PrintReport(r *rewrite.Report, verbose bool) {
	env := t.Env
	options := layout.Options{Color: env.Colors(env.Stderr), Width: env.Width(env.Stderr), Verbose: verbose}
	_ = editview.Write(env.RawStderr(), r, options) // as for any other message
}

// PrintFindings prints findings in the new contents of the file, each with its source line.
func (t *OpenFile) PrintFindings(w io.Writer, found []diag.Finding, data []byte) {
	var lines redact.Lines
	lines.Add(t.Name, data)
	_ = findings.Findings(w, t.InSource(found, data), lines.Line, layout.Options{Width: t.Env.Width(w)}) // as for any other message
}

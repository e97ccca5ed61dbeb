package edit

import (
	"context"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/editing/editingtest"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestInterruptedEdit(t *testing.T) {
	t.Parallel()
	editingtest.CheckInterrupted(t, func(ctx context.Context, env *console.Process, f *editing.OpenFile) error {
		ws, err := workspace.Open(t.Context(), workspace.Config{})
		if err != nil {
			return err
		}
		scope, err := editing.FindScope(t.Context(), ws, []string{f.Name})
		if err != nil {
			return err
		}

		r := &editing.Request{Env: env, Flags: &editing.VerbOptions{AllowInvalid: true}, Scope: scope, Caller: &whatif.CallerFlags{}, Simulation: &simulate.Options{}}
		return r.Run(t.Context(), []string{"rename", "b"}, func(edits []*editing.Planned) error { return writeEdits(ctx, r, edits) })
	})
	editingtest.CheckInterrupted(t, func(ctx context.Context, _ *console.Process, f *editing.OpenFile) error {
		return f.Write(ctx, []byte("x"), true)
	})
}

package cli

import (
	"context"
	"testing"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestInterruptedEdit(t *testing.T) {
	t.Parallel()
	checkInterrupted(t, func(ctx context.Context, env *console.Process, f *editedFile) error {
		ws, err := workspace.Open(t.Context(), workspace.Config{})
		if err != nil {
			return err
		}
		scope, err := findEditScope(t.Context(), ws, []string{f.Name})
		if err != nil {
			return err
		}

		r := &editRequest{env: env, flags: &verbOptions{allowInvalid: true}, scope: scope, caller: &whatif.CallerFlags{}, simulation: &simulate.Options{}}
		return r.run(t.Context(), []string{"rename", "b"}, func(edits []*plannedEdit) error { return writeEdits(ctx, r, edits) })
	})
	checkInterrupted(t, func(ctx context.Context, _ *console.Process, f *editedFile) error {
		return f.write(ctx, []byte("x"), true)
	})
}

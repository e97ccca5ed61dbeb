package cli

import (
	"context"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/editing/editingtest"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
)

func TestInterruptedOutput(t *testing.T) {
	t.Parallel()
	editingtest.CheckInterrupted(t, func(ctx context.Context, env *console.Process, f *editing.OpenFile) error {
		return output.WriteWhole(ctx, env, f.Name, []byte("x"))
	})
	editingtest.CheckInterrupted(t, func(ctx context.Context, env *console.Process, f *editing.OpenFile) error {
		return output.WriteWhole(ctx, env, "", []byte("x"))
	})
}

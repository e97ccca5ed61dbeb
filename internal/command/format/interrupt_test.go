package format

import (
	"context"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/editing/editingtest"
)

func TestInterruptedFormat(t *testing.T) {
	t.Parallel()
	editingtest.CheckInterrupted(t, func(ctx context.Context, env *console.Process, f *editing.OpenFile) error {
		_, err := (&formatOptions{write: true}).formatFile(ctx, env, f)
		return err
	})
	editingtest.CheckInterrupted(t, func(ctx context.Context, env *console.Process, f *editing.OpenFile) error {
		_, err := (&formatOptions{}).formatFile(ctx, env, f)
		return err
	})
}

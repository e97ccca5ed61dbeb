package validate

import (
	"context"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/editing/editingtest"
)

func TestInterruptedFix(t *testing.T) {
	t.Parallel()
	editingtest.CheckInterrupted(t, func(ctx context.Context, env *console.Process, f *editing.OpenFile) error {
		_, err := fixFile(ctx, env, f, false)
		return err
	})
}

package cli

import (
	"context"
	"testing"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/editing"
)

func TestInterruptedFix(t *testing.T) {
	t.Parallel()
	checkInterrupted(t, func(ctx context.Context, env *console.Process, f *editing.OpenFile) error {
		_, err := fixFile(ctx, env, f, false)
		return err
	})
}

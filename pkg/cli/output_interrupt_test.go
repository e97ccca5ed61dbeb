package cli

import (
	"context"
	"testing"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
)

func TestInterruptedOutput(t *testing.T) {
	t.Parallel()
	checkInterrupted(t, func(ctx context.Context, env *console.Process, f *editedFile) error {
		return writeWhole(ctx, env, f.Name, []byte("x"))
	})
	checkInterrupted(t, func(ctx context.Context, env *console.Process, f *editedFile) error {
		return writeWhole(ctx, env, "", []byte("x"))
	})
}

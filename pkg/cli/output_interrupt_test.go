package cli

import (
	"context"
	"testing"
)

func TestInterruptedOutput(t *testing.T) {
	t.Parallel()
	checkInterrupted(t, func(ctx context.Context, env *process, f *editedFile) error {
		return writeWhole(ctx, env, f.Name, []byte("x"))
	})
	checkInterrupted(t, func(ctx context.Context, env *process, f *editedFile) error {
		return writeWhole(ctx, env, "", []byte("x"))
	})
}

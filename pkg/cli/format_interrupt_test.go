package cli

import (
	"context"
	"testing"
)

func TestInterruptedFormat(t *testing.T) {
	t.Parallel()
	checkInterrupted(t, func(ctx context.Context, env *process, f *editedFile) error {
		_, err := (&formatOptions{write: true}).formatFile(ctx, env, f)
		return err
	})
	checkInterrupted(t, func(ctx context.Context, env *process, f *editedFile) error {
		_, err := (&formatOptions{}).formatFile(ctx, env, f)
		return err
	})
}

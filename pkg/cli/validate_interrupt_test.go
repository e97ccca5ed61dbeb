package cli

import (
	"context"
	"testing"
)

func TestInterruptedFix(t *testing.T) {
	t.Parallel()
	checkInterrupted(t, func(ctx context.Context, env *process, f *editedFile) error {
		_, err := fixFile(ctx, env, f, false)
		return err
	})
}

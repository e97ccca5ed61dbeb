package cli

import (
	"context"
	"testing"
)

func TestInterruptedFix(t *testing.T) {
	t.Parallel()
	checkInterrupted(t, func(ctx context.Context, _ *Env, f *editedFile) error {
		_, err := f.fix(ctx, false)
		return err
	})
}

package cli

import (
	"context"
	"fmt"

	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/read/checkout"
)

// lockFile keeps other edsctl processes from rewriting a file, and removes what a killed one left beside it.
func lockFile(ctx context.Context, env *console.Process, name string, to checkout.Destination) (unlock func(), err error) {
	unlock, err = atomicfile.Lock(ctx, name, func() {
		fmt.Fprintf(env.Stderr, "%s: waiting for another process to unlock the file\n", name)
	})
	if err != nil {
		return nil, &lockError{name, err}
	}
	env.Sweeper.Sweep(to.Path)
	return unlock, nil
}

type lockError struct {
	name string
	err  error
}

func (e *lockError) Error() string { return e.name + ": " + e.err.Error() }
func (e *lockError) Unwrap() error { return e.err }

package output

import (
	"context"
	"fmt"

	"github.com/edsctl/edsctl/internal/base/atomicfile"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/read/checkout"
)

// LockFile keeps other edsctl processes from rewriting a file, and removes what a killed one left beside it.
func LockFile(ctx context.Context, env *console.Process, name string, to checkout.Destination) (unlock func(), err error) {
	unlock, err = atomicfile.Lock(ctx, name, func() {
		fmt.Fprintf(env.Stderr, "%s: waiting for another process to unlock the file\n", name)
	})
	if err != nil {
		return nil, &LockError{name, err}
	}
	env.Sweeper.Sweep(to.Path)
	return unlock, nil
}

type LockError struct {
	name string
	err  error
}

func (e *LockError) Error() string { return e.name + ": " + e.err.Error() }
func (e *LockError) Unwrap() error { return e.err }

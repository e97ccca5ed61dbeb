package output

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/files/atomicfile"
	"github.com/edsctl/edsctl/internal/files/checkout"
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

// lockTargets locks the existing files among the targets, in an order that every process shares. Only the removal of leftovers
// needs that, so a file that cannot be locked is still written.
func lockTargets(ctx context.Context, env *console.Process, targets []Target) (unlock func()) {
	names := map[string]string{}
	places := map[string]checkout.Destination{}
	for _, t := range targets {
		if to, err := Destination(env, t.File); err == nil && IsRegularFile(t.File) {
			names[to.Path], places[to.Path] = t.File, to
		}
	}

	var unlocks []func()
	for _, path := range slices.Sorted(maps.Keys(places)) {
		if unlock, err := LockFile(ctx, env, names[path], places[path]); err == nil {
			unlocks = append(unlocks, unlock)
		}
	}
	return func() {
		for _, unlock := range unlocks {
			unlock()
		}
	}
}

type LockError struct {
	name string
	err  error
}

func (e *LockError) Error() string { return e.name + ": " + e.err.Error() }
func (e *LockError) Unwrap() error { return e.err }

package console

import (
	"cmp"
	"context"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// ExitSoon ends the process some time after the context has ended; stop calls that off.
func ExitSoon(ctx context.Context, env *Process) (stop func() bool) {
	return context.AfterFunc(ctx, func() {
		if env.Exit != nil {
			time.AfterFunc(interruptGrace, func() {
				cleanups := cleanupsOf(ctx)
				cleanups.Lock()
				defer cleanups.Unlock()
				env.Exit(exit.Interrupted)
			})
		}
	})
}

type cleanupsKey struct{}

// WithCleanups returns a context in which DelayExit holds back ExitSoon.
func WithCleanups(ctx context.Context) context.Context {
	return context.WithValue(ctx, cleanupsKey{}, &sync.RWMutex{})
}

// cleanupsOf returns the lock that is held for reading while a run has temporary files.
func cleanupsOf(ctx context.Context) *sync.RWMutex {
	cleanups, _ := ctx.Value(cleanupsKey{}).(*sync.RWMutex) // a command that Main did not start has none
	return cmp.Or(cleanups, &sync.RWMutex{})
}

// DelayExit keeps an interrupt from ending the process until done is called, so that temporary files can be removed. A
// second interrupt still ends it.
func DelayExit(ctx context.Context) (done func()) {
	cleanups := cleanupsOf(ctx)
	cleanups.RLock()
	return cleanups.RUnlock
}

// SurviveClosedPipes makes a write to a closed pipe return an error, instead of ending the process, until done is called.
func SurviveClosedPipes() (done func()) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGPIPE)
	return func() { signal.Stop(signals) }
}

// interruptGrace is how long a run may go on after an interrupt.
const interruptGrace = time.Second

package atomicfile

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/gofrs/flock"

	"github.com/edsctl/edsctl/internal/base/fserror"
)

const (
	lockRetry   = 10 * time.Millisecond
	lockTimeout = time.Minute // how long a command waits for another that is writing the file
)

// ErrLocked reports that another process did not release a lock in time.
var ErrLocked = errors.New("timed out waiting for another process to unlock the file")

// Lock takes an exclusive advisory lock on the file at path. Hold it from reading the file until it has been replaced.
// A path that is not an existing regular file needs no lock. If onWait is set, it is called after a second of waiting.
func Lock(ctx context.Context, path string, onWait func()) (unlock func(), err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, lockTimeout, ErrLocked)
	defer cancel()

	for start := time.Now(); ; {
		if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
			return func() {}, nil
		}

		lock := newLock(path)
		unlock := func() { _ = lock.Close() }
		locked, err := lock.TryLock()
		switch {
		case errors.Is(err, errors.ErrUnsupported): // on such a file system, ReplaceIn still detects most conflicts
			return unlock, nil
		case err != nil:
			return nil, fserror.Bare(err)
		case locked && isCurrent(lock):
			return unlock, nil
		}
		unlock()

		if onWait != nil && time.Since(start) > time.Second {
			onWait()
			onWait = nil
		}
		select {
		case <-ctx.Done():
			if errors.Is(context.Cause(ctx), ErrLocked) {
				return nil, ErrLocked
			}
			return nil, ctx.Err()
		case <-time.After(lockRetry):
		}
	}
}

// isCurrent reports whether the locked file is still the one at its path. The previous holder may have replaced it
// between our opening and locking it.
func isCurrent(lock *flock.Flock) bool {
	held, err := lock.Stat()
	if err != nil {
		return false
	}
	current, err := os.Stat(lock.Path())
	return err == nil && os.SameFile(held, current)
}

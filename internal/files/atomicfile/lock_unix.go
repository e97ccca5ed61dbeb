//go:build !windows

package atomicfile

import (
	"os"

	"github.com/gofrs/flock"
)

// newLock locks the file itself, which leaves no lock file behind and works through links.
func newLock(path string) *flock.Flock { return flock.New(path, flock.SetFlag(os.O_RDONLY)) }

package atomicfile

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/gofrs/flock"
)

// newLock uses a separate file in the temporary directory, because Windows cannot read or replace a locked file.
func newLock(path string) *flock.Flock {
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	sum := sha256.Sum256([]byte(strings.ToLower(path)))
	return flock.New(filepath.Join(os.TempDir(), fmt.Sprintf("edsctl-%x.lock", sum[:16])))
}

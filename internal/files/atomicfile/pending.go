//go:build !windows

package atomicfile

import (
	"io/fs"
	"os"
	"syscall"

	"github.com/google/renameio/v2"

	"github.com/edsctl/edsctl/internal/base/fserror"
)

// Pending is a file that stands beside its place until it is complete and on disk.
type Pending = renameio.PendingFile

// NewPendingIn begins a file that is to get a name in a directory, which must stay open until the file is in place. It has
// the permissions of the file that is there.
func NewPendingIn(dir *os.Root, name string) (*Pending, error) {
	return renameio.NewPendingFile(name, renameio.WithRoot(dir), renameio.WithPermissions(0o644), renameio.WithExistingPermissions())
}

// KeepOwner gives a file the owner of another, of which info tells.
func KeepOwner(f *Pending, info fs.FileInfo) error {
	was, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return nil
	}
	now, err := f.Stat()
	if err != nil {
		return err
	}
	if is, ok := now.Sys().(*syscall.Stat_t); ok && is.Uid == was.Uid && is.Gid == was.Gid {
		return nil
	}
	return f.Chown(int(was.Uid), int(was.Gid))
}

// syncDir makes a rename in a folder last.
func syncDir(dir *os.Root) error {
	d, err := dir.Open(".")
	if err != nil {
		return fserror.Bare(err)
	}
	err = d.Sync()
	if closeErr := d.Close(); err == nil {
		err = closeErr
	}
	return fserror.Bare(err)
}

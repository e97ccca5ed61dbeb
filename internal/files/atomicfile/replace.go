// Package atomicfile replaces files so that a reader always sees either the old or the new content.
package atomicfile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/hint"
)

// ErrChanged tells that a file is not any more what was read.
var ErrChanged = errors.New("the file was modified by another process after it was read")

// ReplaceIn puts data into the place of a file that held old: a new file beside it, complete and on disk, that is
// renamed. At any moment the old or the new content is there. See KeepAccess for its owner. The name must not be a link.
// A file that is not writable is an error, and nothing is written when the context has ended. Errors name no path.
func ReplaceIn(ctx context.Context, dir *os.Root, name string, old, data []byte) error {
	f, err := stage(dir, name, data)
	if err != nil {
		return err
	}
	defer func() { _ = f.Cleanup() }() // a no-op once the file is in its place
	if !holds(dir, name, old) {
		return ErrChanged
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := Commit(f); err != nil {
		return err
	}
	return syncDir(dir)
}

// stage writes the successor of a file beside it. The caller must clean it up.
func stage(dir *os.Root, name string, data []byte) (*Pending, error) {
	info, err := writable(dir, name)
	if err != nil {
		return nil, fserror.Bare(err)
	}
	f, err := NewPendingIn(dir, name)
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) {
		return nil, hint.With(fmt.Errorf("cannot write to the file's directory: %w", fserror.Bare(err)), mountHint)
	}
	if err != nil {
		return nil, fserror.Bare(err)
	}
	if err := fill(f, filepath.Join(dir.Name(), name), info, data); err != nil {
		_ = f.Cleanup()
		return nil, fserror.Bare(err)
	}
	return f, nil
}

func holds(dir *os.Root, name string, content []byte) bool {
	now, err := dir.ReadFile(name)
	return err == nil && bytes.Equal(now, content)
}

// fill writes the data to the successor of the file at path.
func fill(f *Pending, path string, info fs.FileInfo, data []byte) error {
	if _, err := f.Write(data); err != nil {
		return err
	}
	return KeepAccess(f, path, info)
}

const mountHint = "if the file is bind-mounted, as by docker -v or a subPath, mount its directory instead"

// Commit renames a complete file into its place. Errors name no path.
func Commit(f *Pending) error {
	err := f.CloseAtomicallyReplace()
	if rename, ok := errors.AsType[*os.LinkError](err); ok {
		err = fmt.Errorf("cannot replace the file: %w", rename.Err)
	}
	if errors.Is(err, syscall.EBUSY) {
		return hint.With(err, mountHint)
	}
	return fserror.Bare(err)
}

// writable describes a regular file that may be written. The mode counts also for root, whom the system lets
// write everything: a file is made read-only for a reason.
func writable(dir *os.Root, name string) (fs.FileInfo, error) {
	info, err := dir.Lstat(name)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errors.New("not a regular file")
	case info.Mode().Perm()&0o222 == 0:
		return nil, errors.New("the file is read-only")
	}
	f, err := dir.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return nil, err
	}
	return info, f.Close()
}

package atomicfile

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"

	"github.com/rogpeppe/go-internal/robustio"
)

// Pending is a file that stands beside its place until it is complete and on disk.
type Pending struct {
	*os.File
	path  string
	moved bool
}

// NewPendingIn begins a file that is to get a name in a directory.
func NewPendingIn(dir *os.Root, name string) (*Pending, error) {
	path := filepath.Join(dir.Name(), name)
	temporary := fmt.Sprintf(".%s%d", filepath.Base(path), rand.Int64()) // as on other systems, for Sweeper
	f, err := os.OpenFile(filepath.Join(filepath.Dir(path), temporary), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	return &Pending{File: f, path: path}, nil
}

// CloseAtomicallyReplace puts the file into its place. Windows refuses that while another program, such as Envoy or a virus
// scanner, has either file open, so it tries for about two seconds.
func (p *Pending) CloseAtomicallyReplace() error {
	if err := p.Sync(); err != nil {
		return err
	}
	if err := p.Close(); err != nil {
		return err
	}
	err := robustio.Rename(p.Name(), p.path)
	p.moved = err == nil
	return err
}

// Cleanup removes a file that did not come to its place.
func (p *Pending) Cleanup() error {
	if p.moved {
		return nil
	}
	_ = p.Close() // may be closed already
	return os.Remove(p.Name())
}

// KeepOwner does nothing: a file's owner is a matter of its folder here.
func KeepOwner(*Pending, fs.FileInfo) error { return nil }

// KeepAccess does nothing, because a new file inherits the permissions of its folder.
func KeepAccess(*Pending, string, fs.FileInfo) error { return nil }

// syncDir does nothing: folders cannot be written to disk here.
func syncDir(*os.Root) error { return nil }

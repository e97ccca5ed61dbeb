package input

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/edsctl/edsctl/internal/base/fserror"
)

// Tree is a source of files: the disk, or something that takes its place, such as a git revision. Names are absolute or
// relative to the working directory, and symbolic links are followed. A Tree must be safe for concurrent use.
type Tree interface {
	Stat(name string) (fs.FileInfo, error)
	// ReadDir returns the entries of a directory, sorted by name.
	ReadDir(name string) ([]fs.DirEntry, error)
	// ReadFile returns a *TooLargeError if the file is larger than maxBytes. Its errors do not name the file.
	ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error)
	// RealPath returns the absolute path of an existing file, without symbolic links.
	RealPath(name string) (string, error)
}

// Disk returns the local file system, in which the name Stdin reads stdin. Standard input, pipes and devices are read
// once, and later reads return the same content.
func Disk(stdin io.Reader) Tree { return &disk{stdin: stdin} }

type disk struct {
	stdin   io.Reader
	streams sync.Map // a func() (content, error) for each name
}

func (*disk) Stat(name string) (fs.FileInfo, error)      { return os.Stat(name) }
func (*disk) ReadDir(name string) ([]fs.DirEntry, error) { return os.ReadDir(name) }

func (*disk) RealPath(name string) (string, error) {
	if filepath.IsAbs(name) {
		return filepath.EvalSymlinks(filepath.Clean(name))
	}
	cwd, err := os.Getwd()
	if err != nil {
		return "", err
	}
	// Not filepath.Join: in a directory that was entered through a link, ".." is the parent of the link's target.
	return filepath.EvalSymlinks(cwd + string(filepath.Separator) + filepath.Clean(name))
}

func (d *disk) ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	info, err := d.statFile(name)
	if err != nil {
		return nil, err
	}
	if info != nil && info.Mode().IsRegular() {
		return readRegular(name, info.Size(), maxBytes)
	}
	c, err := d.readOnce(ctx, name, info, maxBytes, nil)
	if c.scanned != nil {
		return nil, errors.New("it was read as a stream, and cannot be read again")
	}
	return c.data, err
}

// statFile returns nil for standard input.
func (d *disk) statFile(name string) (fs.FileInfo, error) {
	if name == Stdin && d.stdin != nil {
		return nil, nil
	}
	info, err := os.Stat(name)
	if err == nil && info.Mode()&fs.ModeSocket != 0 {
		return nil, errors.New("is a socket, not a file")
	}
	return info, fserror.Bare(err)
}

func readRegular(name string, size, maxBytes int64) ([]byte, error) {
	if size > maxBytes {
		return nil, &TooLargeError{maxBytes}
	}
	// os.ReadFile makes twice the system calls: it asks for the size again, and sets and clears this flag.
	f, err := os.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, fserror.Bare(err)
	}
	defer func() { _ = f.Close() }()

	data := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	read, err := data.ReadFrom(f)
	if err == nil && read > maxBytes { // it grew, or it is in /proc, which reports no sizes
		return nil, &TooLargeError{maxBytes}
	}
	return data.Bytes(), fserror.Bare(err)
}

func readAll(r io.Reader, maxBytes int64) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxBytes+1))
	if err == nil && int64(len(data)) > maxBytes {
		return nil, &TooLargeError{maxBytes}
	}
	return data, fserror.Bare(err)
}

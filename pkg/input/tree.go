package input

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"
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
	streams sync.Map // a func() ([]byte, error) for each name
}

func (*disk) Stat(name string) (fs.FileInfo, error)      { return os.Stat(name) }
func (*disk) ReadDir(name string) ([]fs.DirEntry, error) { return os.ReadDir(name) }

func (*disk) RealPath(name string) (string, error) {
	abs, err := filepath.Abs(name)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(abs)
}

func (d *disk) ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	if name == Stdin && d.stdin != nil {
		return d.readOnce(ctx, name, func() ([]byte, error) { return readAll(d.stdin, maxBytes) })
	}
	info, err := os.Stat(name)
	if err != nil {
		return nil, bare(err)
	}
	switch mode := info.Mode(); {
	case mode.IsRegular():
		return readRegular(name, info.Size(), maxBytes)
	case mode&fs.ModeNamedPipe != 0:
		return d.readOnce(ctx, name, func() ([]byte, error) { return readPipe(ctx, name, maxBytes) })
	case mode&fs.ModeSocket != 0:
		return nil, errors.New("is a socket, not a file")
	default: // a device such as /dev/stdin
		return d.readOnce(ctx, name, func() ([]byte, error) {
			file, err := os.Open(name)
			if err != nil {
				return nil, bare(err)
			}
			defer func() { _ = file.Close() }()
			return readAll(file, maxBytes)
		})
	}
}

// readOnce returns the result of the first read of a stream, or the context's error as soon as that ends: a read of a pipe
// or a terminal cannot be interrupted otherwise.
func (d *disk) readOnce(ctx context.Context, name string, read func() ([]byte, error)) ([]byte, error) {
	first, _ := d.streams.LoadOrStore(name, sync.OnceValues(read))
	var data []byte
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		data, err = first.(func() ([]byte, error))()
	}()
	select {
	case <-done:
		return data, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func readRegular(name string, size, maxBytes int64) ([]byte, error) {
	if size > maxBytes {
		return nil, &TooLargeError{maxBytes}
	}
	data, err := os.ReadFile(name)
	if err == nil && int64(len(data)) > maxBytes { // it grew, or it is in /proc, which reports no sizes
		return nil, &TooLargeError{maxBytes}
	}
	return data, bare(err)
}

func readAll(r io.Reader, maxBytes int64) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxBytes+1))
	if err == nil && int64(len(data)) > maxBytes {
		return nil, &TooLargeError{maxBytes}
	}
	return data, bare(err)
}

// writerWait bounds the wait for somebody to write to a named pipe, so that a pipe without a writer ends in an error.
const writerWait = 5 * time.Second

// readPipe reads a named pipe. It is opened without waiting for a writer, which would wait for ever where there is
// none; until the writer comes, reads report the end of the file.
func readPipe(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	file, err := os.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, bare(err)
	}
	defer func() { _ = file.Close() }()
	defer context.AfterFunc(ctx, func() { _ = file.Close() })() // ends a read that is waiting
	for deadline := time.Now().Add(writerWait); ; {
		data, err := readAll(file, maxBytes)
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case err != nil || len(data) > 0:
			return data, err
		case time.Now().After(deadline):
			return nil, fmt.Errorf("nothing was written to the pipe for %v", writerWait)
		}
		time.Sleep(writerWait / 500)
	}
}

package input

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/edsctl/edsctl/internal/base/fserror"
)

// Scanner reads some kind of file as a stream, so that no limit on the size applies.
type Scanner struct {
	HeadSize int
	// Accepts reports whether to scan the file that starts with head, which is shorter than HeadSize only if the file is.
	Accepts func(head []byte) bool
	// Scan returns a result other than nil, or an error. size is 0 if it is not known.
	Scan func(content io.Reader, size int64) (any, error)
}

// Scan returns the scanner's result, or nil if it does not accept the file, which Read can then still read. Standard input and
// pipes are scanned once, and later calls return the same result.
func (f *File) Scan(ctx context.Context, s *Scanner) (any, error) {
	d, onDisk := f.tree.(*disk)
	if !onDisk {
		data, err := f.Read(ctx)
		if err != nil {
			return nil, err
		}
		return s.scanBytes(data)
	}

	info, err := d.statFile(f.Name)
	if err != nil {
		return nil, err
	}
	if info == nil || !info.Mode().IsRegular() {
		c, err := d.readOnce(ctx, f.Name, info, f.maxBytes, s)
		if err != nil || c.scanned != nil {
			return c.scanned, err
		}
		return s.scanBytes(c.data)
	}

	file, err := os.Open(f.Name)
	if err != nil {
		return nil, fserror.Bare(err)
	}
	defer func() { _ = file.Close() }()
	defer context.AfterFunc(ctx, func() { _ = file.Close() })() // ends the scan

	result, _, err := s.try(file, info.Size())
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return result, err
}

func (s *Scanner) scanBytes(data []byte) (any, error) {
	result, _, err := s.try(bytes.NewReader(data), int64(len(data)))
	return result, err
}

// try returns either the result of a scan or the whole content.
func (s *Scanner) try(r io.Reader, size int64) (result any, unread io.Reader, err error) {
	head, err := io.ReadAll(io.LimitReader(r, int64(s.HeadSize)))
	if err != nil {
		return nil, nil, fserror.Bare(err)
	}
	whole := io.Reader(bytes.NewReader(head))
	if len(head) == s.HeadSize { // a terminal would wait for a second end of file
		whole = io.MultiReader(whole, r)
	}
	if !s.Accepts(head) {
		return nil, whole, nil
	}
	result, err = s.Scan(whole, size)
	return result, nil, fserror.Bare(err)
}

// content is what remains of a stream: its bytes, or the result of a scan.
type content struct {
	data    []byte
	scanned any
}

// readOnce returns the result of the first read of a stream, or the context's error as soon as that ends: a read of a pipe
// or a terminal cannot be interrupted otherwise. info is nil for standard input, and s may be nil.
func (d *disk) readOnce(ctx context.Context, name string, info fs.FileInfo, maxBytes int64, s *Scanner) (content, error) {
	first, _ := d.streams.LoadOrStore(name, sync.OnceValues(func() (content, error) {
		if info == nil {
			return consume(d.stdin, maxBytes, s)
		}
		return readSpecial(ctx, name, info, maxBytes, s)
	}))
	var c content
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		c, err = first.(func() (content, error))()
	}()
	select {
	case <-done:
		return c, err
	case <-ctx.Done():
		return content{}, ctx.Err()
	}
}

func consume(r io.Reader, maxBytes int64, s *Scanner) (c content, err error) {
	if s != nil {
		c.scanned, r, err = s.try(r, 0)
		if r == nil {
			return c, err
		}
	}
	c.data, err = readAll(r, maxBytes)
	return c, err
}

// writerWait bounds the wait for somebody to write to a named pipe, so that a pipe without a writer ends in an error.
const writerWait = 5 * time.Second

// readSpecial reads a named pipe, or a device such as /dev/stdin. A pipe is opened without waiting for a writer, which would wait
// for ever where there is none; until the writer comes, reads report the end of the file.
func readSpecial(ctx context.Context, name string, info fs.FileInfo, maxBytes int64, s *Scanner) (content, error) {
	isPipe := info.Mode()&fs.ModeNamedPipe != 0
	flags := os.O_RDONLY
	if isPipe {
		flags |= syscall.O_NONBLOCK
	}
	file, err := os.OpenFile(name, flags, 0)
	if err != nil {
		return content{}, fserror.Bare(err)
	}
	defer func() { _ = file.Close() }()
	defer context.AfterFunc(ctx, func() { _ = file.Close() })() // ends a read that is waiting
	r := bufio.NewReader(file)
	if isPipe && !isInherited(name) {
		if err := waitForWriter(ctx, r); err != nil {
			return content{}, err
		}
	}
	c, err := consume(r, maxBytes, s)
	if ctx.Err() != nil {
		return content{}, ctx.Err()
	}
	return c, err
}

// isInherited reports whether a name stands for an open descriptor, as with a shell's <(command). No writer can still come to it.
func isInherited(name string) bool {
	return name == "/dev/stdin" || strings.HasPrefix(name, "/dev/fd/") || strings.HasPrefix(name, "/proc/self/fd/")
}

// waitForWriter waits until a pipe has data. If both the context's deadline and writerWait have passed, the error is that of
// the earlier one.
func waitForWriter(ctx context.Context, pipe *bufio.Reader) error {
	noWriter := fmt.Errorf("nothing was written to the pipe for %v", writerWait)
	wait, cancel := context.WithTimeoutCause(ctx, writerWait, noWriter)
	defer cancel()
	for {
		if _, err := pipe.Peek(1); !errors.Is(err, io.EOF) {
			return nil
		}
		if wait.Err() != nil {
			if errors.Is(context.Cause(wait), noWriter) {
				return noWriter
			}
			return wait.Err()
		}
		time.Sleep(writerWait / 500)
	}
}

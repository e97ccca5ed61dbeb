// Package input turns the arguments of a command (files, directories, globs, "-") into named bytes: found in a stable
// order, read when asked, with a limit on the size.
package input

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
)

// Stdin is the name under which standard input is shown.
const Stdin = "<stdin>"

// DefaultMaxBytes is the default limit of a document (--max-bytes).
const DefaultMaxBytes = 256 << 20

// File is one input: where to read it and how to name it. Its content is read by Read only.
type File struct {
	Name  string // as shown to the user; Stdin for "-"
	Named bool   // an argument of its own, not found in a directory or by a glob

	tree     Tree
	maxBytes int64
	data     *[]byte // the content of a file from InMemory; a pointer keeps File comparable
}

// InMemory returns a named input that has no file.
func InMemory(name string, data []byte) *File { return &File{Name: name, Named: true, data: &data} }

// TooLargeError tells that a file has more bytes than the limit; it was not read.
type TooLargeError struct{ Limit int64 }

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("more than %d bytes (--max-bytes)", e.Limit)
}

// ReadFile reads a file that is no document: with the care of Read for pipes and devices, and a limit of its own. Errors are
// those of Read.
func ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	data, err := (&File{Name: name, maxBytes: maxBytes}).Read(ctx)
	var tooLarge *TooLargeError
	if errors.As(err, &tooLarge) {
		return nil, fmt.Errorf("more than %d bytes", maxBytes)
	}
	return data, err
}

// Read returns the bytes of the file. Errors: *TooLargeError, those of the file system without the path (the caller
// names the file), and the context's.
func (f *File) Read(ctx context.Context) ([]byte, error) {
	if f.data != nil {
		return *f.data, nil
	}
	tree := f.tree
	if tree == nil {
		tree = Disk(nil)
	}
	return tree.ReadFile(ctx, f.Name, f.maxBytes)
}

// clean is filepath.Clean with the slashes that patterns and output use.
func clean(path string) string { return filepath.ToSlash(filepath.Clean(path)) }

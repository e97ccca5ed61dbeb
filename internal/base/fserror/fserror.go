// Package fserror shortens the errors of the file system.
package fserror

import (
	"errors"
	"io/fs"
)

// Bare strips the operation and path from a file system error, for callers that name the file themselves.
func Bare(err error) error {
	var pathErr *fs.PathError
	if errors.As(err, &pathErr) {
		return pathErr.Err
	}
	return err
}

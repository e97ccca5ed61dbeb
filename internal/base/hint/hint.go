// Package hint attaches advice to errors. The command line prints each hint on its own line below the error.
package hint

import (
	"errors"
	"slices"
)

type hintedError struct {
	error
	hints []string
}

func (e *hintedError) Unwrap() error { return e.error }

// With returns err with hints attached, or err itself if there are none.
func With(err error, hints ...string) error {
	if len(hints) == 0 {
		return err
	}
	return &hintedError{err, hints}
}

// Add is With for an error whose own hints still apply.
func Add(err error, hints ...string) error { return With(err, slices.Concat(Of(err), hints)...) }

// Of returns the outermost hints in err's chain.
func Of(err error) []string {
	if hinted, ok := errors.AsType[*hintedError](err); ok {
		return hinted.hints
	}
	return nil
}

package exit

import "errors"

type needsUsageError struct{ error }

func (e needsUsageError) Unwrap() error { return e.error }

// WithUsage has the command's usage and examples printed below an error. It is for a command line of the wrong form, and not
// for a wrong value, whose error already says what is allowed.
func WithUsage(err error) error { return needsUsageError{err} }

// NeedsUsage reports whether an error comes from WithUsage.
func NeedsUsage(err error) bool { return errors.As(err, new(needsUsageError)) }

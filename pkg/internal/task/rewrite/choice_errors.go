package rewrite

import (
	"errors"
	"fmt"
)

// ErrNoAssignment reports that the paths of an edit hold no assignment.
var ErrNoAssignment = errors.New("no assignment found")

// UnknownNameError reports that no assignment has the name of a Choice.
type UnknownNameError struct {
	Name  string
	Known []string
}

func (e *UnknownNameError) Error() string { return fmt.Sprintf("no assignment is called %q", e.Name) }

// ChoiceError reports paths, flags or selectors that do not say where an edit goes.
type ChoiceError struct{ Err error }

func (e *ChoiceError) Error() string { return e.Err.Error() }
func (e *ChoiceError) Unwrap() error { return e.Err }

func choiceErrorf(format string, args ...any) error {
	return &ChoiceError{fmt.Errorf(format, args...)}
}

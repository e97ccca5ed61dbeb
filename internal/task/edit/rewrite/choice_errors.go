package rewrite

import (
	"errors"

	"github.com/edsctl/edsctl/internal/base/hint"
)

// ErrNoAssignment reports that the paths of an edit hold no assignment.
var ErrNoAssignment = errors.New("no assignment found")

// ChoiceError reports paths, flags or selectors that do not say where an edit goes.
type ChoiceError struct{ Err error }

func (e *ChoiceError) Error() string { return e.Err.Error() }
func (e *ChoiceError) Unwrap() error { return e.Err }

func choiceErrorf(format string, args ...any) error {
	return &ChoiceError{hint.Errorf(format, args...)}
}

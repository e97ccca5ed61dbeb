package selector

import (
	"errors"
	"fmt"
)

// NoMatchError tells that a selector matches no endpoint of an assignment.
type NoMatchError struct {
	selector, reason string
	hasCorrection    bool
}

func (e *NoMatchError) Error() string {
	return fmt.Sprintf("selector %q matches nothing: %s", e.selector, e.reason)
}

// Unmatched returns the text of the selector that an error is about, or "" if it is not a *NoMatchError.
func Unmatched(err error) string {
	if miss, ok := errors.AsType[*NoMatchError](err); ok {
		return miss.selector
	}
	return ""
}

// HasCorrection reports whether an error names the selector that was probably meant.
func HasCorrection(err error) bool {
	miss, ok := errors.AsType[*NoMatchError](err)
	return ok && miss.hasCorrection
}

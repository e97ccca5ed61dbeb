package hint

import (
	"errors"
	"fmt"
	"strings"
)

// factsError is an error that states several facts.
type factsError struct {
	error
	lines string // the same text with a line for each fact
}

func (e *factsError) Unwrap() error { return e.error }

// Errorf is fmt.Errorf for a format that separates several facts with "; ". The error's text is one line, as JSON and logs need it.
// Only the format is divided, so a name or a server's answer among the arguments stays whole.
func Errorf(format string, args ...any) error {
	const nextLine = "\n      "
	return &factsError{fmt.Errorf(format, args...), fmt.Errorf(strings.ReplaceAll(format, "; ", nextLine), args...).Error()}
}

// Lines returns the text of an error for people, with each further fact on an indented line.
func Lines(err error) string {
	text := err.Error()
	for {
		facts, found := errors.AsType[*factsError](err)
		if !found {
			return text
		}
		text = strings.Replace(text, facts.Error(), facts.lines, 1)
		err = facts.error
	}
}

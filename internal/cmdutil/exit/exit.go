package exit

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
)

// The exit codes. The texts are those of "edsctl help exit-codes" and docs/reference/settings.md.
const (
	OK          = 0
	Findings    = 1
	Usage       = 2
	Failure     = 3
	Unanswered  = 4
	Interrupted = 130
)

type Description struct {
	Code    int
	Meaning string
}

func Codes() []Description {
	return []Description{
		{OK, "success"},
		{Findings, "a check failed: findings at or above --fail-on, a false assertion, a rejected assignment, an overloaded host, too many failed requests, a difference or drift, or a refused edit or conversion"},
		{Usage, "invalid command line, environment variable or configuration file"},
		{Failure, "the command could not run: unreadable input, no assignment found or no connection"},
		{Unanswered, "something that was awaited did not come, or does not exist; any partial result was printed"},
		{Interrupted, "interrupted (serve exits 0, and so does a watch that has seen what it waits for)"},
	}
}

// codeError carries the exit code of an error that is not a plain failure (exit 3). Its err is nil when everything
// that is to be said has been printed.
type codeError struct {
	code int
	err  error
}

func (e *codeError) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit code %d", e.code)
	}
	return e.err.Error()
}
func (e *codeError) Unwrap() error { return e.err }

// WithCode gives an error its exit code. err is nil if the output has already said what is wrong.
func WithCode(code int, err error) error { return &codeError{code, err} }

// FindingsError ends a run that has printed findings, a difference or a rejected assignment: exit 1, nothing more said.
func FindingsError() error { return &codeError{code: Findings} }

// UnansweredError ends a run that timed out; err says for what, nil when that is printed already.
func UnansweredError(err error) error { return &codeError{Unanswered, err} }

// UsageError marks a mistake of the user: a command line, a variable or a configuration file that cannot be.
// Of joined errors each becomes one.
func UsageError(err error) error {
	if _, joined := err.(interface{ Unwrap() []error }); !joined {
		return &codeError{Usage, err}
	}
	var errs []error
	for _, e := range Leaves(err) {
		errs = append(errs, &codeError{Usage, e})
	}
	return errors.Join(errs...)
}

// Usagef is UsageError with a text, in the form "<what>: <why>".
func Usagef(format string, args ...any) error { return UsageError(hint.Errorf(format, args...)) }

// CodeOf is the one mapping from what a command returned to the exit code. Of several (errors.Join), an interrupt
// and a usage error come first, then 3, 4 and 1.
func CodeOf(err error) int {
	codes := map[int]bool{}
	for _, leaf := range Leaves(err) {
		codes[leafCode(leaf)] = true
	}
	for _, code := range []int{Interrupted, Usage, Failure, Unanswered, Findings} {
		if codes[code] {
			return code
		}
	}
	return OK
}

func leafCode(err error) int {
	var coded *codeError
	switch {
	case errors.As(err, &coded):
		return coded.code
	case errors.As(err, new(outcome.UnansweredError)):
		return Unanswered
	case errors.As(err, new(outcome.ArgumentError)):
		return Usage
	case errors.Is(err, context.Canceled):
		return Interrupted
	default:
		return Failure
	}
}

// Leaves takes joined errors apart.
func Leaves(err error) []error {
	if err == nil {
		return nil
	}
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok {
		return []error{err}
	}
	var out []error
	for _, e := range joined.Unwrap() {
		out = append(out, Leaves(e)...)
	}
	return out
}

// IsReported reports whether an error has only an exit code, because the output has the rest.
func IsReported(err error) bool {
	coded, ok := errors.AsType[*codeError](err)
	return ok && coded.err == nil
}

// PrintError says what went wrong, with the further facts and the hints of each error below it. What has been reported, and an
// interrupt, need no words. Names of files and answers of servers may hold control characters, which are not printed.
func PrintError(w io.Writer, err error) {
	for _, leaf := range Leaves(err) {
		if IsReported(leaf) || errors.Is(leaf, context.Canceled) {
			continue
		}
		fmt.Fprintf(w, "edsctl: %s\n", escape.Text(hint.Lines(leaf)))
		for _, line := range hint.Of(leaf) {
			fmt.Fprintf(w, "hint: %s\n", escape.Text(line))
		}
	}
}

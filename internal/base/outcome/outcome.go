// Package outcome says how a run ended. A command decides this before it writes any report, so that every format agrees with
// the exit code.
package outcome

// Run is the outcome of a command. The zero value is a success.
type Run struct {
	Gaps    []Gap
	Failure string // why a check failed, such as "validation failed with 2 errors"; empty if none did
}

// Gap is a part of the input that a run could not judge.
type Gap struct {
	Kind    Kind   `json:"kind"` // unread, unanswered or empty
	Message string `json:"message"`
}

// Kind is the reason for a Gap.
type Kind string

// The kinds of gaps.
const (
	Unread     Kind = "unread"     // a file or a live source could not be read
	Unanswered Kind = "unanswered" // a source did not send all that was requested
	Empty      Kind = "empty"      // the input has nothing that can be checked
)

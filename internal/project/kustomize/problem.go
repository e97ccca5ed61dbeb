package kustomize

import (
	"errors"
	"fmt"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Place is a position in a file.
type Place struct {
	File string
	Span diag.Span
}

// Problem is a reason why a build cannot be evaluated in full.
type Problem struct {
	Place
	Kind    ProblemKind
	Message string
	Missing string // the listed path, if the problem is that it does not exist
}

// ProblemKind says why a build cannot be evaluated in full.
type ProblemKind int

// The kinds of problems.
const (
	// Invalid is a kustomization that Kustomize is certain to refuse, such as one with an unknown field.
	Invalid ProblemKind = iota
	// Cycle is a kustomization that includes itself.
	Cycle
	// Unreadable is a listed file or directory that is missing, is outside the checkout or does not parse. It may be a template,
	// or be generated before Kustomize runs.
	Unreadable
	// Conflict is an object that is defined twice, or a generator or patch that does not find the one object or key that it needs.
	Conflict
	// TooLarge is a build past maxSteps.
	TooLarge
	// Doubtful is an entry that Kustomize may accept, but that is not applied or is probably a mistake.
	Doubtful
)

func problemAt(at Place, kind ProblemKind, format string, args ...any) *Problem {
	return &Problem{Place: at, Kind: kind, Message: fmt.Sprintf(format, args...)}
}

// fileProblem returns the problem of a file that cannot be read or parsed.
func fileProblem(file string, kind ProblemKind, err error) *Problem {
	if syntax, ok := errors.AsType[*document.SyntaxError](err); ok {
		return problemAt(Place{file, syntax.Span}, kind, "YAML syntax error: %s", syntax.Message)
	}
	return problemAt(Place{File: file}, kind, "the file cannot be read: %v", err)
}

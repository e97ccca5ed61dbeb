package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// judge sets Violations, Warnings, Failure and Unmatched.
func (o *Outcome) judge(ctx context.Context, subjects []Subject) error {
	o.noteCheckedMode() // first, because assertions may read the notes

	scope := o.scope()
	for i, r := range o.Results {
		if !hasShares(r) {
			continue
		}
		violations, err := o.plan.check(scope, r, &o.contexts[i])
		if err != nil {
			return err
		}
		o.Violations = append(o.Violations, violations...)
	}

	warnings, err := o.busyViolations(ctx, subjects)
	if err != nil {
		return busyError{err}
	}
	o.Warnings = warnings
	o.Failure = o.firstFailure()
	if o.Failure == "" {
		o.Unmatched = o.unmatchedIn(scope)
	}
	return nil
}

// noteCheckedMode says which of the two locality modes of a result the checks apply to.
func (o *Outcome) noteCheckedMode() {
	if len(o.plan.Checks) == 0 {
		return
	}

	text := "a locality-weighted cluster is not checked by " + strings.Join(o.plan.Checks, " or ") + "; to check it, add --locality-weighted"
	for _, r := range o.Results {
		if r.LocalityWeighted != nil {
			r.AddNotes(diag.Note{Code: "checked-mode", Text: text})
		}
	}
}

func (o *Outcome) firstFailure() string {
	const failed = "the simulation failed: "
	results := o.Reported()
	switch i := slices.IndexFunc(results, Rejected); {
	case i >= 0:
		return failed + fmt.Sprintf("%s (%s): the client does not accept it", results[i].Name, results[i].Client)
	case len(o.obstacleNotes()) > 0:
		return failed + "the client rejects the configuration around an assignment"
	case len(o.Violations) > 0:
		return failed + o.Violations[0].String()
	}
	return ""
}

// Reported returns the results that a report lists. A sweep takes the place of its result.
func (o *Outcome) Reported() []*simulate.Result {
	if o.plan.Sweep != nil {
		return o.NotSwept
	}
	return o.Results
}

// busyError occurred under load, after the same plan had worked for idle hosts.
type busyError struct{ error }

func (e busyError) Unwrap() error { return e.error }

// IsMistake reports whether an error of Plan.Run means that the plan or the what-ifs do not fit the subjects.
func IsMistake(err error) bool {
	return err != nil && !errors.Is(err, ErrLimit) && !errors.As(err, new(busyError))
}

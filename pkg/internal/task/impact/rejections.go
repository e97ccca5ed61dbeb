package impact

import (
	"cmp"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
)

// Rejection says that a client refuses the new version of a resource or a file.
type Rejection struct {
	Text string
	At   diff.Change // gives the place; zero if none is known
}

// Rejections returns those of a result, for a comparison without a gate.
func Rejections(r *diff.Result) (found []Rejection) {
	for _, c := range r.Changes {
		if c.Kind == kindFile && c.Field == reasonRejected {
			found = append(found, Rejection{c.Text, c})
		}
	}

	var first diff.Change
	if len(r.Changes) > 0 {
		first = r.Changes[0]
	}
	for _, t := range r.Traffic {
		if newlyRejected(t) {
			cause, place := causeOfRejection(&t, first)
			found = append(found, Rejection{rejection(t.Client, t.NewVerdict, newVersion, cause.Message), place})
		}
	}
	return found
}

// causeOfRejection returns the error in the new version, and its place. edit stands in for a place that is not known.
func causeOfRejection(t *diff.Traffic, edit diff.Change) (*diag.Finding, diff.Change) {
	cause := cmp.Or(t.NewCause, &diag.Finding{Message: t.NewMessage})
	if !cause.Span.IsKnown() {
		return cause, edit
	}
	return cause, diff.Change{File: cause.File, Line: cause.Span.Start.Line}
}

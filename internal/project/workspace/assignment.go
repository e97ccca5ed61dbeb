package workspace

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Assignment is a resource that can be simulated, with the settings that apply to its file.
type Assignment struct {
	*eds.Resource
	Validation       validate.Options
	Deployment       *deployment.Deployment // nil if the assignment has no cluster
	HasDefaultClient bool                   // the user has chosen none

	hasContext bool // see File.hasContext
}

// SimulationOptions completes base, which may be nil, for this assignment. It returns nil for a nil assignment. The
// simulation sets the Obstacle aside, so the caller has to report it.
func (a *Assignment) SimulationOptions(base *simulate.Options) *simulate.Options {
	if a == nil {
		return nil
	}
	o := a.Validator().SimulationOptions(base)
	if a.Deployment != nil {
		o.Clusters = a.Deployment
	}
	return o
}

// Resolved returns the assignment as it is judged: with its named endpoints in place if it is validated as documented.
func (a *Assignment) Resolved() *Assignment {
	hasOldParts := len(a.Assignment.GetNamedEndpoints()) > 0 || oldapi.IsUsedBy(a.Resource)
	if !a.Validation.AsDocumented || !hasOldParts {
		return a
	}
	out := *a
	out.Resource = oldapi.Resolve(a.Resource)
	return &out
}

// Validator judges the assignment and changed copies of it.
func (a *Assignment) Validator() obstacle.Validator {
	return obstacle.Validator{Options: a.Validation, Source: a.Source}
}

// Obstacle returns the error outside the assignment and its cluster that keeps Envoy from loading them, or nil. An error in a
// file that the user did not name only gets a note.
func (a *Assignment) Obstacle() *diag.Finding {
	if a.hasContext {
		return nil
	}
	return a.Validator().Find(a.Resource)
}

// ContextFile returns the file that has the assignment's cluster if it is not among the inputs, or "".
func (a *Assignment) ContextFile() string {
	if !a.hasContext || a.Cluster == nil {
		return ""
	}
	return a.Cluster.File
}

// AbsentError explains why a resource has no assignment.
func AbsentError(r *eds.Resource) error {
	p, name, ok := causeOfAbsence(r)
	if !ok {
		return fmt.Errorf("%s: the file contains no assignment", r.File)
	}
	place := name
	if p.Span.IsKnown() {
		place += ":" + p.Span.Start.String()
	}
	if name == input.Stdin {
		name = "-"
	}
	return BrokenFileError{fmt.Errorf("%s: %s", place, p.Message), name}
}

// causeOfAbsence prefers a problem that makes the text unreadable, which may be in the cluster or the enclosing document.
func causeOfAbsence(r *eds.Resource) (p diag.Problem, file string, ok bool) {
	isFatal := func(p diag.Problem) bool { return decode.IsFatal(p.Rule) }
	own := slices.Concat(r.Problems, r.Around)
	if i := slices.IndexFunc(own, isFatal); i >= 0 {
		return own[i], r.File, true
	}
	if c := r.Cluster; c != nil {
		if i := slices.IndexFunc(c.Problems, isFatal); i >= 0 {
			return c.Problems[i], c.File, true
		}
	}
	if len(r.Problems) > 0 {
		return r.Problems[0], r.File, true
	}
	return diag.Problem{}, "", false
}

// RelevantUpdateFindings removes the findings of validate.Update that cannot affect the assignment's traffic. A TCP proxy
// ignores drops, so it does not matter when they arrive.
func (a *Assignment) RelevantUpdateFindings(findings []diag.Finding) []diag.Finding {
	return slices.DeleteFunc(findings, func(f diag.Finding) bool {
		return f.Rule == lint.DropAloneRule && a.Cluster != nil && !a.Deployment.MayGetRequests(a.Cluster.Message.GetName())
	})
}

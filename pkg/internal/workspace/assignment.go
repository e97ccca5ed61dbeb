package workspace

import (
	"context"
	"errors"
	"fmt"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/edscheck"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Assignment is a resource that can be simulated, with the settings that apply to its file.
type Assignment struct {
	*eds.Resource
	Validation validate.Options
}

// SimulationOptions completes base, which may be nil, for this assignment. It returns nil for a nil assignment.
func (a *Assignment) SimulationOptions(base *simulate.Options) *simulate.Options {
	if a == nil {
		return nil
	}
	return edscheck.SimulationOptions(a.Resource, a.Validation, base)
}

// HasName reports whether the assignment or its cluster has the given name.
func (a *Assignment) HasName(name string) bool {
	return a.Name == name || a.Cluster != nil && a.Cluster.Message.GetName() == name
}

// Assignments loads the assignments in the files that the arguments name. It fails if a file cannot be read.
func (w *Workspace) Assignments(ctx context.Context, args []string) ([]Assignment, error) {
	inputs, err := w.Find(ctx, args)
	errs := []error{err}
	var out []Assignment
	for _, f := range w.Load(ctx, inputs) {
		if !f.Referenced {
			found, err := f.assignments()
			out, errs = append(out, found...), append(errs, f.Err, err)
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	return out, nil
}

// Adopt treats resources that were not read from a file, such as those of a recording, like the workspace's own.
func (w *Workspace) Adopt(resources []*eds.Resource) []Assignment {
	w.attachClusters(resources, w.config.Profile)
	out := make([]Assignment, len(resources))
	for i, r := range resources {
		out[i] = Assignment{Resource: r, Validation: w.config.Profile.Validation}
	}
	return out
}

func (f *File) assignments() ([]Assignment, error) {
	var found []Assignment
	var errs []error
	unreadable := false
	for _, r := range f.Used() {
		if r.Absent && (r.Unreadable || !simulate.WithoutEndpoints(r)) {
			errs = append(errs, AbsentError(r))
			unreadable = unreadable || r.Unreadable
			continue
		}
		found = append(found, Assignment{Resource: r, Validation: f.Profile.Validation})
	}
	if unreadable || len(found) == 0 {
		return nil, errors.Join(errs...)
	}
	return found, nil
}

// AbsentError explains why a resource has no assignment.
func AbsentError(r *eds.Resource) error {
	if len(r.Problems) == 0 {
		return fmt.Errorf("%s: the file holds no assignment", r.File)
	}
	p, place := r.Problems[0], r.File
	if p.Span.IsKnown() {
		place += ":" + p.Span.Start.String()
	}
	name := r.File
	if name == input.Stdin {
		name = "-"
	}
	return hint.With(fmt.Errorf("%s: %s", place, p.Message), fmt.Sprintf("run 'edsctl validate %s' for all that is wrong with it", name))
}

package workspace

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/edscheck"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/deployment"
	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Assignment is a resource that can be simulated, with the settings that apply to its file.
type Assignment struct {
	*eds.Resource
	Validation validate.Options
	Deployment *deployment.Deployment // nil if the assignment has no cluster
}

// SimulationOptions completes base, which may be nil, for this assignment. It returns nil for a nil assignment.
func (a *Assignment) SimulationOptions(base *simulate.Options) *simulate.Options {
	if a == nil {
		return nil
	}
	o := edscheck.SimulationOptions(a.Resource, a.Validation, base)
	if a.Deployment != nil {
		o.Clusters = a.Deployment
	}
	return o
}

// HasName reports whether the assignment or its cluster has the given name.
func (a *Assignment) HasName(name string) bool {
	return a.Name == name || a.Cluster != nil && a.Cluster.Message.GetName() == name
}

// AbsentError explains why a resource has no assignment.
func AbsentError(r *eds.Resource) error {
	if len(r.Problems) == 0 {
		return fmt.Errorf("%s: the file contains no assignment", r.File)
	}
	p, place := r.Problems[0], r.File
	if p.Span.IsKnown() {
		place += ":" + p.Span.Start.String()
	}
	name := r.File
	if name == input.Stdin {
		name = "-"
	}
	return hint.With(fmt.Errorf("%s: %s", place, p.Message), fmt.Sprintf("run 'edsctl validate %s' for details", name))
}

package workspace

import (
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// This file gives package assertion the assignments to check.

// AssertionQuery says what is checked.
type AssertionQuery struct {
	Files []*File // linked
	// IsWhole is set if they are the whole project, so that each pattern must match.
	IsWhole bool
	// Inherited, if set, returns further environments of an assignment.
	Inherited func(*eds.Resource) []string

	isAccepted map[*eds.Resource]bool // those that need not be validated again
}

// Breaches checks the assertions. It fails only if they cost too much.
func (w *Workspace) Breaches(q AssertionQuery) ([]assertion.Breach, error) {
	if w.config.Assertions == nil {
		return nil, nil
	}

	var hidden func(environment string) error
	if q.IsWhole {
		hidden = func(environment string) error { return w.hidingTemplate(environment, q.Files) }
	}
	return w.config.Assertions.Check(w.assertedUses(q), hidden)
}

// FindingOf words a breach. Its severity is diag.Off if the rule is.
func (w *Workspace) FindingOf(b assertion.Breach) diag.Finding {
	return b.Finding(func(file string) map[string]diag.Severity { return w.config.ProfileFor(file).Validation.RuleLevels })
}

// assertedUses returns the assignments that the project deploys.
func (w *Workspace) assertedUses(q AssertionQuery) (uses []assertion.Use) {
	for _, f := range q.Files {
		if f.Referenced || f.Err != nil {
			continue
		}
		for _, r := range f.Used() {
			if r.Kind() != eds.KindAssignment || !w.isInProject(f, r.File) {
				continue
			}

			environments, isReplaced := w.environmentsOf(f, r.File, r.Name)
			if q.Inherited != nil {
				environments = joinNames(environments, q.Inherited(r))
			}
			simulateIt := func(o simulate.Options) ([]*assertion.Input, error) {
				o.AssumeAccepted = q.isAccepted[r]
				return w.simulateWhole(f, r, o)
			}
			if !isReplaced {
				uses = append(uses, assertion.Use{Resource: r, Environments: environments, Simulate: simulateIt})
			}
		}
	}
	return uses
}

// simulateWhole returns the result for each client that uses an assignment, or says why there is none.
func (w *Workspace) simulateWhole(f *File, r *eds.Resource, base simulate.Options) (inputs []*assertion.Input, _ error) {
	if w.isTemplate(f, r.File) {
		return nil, errors.New("the file is a template")
	}

	a := (&Assignment{Resource: r, Validation: f.simulationOptions().For(r), Deployment: f.Deployments.Of(r)}).Resolved()
	for _, client := range a.Validation.Clients {
		result, err := simulate.FromResource(a.Resource, client, a.SimulationOptions(&base))
		if err != nil {
			return nil, err
		}
		if result.Accepted() {
			inputs = append(inputs, assertion.NewInput(result))
		}
	}
	if len(inputs) == 0 {
		return nil, errors.New("the client does not accept the assignment")
	}
	return inputs, nil
}

// isTemplate reports whether a file that an input has led to has placeholders, or samples in their place.
func (w *Workspace) isTemplate(in *File, name string) bool {
	_, hasSamples := w.sampled.Load(name)
	return hasSamples || name == in.Name && in.Unevaluated()
}

// hidingTemplate names a template or a failed rendering that may have further assignments for an environment, or returns nil.
func (w *Workspace) hidingTemplate(environment string, files []*File) error {
	for _, f := range files {
		isUnrendered := f.Rendering != nil && f.Rendering.Excused != nil
		if !f.Unevaluated() && !isUnrendered {
			continue
		}

		switch names, _ := w.environmentsOf(f, f.Name, ""); {
		case environment != "" && !slices.Contains(names, environment):
		case isUnrendered:
			return fmt.Errorf("%s cannot be rendered", f.Name)
		default:
			return fmt.Errorf("%s is a template", f.Name)
		}
	}
	return nil
}

// BreachesIn is Breaches for one parsed version of a file.
func (w *Workspace) BreachesIn(version *eds.File, profile Profile) ([]assertion.Breach, error) {
	if w.config.Assertions == nil {
		return nil, nil
	}
	linked := []*File{{File: new(*version), Profile: profile}}
	Link(linked)
	return w.Breaches(AssertionQuery{Files: linked})
}

// AssertionScope says how far Validate checks the assertions.
type AssertionScope int

// The scopes.
const (
	NoAssertions       AssertionScope = iota
	SelectedAssertions                // for the assignments among the inputs
	ProjectAssertions                 // the inputs are the whole project, so each pattern must match too
)

// addAssertionFindings adds to the report of each file, and returns the findings about the settings themselves.
func (w *Workspace) addAssertionFindings(files []*File, reports []validate.Report) (unmatched []diag.Finding, _ error) {
	if w.config.Assertions == nil || w.config.AssertionScope == NoAssertions {
		return nil, nil
	}

	q := AssertionQuery{Files: files, IsWhole: w.config.AssertionScope == ProjectAssertions, isAccepted: map[*eds.Resource]bool{}}
	holders := map[*eds.Resource]int{}
	for i, f := range files {
		isAccepted := isAllAccepted(&reports[i])
		for _, r := range f.Resources {
			q.isAccepted[r] = q.isAccepted[r] || isAccepted
			if !f.Referenced {
				holders[r] = i
			}
		}
	}

	breaches, err := w.Breaches(q)
	for _, b := range breaches {
		f, i := w.FindingOf(b), holders[b.Resource]
		switch {
		case f.Severity == diag.Off:
		case b.Resource == nil:
			unmatched = append(unmatched, f)
		case files[i].group == nil || files[i].group.selects(f.File) || files[i].group.isWhole:
			report := &reports[i]
			f.ResourceIndex = slices.IndexFunc(report.Resources, func(r validate.Resource) bool { return r.File == f.File && r.Name == f.Resource })
			report.Findings = append(report.Findings, f)
		}
	}
	return unmatched, err
}

func isAllAccepted(report *validate.Report) bool {
	for i := range report.Resources {
		r := &report.Resources[i]
		for _, client := range r.Clients {
			if r.Verdicts[client].Kind != diag.Accept {
				return false
			}
		}
	}
	return len(report.Resources) > 0
}

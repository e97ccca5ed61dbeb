package workspace

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/engine/assertion"
	"github.com/edsctl/edsctl/internal/engine/expression"
	"github.com/edsctl/edsctl/internal/read/config"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file checks the assertions of the settings. assertions_findings.go words the results.

// Assertions are those of a project's settings. They are compiled when they are first needed, and share one limit of cost.
type Assertions struct {
	declared   []config.Assertion
	conditions func() (map[string]condition, error) // by their text
	run        assertion.Standing
	budget     simulate.Budget
}

type condition struct {
	*assertion.Assertion
	usesShares bool
}

// NewAssertions returns nil if the settings have none.
func NewAssertions(settings *config.File) *Assertions {
	if settings == nil || len(settings.Assertions) == 0 {
		return nil
	}

	compile := func() (map[string]condition, error) {
		texts := grouping.Distinct(grouping.Map(settings.Assertions, func(a config.Assertion) string { return a.Condition }))
		compiled, err := assertion.Compile(texts)
		conditions := map[string]condition{}
		for _, c := range compiled {
			conditions[c.String()] = condition{c, expression.UsesShares(c.String())}
		}
		return conditions, err
	}
	return &Assertions{declared: settings.Assertions, conditions: sync.OnceValues(compile)}
}

// Breach is an assertion that is not known to hold.
type Breach struct {
	*config.Assertion
	// Resource is the assignment, or nil if the pattern matches none.
	Resource     *eds.Resource
	Environments []string // in which it applies to the assignment
	Values       []string // of the parts of a false condition
	// Unknown says why the assertion cannot be computed. It is nil for a false one.
	Unknown error

	Similar string // for a pattern that matches nothing, a name that it may have meant
	in      *File
}

// AssertionQuery says what is checked.
type AssertionQuery struct {
	Files []*File // linked
	// IsWhole is set if they are the whole project, so that each pattern must match.
	IsWhole bool
	// Inherited, if set, returns further environments of an assignment.
	Inherited func(*eds.Resource) []string

	isAccepted map[*eds.Resource]bool // those that need not be validated again
}

// assertedUse is an assignment with one cluster, and the assertions that apply to it.
type assertedUse struct {
	in           *File
	resource     *eds.Resource
	environments []string
	assertions   []*config.Assertion
}

// Breaches checks the assertions. It fails only if they cost too much.
func (w *Workspace) Breaches(q AssertionQuery) ([]Breach, error) {
	all := w.config.Assertions
	if all == nil {
		return nil, nil
	}

	uses := w.assertedUses(q)
	found, errs := make([][]Breach, len(uses)), make([]error, len(uses))
	parallel.For(len(uses), 0, func(i int) {
		if errs[i] = all.match(&uses[i]); errs[i] == nil && len(uses[i].assertions) > 0 {
			found[i], errs[i] = w.evaluate(uses[i], q.isAccepted[uses[i].resource])
		}
	})
	if err := cmp.Or(errs...); err != nil {
		return nil, hint.With(fmt.Errorf("%s: %w", all.declared[0].File, err), "simplify the conditions, above all those that nest all() or exists()")
	}

	breaches := withoutRepeatedBreaches(slices.Concat(found...))
	if q.IsWhole {
		breaches = append(breaches, w.unmatched(uses, q.Files)...)
	}
	return breaches, nil
}

// assertedUses returns the assignments that the project deploys, without their assertions.
func (w *Workspace) assertedUses(q AssertionQuery) (uses []assertedUse) {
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
			if !isReplaced {
				uses = append(uses, assertedUse{in: f, resource: r, environments: environments})
			}
		}
	}
	return uses
}

// patternsPerCost is how many patterns can be tried for one unit of cost.
const patternsPerCost = 10

func (all *Assertions) match(use *assertedUse) error {
	if err := all.run.Spend(uint64(len(all.declared) / patternsPerCost)); err != nil {
		return err
	}

	name, cluster := use.resource.Name, use.resource.ClusterName()
	hasCluster := cluster != "" && use.resource.HasName(cluster)
	for i := range all.declared {
		a := &all.declared[i]
		if use.isIn(a.Environment) && (a.Matches(name) || hasCluster && a.Matches(cluster)) {
			use.assertions = append(use.assertions, a)
		}
	}
	return nil
}

// isIn reports whether an environment has the assignment. "" stands for the project.
func (use *assertedUse) isIn(environment string) bool {
	return environment == "" || slices.Contains(use.environments, environment)
}

func (w *Workspace) evaluate(use assertedUse, isAccepted bool) (breaches []Breach, _ error) {
	all := w.config.Assertions
	conditions, err := all.conditions()
	if err != nil {
		return nil, err
	}

	usesShares := slices.ContainsFunc(use.assertions, func(a *config.Assertion) bool { return conditions[a.Condition].usesShares })
	inputs, unknown := w.simulateWhole(use, simulate.Options{WithoutSubsets: true, AssumeAccepted: isAccepted, SmallTables: !usesShares, Budget: &all.budget})

	for _, a := range use.assertions {
		breach := Breach{Assertion: a, Resource: use.resource, Environments: use.environments, Unknown: unknown, in: use.in}
		if a.Environment != "" {
			breach.Environments = []string{a.Environment}
		}
		if unknown != nil {
			breaches = append(breaches, breach)
		}

		for _, in := range inputs {
			outcome, err := all.run.Evaluate(conditions[a.Condition].Assertion, in)
			if errors.Is(err, assertion.ErrTooCostly) {
				return nil, err
			}
			if !outcome.Holds {
				breach.Values, breach.Unknown = outcome.Values, err
				breaches = append(breaches, breach)
			}
		}
	}
	return breaches, nil
}

// simulateWhole returns the result for each client that uses an assignment, or says why there is none.
func (w *Workspace) simulateWhole(use assertedUse, base simulate.Options) (inputs []*assertion.Input, _ error) {
	f, r := use.in, use.resource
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

// withoutRepeatedBreaches keeps one breach of an assertion for each assignment, and prefers a certain one.
func withoutRepeatedBreaches(breaches []Breach) []Breach {
	type key struct {
		assertion  *config.Assertion
		file, name string
	}
	groups := grouping.By(breaches, func(b Breach) key { return key{b.Assertion, b.Resource.File, b.Resource.Name} })
	return grouping.Map(groups, func(group []Breach) Breach {
		return group[max(0, slices.IndexFunc(group, func(b Breach) bool { return b.Unknown == nil }))]
	})
}

// unmatched returns a breach for each pattern that applies to no assignment.
func (w *Workspace) unmatched(uses []assertedUse, files []*File) (breaches []Breach) {
	isDone := map[[2]string]bool{}
	for _, use := range uses {
		for _, a := range use.assertions {
			isDone[[2]string{a.Environment, a.Pattern}] = true
		}
	}

	declared := w.config.Assertions.declared
	for i := range declared {
		a := &declared[i]
		if isDone[[2]string{a.Environment, a.Pattern}] {
			continue
		}
		isDone[[2]string{a.Environment, a.Pattern}] = true

		breach := Breach{Assertion: a, Unknown: w.hidingTemplate(a.Environment, files)}
		if a.Environment != "" {
			breach.Environments = []string{a.Environment}
		}
		if len(breaches) < maxExamples {
			breach.Similar = similarName(a, uses)
		}
		breaches = append(breaches, breach)
	}
	return breaches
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

func similarName(a *config.Assertion, uses []assertedUse) string {
	var names []string
	for _, use := range uses {
		if use.isIn(a.Environment) {
			names = append(names, use.resource.Name)
		}
	}
	similar, _ := diag.Nearest(a.Pattern, names)
	return similar
}

// BreachesIn is Breaches for one parsed version of a file.
func (w *Workspace) BreachesIn(version *eds.File, profile Profile) ([]Breach, error) {
	if w.config.Assertions == nil {
		return nil, nil
	}
	linked := []*File{{File: new(*version), Profile: profile}}
	Link(linked)
	return w.Breaches(AssertionQuery{Files: linked})
}

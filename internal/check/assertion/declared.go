package assertion

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file checks the assertions of a project's settings against its assignments.

// Declared are those of a project's settings. They are compiled when they are first needed, and share one limit of cost.
type Declared struct {
	declared   []settings.Assertion
	conditions func() (map[string]condition, error) // by their text
	run        Standing
	budget     simulate.Budget
}

type condition struct {
	*Assertion
	usesShares bool
}

// OfSettings returns nil if the settings have none.
func OfSettings(file *settings.File) *Declared {
	if file == nil || len(file.Assertions) == 0 {
		return nil
	}

	compile := func() (map[string]condition, error) {
		texts := grouping.Distinct(grouping.Map(file.Assertions, func(a settings.Assertion) string { return a.Condition }))
		compiled, err := Compile(texts)
		conditions := map[string]condition{}
		for _, c := range compiled {
			conditions[c.String()] = condition{c, UsesShares(c.String())}
		}
		return conditions, err
	}
	return &Declared{declared: file.Assertions, conditions: sync.OnceValues(compile)}
}

// Breach is an assertion that is not known to hold.
type Breach struct {
	*settings.Assertion
	// Resource is the assignment, or nil if the pattern matches none.
	Resource     *eds.Resource
	Environments []string // in which it applies to the assignment
	Values       []string // of the parts of a false condition
	// Unknown says why the assertion cannot be computed. It is nil for a false one.
	Unknown error

	Similar string // for a pattern that matches nothing, a name that it may have meant
}

// Use is an assignment with one cluster.
type Use struct {
	Resource     *eds.Resource
	Environments []string
	// Simulate returns the result for each client that uses the assignment, or says why there is none.
	Simulate func(simulate.Options) ([]*Input, error)

	assertions []*settings.Assertion // that apply to it
}

// Check returns the breaches in some assignments. It fails only if the assertions cost too much. If hidden is set, they are the whole
// project, so that each pattern must match, unless that function says what may hide further assignments of an environment.
func (all *Declared) Check(uses []Use, hidden func(environment string) error) ([]Breach, error) {
	found, errs := make([][]Breach, len(uses)), make([]error, len(uses))
	parallel.For(len(uses), 0, func(i int) {
		if errs[i] = all.match(&uses[i]); errs[i] == nil && len(uses[i].assertions) > 0 {
			found[i], errs[i] = all.evaluate(uses[i])
		}
	})
	if err := cmp.Or(errs...); err != nil {
		return nil, hint.With(fmt.Errorf("%s: %w", all.declared[0].File, err), "simplify the conditions, above all those that nest all() or exists()")
	}

	breaches := withoutRepeatedBreaches(slices.Concat(found...))
	if hidden != nil {
		breaches = append(breaches, all.unmatched(uses, hidden)...)
	}
	return breaches, nil
}

// maxSuggestions limits the patterns for which a similar name is sought.
const maxSuggestions = 10

// patternsPerCost is how many patterns can be tried for one unit of cost.
const patternsPerCost = 10

func (all *Declared) match(use *Use) error {
	if err := all.run.Spend(uint64(len(all.declared) / patternsPerCost)); err != nil {
		return err
	}

	name, cluster := use.Resource.Name, use.Resource.ClusterName()
	hasCluster := cluster != "" && use.Resource.HasName(cluster)
	for i := range all.declared {
		a := &all.declared[i]
		if use.isIn(a.Environment) && (a.Matches(name) || hasCluster && a.Matches(cluster)) {
			use.assertions = append(use.assertions, a)
		}
	}
	return nil
}

// isIn reports whether an environment has the assignment. "" stands for the project.
func (use *Use) isIn(environment string) bool {
	return environment == "" || slices.Contains(use.Environments, environment)
}

func (all *Declared) evaluate(use Use) (breaches []Breach, _ error) {
	conditions, err := all.conditions()
	if err != nil {
		return nil, err
	}

	usesShares := slices.ContainsFunc(use.assertions, func(a *settings.Assertion) bool { return conditions[a.Condition].usesShares })
	inputs, unknown := use.Simulate(simulate.Options{WithoutSubsets: true, SmallTables: !usesShares, Budget: &all.budget})

	for _, a := range use.assertions {
		breach := Breach{Assertion: a, Resource: use.Resource, Environments: use.Environments, Unknown: unknown}
		if a.Environment != "" {
			breach.Environments = []string{a.Environment}
		}
		if unknown != nil {
			breaches = append(breaches, breach)
		}

		for _, in := range inputs {
			outcome, err := all.run.Evaluate(conditions[a.Condition].Assertion, in)
			if errors.Is(err, ErrTooCostly) {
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

// withoutRepeatedBreaches keeps one breach of an assertion for each assignment, and prefers a certain one.
func withoutRepeatedBreaches(breaches []Breach) []Breach {
	type key struct {
		assertion  *settings.Assertion
		file, name string
	}
	groups := grouping.By(breaches, func(b Breach) key { return key{b.Assertion, b.Resource.File, b.Resource.Name} })
	return grouping.Map(groups, func(group []Breach) Breach {
		return group[max(0, slices.IndexFunc(group, func(b Breach) bool { return b.Unknown == nil }))]
	})
}

// unmatched returns a breach for each pattern that applies to no assignment.
func (all *Declared) unmatched(uses []Use, hidden func(environment string) error) (breaches []Breach) {
	isDone := map[[2]string]bool{}
	for _, use := range uses {
		for _, a := range use.assertions {
			isDone[[2]string{a.Environment, a.Pattern}] = true
		}
	}

	declared := all.declared
	for i := range declared {
		a := &declared[i]
		if isDone[[2]string{a.Environment, a.Pattern}] {
			continue
		}
		isDone[[2]string{a.Environment, a.Pattern}] = true

		breach := Breach{Assertion: a, Unknown: hidden(a.Environment)}
		if a.Environment != "" {
			breach.Environments = []string{a.Environment}
		}
		if len(breaches) < maxSuggestions {
			breach.Similar = similarName(a, uses)
		}
		breaches = append(breaches, breach)
	}
	return breaches
}

func similarName(a *settings.Assertion, uses []Use) string {
	var names []string
	for _, use := range uses {
		if use.isIn(a.Environment) {
			names = append(names, use.Resource.Name)
		}
	}
	similar, _ := diag.Nearest(a.Pattern, names)
	return similar
}

package rewrite

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Choice says to which assignments or routes an edit goes if there are several.
type Choice struct {
	Name string // of --name
	// All allows every match. It is set by --all, or by selectors that each match in only one assignment.
	All bool
	// NeedsOne is set for a verb that refuses --all, so that no message offers it.
	NeedsOne bool

	// reached has the names of the assignments that the paths load from each other manifest, whose further keys are not meant.
	reached map[string][]string
}

// isUnqualified reports whether neither --name nor --all says where the edit goes.
func (c Choice) isUnqualified() bool { return c.Name == "" && !c.All }

// allowsName reports whether the value of --name, which may be empty, allows an assignment.
func allowsName(name string, r *eds.Resource) bool {
	return name == "" || r.HasName(name)
}

// candidates returns the assignments in a file's own text that --name allows.
func (c Choice) candidates(f *workspace.File) (own []*eds.Resource) {
	isShared := map[string]bool{} // with a further cluster that has the name, and whose copy counts as followed
	for _, r := range f.Resources {
		if r.Followed && r.File == f.Name && allowsName(c.Name, r) {
			isShared[r.Name] = true
		}
	}

	for _, r := range f.Resources {
		if r.Absent || r.Followed || borrowsName(c.Name, r, f.Resources) {
			continue
		}
		if names, isLimited := c.reached[f.Name]; isLimited && !slices.Contains(names, r.Name) {
			continue
		}
		if isShared[r.Name] || allowsName(c.Name, r) {
			own = append(own, r)
		}
	}
	return own
}

// borrowsName reports whether a cluster's own assignment is called like another cluster, as after a copy. The name then means
// that other cluster.
func borrowsName(name string, r *eds.Resource, all []*eds.Resource) bool {
	holder := HoldingCluster(r)
	differsFromHolder := holder != "" && holder != name
	if r.Name != name || !differsFromHolder {
		return false
	}

	return slices.ContainsFunc(all, func(other *eds.Resource) bool {
		hasName := other.Cluster != nil && other.Cluster.Message.GetName() == name
		return hasName && !other.Absent && other.Node.Target() != r.Node.Target()
	})
}

// candidatesIn returns the candidates in some of the loaded files.
func (c Choice) candidatesIn(s *Scope, chosen []*input.File) (all []*eds.Resource) {
	isChosen := pathSet(chosen)
	for _, f := range s.Loaded {
		if !isChosen[workspace.AbsPath(f.Name)] {
			continue
		}
		if f.Referenced { // it may have been parsed only as a part of the file that references it
			f = s.Workspace.Editable(f)
		}
		all = append(all, c.candidates(f.WithAllKeys())...)
	}
	return s.withClusters(all)
}

// locate fails if a selector matches nothing. If each matches in only one assignment, the edit needs no --name, because
// --all then means the same, and the returned choice has it.
func (c Choice) locate(selectors Selectors, assignments []*eds.Resource) ([]*eds.Resource, Choice, error) {
	matched, isUnique, err := selectors.Locate(assignments)
	if err != nil {
		return nil, c, &ChoiceError{err}
	}
	c.All = c.All || isUnique
	return matched, c, nil
}

// narrowFiles returns the files of a directory in which a selector matches.
func (c Choice) narrowFiles(s *Scope, chosen []*input.File, selectors Selectors) (Chosen, error) {
	if len(chosen) < 2 || len(selectors) == 0 || c.All {
		return Chosen{chosen, c}, nil
	}
	matched, settled, err := c.locate(selectors, c.candidatesIn(s, chosen))
	return Chosen{filesHolding(chosen, matched), settled}, err
}

// filesHolding returns those of the files that hold one of the assignments.
func filesHolding(files []*input.File, assignments []*eds.Resource) []*input.File {
	holds := map[string]bool{}
	for _, r := range assignments {
		holds[r.File] = true
	}
	return slices.DeleteFunc(slices.Clone(files), func(in *input.File) bool { return !holds[in.Name] })
}

// Settle returns the choice for the files that were opened, and fails if a selector matches in none of them.
func (c Choice) Settle(files []*File, selectors Selectors) (Choice, error) {
	if len(selectors) == 0 {
		return c, nil
	}

	var assignments []*eds.Resource
	for _, f := range files {
		assignments = append(assignments, c.candidates(f.File)...)
	}
	isUnreadable := func(r *eds.Resource) bool { return r.Unreadable }
	needsNoChoice := len(assignments) < 2 || slices.ContainsFunc(assignments, isUnreadable)
	if needsNoChoice && len(selectors.Members()) == 1 {
		return c, nil // the verb reports a selector that matches nothing
	}
	_, settled, err := c.locate(selectors, assignments)
	return settled, err
}

// Pick chooses the assignments that are edited: the one with the name, all, or the only one. linked is nil, or the same
// file with the clusters of its neighbours.
func (c Choice) Pick(f, linked *File) ([]*eds.Resource, error) {
	var names []string
	var first error
	for _, r := range f.Resources {
		switch {
		case r.Absent && first == nil:
			first = workspace.AbsentError(r)
		case !r.Absent && !r.Followed:
			names = append(names, r.Name)
		}
	}

	chosen := c.candidates(cmp.Or(linked, f).File)
	distinct := map[document.Node]bool{} // several clusters can share an assignment
	for _, r := range chosen {
		distinct[r.Node] = true
	}

	switch {
	case len(names) == 0 && first != nil:
		return nil, first
	case len(names) == 0:
		return nil, fmt.Errorf("%s: the file itself contains no assignment", f.Name)
	case len(chosen) == 0:
		return nil, suggest.NoSuchName(c.Name, workspace.NamesOf(Choice{}.candidates(cmp.Or(linked, f).File)...))
	case len(distinct) > 1 && c.isUnqualified():
		err := choiceErrorf("%s contains %s; choose one with --name%s", f.Name, escape.Count(len(names), "assignment"), c.orAll(", or use --all"))
		return nil, hint.With(err, "available names: "+phrase.Names(namesToOffer(f.Resources)))
	}
	return chosen, nil
}

// namesToOffer returns the name of each assignment, or that of the cluster which holds it if several have the same.
func namesToOffer(resources []*eds.Resource) (names []string) {
	count := map[string]int{}
	for _, r := range resources {
		count[r.Name]++
	}

	for _, r := range resources {
		switch {
		case r.Absent:
		case count[r.Name] > 1:
			names = append(names, cmp.Or(HoldingCluster(r), r.Name))
		default:
			names = append(names, r.Name)
		}
	}
	return names
}

// orAll returns the advice to use --all, unless the verb cannot.
func (c Choice) orAll(advice string) string {
	if c.NeedsOne {
		return ""
	}
	return advice
}

// ShortLabels returns the label keys of the assignments in which the selectors match. If they match in none, it returns those of
// all, so that the selector is blamed and not the label.
func (c Choice) ShortLabels(files []*File, selectors Selectors) (labels hostfield.ShortLabels) {
	for _, f := range files {
		matched := slices.DeleteFunc(c.candidates(f.File), func(r *eds.Resource) bool { return !selectors.AnyMatches(r) })
		labels = append(labels, f.ShortLabels(matched)...)
	}

	if len(labels) == 0 && len(selectors) > 0 {
		return c.ShortLabels(files, nil)
	}
	return labels
}

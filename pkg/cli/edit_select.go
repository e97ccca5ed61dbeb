package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/selector"
)

func parseSelectors(args []string) (rewrite.Selectors, error) {
	var all rewrite.Selectors
	for _, arg := range args {
		s, err := selector.Parse(arg)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

// isUnqualified reports whether neither --name nor --all says where the edit goes.
func (o *editOptions) isUnqualified() bool { return o.name == "" && !o.all }

// allowsName reports whether the value of --name, which may be empty, allows an assignment.
func allowsName(name string, r *eds.Resource) bool {
	return name == "" || (&workspace.Assignment{Resource: r}).HasName(name)
}

// candidates returns the assignments in a file's own text that --name allows.
func (o *editOptions) candidates(f *workspace.File) (own []*eds.Resource) {
	isShared := map[string]bool{} // with a further cluster that has the name, and whose copy counts as followed
	for _, r := range f.Resources {
		if r.Followed && r.File == f.Name && allowsName(o.name, r) {
			isShared[r.Name] = true
		}
	}

	for _, r := range f.Resources {
		if r.Absent || r.Followed || borrowsName(o.name, r, f.Resources) {
			continue
		}
		if isShared[r.Name] || allowsName(o.name, r) {
			own = append(own, r)
		}
	}
	return own
}

// borrowsName reports whether a cluster's own assignment is called like another cluster, as after a copy. The name then means
// that other cluster.
func borrowsName(name string, r *eds.Resource, all []*eds.Resource) bool {
	holder := rewrite.HoldingCluster(r)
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
func (o *editOptions) candidatesIn(s *editScope, chosen []*input.File) (all []*eds.Resource) {
	isChosen := pathSet(chosen)
	for _, f := range s.loaded {
		if !isChosen[workspace.AbsPath(f.Name)] {
			continue
		}
		if f.Referenced { // it may have been parsed only as a part of the file that references it
			f = s.ws.Editable(f)
		}
		all = append(all, o.candidates(f)...)
	}
	return s.withClusters(all)
}

// locate fails if a selector matches nothing. If each matches in only one assignment, the edit needs no --name, because
// --all then means the same.
func (o *editOptions) locate(selectors rewrite.Selectors, assignments []*eds.Resource) ([]*eds.Resource, error) {
	matched, isUnique, err := selectors.Locate(assignments)
	if err != nil {
		return nil, usageError(err)
	}
	o.all = o.all || isUnique
	return matched, nil
}

// narrowFiles returns the files of a directory in which a selector matches.
func (o *editOptions) narrowFiles(s *editScope, chosen []*input.File, selectors rewrite.Selectors) ([]*input.File, error) {
	if len(chosen) < 2 || len(selectors) == 0 || o.all {
		return chosen, nil
	}
	matched, err := o.locate(selectors, o.candidatesIn(s, chosen))
	return filesHolding(chosen, matched), err
}

// filesHolding returns those of the files that hold one of the assignments.
func filesHolding(files []*input.File, assignments []*eds.Resource) []*input.File {
	holds := map[string]bool{}
	for _, r := range assignments {
		holds[r.File] = true
	}
	return slices.DeleteFunc(slices.Clone(files), func(in *input.File) bool { return !holds[in.Name] })
}

// locateIn is locate for the files that are being edited.
func (o *editOptions) locateIn(files editedFiles, selectors rewrite.Selectors) error {
	if len(selectors) == 0 {
		return nil
	}

	var assignments []*eds.Resource
	for _, t := range files {
		assignments = append(assignments, o.candidates(t.File.File)...)
	}
	isUnreadable := func(r *eds.Resource) bool { return r.Unreadable }
	needsNoChoice := len(assignments) < 2 || slices.ContainsFunc(assignments, isUnreadable)
	if needsNoChoice && len(selectors.Members()) == 1 {
		return nil // the verb reports a selector that matches nothing
	}
	_, err := o.locate(selectors, assignments)
	return err
}

// checkUnparsed names the files of a directory that look like Envoy's but cannot be parsed, since they may hold endpoints
// that the edit is meant for. They are an error with --all, which changes all files or none.
func (s *editScope) checkUnparsed(env *Env, all bool) error {
	var errs []error
	for _, f := range s.loaded {
		i := slices.IndexFunc(f.Resources, func(r *eds.Resource) bool { return r.Unreadable && r.Absent && r.File == f.Name })
		if f.Skipped || i < 0 {
			continue
		}
		cause := workspace.AbsentError(f.Resources[i])
		if all {
			errs = append(errs, hint.With(fmt.Errorf("%w; nothing was written", cause), "correct the file, or name the others one by one"))
		} else {
			printLine(env.Stderr, "warning: skipped a file that cannot be parsed: %v", cause)
		}
	}
	return errors.Join(errs...)
}

// pick chooses the assignments that are edited: the one with the name, all, or the only one.
func (o *editOptions) pick(t *editedFile) ([]*eds.Resource, error) {
	var names []string
	var first error
	for _, r := range t.Resources {
		switch {
		case r.Absent && first == nil:
			first = workspace.AbsentError(r)
		case !r.Absent && !r.Followed:
			names = append(names, r.Name)
		}
	}

	chosen := o.candidates(cmp.Or(t.linked, t.File).File)
	distinct := map[document.Node]bool{} // several clusters can share an assignment
	for _, r := range chosen {
		distinct[r.Node] = true
	}

	switch {
	case len(names) == 0 && first != nil:
		return nil, first
	case len(names) == 0:
		return nil, fmt.Errorf("%s: the file itself contains no assignment", t.Name)
	case len(chosen) == 0:
		return nil, noSuchName(o.name, names)
	case len(distinct) > 1 && o.isUnqualified():
		err := usagef("%s contains %s; choose one with --name%s", t.Name, escape.Count(len(names), "assignment"), o.orAll(", or use --all"))
		return nil, hint.With(err, "available names: "+someNames(namesToOffer(t.Resources)))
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
			names = append(names, cmp.Or(rewrite.HoldingCluster(r), r.Name))
		default:
			names = append(names, r.Name)
		}
	}
	return names
}

// orAll returns the advice to use --all, unless the verb cannot.
func (o *editOptions) orAll(advice string) string {
	if o.isSync {
		return ""
	}
	return advice
}

// someNames sorts the names that an error offers and abbreviates a long list.
func someNames(names []string) string {
	return phrase.List(slices.Compact(slices.Sorted(slices.Values(names))), phrase.Many)
}

// noSuchName is the error of a --name that fits none of the names.
func noSuchName(name string, names []string) error {
	lacksText := func(candidate string) bool {
		return !strings.Contains(strings.ToLower(candidate), strings.ToLower(name))
	}
	hints := didYouMean(name, names, "")
	if containing := slices.DeleteFunc(slices.Clone(names), lacksText); len(containing) > 0 {
		hints = []string{"names that contain it: " + someNames(containing)}
	} else if hints == nil {
		hints = []string{"available names: " + someNames(names)}
	}
	return hint.With(fmt.Errorf("--name: no assignment is called %q", name), hints...)
}

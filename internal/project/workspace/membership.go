package workspace

import (
	"cmp"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file says which of the environments in the settings have a file or an assignment.

// recordMembers remembers what the environments deploy, under absolute paths.
func (w *Workspace) recordMembers(members plan.Members) {
	all := plan.Members{}
	for member, names := range members {
		member.File = w.scope.Abs(member.File)
		all[member] = append(all[member], names...)
	}
	for member, names := range all {
		w.members.Store(member, joinNames(names))
	}
}

// joinNames returns the names of several lists once each, sorted.
func joinNames(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

// environmentsOf returns those that have an assignment or, without its name, a file. in is the input that led to it. isReplaced is
// set if later paths or overlays replace it wherever it is listed.
func (w *Workspace) environmentsOf(in *File, file, assignment string) (names []string, isReplaced bool) {
	if in.Rendering != nil {
		return slices.DeleteFunc([]string{in.Rendering.Environment}, func(name string) bool { return !w.isDeclared(name) }), false
	}
	if in.group != nil && !in.group.IsDeployed {
		return nil, true
	}
	if len(w.config.Settings.Declared()) == 0 {
		return nil, false
	}

	if in.group != nil {
		ofBuild := func(dir string) []string { return w.listedIn(path.Join(dir, "kustomization.yaml")) }
		if names := joinNames(grouping.Map(in.group.dirs, ofBuild)...); len(names) > 0 {
			return names, false
		}
	}

	for _, name := range []string{assignment, ""} { // an edit may add an assignment
		if recorded, ok := w.members.Load(plan.Member{File: w.scope.Abs(file), Assignment: name}); ok {
			names = recorded.([]string)
			if name == assignment || len(names) > 0 {
				return names, len(names) == 0
			}
		}
	}
	if !w.isInTree(in) {
		return nil, false
	}
	return w.listedIn(file), false
}

func (w *Workspace) listedIn(file string) []string {
	return joinNames(grouping.Map(w.projects.Place(file).Listings, func(l plan.Listing) string { return l.Environment }))
}

func (w *Workspace) isDeclared(name string) bool {
	for _, e := range w.config.Settings.Declared() {
		if e.Name == name {
			return true
		}
	}
	return false
}

// Environments says which environments have the files and assignments of some inputs. The zero value has none.
type Environments struct {
	w       *Workspace
	readers map[string][]*File // the inputs that lead to each file
}

// Environments indexes some inputs.
func (w *Workspace) Environments(inputs []*File) Environments {
	e := Environments{w, map[string][]*File{}}
	for _, f := range inputs {
		for _, name := range withFollowed([]*File{f}) {
			if len(e.readers[name]) == 0 || f.group != nil { // only a build gives a file environments of its own
				e.readers[name] = append(e.readers[name], f)
			}
		}
	}
	return e
}

// Environments indexes the files of the inventory.
func (inv *Inventory) Environments() Environments {
	if inv.workspace == nil || len(inv.workspace.config.Settings.Declared()) == 0 {
		return Environments{}
	}
	return inv.workspace.Environments(inv.Files)
}

// Has reports whether a file is among the inputs, or referenced by one.
func (e Environments) Has(file string) bool { return len(e.readers[file]) > 0 }

// Of returns the sorted names of the environments that have an assignment or, if the file has none of that name, the file.
func (e Environments) Of(file, assignment string) []string {
	if e.w == nil {
		return nil
	}

	readers := e.readers[file]
	if len(readers) == 0 {
		readers = []*File{{File: &eds.File{Name: file}}}
	}
	return joinNames(grouping.Map(readers, func(in *File) []string {
		names, _ := e.w.environmentsOf(in, file, assignment)
		return names
	})...)
}

// addEnvironments gives each finding those of its assignment or file.
func (w *Workspace) addEnvironments(v *Validation, files []*File) {
	if len(w.config.Settings.Declared()) == 0 {
		return
	}

	environments := w.Environments(files)
	for i := range v.Findings {
		f := &v.Findings[i]
		if f.Rule != assertion.FailedRule {
			f.Environments = environments.Of(f.File, f.Resource)
		}
	}
}

// isInProject reports whether the assertions of the project apply to a file that an input has led to.
func (w *Workspace) isInProject(in *File, file string) bool {
	if in.Rendering != nil {
		return true
	}
	isEvidence := in.isReported() && len(w.listedIn(file)) == 0 // a listed file cannot escape by taking the shape of a dump
	return w.isInTree(in) && !isEvidence && !w.projects.Place(cmp.Or(w.config.Place.Of, file)).IsApart
}

// NamingEnvironments returns a finding whose message names its environments.
func NamingEnvironments(f diag.Finding) diag.Finding {
	f.Message += EnvironmentSuffix(f.Environments)
	return f
}

// EnvironmentSuffix continues a sentence with the names of some environments, if there are any.
func EnvironmentSuffix(names []string) string {
	switch len(names) {
	case 0:
		return ""
	case 1:
		return " (environment " + names[0] + ")"
	}
	return " (environments " + phrase.List(names, phrase.Few) + ")"
}

// Settings returns those of the project, or nil.
func (w *Workspace) Settings() *settings.File { return w.config.Settings }

// InSettings spells a file as the settings would. It returns "" for one that is in no project.
func (w *Workspace) InSettings(name string) string { return w.projects.InSettings(name) }

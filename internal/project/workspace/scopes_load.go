package workspace

import (
	"bytes"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Load links the scope anew, because a comparison changes what it is given. It returns the workspace in which its references lead
// to its own files.
func (s *Scope) Load(ctx context.Context) (*Inventory, *Workspace, error) {
	w := s.whole.workspace.in(s.paths)
	w.config.ParsedOnce = nil
	w.config.Progress = withoutProgress

	inputs, err := s.texts()
	if err != nil {
		return nil, nil, err
	}
	files := w.readAll(ctx, inputs)
	files = s.link(w, files)

	inv, err := w.newInventory(&part{files: files, leftOut: s.whole.leftOut})
	inv.Unnamed = s.unnamedAmong(files)
	return inv, w, err
}

// unnamedAmong returns the files that are read only to show the effects of changes in the others: the borrowed ones, and those that
// the user's paths do not lead to.
func (s *Scope) unnamedAmong(files []*File) map[string]bool {
	itself := func(name string) string { return name }
	isBorrowed := grouping.Set(s.Borrowed, itself)
	isOwn := grouping.Set(withFollowed(grouping.Where(files, func(f *File) bool { return !isBorrowed[f.Name] })), itself)
	wasFollowed := grouping.Set(s.followedFrom(slices.Concat(s.Files, s.Borrowed)), itself)

	return grouping.Set(grouping.Where(withFollowed(files), func(name string) bool {
		wasLeftUnread := len(s.whole.Unnamed) > 0 && !wasFollowed[name] && s.known[name] == nil // by the search for neighbours
		return s.whole.Unnamed[name] || wasLeftUnread || !isOwn[name] && !s.Lists(name)
	}), itself)
}

// texts returns the files of the scope. If it has keys of Kubernetes objects, it also needs the manifests with those and with their pods.
func (s *Scope) texts() (inputs []*input.File, _ error) {
	names := slices.Concat(s.Files, s.Borrowed)
	hasKeys := false
	for _, name := range slices.Clone(names) {
		for _, f := range s.known[name] {
			hasKeys = hasKeys || len(f.Embedded) > 0
			names = append(names, grouping.Map(f.Manifests, func(m *eds.File) string { return m.Name })...)
		}
	}
	if hasKeys {
		names = append(names, s.workloads()...)
	}

	for _, name := range grouping.Distinct(names) {
		text, err := s.textOf(name)
		if err != nil {
			return nil, &ReadError{name, err}
		}
		in := input.InMemory(name, text)
		in.Named = slices.ContainsFunc(s.known[name], func(f *File) bool { return f.Named })
		inputs = append(inputs, in)
	}
	return inputs, nil
}

func (s *Scope) textOf(name string) ([]byte, error) {
	if readings := s.known[name]; len(readings) > 0 && readings[0].original != nil {
		return readings[0].original, nil
	}
	return s.whole.workspace.readRegular(name)
}

// workloads returns the inputs without configuration that may have pods, unless only other environments list them.
func (s *Scope) workloads() (names []string) {
	w := s.whole.workspace
	for _, f := range s.whole.Skipped {
		if !isYAMLOrJSON(f.Name) || !s.MayHave(f.Name) {
			continue
		}
		if text, _ := w.readRegular(f.Name); bytes.Contains(text, []byte("containers")) { // it has been read before
			names = append(names, f.Name)
		}
	}
	return names
}

// link pairs the files of the scope, and returns them without the resources that its later paths replace.
func (s *Scope) link(w *Workspace, files []*File) []*File {
	var places memo[plan.Place]
	locate := func(name string) plan.Place { return places.get(name, func() plan.Place { return s.placeOf(name) }) }

	markRoots(files)
	tolerateEmptyLists(files)
	replaced := plan.Replaced(rootsOf(files), locate)
	files = slices.DeleteFunc(files, func(f *File) bool {
		hadContent := hasContent(f.File)
		f.dropReplaced(func(m proto.Message) bool { return replaced[m] })
		return hadContent && !hasContent(f.File) && !f.Referenced
	})

	oneCircle := map[string]int{}
	for _, f := range files {
		oneCircle[f.Name] = 0
	}

	inputs := deployment.Inputs{Identify: w.identify, InSettings: w.projects.InSettings}
	planned := planFor(files, plan.Settings{Locate: locate, IsOneScope: true, IsNew: w.isAdded, Inputs: inputs})
	w.chooseClients(files, nil, oneCircle, planned.Links().Requests)
	applyLinks(files, planned)
	w.checkNames(files, nil)
	return files
}

// placeOf returns the place of a file in a project that has only this scope.
func (s *Scope) placeOf(name string) plan.Place {
	place := s.whole.workspace.projects.Place(name)
	place.IsArgument, place.Listings = true, nil
	if i := s.LayerOf(name); i >= 0 {
		place.Listings = []plan.Listing{{Environment: s.Environment, Layer: i}}
	}
	return place
}

// dropReplaced removes some served resources from an unlinked file. A cluster whose EDS file is replaced asks for its hosts again.
func (f *File) dropReplaced(isReplaced func(proto.Message) bool) {
	var kept []*eds.Resource
	for _, r := range f.Resources {
		switch {
		case r.Cluster != nil && r.Cluster.FromFlag: // each assignment of that name has it
			if !isReplaced(r.Assignment) {
				kept = append(kept, r)
			}
		case r.Cluster != nil && r.Bootstrap == nil && isReplaced(r.Cluster.Message):
		case !isReplaced(r.Assignment) || r.Cluster != nil && r.NamedBy == nil:
			kept = append(kept, r)
		case r.NamedBy != nil:
			kept = append(kept, r.NamedBy)
			if r.Bootstrap != nil {
				delete(r.Bootstrap.Assignments, r.ClusterName())
			}
		}
	}
	f.Resources = kept
	f.Configs = slices.DeleteFunc(f.Configs, func(c *eds.Config) bool { return isReplaced(c.Message) && c.Entry.Bootstrap == nil })
}

// isAdded reports whether the revision of a Change lacks a file.
func (w *Workspace) isAdded(name string) bool {
	if w.config.Change == nil || w.config.Change.IsUnchanged(name) {
		return false
	}
	_, err := w.config.Change.Old.Stat(name)
	return err != nil
}

func withoutProgress(int) (step, done func()) { return func() {}, func() {} }

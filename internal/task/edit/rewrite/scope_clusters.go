package rewrite

import (
	"context"
	"os"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// withClusters gives assignments that were parsed alone the clusters that use them in the loaded files.
func (s *Scope) withClusters(assignments []*eds.Resource) (linked []*eds.Resource) {
	type identity struct{ file, name string }
	clusters := map[identity][]*eds.Cluster{}
	for _, f := range s.Loaded {
		for _, r := range f.Resources {
			if r.Cluster != nil && r.Cluster.Message.GetName() != r.Name {
				id := identity{workspace.AbsPath(r.File), r.Name}
				clusters[id] = append(clusters[id], r.Cluster)
			}
		}
	}

	for _, r := range assignments {
		users := clusters[identity{workspace.AbsPath(r.File), r.Name}]
		if r.Cluster != nil || len(users) == 0 {
			linked = append(linked, r)
			continue
		}
		for _, cluster := range users {
			with := *r
			with.Cluster = cluster
			linked = append(linked, &with)
		}
	}
	return linked
}

// RoutedName returns the name of the only cluster whose assignment has a name. A name that a route or a cluster has stays as it is.
func (s *Scope) RoutedName(ctx context.Context, name string) string {
	files := s.Loaded
	if info, err := os.Stat(s.Paths[0]); s.IsSingle && err == nil && info.Mode().IsRegular() { // a pipe can be read only once
		files = s.Workspace.Load(ctx, s.Inputs)
	}

	var users []string
	for _, f := range files {
		if f.Err != nil || len(RouteSplits(s.Workspace.Editable(f).File, name)) > 0 {
			return name
		}
		for _, r := range f.Resources {
			if r.Cluster != nil && allowsName(name, r) {
				users = append(users, r.Cluster.Message.GetName())
			}
		}
	}

	if len(slices.Compact(users)) != 1 {
		return name
	}
	return users[0]
}

// Neighbours links the chosen files with the other inputs, and with their project.
func (s *Scope) Neighbours(ctx context.Context, chosen []*input.File) workspace.Neighbourhood {
	return s.Workspace.AroundAmong(ctx, fileNames(chosen), s.Paths, s.Inputs)
}

// ContextNotes names the files that supply clusters although the path does not include them.
func (s *Scope) ContextNotes(files []*File, uses workspace.Uses) diag.Notes {
	var texts, suppliers []string
	isRoutine := true
	for _, f := range files {
		for _, r := range f.Resources {
			isBorrowed := f.HasNeighbours && r.Cluster != nil && r.Cluster.FromFlag
			if isBorrowed && !s.includes(r.Cluster.File) {
				texts = append(texts, workspace.ContextNote(r))
				suppliers = append(suppliers, r.Cluster.File)
				isRoutine = isRoutine && workspace.HasObviousCluster(r, uses.Of(r.File))
			}
		}
	}

	texts = grouping.Distinct(texts)
	if len(files) > 1 && len(texts) > 1 {
		texts = []string{workspace.ClustersNote(suppliers)}
	}
	return grouping.Map(texts, func(text string) diag.Note { return diag.Note{Code: "cluster-context", Text: text, Routine: isRoutine} })
}

// includes reports whether a file is one of the inputs.
func (s *Scope) includes(name string) bool {
	if s.inputPaths == nil {
		s.inputPaths = grouping.Set(fileNames(s.Inputs), workspace.AbsPath)
	}
	return s.inputPaths[workspace.AbsPath(name)]
}

// Linked returns the files that show how the chosen ones are used.
func (s *Scope) Linked(nearby workspace.Neighbourhood) []*workspace.File {
	if len(nearby.Files) == 0 {
		return s.Loaded
	}
	return nearby.Files
}

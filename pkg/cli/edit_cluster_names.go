package cli

import (
	"context"
	"os"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// withClusterNames plans anew for a file in which a selector names an assignment by its cluster. args begin with the selectors.
func (plan planner) withClusterNames(selectors rewrite.Selectors, args []string, newPlanner func(args []string) (planner, error)) planner {
	return func(t *editedFile) (*plannedEdit, error) {
		spelled := slices.Clone(args)
		for i, s := range selectors {
			spelled[i] = t.Spell(s).String()
		}
		if slices.Equal(spelled, args) {
			return plan(t)
		}

		own, err := newPlanner(spelled)
		if err != nil {
			return nil, err
		}
		return own(t)
	}
}

// withClusters gives assignments that were parsed alone the clusters that use them in the loaded files.
func (s *editScope) withClusters(assignments []*eds.Resource) (linked []*eds.Resource) {
	type identity struct{ file, name string }
	clusters := map[identity][]*eds.Cluster{}
	for _, f := range s.loaded {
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

// routedName returns the name of the only cluster whose assignment has a name. A name that a route or a cluster has stays as it is.
func (s *editScope) routedName(ctx context.Context, name string) string {
	files := s.loaded
	if info, err := os.Stat(s.paths[0]); s.isSingle && err == nil && info.Mode().IsRegular() { // a pipe can be read only once
		files = s.ws.Load(ctx, s.inputs)
	}

	var users []string
	for _, f := range files {
		if f.Err != nil || len(rewrite.RouteSplits(s.ws.Editable(f).File, name)) > 0 {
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

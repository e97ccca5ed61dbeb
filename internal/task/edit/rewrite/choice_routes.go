package rewrite

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// RouteFiles is Files for the routes that split their requests between a cluster and others.
func (c Choice) RouteFiles(ctx context.Context, s *Scope, cluster string) ([]*input.File, diag.Notes, error) {
	hasRoute := func(f *workspace.File) bool {
		return slices.ContainsFunc(RouteSplits(s.Workspace.Editable(f).File, cluster), c.AllowsRoute)
	}
	files := s.where(hasRoute)

	loaded := s.Loaded
	if s.IsSingle && s.Inputs[0].Name != input.Stdin { // which can be read only once
		loaded = s.Workspace.LoadIfReferrer(ctx, s.Inputs[0])
	}

	warnings := workspace.MissingConfigNotes(loaded)
	for _, in := range s.referencedConfigs(ctx, loaded) {
		if f := s.Workspace.Read(ctx, in); f.Err == nil && hasRoute(f) {
			const text = "the edit does not reach the route to %q in %s; to include it, name the directory instead of the bootstrap"
			warnings.Add(diag.Notef("file-left-alone", text, cluster, in.Name))
		}
	}

	if len(files) == 0 {
		return nil, warnings, c.noRouteError(s.Name(), cluster)
	}
	return files, warnings, c.checkFileCount(s, files)
}

// referencedConfigs returns the files outside the scope from which the named files load listeners or routes.
func (s *Scope) referencedConfigs(ctx context.Context, loaded []*workspace.File) (files []*input.File) {
	isKnown := pathSet(s.Inputs)
	for _, f := range grouping.Where(loaded, func(f *workspace.File) bool { return f.Named }) {
		for _, config := range f.Configs {
			name := config.Entry.File
			if isKnown[workspace.AbsPath(name)] {
				continue
			}

			isKnown[workspace.AbsPath(name)] = true
			found, _ := s.Workspace.FindAll(ctx, name) // it has just been read
			files = append(files, found...)
		}
	}
	return files
}

// routeNames returns the values of --name that choose a route.
func routeNames(s RouteSplit) []string {
	return append(slices.Clip(s.Names), ":"+strconv.Itoa(s.Line))
}

// AllowsRoute reports whether --name allows a route.
func (c Choice) AllowsRoute(s RouteSplit) bool {
	return c.Name == "" || slices.Contains(routeNames(s), c.Name)
}

// CheckRoutes fails if a file has no route with a weighted cluster, or several and no flag chooses among them.
func (c Choice) CheckRoutes(f *File, cluster string) error {
	var routes []string
	for _, s := range RouteSplits(f.File.File, cluster) {
		if c.AllowsRoute(s) {
			routes = append(routes, strings.Join(routeNames(s), " "))
		}
	}

	if len(routes) == 0 {
		if i := slices.IndexFunc(f.Resources, func(r *eds.Resource) bool { return r.Unreadable }); i >= 0 {
			return workspace.AbsentError(f.Resources[i])
		}
		return c.noRouteError(f.Name, cluster)
	}

	if len(routes) > 1 && c.isUnqualified() {
		err := choiceErrorf("%s has %s with the weighted cluster %q; choose by a name or :LINE with --name, or use --all",
			f.Name, escape.Count(len(routes), "route"), cluster)
		return hint.With(err, "routes: "+phrase.Names(routes))
	}
	return nil
}

func (c Choice) noRouteError(path, cluster string) error {
	route := "route"
	if c.Name != "" {
		route = fmt.Sprintf("route in %q", c.Name)
	}
	return choiceErrorf("%s: no %s has %q among its weighted_clusters", path, route, cluster)
}

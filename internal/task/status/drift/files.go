package drift

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Files returns a reference made of the assignments, or of the EndpointSlices, in the given paths.
func Files(ctx context.Context, ws *workspace.Workspace, paths []string, listers ...RouteLister) (Reference, error) {
	inputs, err := ws.Find(ctx, paths)
	if err != nil {
		return nil, err
	}

	var files []*workspace.File
	var endpointSlices []k8s.Slice
	routes := &gatewayRoutes{inFiles: routeObjects{}, listers: listers}
	for _, in := range inputs {
		data, err := in.Read(ctx)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", in.Name, err)
		}
		routes.inFiles.add(data)
		if k8s.MentionsSlices(data) {
			found, err := k8s.ReadSlices(data)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", in.Name, err)
			}
			if endpointSlices = append(endpointSlices, found...); len(found) > 0 {
				continue
			}
		}
		files = append(files, ws.Parse(in.Name, data, in.Named))
	}

	ws.Link(files)
	resources, limitations, err := assignmentsIn(files)
	if err != nil {
		return nil, err
	}

	switch {
	case len(resources) > 0 && len(endpointSlices) > 0:
		return nil, hint.Errorf("found both assignments and EndpointSlices; compare with one kind at a time")
	case len(endpointSlices) > 0:
		return newSliceReference(endpointSlices, routes)
	case len(resources) > 0, len(bootstrapsIn(files)) > 0:
		reference, conflicts := newAssignments(resources)
		if len(conflicts) > 0 {
			return nil, conflicts[slices.Min(slices.Collect(maps.Keys(conflicts)))]
		}
		return withDefinitions(reference, files), nil
	}
	return nil, hint.With(fmt.Errorf("no assignment or EndpointSlice found in %s", listNames(paths)), limitations...)
}

// assignmentsIn returns the assignments in linked files, and the limitations of the templates that were not evaluated.
func assignmentsIn(files []*workspace.File) (resources []*eds.Resource, limitations []string, err error) {
	for _, f := range files {
		if f.Err != nil {
			return nil, nil, f.Err
		}
		if f.Referenced {
			continue
		}

		if f.Unevaluated() {
			limitations = append(limitations, f.Limitations().Format(nil)...)
		}
		for _, r := range f.Used() {
			if r.Unreadable {
				return nil, nil, workspace.AbsentError(r)
			}
			if r.Kind() == eds.KindAssignment {
				resources = append(resources, r)
			}
		}
	}
	return resources, limitations, nil
}

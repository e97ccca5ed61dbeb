package rewrite

import (
	"context"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/unsaved"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file finds what would read a file that is about to be written.

// Referrer is a file from which Envoy is led to an output file.
type Referrer struct {
	File  string
	Shape eds.Shape // in which Envoy can load the output
	// AsksFor is the name that the assignment must have. It is empty if that is not known.
	AsksFor string
	// IsMisshapen is set if Envoy cannot load the output, because of its shape or format.
	IsMisshapen bool
}

// Readers are what would use an output file.
type Readers struct {
	Referrer *Referrer               // nil if no file would load it
	Clusters []*workspace.Assignment // that would get its assignments, with their proxies
	Notes    diag.Notes              // say what could not be searched or used
}

// FindReaders returns those in the project of a file if that had some content.
func FindReaders(ctx context.Context, file string, c workspace.Config, content []byte) (Readers, error) {
	nearby, err := LinkUnsaved(ctx, c, map[string][]byte{file: content})
	path := workspace.AbsPath(file)

	readers := Readers{Referrer: ReferrersIn(nearby.Files)[path], Notes: nearby.Unused}
	if readers.Referrer == nil {
		readers.Notes = append(readers.Notes, nearby.Notes...)
	}
	for _, f := range nearby.Files {
		for _, r := range f.Resources {
			if r.Cluster != nil && workspace.AbsPath(r.File) == path {
				readers.Clusters = append(readers.Clusters, &workspace.Assignment{Resource: r, Deployment: f.Deployments.Of(r)})
			}
		}
	}
	return readers, err
}

// LinkUnsaved links some contents, as if they were saved, with the project.
func LinkUnsaved(ctx context.Context, c workspace.Config, contents map[string][]byte) (workspace.Neighbourhood, error) {
	c.Input.Tree, c.ClusterFile, c.ProfileFor, c.Profile = unsaved.WithContents(input.Disk(nil), contents), "", nil, workspace.Profile{}
	ws, err := workspace.Open(ctx, c)
	if err != nil {
		return workspace.Neighbourhood{}, err
	}
	return ws.Around(ctx, slices.Sorted(maps.Keys(contents))), nil
}

// ReferrersIn returns the first referrer of each file that some files load, by its absolute path.
func ReferrersIn(files []*workspace.File) map[string]*Referrer {
	found := map[string]*Referrer{}
	for _, f := range files {
		for _, r := range f.Resources {
			if path := workspace.AbsPath(r.File); r.Followed && found[path] == nil {
				found[path] = newReferrer(f, r)
			}
		}
	}
	return found
}

// newReferrer describes how f refers to the file that holds r.
func newReferrer(f *workspace.File, r *eds.Resource) *Referrer {
	found := &Referrer{File: f.Name, Shape: eds.ShapeCDS, IsMisshapen: workspace.IsMisshapen(r) || r.Kind() == eds.KindUnreadable}
	if r.NamedBy != nil {
		found.File, found.Shape = r.NamedBy.File, eds.ShapeResponse
	}
	if r.NamedBy != nil && !f.Unevaluated() {
		found.AsksFor = r.NamedBy.Name
	}
	return found
}

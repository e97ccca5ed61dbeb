package workspace

import (
	"cmp"
	"context"
	"errors"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file translates the objects of each environment.

// Environment is one imaginary cluster: the plain files, and some of the renderings.
type Environment struct {
	*meshGroup
	// Translation is nil if there are no objects or their translation failed.
	Translation *istio.Translation

	generated []*File // one for each sidecar
	notes     diag.Notes
	err       error
}

func (w *Workspace) environments() []*Environment {
	groups := meshGroupsOf(w.config.Renderings, w.config.OtherRenderings, w.scan)
	return grouping.Map(groups, func(g *meshGroup) *Environment { return &Environment{meshGroup: g} })
}

// Sidecars returns the callers of the environment.
func (e *Environment) Sidecars() []*istio.Sidecar {
	if e.Translation == nil {
		return nil
	}
	return e.Translation.Sidecars
}

// translate returns the mesh of some files. Its environments are translated one after the other, because each takes much memory.
func (w *Workspace) translate(ctx context.Context, files []*File, args []string) Mesh {
	if w.config.Istio == nil {
		var mesh Mesh
		mesh.Unevaluated.Add(manifestsOf(files), nil)
		return mesh
	}

	mesh := Mesh{Environments: w.environments(), compared: w.config.Compared}
	options := *w.config.Istio
	options.OnlyManifests = len(manifestsOf(files)) == len(files) && len(w.config.Renderings) == 0
	catalog := w.catalogOf(files)
	options.Alternatives = catalog.Alternatives
	leftOut := w.markKustomized(files, catalog)

	for _, e := range mesh.Environments {
		options.Environment = e.Name
		manifests := inOrderOfPrecedence(files, args, e.Outputs)
		w.translateEnvironment(ctx, e, manifests, &options)
		if e.Translation != nil {
			mesh.Unevaluated.Add(manifests, e.Translation)
		}
	}

	translated := slices.ContainsFunc(mesh.Environments, func(e *Environment) bool { return e.Translation != nil })
	for _, e := range mesh.Environments {
		if translated && errors.As(e.err, new(outcome.ArgumentError)) { // another environment has the workload
			e.notes = diag.Notes{diag.Notef("objects-unchecked", "%s was not translated: %v", e.Name, e.err)}
			e.err = nil
		}
		for _, note := range e.notes {
			mesh.Notes.Add(note)
		}
		mesh.err = cmp.Or(mesh.err, e.err)
	}
	mesh.Notes = append(mesh.Notes, leftOut...)
	return mesh
}

func (w *Workspace) translateEnvironment(ctx context.Context, e *Environment, manifests []*istio.Manifest, options *istio.Options) {
	if !istio.HasObjects(manifests) {
		e.notes = istio.ExplainNoObjects(manifests)
		return
	}
	e.Translation, e.err = istio.Translate(ctx, manifests, options)
	if e.err != nil {
		return
	}
	sidecars := e.Translation.Sidecars
	e.generated = make([]*File, len(sidecars))
	parallel.For(len(sidecars), 0, func(i int) { e.generated[i] = w.parseSidecar(sidecars[i]) })
	e.notes = e.Translation.Notes
}

func manifestsOf(files []*File) []*istio.Manifest {
	var manifests []*istio.Manifest
	for _, f := range files {
		if f.manifest != nil {
			manifests = append(manifests, f.manifest)
		}
	}
	return manifests
}

// inOrderOfPrecedence returns copies of an environment's manifests, of which a later one overrides an earlier one. The files that
// the last arguments name come after those of directories, and after the renderings.
func inOrderOfPrecedence(files []*File, args []string, outputs rendering.Outputs) []*istio.Manifest {
	named := map[string]bool{}
	for _, f := range files {
		named[f.Name] = f.Named
	}
	rank := map[string]int{}
	for i, arg := range slices.Backward(args) {
		name := path.Clean(filepath.ToSlash(arg))
		if !named[name] && !named[arg] && !rendering.IsName(arg) {
			break
		}
		rank[name] = max(rank[name], i+1)
	}

	files = slices.DeleteFunc(slices.Clone(files), func(f *File) bool {
		isOfOtherEnvironment := f.Rendering != nil && !slices.Contains(outputs, f.Rendering)
		return f.manifest == nil || isOfOtherEnvironment
	})
	slices.SortStableFunc(files, func(a, b *File) int { return cmp.Compare(rank[a.Name], rank[b.Name]) })

	manifests := make([]*istio.Manifest, len(files))
	for i, f := range files {
		manifests[i] = f.manifest.Clone()
		manifests[i].Chosen = f.Named || f.Rendering != nil
	}
	return manifests
}

// generatedFiles returns a file for each sidecar, or one with the error that prevents their translation.
func (m *Mesh) generatedFiles() []*File {
	if m.err != nil {
		return []*File{{File: &eds.File{Name: "edsctl-istio"}, Err: m.err}}
	}
	var files []*File
	for _, e := range m.Environments {
		files = append(files, e.generated...)
	}
	return files
}

// check returns the problems of the objects. A problem that only some environments have names them.
func (m *Mesh) check() []istio.Problem {
	type key struct {
		file, rule, message string
		at                  diag.Position
	}

	var problems []istio.Problem
	var keys []key
	names := map[key][]string{}
	for _, e := range m.Environments {
		if e.Translation == nil {
			continue
		}
		var generated []*eds.File
		for _, f := range e.generated {
			generated = append(generated, f.File)
		}
		for _, p := range e.Translation.Check(generated) {
			k := key{p.File, p.Rule, p.Message, p.Span.Start}
			if names[k] == nil || len(m.Environments) == 1 {
				problems = append(problems, p)
				keys = append(keys, k)
			}
			names[k] = append(names[k], e.Name)
		}
	}

	for i, k := range keys {
		if len(names[k]) < len(m.Environments) && !rendering.IsName(k.file) {
			problems[i].Message = "in " + strings.Join(names[k], " and ") + ", " + k.message
		}
	}
	return problems
}

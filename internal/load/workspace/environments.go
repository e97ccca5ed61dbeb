package workspace

import (
	"cmp"
	"context"
	"errors"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/load/istio"
	"github.com/edsctl/edsctl/internal/load/rendering"
	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file decides which objects are translated together.

// Environment is one imaginary cluster: the plain files, and some of the renderings.
type Environment struct {
	// Name is empty if the input has only one environment.
	Name string
	// Translation is nil if there are no objects or their translation failed.
	Translation *istio.Translation
	// Incomplete is set if one of its renderings could not be made, which only the old side of a comparison tolerates.
	Incomplete bool

	outputs   rendering.Outputs
	generated []*File // one for each sidecar
	notes     diag.Notes
	err       error
}

// Sidecars returns the callers of the environment.
func (e *Environment) Sidecars() []*istio.Sidecar {
	if e.Translation == nil {
		return nil
	}
	return e.Translation.Sidecars
}

// environments groups the renderings. Each group takes as many as fit together, and prefers those that no earlier group has.
func (w *Workspace) environments() []*Environment {
	units := inseparableUnits(w.config.Renderings)
	exclude := w.exclusions()

	var all []*Environment
	var placed []rendering.Outputs
	for len(units) > 0 || len(all) == 0 {
		e := &Environment{}
		candidates := slices.Concat(units, placed)
		units = nil
		for i, unit := range candidates {
			fits := !slices.ContainsFunc(unit, func(a *rendering.Output) bool {
				return slices.ContainsFunc(e.outputs, func(b *rendering.Output) bool { return exclude(a, b) })
			})
			isNew := !slices.ContainsFunc(placed, func(other rendering.Outputs) bool { return other[0] == unit[0] })
			if fits {
				e.outputs = append(e.outputs, unit...)
			}
			switch {
			case isNew && fits:
				placed = append(placed, candidates[i])
			case isNew:
				units = append(units, unit)
			}
		}
		all = append(all, e)
	}

	nameEnvironments(all)
	return all
}

// inseparableUnits groups the renderings that have the same name of an environment. One without a name is a unit of its own.
func inseparableUnits(outputs rendering.Outputs) (units []rendering.Outputs) {
	for _, out := range outputs {
		i := slices.IndexFunc(units, func(unit rendering.Outputs) bool { return unit[0].Environment == out.Environment })
		if i < 0 || out.Environment == "" {
			i = len(units)
			units = append(units, nil)
		}
		units[i] = append(units[i], out)
	}
	return units
}

// exclusions returns a function that reports whether two renderings belong to different environments. It also goes by the other
// side of a comparison, so that both sides have the same environments.
func (w *Workspace) exclusions() func(a, b *rendering.Output) bool {
	scanned := map[*rendering.Output]*istio.Manifest{}
	scan := func(out *rendering.Output) *istio.Manifest {
		if _, known := scanned[out]; !known && out != nil {
			scanned[out] = w.scan(out.Name, out.Data)
		}
		return scanned[out]
	}
	return func(a, b *rendering.Output) bool {
		if a.Environment != "" && b.Environment != "" {
			return a.Environment != b.Environment
		}
		other := w.config.OtherRenderings
		return conflict(scan(a), scan(b)) || conflict(scan(other.Named(a.Name)), scan(other.Named(b.Name)))
	}
}

// conflict reports whether two manifests, either of which may be nil, define the same Service, workload or rule differently.
func conflict(a, b *istio.Manifest) bool {
	if a == nil || b == nil {
		return false
	}

	idOf := func(m *istio.Manifest, o *istio.Object) k8s.ID {
		id := o.ID
		id.Namespace = cmp.Or(id.Namespace, m.Treatment.Namespace)
		return id
	}
	specs := map[k8s.ID]document.Node{}
	for _, o := range a.Objects {
		isRule := o.Group == "networking.istio.io" || o.Group == "gateway.networking.k8s.io"
		isWorkload := o.HasPods() && o.Kind != "Pod" // a Pod in a chart is usually its test
		if isRule || isWorkload || o.Is("", "Service") {
			specs[idOf(a, o)] = k8s.Child(o.Node, "spec")
		}
	}

	return slices.ContainsFunc(b.Objects, func(o *istio.Object) bool {
		spec, defined := specs[idOf(b, o)]
		return defined && len(k8s.Compare(spec, k8s.Child(o.Node, "spec"))) > 0
	})
}

// nameEnvironments names each of several environments after the renderings that not all of them have.
func nameEnvironments(all []*Environment) {
	for _, e := range all {
		var names []string
		for _, out := range e.outputs {
			e.Incomplete = e.Incomplete || out.Excused != nil
			if slices.ContainsFunc(all, func(other *Environment) bool { return !slices.Contains(other.outputs, out) }) {
				names = append(names, cmp.Or(out.Environment, path.Base(out.Name)))
			}
		}
		e.Name = strings.Join(slices.Compact(names), "+")
	}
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
		manifests := inOrderOfPrecedence(files, args, e.outputs)
		w.translateEnvironment(ctx, e, manifests, &options)
		if e.Translation != nil {
			mesh.Unevaluated.Add(manifests, e.Translation)
		}
	}

	translated := slices.ContainsFunc(mesh.Environments, func(e *Environment) bool { return e.Translation != nil })
	for _, e := range mesh.Environments {
		if translated && errors.As(e.err, new(istio.OptionError)) { // another environment has the workload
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

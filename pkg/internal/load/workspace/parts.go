package workspace

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/validate"
)

// part is a group of inputs that are linked and translated together: one rendering, or all other inputs.
type part struct {
	rendering string // the name of that input
	files     []*File
	mesh      Mesh
}

// loadParts loads the inputs that the arguments name. The first part has those that are no renderings, even if there are none.
func (w *Workspace) loadParts(ctx context.Context, args []string) ([]*part, error) {
	inputs, err := w.findWithPages(ctx, args)
	isRendering := func(in *input.File) bool { return w.config.Renderings.Named(in.Name) != nil }
	direct := &part{}
	direct.files, direct.mesh = w.loadWithMesh(ctx, slices.DeleteFunc(slices.Clone(inputs), isRendering))
	parts := []*part{direct}
	for _, in := range inputs {
		if isRendering(in) {
			p := &part{rendering: in.Name}
			p.files, p.mesh = w.loadWithMesh(ctx, []*input.File{in})
			parts = append(parts, p)
		}
	}
	var translations []*istio.Translation
	for _, p := range parts {
		if p.mesh.Translation != nil {
			translations = append(translations, p.mesh.Translation)
		}
	}
	for _, t := range translations {
		t.Siblings = translations
	}
	if len(translations) > 0 {
		for _, p := range parts {
			p.excuseTranslation()
		}
	}
	return parts, err
}

// excuseTranslation is for a part that need not have the workload or any objects, because another part has them.
func (p *part) excuseTranslation() {
	switch {
	case errors.As(p.mesh.err, new(istio.OptionError)):
		p.files = slices.DeleteFunc(p.files, func(f *File) bool { return errors.Is(f.Err, p.mesh.err) })
		note := diag.Note{Code: "objects-unchecked", File: p.rendering, Text: "its objects were not translated: " + p.mesh.err.Error()}
		if p.rendering == "" {
			note.Text = "the objects outside the renderings were not translated: " + p.mesh.err.Error()
		}
		p.mesh = Mesh{Notes: diag.Notes{note}}
	case p.mesh.err == nil && p.mesh.Translation == nil && !slices.ContainsFunc(p.files, func(f *File) bool { return f.manifest != nil }):
		p.mesh.Notes = nil
	case p.mesh.err == nil && p.mesh.Translation == nil && p.rendering == "":
		p.mesh.Notes = slices.DeleteFunc(p.mesh.Notes, func(n diag.Note) bool { return n.Text == istio.NoObjects })
	}
}

// joinMeshes returns a mesh with the notes and errors of all parts.
func joinMeshes(parts []*part) Mesh {
	if len(parts) == 1 {
		return parts[0].mesh
	}
	var all Mesh
	for _, p := range parts {
		for _, note := range p.mesh.Notes {
			all.Notes.Add(note)
		}
		all.Unevaluated = all.Unevaluated.Join(p.mesh.Unevaluated)
		if all.err == nil {
			all.err = p.mesh.err
		}
	}
	return all
}

// inventoryOf returns the inventory of all parts.
func (w *Workspace) inventoryOf(parts []*part) (*Inventory, error) {
	if len(parts) == 1 {
		return w.newInventory(parts[0].files, parts[0].mesh)
	}
	all := &Inventory{Mesh: joinMeshes(parts), Parts: map[string]*Inventory{}, configs: map[string]*configFile{}}
	var errs []error
	for _, p := range parts {
		inv, err := w.newInventory(p.files, p.mesh)
		errs = append(errs, err)
		all.Parts[p.rendering] = inv
		all.Assignments = append(all.Assignments, inv.Assignments...)
		all.Deployments = append(all.Deployments, inv.Deployments...)
		all.Notes = append(all.Notes, inv.Notes...)
		all.Files = append(all.Files, inv.Files...)
		all.Skipped = append(all.Skipped, inv.Skipped...)
		all.Templates = append(all.Templates, inv.Templates...)
		all.Sidecars = append(all.Sidecars, inv.Sidecars...)
		maps.Copy(all.configs, inv.configs)
	}
	return all, errors.Join(errs...)
}

// Renderings returns the outputs of commands that the workspace can read.
func (w *Workspace) Renderings() rendering.Outputs { return w.config.Renderings }

// Uses reports whether a rendering uses a file, which is then not read directly.
func (w *Workspace) Uses(name string) bool { return w.config.isRendered(name) }

func (c *Config) isRendered(name string) bool {
	return c.Renderings.Use(name) || c.OtherRenderings.Use(name)
}

// readRendering reads an output like a file that was found in a directory, because most of it is not for a proxy.
func (w *Workspace) readRendering(out *rendering.Output) *File {
	f := w.parseManifest(out.Name, out.Data, false)
	if f == nil {
		f = w.Parse(out.Name, out.Data, false)
	}
	f.Rendering = out
	return f
}

// CodeEmptyRendering is the code of the note about an output without proxy or mesh configuration.
const CodeEmptyRendering = "rendering-empty"

// emptyRenderings returns a note for each output in which nothing was found, which may mean that the command is wrong.
func emptyRenderings(files []*File) (notes diag.Notes) {
	for _, f := range files {
		if f.Rendering != nil && f.Skipped && len(f.Configs) == 0 && f.manifest == nil && !f.Rendering.Absent {
			notes = append(notes, diag.Note{Code: CodeEmptyRendering, File: f.Name, Text: "the output has no proxy or mesh configuration"})
		}
	}
	return notes
}

// NamePlaces adds the template and the object to the places in renderings, in a report that derives from v.
func (v *Validation) NamePlaces(report *validate.Report) {
	name := func(file string, line int) string {
		place := v.renderings.Place(file, line)
		if place != file {
			v.Lines.Add(place, v.Lines.sources[file], v.Lines.docs[file]...)
		}
		return place
	}
	for i := range report.Findings {
		f := &report.Findings[i]
		f.File = name(f.File, f.Span.Start.Line)
	}
	for i := range report.Resources {
		r := &report.Resources[i]
		r.File = name(r.File, r.Start.Line)
	}
}

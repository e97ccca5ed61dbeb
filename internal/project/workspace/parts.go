package workspace

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// part is a group of inputs that are linked together: one rendering, or all other inputs.
type part struct {
	rendering string    // the name of that input
	group     *keyGroup // or one proxy of a Kustomize build
	files     []*File
	builds    *builds      // only the first has it
	notes     diag.Notes   // about the proxies that were left out
	mesh      Mesh         // of all parts; only the first has it
	leftOut   leftOutFiles // likewise
	unused    diag.Notes   // likewise
	planned   *plan.Result // likewise
}

// loadParts loads the inputs that the arguments name. The first part has those that are no renderings, even if there are none,
// and a file for each sidecar that Config.Istio asks for.
func (w *Workspace) loadParts(ctx context.Context, args []string, use purpose) ([]*part, error) {
	l := w.startLoading(ctx, args, use)
	l.builds.serve(ctx, nil)
	l.read(ctx)
	l.seek(ctx)
	l.link(ctx, nil)
	return l.finish(ctx)
}

// partsLoading is the loading of the first part, with the others.
type partsLoading struct {
	loading
	found []*input.File
	parts []*part
	err   error
}

// startLoading finds the inputs and the builds.
func (w *Workspace) startLoading(ctx context.Context, args []string, use purpose) *partsLoading {
	found, err := w.findWithPages(ctx, args)
	return &partsLoading{loading: loading{Workspace: w, args: args, use: use, builds: w.findBuilds(ctx, args, found)}, found: found, err: err}
}

// read reads the inputs, with their builds if they have any.
func (l *partsLoading) read(ctx context.Context) {
	l.builds.selectProxies(ctx)
	files := l.builds.readOthers(ctx, grouping.Where(l.found, func(in *input.File) bool { return !l.declared.untouched.files[in.Name] }))

	mesh := l.translate(ctx, files, l.args)
	l.parts = []*part{{builds: l.builds, mesh: mesh}}
	for _, f := range files {
		if f.Rendering != nil {
			l.parts = append(l.parts, &part{rendering: f.Name, files: []*File{f}})
		} else {
			l.inputs = append(l.inputs, f)
		}
	}
	l.inputs = append(l.inputs, mesh.generatedFiles()...)
}

// finish checks the names that found no partner, and links the other parts.
func (l *partsLoading) finish(ctx context.Context) ([]*part, error) {
	direct := l.parts[0]
	direct.files, direct.leftOut, direct.unused = l.inputs, l.leftOut(), l.unusedNotes()
	direct.planned = l.planned
	l.checkNames(l.inputs, append(grouping.Distinct(l.builds.serving.waiting), l.neighbours...))
	for _, p := range l.parts[1:] {
		l.Link(p.files)
	}
	l.parts = append(l.parts, l.builds.parts()...)

	lenders := l.routeLenders(direct.files)
	for _, p := range l.parts {
		l.lendRoutes(ctx, slices.DeleteFunc(slices.Clone(p.files), func(f *File) bool { return f.hasStandIn }), lenders)
	}
	return l.parts, l.err
}

// routeLenders returns the proxies whose routes lead to the clusters of some files, but are not in them.
func (w *Workspace) routeLenders(files []*File) func() []*deployment.Deployment {
	var running []*deployment.Deployment
	for _, f := range files {
		if whole := w.config.WholeProxy(f.Name); whole != nil {
			running = append(running, plan.Alone(whole).Deployments...)
		}
	}
	return func() []*deployment.Deployment { return append(w.ClusterDeployments(), running...) }
}

// inventoryOf returns the inventory of all parts.
func (w *Workspace) inventoryOf(parts []*part) (*Inventory, error) {
	rest, err := w.inventoryOfOthers(slices.DeleteFunc(slices.Clone(parts), func(p *part) bool { return p.group != nil }))
	all, buildErr := parts[0].builds.withBuilds(rest)
	return all, errors.Join(err, buildErr)
}

// inventoryOfOthers is inventoryOf for the parts that are no builds.
func (w *Workspace) inventoryOfOthers(parts []*part) (*Inventory, error) {
	if !w.config.Compared { // a comparison asks only about the hosts that change
		parts[0].notes = parts[0].leftOut.notes(parts[0].files, w.config.Subject)
	}
	selectForTraffic(parts[0].files, w.config.NeedsSubsets)
	for _, p := range parts {
		parts[0].mesh.markInvalid(p.files)
	}
	if len(parts) == 1 {
		return w.newInventory(parts[0])
	}
	all := &Inventory{Mesh: parts[0].mesh, Parts: map[string]*Inventory{}, configs: map[string]*File{}, leftOut: parts[0].leftOut, Unused: parts[0].unused}
	all.workspace, all.planned = w, parts[0].planned
	var errs []error
	for _, p := range parts {
		inv, err := w.newInventory(p)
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
		wasRendered := f.Rendering != nil && !f.Rendering.Absent
		isEmpty := f.Skipped && len(f.Configs) == 0 && f.manifest == nil
		if wasRendered && isEmpty {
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
			v.Lines.Alias(place, file)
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

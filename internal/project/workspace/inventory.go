package workspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Inventory is what a set of files offers for simulation.
type Inventory struct {
	Assignments []Assignment // without the built-in clusters of a mesh, unless one is Config.Subject
	Deployments []*deployment.Deployment
	// Notes name what is left out: referenced files that were not found, clusters without endpoints and templates.
	Notes diag.Notes
	// Files are all inputs.
	Files []*File
	// Unnamed has the files, by name, that are read only to show the effects of a Change.
	Unnamed map[string]bool
	// Unused name the files that may matter, but were not used. Notes has them too, except in a comparison.
	Unused diag.Notes
	// Skipped are the inputs without Envoy configuration.
	Skipped []*File
	// Templates are the inputs that are Unevaluated.
	Templates []*File
	// Sidecars are the callers that Config.Istio asks for. Their resources are also in the fields above.
	Sidecars []Sidecar
	Mesh     Mesh
	// Parts has the inventory of each rendering by its name, and that of the other inputs under "". It is nil without renderings.
	Parts map[string]*Inventory

	// Built has the proxies of the project's Kustomize builds. The fields above have the content of the selected ones.
	Built []*BuiltProxy

	workspace       *Workspace
	planned         *plan.Result // of the files outside builds and renderings; nil for a part of the input
	elsewhere       *Inventory   // has the texts that this one lacks; see Empty
	builds          *builds
	otherInputs     *Inventory
	configs         map[string]*File // by the file that holds a bootstrap, listener or route configuration
	leftOut         leftOutFiles
	omitConfigNotes bool
	isCompared      bool // a comparison reports rejections itself
	subject         string
}

// Inventory loads the files that the arguments name. The error joins the files that cannot be read; the result covers the rest.
func (w *Workspace) Inventory(ctx context.Context, args []string) (*Inventory, error) {
	parts, err := w.loadParts(ctx, args, forTraffic)
	inv, readErr := w.inventoryOf(parts)
	return inv, errors.Join(err, readErr)
}

func (w *Workspace) newInventory(p *part) (*Inventory, error) {
	var errs []error
	inv := &Inventory{Mesh: p.mesh, Notes: slices.Concat(p.mesh.Notes, emptyRenderings(p.files)), omitConfigNotes: w.config.OmitConfigNotes, subject: w.config.Subject}
	inv.isCompared, inv.leftOut, inv.Unused = w.config.Compared, p.leftOut, p.unused
	inv.workspace, inv.planned = w, p.planned
	groupResponses(p.files, (*File).simulationOptions)
	for _, f := range p.files {
		inv.Files = append(inv.Files, f)
		if !f.hasStandIn {
			inv.Deployments = f.Deployments.Deployments
		}
		if f.unnamed != nil {
			inv.Unnamed = f.unnamed
		}
		switch {
		case f.Referenced:
		case f.sidecar != nil:
			errs = append(errs, inv.addSidecar(f))
		case f.Skipped && len(f.Configs) == 0:
			inv.Skipped = append(inv.Skipped, f)
		default:
			errs = append(errs, f.Err, inv.add(f))
		}
	}

	if !inv.isCompared { // a comparison has them only for its new side
		inv.Notes = slices.Concat(ClientNotes(p.files...), inv.Notes, p.notes, p.unused)
	}
	return inv, errors.Join(errs...)
}

// Assignments returns the assignments of Inventory.
func (w *Workspace) Assignments(ctx context.Context, args []string) ([]Assignment, error) {
	inv, err := w.Inventory(ctx, args)
	return inv.Assignments, err
}

func (inv *Inventory) add(f *File) error {
	inv.Notes = append(inv.Notes, slices.Concat(f.Limitations(), f.standIns)...)
	if f.Unevaluated() {
		inv.Templates = append(inv.Templates, f)
	}
	inv.Notes = append(inv.Notes, customTypeNotes(f)...)

	f.Profile.Validation.CustomTypes = []string{"*"}
	f.report = sync.OnceValue(f.validate)
	inv.addConfigs(f)
	inv.noteConfigs(f)

	var errs []error
	var withoutEndpoints []string
	var stateNotes diag.Notes
	var leftOut []*eds.Resource
	isNamedForOneResource := f.Named && len(f.Resources) == 1 && len(f.Configs) == 0
	for _, r := range f.Used() {
		isUndecoded := !f.Named && r.Unreadable && !coverage.IsDecoded(r)
		if isUndecoded && (f.Unevaluated() || inv.noteProblems(r, ruleTemplate)) {
			continue
		}

		switch {
		case deployment.IsBuiltIn(r) && !r.HasName(inv.subject):
		case canBeSimulated(r):
			if r.NamedBy != nil {
				inv.noteProblems(r.NamedBy, "eds-path-not-found")
			}
			a := Assignment{Resource: r, Validation: f.simulationOptions().For(r), Deployment: f.Deployments.Of(r), hasContext: f.hasContext(r)}
			a.HasDefaultClient = f.Profile.HasDefaultClient
			inv.Assignments = append(inv.Assignments, *a.Resolved())
		case r.Unreadable, r.Cluster == nil && isNamedForOneResource:
			if !f.isOutsidePaths(r.File) {
				errs = append(errs, AbsentError(r))
			}
		case r.Cluster == nil, inv.noteProblems(r, "eds-path-not-found"):
			leftOut = append(leftOut, r)
		default:
			leftOut = append(leftOut, r)
			isOfInterest := inv.subject == "" || r.HasName(inv.subject)
			if isOfInterest && !f.Deployments.SharesAssignment(r) {
				withoutEndpoints = append(withoutEndpoints, r.Cluster.Message.GetName())
			}
			for _, p := range r.ProxyState() {
				stateNotes = append(stateNotes, problemNote(r, p))
			}
		}
	}

	if !inv.isCompared && !f.Unevaluated() {
		authored := slices.DeleteFunc(leftOut, (*eds.Resource).Reported)
		for _, note := range rejectionNotes(authored, f.Profile.Validation) {
			inv.Notes.Add(note)
		}
	}

	if n := len(withoutEndpoints); n > 0 {
		others := ""
		if n > 1 {
			others = fmt.Sprintf(" and %d more", n-1)
		}
		text := fmt.Sprintf("the input has no endpoints for cluster %q%s", withoutEndpoints[0], others)
		inv.Notes = append(inv.Notes, diag.Note{Code: "endpoints-unknown", File: f.Name, Text: text})
	}
	slices.SortFunc(stateNotes, func(a, b diag.Note) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Text, b.Text))
	})
	inv.Notes = append(inv.Notes, slices.Compact(stateNotes)...)
	return errors.Join(errs...)
}

// noteConfigs adds the notes on the bootstraps, listeners and routes of a file.
func (inv *Inventory) noteConfigs(f *File) {
	for _, c := range f.Configs {
		inv.noteProblems(c.Entry, "config-path-not-found")
		for _, p := range c.Entry.ProxyState() {
			if c.Fact != nil {
				p.Hint = "" // so that it is merged with the same note of a route
			}
			inv.Notes = append(inv.Notes, problemNote(c.Entry, p))
		}
	}
	if !inv.omitConfigNotes {
		inv.Notes = append(inv.Notes, ConfigNotes(f)...)
	}
}

func canBeSimulated(r *eds.Resource) bool {
	switch r.Kind() {
	case eds.KindAssignment, eds.KindWarming:
		return true
	case eds.KindCluster:
		return simulate.WithoutEndpoints(r)
	default:
		return false
	}
}

func problemNote(r *eds.Resource, p diag.Problem) diag.Note {
	note := diag.Note{Code: p.Rule, File: r.File, Text: p.Message}
	if p.Hint != "" {
		note.Text += "; " + p.Hint
	}
	return note
}

// noteProblems adds a note for each of a resource's problems with a rule, and reports whether there were any.
func (inv *Inventory) noteProblems(r *eds.Resource, rule string) (found bool) {
	for _, p := range slices.Concat(r.Problems, r.Around) {
		if p.Rule != rule {
			continue
		}
		found = true
		note := problemNote(r, p)
		if len(inv.Notes) == 0 || inv.Notes[len(inv.Notes)-1] != note {
			inv.Notes = append(inv.Notes, note)
		}
	}
	return found
}

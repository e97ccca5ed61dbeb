package workspace

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/buildkeys"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file puts the proxies of builds beside the other inputs.

// readOthers reads the inputs that are not only keys of builds.
func (b *builds) readOthers(ctx context.Context, inputs []*input.File) []*File {
	isInline := map[string]bool{}
	for _, g := range b.selected() {
		for _, name := range g.loaded.inputs {
			isInline[name] = isInline[name] || g.loaded.isInline[name]
		}
	}
	isSelected := map[string]bool{}
	for _, p := range b.proxies {
		isSelected[b.nameOf(p.build.File)] = p.IsSelected
	}

	var others []*input.File
	var manifests []*File
	for _, in := range inputs {
		switch {
		case isInline[in.Name] && b.inputUses[in.Name] == onlyInBuilds:
			manifests = append(manifests, b.withoutKeys(ctx, in))
		case isSelected[in.Name] && in.Named: // it names its build
		case b.inputUses[in.Name] != onlyInBuilds:
			others = append(others, in)
		case b.keys.isClosed(in.Name):
			b.setAside = append(b.setAside, in)
		}
	}
	return append(b.w.readAll(ctx, others), manifests...)
}

// withoutKeys reads a file for its other objects. One that has further Envoy configuration is kept whole.
func (b *builds) withoutKeys(ctx context.Context, in *input.File) *File {
	f := b.w.Read(ctx, in)
	b.w.scanManifest(f)

	keys := b.index.Inline[b.w.scope.RealPath(in.Name)]
	isOther := func(doc *document.Document) bool {
		span := doc.Host().Span()
		return !slices.ContainsFunc(keys, func(key *buildkeys.Key) bool {
			return span.Start.Line <= key.Span.End.Line && key.Span.Start.Line <= span.End.Line
		})
	}
	isWritten := func(r *eds.Resource) bool { return !r.Embedded && !r.Followed && !r.Absent }
	if f.Err != nil || slices.ContainsFunc(f.Embedded, isOther) || slices.ContainsFunc(f.Resources, isWritten) {
		b.inputUses[in.Name] = alsoOutside
		return f
	}

	hasObjects := b.w.config.Istio != nil && f.manifest != nil
	f.File = &eds.File{Name: f.Name, Format: f.Format, Docs: f.Docs, Embedded: f.Embedded, Skipped: !hasObjects, SkipReason: SkippedBuilt}
	f.Manifests, f.standIns, f.template, f.Named = nil, nil, nil, false
	return f
}

// SkippedBuilt is the SkipReason of a manifest or patch whose keys are read with their builds.
const SkippedBuilt = "its keys are read with their kustomization"

// parts returns a part for each set of keys that the inputs select.
func (b *builds) parts() (parts []*part) {
	for _, g := range b.selected() {
		if !g.IsRedundant() {
			parts = append(parts, &part{files: g.loaded.files, group: g})
		}
	}
	return parts
}

// deployed returns the linked files of the proxies in use that have an input.
func (b *builds) deployed() (files []*File) {
	for _, p := range b.partsInUse() {
		files = append(files, p.files...)
	}
	return files
}

// partsInUse leaves out the parts that are not deployed, unless the user has named a file that no deployed one has, or none is.
func (b *builds) partsInUse() []*part {
	isDeployed := map[string]bool{}
	for _, p := range b.parts() {
		if p.group.IsDeployed {
			maps.Copy(isDeployed, grouping.Set(p.group.loaded.inputs, func(name string) string { return name }))
		}
	}

	isWanted := func(name string) bool {
		return len(isDeployed) == 0 || !isDeployed[name] && b.inputs[b.w.scope.RealPath(name)].Named
	}
	return grouping.Where(b.parts(), func(p *part) bool { return p.group.IsDeployed || slices.ContainsFunc(p.group.loaded.inputs, isWanted) })
}

// withBuilds adds the selected proxies of builds to the inventory of the other parts.
func (b *builds) withBuilds(rest *Inventory) (*Inventory, error) {
	rest.builds = b
	if len(b.proxies) == 0 {
		return rest, nil
	}

	var errs []error
	added := []*Inventory{rest}
	for _, p := range b.partsInUse() {
		g := p.group
		inv, err := g.inventory()
		errs = append(errs, err)
		own := *inv
		own.Assignments = slices.DeleteFunc(slices.Clone(inv.Assignments), func(a Assignment) bool {
			isCluster := a.Cluster != nil && g.selects(a.Cluster.File) || a.Bootstrap != nil && g.selects(a.Bootstrap.File)
			isAmongOthers := b.inputUses[a.File] == alsoOutside && !g.served.has(a.File) // which has another cluster there
			return !g.selects(a.File) && !isCluster || isAmongOthers
		})
		added = append(added, &own)
	}

	all := join(added...)
	all.Built, all.otherInputs = b.proxies, rest
	return all, errors.Join(errs...)
}

// OtherInputs returns the inventory without the proxies of Built.
func (inv *Inventory) OtherInputs() *Inventory { return cmp.Or(inv.otherInputs, inv) }

// join returns an inventory with the content of several. The first decides all else.
func join(inventories ...*Inventory) *Inventory {
	all := new(*inventories[0])
	all.Assignments, all.Deployments, all.Notes, all.Files, all.Skipped, all.Templates = nil, nil, nil, nil, nil, nil
	all.configs = map[string]*File{}
	for _, inv := range inventories {
		all.Assignments = append(all.Assignments, inv.Assignments...)
		all.Deployments = append(all.Deployments, inv.Deployments...)
		all.Files = append(all.Files, inv.Files...)
		all.Skipped = append(all.Skipped, inv.Skipped...)
		all.Templates = append(all.Templates, inv.Templates...)
		all.Notes = append(all.Notes, inv.Notes...)
		maps.Copy(all.configs, inv.configs)
	}
	all.Notes = grouping.Distinct(all.Notes)
	return all
}

// selects reports whether the findings and assignments of a file are reported.
func (g *keyGroup) selects(name string) bool {
	isInput := g.builds.inputs[g.builds.w.scope.RealPath(name)] != nil
	return isInput || g.isWhole && !g.served.has(name) && !g.builds.w.isInExcluded(name)
}

func (g *keyGroup) inventory() (*Inventory, error) {
	if g.loaded.inventory == nil {
		g.loaded.inventory, g.loaded.err = g.loaded.workspace.newInventory(&part{files: g.loaded.files, group: g})
	}
	return g.loaded.inventory, g.loaded.err
}

// Load reads a proxy anew, because a comparison changes what it is given. It returns the workspace in which its paths lead to keys.
func (p *BuiltProxy) Load(ctx context.Context) (*Inventory, *Workspace, error) {
	g := p.keyGroup
	if g.loaded != nil && g.loaded.isTaken {
		g = new(*g)
		g.loaded = nil
	}

	l := g.load(ctx)
	l.isTaken = true
	inv, err := g.inventory()
	return inv, l.workspace, err
}

// Dirs returns the directories of the builds that have its keys.
func (p *BuiltProxy) Dirs() []string { return grouping.Distinct(p.dirs) }

// Environments returns those that list its kustomization.
func (p *BuiltProxy) Environments() []string {
	return p.builds.w.EnvironmentsListing(p.builds.nameOf(p.build.File))
}

// OwnFiles returns the names of the files with its Envoy configuration, without those that come from outside its build.
func (p *BuiltProxy) OwnFiles(ctx context.Context) []string {
	names := withFollowed(grouping.Where(p.load(ctx).files, (*File).IsConfiguration))
	return slices.DeleteFunc(grouping.Distinct(names), p.served.has)
}

// DeparturesFrom returns the keys of an earlier version that are now inferred to come from outside the build.
// was and now are what Load has returned for each.
func (p *BuiltProxy) DeparturesFrom(earlier *BuiltProxy, was, now *Inventory) []plan.Departure {
	if p.served == nil || len(p.Environments()) > 0 {
		return nil
	}

	keys := grouping.Where(was.Files, func(f *File) bool { return !earlier.served.has(f.Name) })
	departures := plan.Outsourced(rootsOf(keys), rootsOf(now.Files), p.served.has)
	for i, d := range departures {
		departures[i].Declared = grouping.Map([]string{p.Dir, d.MovedTo}, p.builds.w.projects.InSettings)
	}
	return departures
}

// SeparatedFrom returns the files that an earlier version was inferred to get, and that only new settings keep from this one.
func (p *BuiltProxy) SeparatedFrom(ctx context.Context, earlier *BuiltProxy) []string {
	if !p.builds.w.HasNewSettings() {
		return nil
	}
	return grouping.Where(earlier.ServedFiles(ctx), func(name string) bool {
		return !p.served.has(name) && p.builds.w.exists(name) && len(earlier.builds.w.EnvironmentsListing(name)) == 0
	})
}

// ServedFiles returns the names of the others.
func (p *BuiltProxy) ServedFiles(ctx context.Context) []string {
	return grouping.Where(namesOf(p.load(ctx).files), p.served.has)
}

// SuppliedAs returns the names of the keys that the build makes of a file, and those under which they are mounted. Another name
// than the file's counts only if a key refers to it.
func (p *BuiltProxy) SuppliedAs(file string) []string {
	if p.supplied == nil {
		p.supplied = p.namesByFile()
	}
	return p.supplied[file]
}

func (p *BuiltProxy) namesByFile() map[string][]string {
	names, isReferenced := map[string][]string{}, map[string]bool{}
	for _, key := range p.Keys {
		for _, reference := range key.References {
			isReferenced[path.Base(reference)] = true
			if mounted, _ := p.Find(reference); mounted != nil {
				names[mounted.Shown] = append(names[mounted.Shown], path.Base(reference))
			}
		}
	}

	for name, keys := range p.ByName {
		for _, key := range keys {
			if isReferenced[name] || name == path.Base(key.Shown) {
				names[key.Shown] = append(names[key.Shown], name)
			}
		}
	}
	return names
}

// HasOwnError reports whether one of its files has an error, whatever it is deployed with. The proxy must have been loaded.
func (p *BuiltProxy) HasOwnError(file string) bool {
	for place := range p.ownErrors(context.Background()) {
		if place.file == file {
			return true
		}
	}
	return false
}

// Identity is equal for the proxies of one version that have the same keys.
func (p *BuiltProxy) Identity() string { return p.Signature }

// IsUnknown reports whether the build in a directory lacks objects because a kustomization does not parse.
func (inv *Inventory) IsUnknown(dir string) bool {
	if inv.builds == nil {
		return false
	}
	return slices.ContainsFunc(inv.builds.all, func(build *kustomize.Build) bool {
		return inv.builds.dirName(build) == dir && slices.ContainsFunc(build.Problems, isFatal)
	})
}

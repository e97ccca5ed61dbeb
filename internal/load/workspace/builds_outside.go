package workspace

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/load/kustomize"
	"github.com/edsctl/edsctl/internal/load/project"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/plan"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file has the planner give each proxy of a build the files of the project that are served to it. They are then read with its keys.

// servedFiles are those of one keyGroup.
type servedFiles struct {
	kustomization string             // of the first build that gets them
	names         map[string]bool    // as reports name them
	isForeign     map[plan.Spot]bool // by real path
}

func (s *servedFiles) has(name string) bool { return s != nil && s.names[name] }

// usesBuilds is false if clusters from a flag, or the other side of a comparison, take the place of those that a file has in its builds.
func (w *Workspace) usesBuilds() bool {
	return w.config.ClusterFile == "" && (!w.config.Compared || w.config.Change != nil)
}

// mayBeServed reports whether a build may get any of the inputs from outside.
func (w *Workspace) mayBeServed(inputs []*input.File) bool {
	return w.usesBuilds() && slices.ContainsFunc(inputs, func(in *input.File) bool {
		if !in.Named {
			return true
		}
		text, _ := w.readRegular(in.Name) // loading reports the error
		return !skim.HasBootstrap(text) && !skim.StartsLikeDump(text)
	})
}

// needsMore reports whether a proxy asks a server, or names a file that may come from outside its build.
func (g *keyGroup) needsMore() bool {
	isElsewhere := func(file string) bool {
		key, whyAbsent := g.find(file)
		return hasConfigExtension(file) && key == nil && whyAbsent == "" && g.byName[path.Base(file)] == nil
	}
	asks := func(key *builtKey) bool { return key.asksServer || slices.ContainsFunc(key.references, isElsewhere) }
	return g.hasBootstrap && slices.ContainsFunc(g.keys, asks)
}

// serve adds the served files to the deployed proxies. earlier has the builds of the old side of a comparison, or is nil.
func (b *builds) serve(ctx context.Context, earlier *builds) {
	b.markKeys()
	open := grouping.Where(b.proxies, func(p *BuiltProxy) bool {
		return !p.IsIncluded && (b.w.usesBuilds() || b.isInput(p.build)) && p.needsMore()
	})
	if len(open) == 0 || b.w.config.ClusterFile != "" || b.w.config.Place.Of != "" {
		return
	}

	s := b.searchOutside(ctx, open)
	if s == nil {
		return
	}
	outside := s.neighbours(nil)
	markRoots(outside)

	b.projects = b.w.ownProjects()
	settings := plan.Settings{Locate: b.w.locator(b.projects, outside, s), Unreadable: unreadableAmong(nil, s)}
	if earlier != nil {
		settings.Earlier = earlier.record
	}
	serving := plan.Serve(grouping.Map(open, b.planned), rootsOf(outside), settings)

	b.record, b.isExclusive = serving.Record, map[string]bool{}
	for name, isExclusive := range serving.IsExclusive {
		b.isExclusive[b.w.scope.RealPath(name)] = isExclusive
	}

	completed := map[*keyGroup]*keyGroup{}
	for i, p := range slices.Backward(open) {
		own := p.keyGroup
		if serving.LacksHosts[i] {
			b.waiting = append(b.waiting, own.loaded.files...)
		}
		p.keyGroup = b.withServed(p, serving.Builds[i])
		completed[own] = p.keyGroup
	}
	for _, p := range b.proxies {
		if p.IsIncluded && completed[p.keyGroup] != nil { // a base whose keys an overlay leaves as they are
			p.keyGroup = completed[p.keyGroup]
		}
	}
}

// searchOutside loads some proxies, and decodes the other files of the project that have their names. It returns nil if
// the project has no such files.
func (b *builds) searchOutside(ctx context.Context, open []*BuiltProxy) *search {
	arguments := grouping.Map(open, func(p *BuiltProxy) project.Argument { return project.Argument{Name: b.nameOf(p.build.File)} })
	s := b.w.newSearch(ctx, arguments, nil, nil, b)
	s.addArguments(grouping.Where(b.listed, func(in *input.File) bool { return in.Named || b.w.projects.Place(in.Name).IsApart }))
	if len(s.unread) == 0 {
		return nil
	}

	groups := grouping.Distinct(grouping.Map(open, func(p *BuiltProxy) *keyGroup { return p.keyGroup }))
	files := make([][]*File, len(groups))
	parallel.For(len(groups), 0, func(i int) { files[i] = groups[i].load(ctx).files })
	s.seekPartners(slices.Concat(files...))
	s.run(ctx)
	return s
}

func (b *builds) planned(p *BuiltProxy) plan.Build {
	return plan.Build{Files: rootsOf(p.loaded.files), Locate: b.keyLocator(b.nameOf(p.build.File))}
}

func (b *builds) keyLocator(kustomization string) func(string) plan.Place {
	place := b.projects.Place(kustomization)
	return func(key string) plan.Place { return plan.InBuild(place, b.projects.Place(key)) }
}

// withServed returns the keys of a proxy with some files.
func (b *builds) withServed(p *BuiltProxy, served plan.Served) *keyGroup {
	if len(served.Files) == 0 {
		return p.keyGroup
	}
	signature := fmt.Sprint(p.signature, served)
	if known := b.groups[signature]; known != nil {
		return known
	}

	g := new(*p.keyGroup)
	g.signature, g.loaded, g.keys = signature, nil, slices.Clone(g.keys)
	g.served = &servedFiles{kustomization: b.nameOf(p.build.File), names: map[string]bool{}, isForeign: map[plan.Spot]bool{}}
	for _, name := range served.Files {
		key := b.keyOf(&kustomize.Key{Name: path.Base(name), Place: kustomize.Place{File: b.w.scope.RealPath(name)}, Form: kustomize.WholeFile})
		g.keys = append(g.keys, key)
		g.served.names[key.file] = true
	}
	for _, spot := range served.Foreign {
		spot.File = b.w.scope.RealPath(spot.File)
		g.served.isForeign[spot] = true
	}

	b.groups[signature] = g
	return g
}

// link links the files of a group. The served ones keep their places, so that the nearest comes first.
func (g *keyGroup) link(files []*File) {
	if g.served == nil {
		Link(files)
		return
	}

	b := g.builds
	for _, f := range files {
		f.Resources = slices.DeleteFunc(f.Resources, func(r *eds.Resource) bool {
			return lacksCluster(r) && g.served.isForeign[plan.Spot{File: b.w.scope.RealPath(r.File), Start: r.Start()}]
		})
	}

	locateKey := b.keyLocator(g.served.kustomization)
	locate := func(name string) plan.Place {
		if !g.served.has(name) {
			return locateKey(name)
		}
		place := b.projects.Place(name)
		place.IsArgument = true
		return place
	}
	inSettings := func(name string) string {
		if g.served.has(name) {
			return b.w.projects.InSettings(name)
		}
		if dir := b.w.projects.InSettings(path.Dir(g.served.kustomization)); dir != "." {
			return dir
		}
		return b.w.projects.InSettings(g.served.kustomization)
	}
	linkWith(files, plan.Settings{Locate: locate, Inputs: deployment.Inputs{Identify: b.w.scope.Abs, InSettings: inSettings}})
}

// markKeys finds the files that have no use outside their builds. A whole file that is deployed without a bootstrap may be served
// to any proxy.
func (b *builds) markKeys() {
	b.isKeyOnly, b.mayBeServed = map[string]bool{}, map[string]bool{}
	for _, p := range b.proxies {
		for _, key := range p.keys {
			if !p.served.has(key.file) {
				b.mayBeServed[key.File] = b.mayBeServed[key.File] || !p.IsIncluded && !p.hasBootstrap
				b.isKeyOnly[key.File] = (b.isKeyOnly[key.File] || key.isConfiguration) && !b.mayBeServed[key.File]
			}
		}
	}

	for file, isExclusive := range b.isExclusive {
		b.isKeyOnly[file], b.mayBeServed[file] = isExclusive, !isExclusive
	}
}

// markBuilt finds the inputs that are read only with their builds, and the bootstraps that receive the clusters and listeners of others.
func (b *builds) markBuilt() {
	b.markKeys()
	b.isOpen = map[string]bool{}
	for _, p := range b.proxies {
		keys := grouping.Where(p.keys, func(key *builtKey) bool { return key.isConfiguration })
		if !p.IsIncluded && len(keys) == 1 && keys[0].asksServer {
			b.isOpen[keys[0].File] = true
		}
	}

	for _, g := range b.selected() {
		for _, name := range g.loaded.inputs {
			b.isBuilt[name] = !b.mayBeServed[b.w.scope.RealPath(name)]
		}
	}
}

// isKey reports whether any file of the project has no partners but those that its builds give it.
func (b *builds) isKey(name string) bool {
	return len(b.isKeyOnly) > 0 && b.isKeyOnly[b.w.scope.RealPath(name)]
}

// isClosed reports whether a file is a key that cannot be a partner of the files outside its builds either. b may be nil.
func (b *builds) isClosed(name string) bool {
	return b != nil && b.isKey(name) && !b.isOpen[b.w.scope.RealPath(name)]
}

// IsRedundant reports whether the files are all in one directory and linked elsewhere, so that the build shows nothing more.
func (g *keyGroup) IsRedundant() bool {
	if g.hasBootstrap || g.loaded == nil {
		return false
	}
	isApart := func(key *builtKey) bool {
		return key.isConfiguration && !g.builds.isExclusive[key.File] && (g.builds.isBuilt[key.file] || path.Dir(key.file) != path.Dir(g.keys[0].file))
	}
	return !slices.ContainsFunc(g.keys, isApart)
}

// WithoutServedIn returns a result of OtherInputs without the assignments that lack a cluster here, and that only builds get in
// another version. Those show what becomes of them.
func (inv *Inventory) WithoutServedIn(other *Inventory) *Inventory {
	if other.builds == nil || len(other.builds.isExclusive) == 0 {
		return inv
	}

	isServed := map[string]bool{}
	for _, f := range inv.Files {
		hasOnlyHosts := len(f.Configs) == 0 && len(f.Resources) > 0 && !slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return !lacksCluster(r) })
		isServed[f.Name] = hasOnlyHosts && other.builds.isExclusive[other.builds.w.scope.RealPath(f.Name)]
	}

	rest := new(*inv)
	rest.Files = grouping.Where(inv.Files, func(f *File) bool { return !isServed[f.Name] })
	rest.Assignments = grouping.Where(inv.Assignments, func(a Assignment) bool { return !isServed[a.File] })
	if inv.Parts != nil {
		rest.Parts = maps.Clone(inv.Parts)
		rest.Parts[""] = inv.Parts[""].WithoutServedIn(other)
	}
	return rest
}

package workspace

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project"
	"github.com/edsctl/edsctl/internal/project/buildkeys"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file has the planner give each proxy of a build the files of the project that are served to it. They are then read with its keys.

// serving is what the builds get from outside. Its maps are by real path.
type serving struct {
	projects      *project.Projects
	record        *plan.Record
	uses          map[string]fileUse
	onlyForBuilds spots   // see plan.Serving
	waiting       []*File // the keys of the proxies that get no hosts of their own for some cluster
}

// servedFiles are those of one keyGroup.
type servedFiles struct {
	kustomization string          // of one build that gets them
	names         map[string]bool // as reports name them
	foreign       spots
}

// spots are those of some assignments, by real path.
type spots map[string][]plan.Spot

func (b *builds) spotsOf(all []plan.Spot) spots {
	byFile := spots{}
	for _, s := range all {
		file := b.w.scope.RealPath(s.File)
		byFile[file] = append(byFile[file], s)
	}
	return byFile
}

// dropAssignments removes those at some spots from unlinked files, because they are checked elsewhere.
func (b *builds) dropAssignments(files []*File, at spots) {
	if len(b.serving.uses) == 0 {
		return
	}
	for _, f := range files {
		file := b.w.scope.RealPath(f.Name)
		f.isServedToBuild = b.serving.uses[file] != outsideBuilds
		isDropped := grouping.Set(at[file], func(s plan.Spot) plan.Spot { return plan.Spot{Name: s.Name, Start: s.Start} })
		f.Resources = slices.DeleteFunc(f.Resources, func(r *eds.Resource) bool {
			return lacksCluster(r) && isDropped[plan.Spot{Name: r.Name, Start: r.Start()}]
		})
	}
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
		key, whyAbsent := g.Find(file)
		return hasConfigExtension(file) && key == nil && whyAbsent == "" && g.ByName[path.Base(file)] == nil
	}
	asks := func(key *buildkeys.Key) bool {
		return key.AsksServer || slices.ContainsFunc(key.References, isElsewhere)
	}
	return g.HasBootstrap && slices.ContainsFunc(g.Keys, asks)
}

// serve adds the served files to the deployed proxies. earlier has the builds of the old side of a comparison, or is nil.
func (b *builds) serve(ctx context.Context, earlier *builds) {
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

	b.serving = serving{projects: b.w.ownProjects(), uses: map[string]fileUse{}}
	settings := plan.Settings{Locate: b.w.locator(b.serving.projects, outside, s), Unreadable: unreadableAmong(nil, s)}
	if b.serving.projects != b.w.projects {
		settings.LocateAsEarlier = b.w.locator(b.w.projects, outside, s)
	}
	if earlier != nil {
		settings.Earlier = earlier.serving.record
	}
	planned := plan.Serve(grouping.Map(open, b.planned), rootsOf(outside), settings)

	b.serving.record, b.serving.onlyForBuilds = planned.Record, b.spotsOf(planned.OnlyForBuilds)
	for name, isExclusive := range planned.IsExclusive {
		use := alsoOutside
		if isExclusive {
			use = onlyInBuilds
		}
		b.serving.uses[b.w.scope.RealPath(name)] = use
	}

	completed := map[*keyGroup]*keyGroup{}
	for i, p := range slices.Backward(open) {
		own := p.keyGroup
		if planned.LacksHosts[i] {
			b.serving.waiting = append(b.serving.waiting, own.loaded.files...)
		}
		p.keyGroup = b.withServed(p, planned.Builds[i])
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
	s := b.w.newSearch(ctx, arguments, nil, nil, b.ownKeys())
	s.addArguments(grouping.Where(b.listed, func(in *input.File) bool { return in.Named || b.w.projects.Place(in.Name).IsApart }))
	if len(s.unread) == 0 {
		return nil
	}

	groups := grouping.Distinct(grouping.Map(open, func(p *BuiltProxy) *keyGroup { return p.keyGroup }))
	files := make([][]*File, len(groups))
	parallel.For(len(groups), 0, func(i int) { files[i] = groups[i].load(ctx).files })
	s.seekPartners(slices.Concat(files...))
	s.run(ctx)
	s.seekPartners(grouping.Where(s.found, func(f *File) bool { return len(f.Bootstraps()) == 0 })) // others may use the rest of a file
	s.run(ctx)
	return s
}

func (b *builds) planned(p *BuiltProxy) plan.Build {
	file := b.nameOf(p.build.File)
	return plan.Build{
		Files: rootsOf(p.loaded.files), IsListed: len(p.Environments()) > 0,
		Locate: buildLocator(b.serving.projects, file, nil), LocateAsEarlier: buildLocator(b.w.projects, file, nil),
	}
}

// buildLocator places the files of a build. served may be nil.
func buildLocator(projects *project.Projects, kustomization string, served *servedFiles) func(string) plan.Place {
	ofBuild := projects.Place(kustomization)
	return func(name string) plan.Place {
		place := projects.Place(name)
		if !served.has(name) {
			return plan.InBuild(ofBuild, place)
		}
		place.IsArgument = true
		return place
	}
}

// withServed returns the keys of a proxy with some files.
func (b *builds) withServed(p *BuiltProxy, served plan.Served) *keyGroup {
	if len(served.Files) == 0 {
		return p.keyGroup
	}
	signature := fmt.Sprint(p.Signature, served)
	if known := b.groups[signature]; known != nil {
		return known
	}

	g := new(*p.keyGroup)
	g.Signature, g.loaded, g.Keys = signature, nil, slices.Clone(g.Keys)
	g.served = &servedFiles{kustomization: b.nameOf(p.build.File), names: map[string]bool{}, foreign: b.spotsOf(served.Foreign)}
	for _, name := range served.Files {
		key := b.index.KeyOf(&kustomize.Key{Name: path.Base(name), Place: kustomize.Place{File: b.w.scope.RealPath(name)}, Form: kustomize.WholeFile})
		g.Keys = append(g.Keys, key)
		g.served.names[key.Shown] = true
	}

	b.groups[signature] = g
	return g
}

// link links the files of a group. The served ones keep their places, so that the nearest comes first.
func (g *keyGroup) link(files []*File) {
	if g.served == nil {
		linkWith(files, plan.Settings{IsOneScope: true, Inputs: deployment.Inputs{Identify: g.builds.w.scope.Abs}})
		return
	}

	b := g.builds
	settings := plan.Settings{Locate: buildLocator(b.serving.projects, g.served.kustomization, g.served), IsOneScope: true}
	if b.serving.projects != b.w.projects {
		settings.LocateAsEarlier = buildLocator(b.w.projects, g.served.kustomization, g.served)
	}
	settings.Inputs = deployment.Inputs{Identify: b.w.scope.Abs, InSettings: g.inSettings}

	b.dropAssignments(files, g.served.foreign)
	linkWith(files, settings)
}

// inSettings is deployment.Inputs.InSettings. The settings can name a key only by its build.
func (g *keyGroup) inSettings(name string) string {
	projects := g.builds.w.projects
	if g.served.has(name) {
		return projects.InSettings(name)
	}
	if dir := projects.InSettings(path.Dir(g.served.kustomization)); dir != "." {
		return dir
	}
	return projects.InSettings(g.served.kustomization)
}

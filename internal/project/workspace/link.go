package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Link combines the saved pages of each proxy, and pairs the resources of parsed files that are all one environment.
func Link(files []*File) {
	linkWith(files, plan.Settings{Inputs: deployment.Inputs{Identify: new(checkout.Scope).Abs}})
}

func linkWith(files []*File, settings plan.Settings) {
	markRoots(files)
	tolerateEmptyLists(files)
	applyLinks(files, planFor(files, settings))
}

// Link is the function Link for files of the project, whose places and settings decide what goes together. It reads no other file.
func (w *Workspace) Link(files []*File) { w.link(files, nil, nil, nil) }

// link links some inputs with their neighbours, if s has found any, and chooses their clients. earlier may be nil.
func (w *Workspace) link(inputs, neighbours []*File, s *search, earlier *plan.Record) *plan.Result {
	all := slices.Concat(inputs, neighbours)
	markRoots(all)
	tolerateEmptyLists(inputs)

	settings := plan.Settings{Locate: w.locator(w.projects, all, s), Earlier: earlier, Unreadable: unreadableAmong(inputs, s)}
	if w.HasNewSettings() {
		settings.LocateAsEarlier, settings.Locate = w.config.Change.locators(w, all, s)
	}
	settings.Inputs = deployment.Inputs{Identify: w.identify, InSettings: w.inSettings(inputs)}
	if w.config.Change == nil {
		settings.Inputs.Unselected = unselectedAmong(inputs, neighbours)
	}

	planned := planFor(all, settings)
	w.recordMembers(planned.Members)
	w.chooseClients(inputs, neighbours, planned.Circles, planned.Links().Requests)
	applyLinks(all, planned)
	return planned
}

// identify is deployment.Inputs.Identify. The two files of a comparison count as the one whose place they take.
func (w *Workspace) identify(name string) string {
	if w.isPlaced(name) {
		name = w.config.Place.Of
	}
	return w.scope.Abs(name)
}

// unreadableAmong returns the templates and damaged files among some inputs and their neighbours. s may be nil.
func unreadableAmong(inputs []*File, s *search) []plan.Unreadable {
	files := slices.DeleteFunc(slices.Clone(inputs), func(f *File) bool {
		return f.Referenced || f.Unevaluated() && f.template.hasOutput || !f.Unevaluated() && !unparsed(f.File)
	})
	if s != nil {
		files = append(files, s.unusable...)
	}
	return grouping.Map(files, func(f *File) plan.Unreadable {
		return plan.Unreadable{File: f.Name, Mentions: func(name string) bool { return skim.ContainsWord(f.original, name) }}
	})
}

func planFor(files []*File, settings plan.Settings) *plan.Result {
	settings.Inputs.Registries, settings.ReadFor = registriesOf(files), readingsAmong(files)
	return plan.Link(rootsOf(files), settings)
}

// rootsOf returns the files that no other one references.
func rootsOf(files []*File) (roots []*eds.File) {
	for _, f := range files {
		if !f.Referenced {
			roots = append(roots, f.File)
		}
	}
	return roots
}

func applyLinks(files []*File, planned *plan.Result) {
	for _, f := range files {
		f.Resources, f.Deployments = planned.Resources(f.File), planned.Set
		shareStream(f.Resources, f.isServedToBuild)
		f.checkGRPCRouting()
	}
}

// markRoots decides which files stand for themselves. The others are Referenced.
func markRoots(files []*File) {
	preferOutputs(files)
	for f := range referencedFiles(files) {
		f.Referenced = true
	}
	handOverKeys(files)
	combinePages(files)
}

// unselectedAmong returns the names of the files that only neighbours lead to.
func unselectedAmong(inputs, neighbours []*File) map[string]bool {
	unselected := grouping.Set(withFollowed(neighbours), func(name string) string { return name })
	for _, name := range withFollowed(inputs) {
		delete(unselected, name)
	}
	return unselected
}

// locator returns the function that places some files and those that they reference. s may be nil.
func (w *Workspace) locator(projects *project.Projects, files []*File, s *search) func(string) plan.Place {
	byName := map[string]*File{}
	for _, f := range files {
		byName[f.Name] = f
	}

	return func(name string) plan.Place {
		f := byName[name]
		if f != nil && !w.isInTree(f) {
			return plan.Place{Root: name, Path: "input", IsArgument: true, IsApart: true}
		}

		place := projects.Place(name)
		isInput := f != nil && (!f.isNeighbour || f.isStandIn)
		if isInput && w.config.Place.Of != "" {
			place = projects.Place(w.config.Place.Of)
		}
		place.IsExcluded = w.config.Directory != "" && w.config.Settings.Excluded(name) && !w.config.Settings.Excluded(w.config.Directory)
		place.IsArgument = isInput || s != nil && s.beside[name]
		isAloof := !place.IsArgument && s != nil && s.aloof[name] && len(place.Listings) == 0
		place.IsApart = place.IsApart || isAloof || f != nil && f.isReported()
		return place
	}
}

// inSettings returns the function for deployment.Inputs.InSettings.
func (w *Workspace) inSettings(inputs []*File) func(string) string {
	isApart := grouping.Set(slices.DeleteFunc(slices.Clone(inputs), func(f *File) bool { return w.isInTree(f) && !f.isReported() }), (*File).name)
	return func(name string) string {
		if isApart[name] {
			return ""
		}
		return w.projects.InSettings(name)
	}
}

func (f *File) name() string { return f.Name }

// isWrittenConfig reports whether a file has configuration for a proxy, as opposed to a template or what a proxy has reported.
func (f *File) isWrittenConfig() bool {
	return hasContent(f.File) && !f.Unevaluated() && !f.isReported()
}

func (f *File) isReported() bool {
	listsHosts := slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape.ListsHosts() })
	return f.Log != nil || isDump(f) || f.IsClientStatus() || listsHosts
}

func lacksCluster(r *eds.Resource) bool { return r.Cluster == nil && r.Kind() == eds.KindAssignment }

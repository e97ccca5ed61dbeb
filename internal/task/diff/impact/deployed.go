package impact

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// This file pairs and compares the scopes that are loaded from files: declared environments and Kustomize builds.

// loadable is one side of such a scope.
type loadable interface {
	Load(context.Context) (*workspace.Inventory, *workspace.Workspace, error)
	SuppliedAs(file string) []string // the names by which references find a file in the scope
}

// environment is the two versions of a declared one. Either is nil if the settings of its side lack it.
type environment [2]*workspace.Scope

func (d *division) deployedPairs() (pairs []scopePair) {
	if !d.areWhole() {
		return nil
	}

	builds := d.newBuildPairs()
	environments := d.pairEnvironments()
	for _, e := range environments {
		if !builds.takeOver(e) {
			pairs = slices.Concat(pairs, d.pairOf(e), d.pairAtOldPaths(e))
		}
	}
	d.releaseEntering()
	return append(pairs, builds.scopePairs()...)
}

// pairEnvironments pairs them by name, and then by the files that they share. Those that have both versions come first.
func (d *division) pairEnvironments() []environment {
	byName := pairing.By(d.plain[0].Scopes(), d.plain[1].Scopes(), func(s *workspace.Scope) string { return s.Environment })
	all := grouping.Map(byName, func(p pairing.Pair[workspace.Scope]) environment { return environment{p.Old, p.New} })

	for i, added := range all {
		most, former := 0, -1
		for j, removed := range all {
			if added[0] != nil || added[1] == nil || removed[0] == nil || removed[1] != nil {
				continue
			}
			if shared := d.countShared(removed[0], added[1]); shared > most && 2*shared > len(added[1].Names()) {
				most, former = shared, j
			}
		}
		if former >= 0 {
			all[i][0], all[former][0] = all[former][0], nil
		}
	}

	hasBoth := func(e environment) bool { return e[0] != nil && e[1] != nil }
	hasOne := func(e environment) bool { return (e[0] == nil) != (e[1] == nil) }
	return append(grouping.Where(all, hasBoth), grouping.Where(all, hasOne)...)
}

func (d *division) countShared(was, now *workspace.Scope) int {
	has := grouping.Set(now.Names(), func(name string) string { return name })
	return len(grouping.Where(d.counterparts(0, was.Names()), func(name string) bool { return has[name] }))
}

// counterparts returns the names that some files have among the plain ones of the other side.
func (d *division) counterparts(from int, names []string) (others []string) {
	renamed := [2]map[string]string{d.renames().NewNames, d.renames().OldNames}[from]
	isPlain := d.hasPlain[1-from]()
	for _, name := range names {
		if other := d.samePath(from, name); isPlain[other] {
			others = append(others, other)
		} else if isPlain[renamed[name]] {
			others = append(others, renamed[name])
		}
	}
	return others
}

// pairOf returns the pair of an environment's plain files, unless the user's paths lead to none of them.
func (d *division) pairOf(e environment) []scopePair {
	names := e.names()
	for i, own := range e {
		if own == nil {
			e[i] = d.counterpartOf(1-i, e[1-i])
		}
	}

	shared := d.sharedBy(e)
	d.take(e)
	if !slices.ContainsFunc(e[:], func(s *workspace.Scope) bool { return s != nil && s.IsSelected() }) {
		return nil
	}
	return []scopePair{{environments: names, compare: func() (*result.Report, error) { return d.compareEnvironment(e, shared) }}}
}

// releaseEntering leaves a file among the remaining ones if its old version is there. It is an addition to its environment, and
// no loss to them.
func (d *division) releaseEntering() {
	maps.DeleteFunc(d.isScoped[1], func(name string, _ bool) bool {
		if d.isScoped[0][d.samePath(1, name)] {
			return false
		}
		return slices.ContainsFunc(d.counterparts(1, []string{name}), func(old string) bool { return !d.isScoped[0][old] })
	})
}

// names returns the name of an environment, or its old and its new name.
func (e environment) names() []string {
	declared := grouping.Where(e[:], func(s *workspace.Scope) bool { return s != nil })
	return grouping.Distinct(grouping.Map(declared, func(s *workspace.Scope) string { return s.Environment }))
}

// counterpartOf returns the other version of an environment that only one side declares: its files and those at its paths, if the
// other side has any of them. It returns nil if those are only files that it shares with other environments.
func (d *division) counterpartOf(from int, s *workspace.Scope) *workspace.Scope {
	other := 1 - from
	mayHave := func(name string) bool { return s.MayHave(d.samePath(other, name)) } // a shared file may have come from any environment
	layers := grouping.Map(s.Layers(), func(names []string) []string { return grouping.Where(d.counterparts(from, names), mayHave) })
	kept := slices.Clone(layers)
	for _, name := range slices.Sorted(maps.Keys(d.hasPlain[other]())) {
		i := s.LayerOf(d.samePath(other, name))
		if i < 0 || d.hasPlain[from]()[d.samePath(other, name)] {
			continue
		}
		if !d.plain[other].MayReplace(slices.Concat(kept[i+1:]...), name) { // or a new declaration could hide its removal
			layers[i] = grouping.Distinct(append(slices.Clip(layers[i]), name))
		}
	}

	isShared := func(name string) bool {
		return len(d.sides[other].Workspace.EnvironmentsListing(name)) > 0 && len(d.sides[from].Workspace.EnvironmentsListing(d.samePath(other, name))) > 1
	}
	if grouping.Every(slices.Concat(layers...), isShared) {
		return nil
	}
	return d.plain[other].ScopeOf(layers, d.counterparts(from, s.Borrowed))
}

// sharedBy returns the files of a removed environment that others keep. Their removal is no news, except for that of a bootstrap.
func (d *division) sharedBy(e environment) map[string]bool {
	if e[1] != nil {
		return nil
	}
	return grouping.Set(grouping.Where(e[0].Names(), func(name string) bool { return d.isScoped[0][name] }), func(name string) string { return name })
}

// take keeps the files of an environment out of the remaining ones. Either version may be nil.
func (d *division) take(e environment) {
	for i, own := range e {
		if own != nil && e[1-i] != nil {
			for _, name := range own.Names() {
				e[1-i].Include(d.samePath(i, name))
			}
		}
	}

	for i, own := range e {
		if own != nil {
			maps.Copy(d.isScoped[i], grouping.Set(own.Names(), func(name string) string { return name }))
			d.compared = append(d.compared, own.Inputs()...)
		}
	}
}

func (d *division) compareEnvironment(e environment, shared map[string]bool) (*result.Report, error) {
	var versions [2]loadable
	for i, s := range e {
		if s != nil {
			versions[i] = s
		}
	}
	sides, err := d.load(versions)
	if err != nil {
		return nil, err
	}

	o := d.options
	o.Owners = d.owners
	switch {
	case e[0] == nil:
		o.Former = d.formerVersions(sides[1])
	case e[1] == nil:
		maps.DeleteFunc(shared, func(name string, _ bool) bool { return slices.ContainsFunc(sides[0].Files, isBootstrapNamed(name)) })
		sides[0].Inventory = sides[0].WithNeighbours(shared)
	}
	o.Templates = grouping.Where(o.Templates, func(t match.Template) bool { return e[1] == nil || e[1].MayHave(t.Name) })
	return d.compareLoaded(versions, sides, o)
}

func isBootstrapNamed(name string) func(*workspace.File) bool {
	return func(f *workspace.File) bool { return f.Name == name && len(f.Bootstraps()) > 0 }
}

// formerVersions returns the old version of each file that a new scope shares with others.
func (d *division) formerVersions(now side.Side) map[*workspace.File]*workspace.File {
	byName := map[string]*workspace.File{}
	for _, f := range narrowed(d.sides[0], d.plain[0]).Roots() {
		byName[d.samePath(0, f.Name)] = f
	}

	former := map[*workspace.File]*workspace.File{}
	for _, f := range now.Roots() {
		former[f] = byName[f.Name]
	}
	return former
}

// load reads two versions, of which one may be nil. Text that cannot be decoded is no error, because the comparison reports it.
func (d *division) load(versions [2]loadable) (sides [2]side.Side, _ error) {
	var errs [2]error
	sides = d.sides
	parallel.For(len(sides), len(sides), func(i int) {
		sides[i].Inventory = d.plain[i].Empty()
		if versions[i] != nil {
			sides[i].Inventory, sides[i].Workspace, errs[i] = versions[i].Load(context.Background())
		}
	})
	if err, ok := errors.AsType[*workspace.ReadError](errors.Join(errs[:]...)); ok {
		return sides, err
	}

	d.compared = slices.Concat(d.compared, sides[0].Files, sides[1].Files)
	return sides, nil
}

// compareLoaded compares the versions of a scope in which files are only positions.
func (d *division) compareLoaded(versions [2]loadable, sides [2]side.Side, o match.Options) (*result.Report, error) {
	o.Submodules, o.FilesArePositions = nil, true
	if o.Checkout != nil {
		o.Checkout = o.Checkout.WithoutChanges()
	}
	report, err := compareSides(sides[0], sides[1], o)
	if err != nil {
		return nil, err
	}
	report.Results = append(report.Results, d.reviewUnlisted(versions, sides)...)

	for _, r := range report.All() {
		if !r.Same() && r.Changes[0].Field == result.ReasonReferencedFile {
			d.referenced = append(d.referenced, r.OldFile, r.NewFile)
		}
	}

	report.ReadFiles = 0
	for _, p := range report.ChangedFiles {
		if f := cmp.Or(p.New, p.Old); f.IsConfiguration() && !d.isCounted[f.Name] {
			d.isCounted[f.Name] = true
			report.ReadFiles++
		}
	}
	return report, nil
}

package project

import (
	"path/filepath"
	"sync"

	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/plan"
)

// Options say where projects end.
type Options struct {
	Input    input.Options  // its Exclude may be nil
	Settings *settings.File // may be nil
	// Directory, if set, is a project of its own.
	Directory string
}

// Projects places files. It is safe for concurrent use.
type Projects struct {
	options      Options
	scope        *checkout.Scope
	environments environments

	hasTooManyFiles sync.Map // by root; see MaxEntries
	listed          sync.Map // by root: a function that returns the files which git lists
	walked          sync.Map // likewise, for walkProject
}

// New returns the projects under some options.
func New(scope *checkout.Scope, o Options) *Projects {
	return &Projects{options: o, scope: scope, environments: newEnvironments(scope, o.Settings)}
}

// Root returns the absolute path of the project around a file, whether or not that is excluded. It returns "" if there is none.
func (p *Projects) Root(name string) string {
	if dir := p.options.Directory; dir != "" && checkout.Contains(p.scope.Abs(dir), p.scope.Abs(name)) {
		return p.scope.Abs(dir)
	}
	if top := p.scope.WorkTree(name); top != "" {
		return top
	}

	home := p.scope.Abs(".")
	if p.options.Settings != nil && p.options.Directory == "" {
		home = p.environments.dir
	}
	if checkout.Contains(home, p.scope.Abs(name)) {
		return home
	}
	return ""
}

// Place returns where a file lies. It does not know whether the file is an argument.
func (p *Projects) Place(name string) plan.Place {
	root, file := p.Root(name), p.scope.Abs(name)
	if !checkout.Contains(root, file) { // it may have been named through a link to its project
		file = filepath.Join(p.scope.RealPath(filepath.Dir(file)), filepath.Base(file))
	}

	relative, err := filepath.Rel(root, file)
	if root == "" || err != nil {
		return plan.Place{Path: filepath.ToSlash(file), IsApart: true}
	}

	place := plan.Place{Root: filepath.ToSlash(root), Path: filepath.ToSlash(relative), IsApart: p.isApart(name)}
	if !place.IsApart {
		place.Listings = p.environments.listingsOf(file)
	}
	return place
}

func (p *Projects) isApart(name string) bool {
	root := p.Root(name)
	_, isTooLarge := p.hasTooManyFiles.Load(root)
	return root == "" || isTooLarge || p.isExcluded(name)
}

func (p *Projects) isExcluded(name string) bool {
	return p.options.Input.Exclude != nil && p.options.Input.Exclude(name)
}

// InSettings spells a file as the settings would. It returns "" for one that is in no project.
func (p *Projects) InSettings(name string) string {
	place := p.Place(name)
	if place.IsApart {
		return ""
	}
	if relative, isBelow := p.environments.relative(filepath.Join(place.Root, place.Path)); isBelow {
		return relative
	}
	return place.Path
}

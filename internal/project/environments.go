package project

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/plan"
)

// environments finds those that list a file.
type environments struct {
	dir      string // of the settings; "" without any
	settings *settings.File
}

func newEnvironments(scope *checkout.Scope, settings *settings.File) environments {
	if settings == nil {
		return environments{}
	}
	return environments{scope.RealPath(filepath.FromSlash(settings.Dir)), settings}
}

// relative returns the path from the settings to an absolute one, with slashes.
func (e environments) relative(file string) (_ string, ok bool) {
	relative, err := filepath.Rel(e.dir, file)
	return filepath.ToSlash(relative), e.dir != "" && err == nil
}

// listingsOf returns the environments with a path that is a file, or a directory above it.
func (e environments) listingsOf(file string) (listings []plan.Listing) {
	if name, ok := e.relative(file); ok {
		for _, l := range e.settings.ListingsAt(name) {
			listings = append(listings, plan.Listing(l))
		}
	}
	return listings
}

// CheckPaths fails for each path of an environment that matches nothing, unless it may be absent from the tree.
func (p *Projects) CheckPaths(ctx context.Context, mayBeAbsent func(name string) bool) error {
	if p.options.Settings == nil {
		return nil
	}

	exists := map[string]bool{}
	var errs []error
	for _, environment := range p.options.Settings.Environments {
		for _, listed := range environment.Paths {
			name := p.spell(filepath.Join(p.environments.dir, listed.Pattern))
			if _, isKnown := exists[name]; !isKnown {
				exists[name] = p.matchesAnything(ctx, name) || mayBeAbsent(name)
			}
			if !exists[name] {
				err := fmt.Errorf("%s: the path %q of environment %q matches nothing", listed.Where, listed.Pattern, environment.Name)
				errs = append(errs, hint.With(err, "correct the path, or remove it"))
			}
		}
	}
	return errors.Join(errs...)
}

func (p *Projects) matchesAnything(ctx context.Context, name string) bool {
	if _, err := p.options.Input.Tree.Stat(name); err == nil {
		return true
	}
	_, err := input.Find(ctx, []string{name}, input.Options{Tree: p.options.Input.Tree})
	return err == nil
}

// Environments returns those that the settings declare.
func (p *Projects) Environments() []settings.Environment { return p.options.Settings.Declared() }

// PathsOf returns the absolute paths of an environment.
func (p *Projects) PathsOf(name string) []string {
	i := slices.IndexFunc(p.Environments(), func(e settings.Environment) bool { return e.Name == name })
	return grouping.Map(p.Environments()[i].Paths, func(listed settings.Path) string { return filepath.Join(p.environments.dir, listed.Pattern) })
}

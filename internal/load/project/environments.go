package project

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/model/plan"
	"github.com/edsctl/edsctl/internal/read/checkout"
	"github.com/edsctl/edsctl/internal/read/config"
	"github.com/edsctl/edsctl/internal/read/input"
)

// environments finds those that list a file.
type environments struct {
	dir   string // of the settings; "" without any
	plain map[string][]plan.Listing
	globs map[string][]plan.Listing
}

func newEnvironments(scope *checkout.Scope, settings *config.File) environments {
	e := environments{plain: map[string][]plan.Listing{}, globs: map[string][]plan.Listing{}}
	if settings == nil {
		return e
	}

	e.dir = scope.RealPath(filepath.FromSlash(settings.Dir))
	for _, environment := range settings.Environments {
		for layer, p := range environment.Paths {
			listing := plan.Listing{Environment: environment.Name, Layer: layer}
			e.plain[p.Pattern] = append(e.plain[p.Pattern], listing)
			if strings.ContainsAny(p.Pattern, "*?[{") {
				e.globs[p.Pattern] = append(e.globs[p.Pattern], listing)
			}
		}
	}
	return e
}

// relative returns the path from the settings to an absolute one, with slashes.
func (e environments) relative(file string) (_ string, ok bool) {
	relative, err := filepath.Rel(e.dir, file)
	return filepath.ToSlash(relative), e.dir != "" && err == nil
}

// listingsOf returns the environments with a path that is a file, or a directory above it.
func (e environments) listingsOf(file string) (listings []plan.Listing) {
	name, ok := e.relative(file)
	if len(e.plain) == 0 || !ok {
		return nil
	}

	for ; path.Base(name) != ".."; name = path.Dir(name) {
		listings = append(listings, e.plain[name]...)
		if name == "." {
			break
		}
		for _, glob := range slices.Sorted(maps.Keys(e.globs)) {
			if doublestar.MatchUnvalidated(glob, name) {
				listings = append(listings, e.globs[glob]...)
			}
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

// ListedPaths returns the absolute paths of each environment.
func (p *Projects) ListedPaths() [][]string {
	if p.options.Settings == nil {
		return nil
	}
	return grouping.Map(p.options.Settings.Environments, func(e config.Environment) []string {
		return grouping.Map(e.Paths, func(listed config.Path) string { return filepath.Join(p.environments.dir, listed.Pattern) })
	})
}

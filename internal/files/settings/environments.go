package settings

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Environment is a set of files that are deployed together.
type Environment struct {
	Name  string
	Paths []Path // a later one replaces the resources of an earlier one
	Flags map[string]Setting
	// Render is the command that prints its configuration, or "". RenderWhere is "file:line:column", for messages.
	Render, RenderWhere string
}

// Path is a file, a directory or a glob of an environment.
type Path struct {
	Pattern string // clean, and relative to File.Dir
	Where   string // "file:line:column", for messages
}

// EnvironmentFlags are the flags that an environment may set.
func EnvironmentFlags() []string { return []string{"client", "gate", "max-load", "max-shift"} }

func (p *parser) environments(n document.Node) (out []Environment) {
	p.pairs(n, func(key, value document.Node) {
		e := Environment{Name: key.Text()}
		known := len(p.errs)
		p.fields(value, map[string]func(document.Node){
			"paths":  func(n document.Node) { e.Paths = p.paths(n) },
			"flags":  func(n document.Node) { e.Flags = p.environmentFlags(n) },
			"assert": func(n document.Node) { p.assertions(n, e.Name) },
			"render": func(n document.Node) { e.Render, e.RenderWhere = p.command(n, e.Name), p.where(n) },
		})
		if len(e.Paths) == 0 && e.Render == "" && len(p.errs) == known {
			p.fail(key, "environment %q needs %q or %q", e.Name, "paths", "render")
		}
		out = append(out, e)
	})
	return out
}

func (p *parser) environmentFlags(n document.Node) map[string]Setting {
	flags := p.flags(n, EnvironmentFlags(), "environment", "paths", "assert", "render")
	for _, name := range EnvironmentFlags() {
		setting, isSet := flags[name]
		if !isSet || p.known.CheckFlag == nil {
			continue
		}
		if err := p.known.CheckFlag(name, setting.Text()); err != nil {
			p.errs = append(p.errs, fmt.Errorf("%s: invalid value %q: %w", setting.Where, setting.Text(), err))
		}
	}
	return flags
}

func (p *parser) command(n document.Node, environment string) string {
	command, isText := p.text(n)
	if isText && p.known.CheckCommand != nil {
		if err := p.known.CheckCommand(environment, command); err != nil {
			p.fail(n, "%w", err)
		}
	}
	return command
}

func (p *parser) paths(n document.Node) (out []Path) {
	for _, item := range p.items(n) {
		switch pattern, isText := p.text(item); {
		case !isText:
		case !doublestar.ValidatePattern(pattern):
			p.fail(item, "%q is not a valid glob", pattern)
		case pattern == "" || path.IsAbs(pattern):
			p.fail(item, "%q must be a path relative to this file", pattern)
		default:
			out = append(out, Path{path.Clean(pattern), p.where(item)})
		}
	}
	return out
}

// Listing says that an environment has a file through one of its paths.
type Listing struct {
	Environment string
	Layer       int // the index of the path
}

// listings has those of all environments, by pattern.
type listings struct {
	byPattern map[string][]Listing
	globs     []string
}

func indexPaths(environments []Environment) listings {
	l := listings{byPattern: map[string][]Listing{}}
	for _, e := range environments {
		for layer, p := range e.Paths {
			if l.byPattern[p.Pattern] == nil && strings.ContainsAny(p.Pattern, "*?[{") {
				l.globs = append(l.globs, p.Pattern)
			}
			l.byPattern[p.Pattern] = append(l.byPattern[p.Pattern], Listing{e.Name, layer})
		}
	}
	return l
}

// ListingsOf is ListingsAt for a path that is absolute, or relative to the working directory.
func (f *File) ListingsOf(name string) []Listing {
	if f == nil {
		return nil
	}
	return f.ListingsAt(f.relative(name))
}

// ListingsAt returns the paths that are a file, or a directory above it. name is relative to File.Dir. f may be nil.
func (f *File) ListingsAt(name string) (all []Listing) {
	for ; len(f.Declared()) > 0 && path.Base(name) != ".." && name != "/"; name = path.Dir(name) {
		all = append(all, f.listings.byPattern[name]...)
		if name == "." {
			break
		}
		for _, glob := range f.listings.globs {
			if doublestar.MatchUnvalidated(glob, name) {
				all = append(all, f.listings.byPattern[glob]...)
			}
		}
	}
	return all
}

// Declared returns the environments. f may be nil.
func (f *File) Declared() []Environment {
	if f == nil {
		return nil
	}
	return f.Environments
}

// RenderingScheme starts the name under which the output of a command is an input.
const RenderingScheme = "render://"

// EnvironmentsOf returns those that list a file, or whose rendering it is. f may be nil.
func (f *File) EnvironmentsOf(name string) []Environment {
	isListed := grouping.Set(f.ListingsOf(name), func(l Listing) string { return l.Environment })
	if rendered, isRendering := strings.CutPrefix(name, RenderingScheme); isRendering {
		isListed = map[string]bool{rendered: true}
	}
	return slices.DeleteFunc(slices.Clone(f.Declared()), func(e Environment) bool { return !isListed[e.Name] })
}

// CommandOf returns the one that renders an environment, or "". f may be nil.
func (f *File) CommandOf(environment string) string {
	for _, e := range f.Declared() {
		if e.Name == environment {
			return e.Render
		}
	}
	return ""
}

// clientOverride gives a file the clients of all its environments, if any of them chooses one.
func (f *File) clientOverride(name string) []Override {
	choosesClient := func(e Environment) bool { return len(e.Flags["client"].Values) > 0 }
	if !slices.ContainsFunc(f.Environments, choosesClient) {
		return nil
	}

	fallback := f.flags["client"].Values
	if len(fallback) == 0 {
		fallback = []string{diag.Envoy.String()}
	}

	var clients Setting
	for _, e := range f.EnvironmentsOf(name) {
		switch {
		case choosesClient(e):
			clients.Values, clients.Where = append(clients.Values, e.Flags["client"].Values...), e.Flags["client"].Where
		default:
			clients.Values = append(clients.Values, fallback...)
		}
	}
	if clients.Where == "" {
		return nil
	}
	clients.Values = slices.Compact(slices.Sorted(slices.Values(clients.Values)))
	return []Override{{Flags: map[string]Setting{"client": clients}}}
}

// LinksLike reports whether two files, which may be nil, exclude the same paths and declare the same environments.
func (f *File) LinksLike(other *File) bool {
	describe := func(f *File) (lines []string) {
		if f == nil {
			return nil
		}
		for _, glob := range f.Exclude {
			lines = append(lines, fmt.Sprintf("%q %q", f.Dir, glob))
		}
		for _, e := range f.Environments {
			for _, p := range e.Paths {
				lines = append(lines, fmt.Sprintf("%q %q %q", f.Dir, e.Name, p.Pattern))
			}
		}
		return lines
	}
	return slices.Equal(describe(f), describe(other))
}

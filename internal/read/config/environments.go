package config

import (
	"fmt"
	"path"
	"slices"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/edsctl/edsctl/internal/read/document"
)

// Environment is a set of files that are deployed together.
type Environment struct {
	Name  string
	Paths []Path // a later one replaces the resources of an earlier one
}

// Path is a file, a directory or a glob of an environment.
type Path struct {
	Pattern string // clean, and relative to File.Dir
	Where   string // "file:line:column", for messages
}

func (p *parser) environments(n document.Node) (out []Environment) {
	p.pairs(n, func(key, value document.Node) {
		e := Environment{Name: key.Text()}
		known := len(p.errs)
		p.fields(value, map[string]func(document.Node){
			"paths": func(n document.Node) { e.Paths = p.paths(n) },
		})
		if len(e.Paths) == 0 && len(p.errs) == known {
			p.fail(key, "environment %q needs %q", e.Name, "paths")
		}
		out = append(out, e)
	})
	return out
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
			out = append(out, Path{path.Clean(pattern), fmt.Sprintf("%s:%v", p.name, item.Span().Start)})
		}
	}
	return out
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

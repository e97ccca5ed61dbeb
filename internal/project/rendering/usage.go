package rendering

import (
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/text/skim"
)

// usage is the set of files that a command uses.
type usage struct {
	catalog *Catalog
	files   map[string]bool
	dirs    []string // everything in them
}

func (u *usage) has(name string) bool {
	return slices.ContainsFunc(u.catalog.spellings(name), func(path string) bool {
		return u.files[path] || slices.ContainsFunc(u.dirs, func(dir string) bool { return isWithin(dir, path) })
	})
}

// adoptsFrom reports whether a chart or kustomization in use has a file for Envoy that an earlier version has outside all of those.
func (u *usage) adoptsFrom(earlier *Catalog) bool {
	for path := range u.files {
		relative, _ := filepath.Rel(u.catalog.dir, path) // both are absolute
		old := earlier.argument(relative)
		isAdopted := earlier.isFile(old) && !earlier.isBundled(old) && u.catalog.isBundled(path)
		if isAdopted && skim.MentionsEnvoy(earlier.read(old)) {
			return true
		}
	}
	return false
}

func (c *Catalog) isBundled(path string) bool {
	return slices.ContainsFunc(c.all(), func(b *bundle) bool { return b.has(path) })
}

// usedBy returns the paths among the arguments of a command, what they include, and the charts that its output names.
func (c *Catalog) usedBy(command Command, charts []string) *usage {
	u := &usage{catalog: c, files: map[string]bool{}}
	var used []*bundle
	for _, name := range command.Paths() {
		path := c.argument(name)
		switch info, err := c.tree.Stat(path); {
		case err != nil:
		case !info.IsDir():
			for _, spelling := range c.spellings(path) {
				u.files[spelling] = true
			}
		case c.at(name) != nil:
			used = append(used, c.at(name))
		default:
			u.dirs = append(u.dirs, c.spellings(path)...)
		}
	}

	runsKustomize := slices.ContainsFunc(command.Words, func(word string) bool { return filepath.Base(word) == "kustomize" })
	if here := c.at(filepath.Clean(command.Dir)); len(used) == 0 && here != nil && runsKustomize {
		used = append(used, here)
	}
	for _, name := range charts {
		if !slices.ContainsFunc(withIncluded(used...), func(b *bundle) bool { return b.name == name }) {
			used = append(used, c.onlyChartNamed(name)...)
		}
	}

	if len(used)+len(charts) > 0 {
		u.dirs = nil // a release, a namespace or a subcommand may have the name of a directory
	}
	for _, b := range withIncluded(used...) {
		for path := range b.files {
			u.files[path] = true
		}
	}
	return u
}

// onlyChartNamed returns nothing if several charts have the name, because any of them may be the one that is not rendered.
func (c *Catalog) onlyChartNamed(name string) []*bundle {
	named := slices.DeleteFunc(slices.Clone(c.all()), func(b *bundle) bool { return b.name != name })
	if len(named) > 1 {
		return nil
	}
	return named
}

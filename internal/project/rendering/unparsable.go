package rendering

import (
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/project/kustomize"
)

// Unparsable is a kustomization with a syntax error, which may be due to the placeholders of a template. Its namespace and
// its edits are unknown.
type Unparsable struct {
	File    string // relative to the working directory
	Problem *kustomize.Problem
	// Affected are the files that it names, directly or through other kustomizations, and those beside it.
	Affected []string
}

// Unparsable returns the kustomizations with a syntax error that may use any of some files.
func (c *Catalog) Unparsable(files []string) (all []Unparsable) {
	for _, b := range withIncluded(c.all()...) {
		if b.isChart() || b.kustomization.Invalid == nil || c.isInChart(b.kustomization.File) {
			continue
		}

		used := withIncluded(b)
		affected := slices.DeleteFunc(slices.Clone(files), func(name string) bool {
			paths := c.spellings(name)
			path := paths[len(paths)-1]
			if kustomize.IsFile(path) {
				return true
			}
			isListed := slices.ContainsFunc(used, func(inner *bundle) bool { return inner.has(path) })
			isBeside := filepath.Dir(path) == b.dir
			return !isListed && !isBeside
		})
		if len(affected) > 0 {
			all = append(all, Unparsable{File: c.relative(b.kustomization.File), Problem: b.kustomization.Invalid, Affected: affected})
		}
	}
	return all
}

// isInChart reports whether a file belongs to a chart. A template called kustomization.yaml usually holds an object for Flux.
func (c *Catalog) isInChart(path string) bool {
	return slices.ContainsFunc(c.all(), func(b *bundle) bool { return b.isChart() && b.has(path) })
}

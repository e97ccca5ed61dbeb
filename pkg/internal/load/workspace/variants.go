package workspace

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/read/placeholder"
)

// Variant is an assignment that a bootstrap may load in place of the one that was found, as when eds.staging.yaml is mounted as
// /etc/envoy/eds.yaml for envoy.staging.yaml.
type Variant struct {
	*eds.Resource
	Of Loaded
}

// Variants returns, for the assignments that were not found at their exact paths, those of the same name in a file with the suffix
// of their bootstrap. It looks beside the found file and beside the bootstrap.
func (w *Workspace) Variants(loaded []Loaded) (variants []Variant) {
	type place struct{ dir, lastWord string }
	known := map[place]map[string][]*eds.Resource{} // a bootstrap can load thousands of files from one directory

	for _, l := range loaded {
		suffix := suffixWords(l.By.Name)
		if len(suffix) == 0 || l.Absent || w.isExact(l) {
			continue
		}

		var namesakes []*eds.Resource
		for _, dir := range []string{path.Dir(l.File), path.Dir(l.By.Name)} {
			p := place{dir, suffix[0]}
			if known[p] == nil {
				known[p] = w.assignmentsIn(p.dir, p.lastWord)
			}
			namesakes = append(namesakes, known[p][l.Name]...)
		}
		if best := w.bestFit(l, namesakes); best != l.Resource {
			variants = append(variants, Variant{best, l})
		}
	}
	return variants
}

// isExact reports whether a file was found by Config.PathMap, or by its whole path without a search in other directories.
func (w *Workspace) isExact(l Loaded) bool {
	reference, found := l.reference(), w.scope.Abs(l.File)
	_, isMapped := w.mapPath(reference)
	return isMapped || found == filepath.Clean(reference) || found == w.scope.Abs(path.Join(path.Dir(l.By.Name), reference))
}

// assignmentsIn returns, by name, the assignments of those files in a directory whose suffix ends in a word. Bootstraps do not count.
func (w *Workspace) assignmentsIn(dir, lastWord string) map[string][]*eds.Resource {
	found := map[string][]*eds.Resource{}
	entries, _ := w.config.Input.Tree.ReadDir(dir) // a directory that cannot be listed offers nothing
	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		if slices.Index(suffixWords(name), lastWord) != 0 {
			continue
		}
		data, err := w.readRegular(name)
		if err != nil {
			continue
		}

		for _, r := range w.Parse(name, data, false).Resources {
			isServable := r.Bootstrap == nil && !r.Reported()
			if isServable && r.Kind() == eds.KindAssignment {
				found[r.Name] = append(found[r.Name], r)
			}
		}
	}
	return found
}

// bestFit returns the assignment whose file shares the longest suffix with the bootstrap. The loaded one wins a tie, and a file
// that the bootstrap loads anyway, perhaps through a link, does not compete.
func (w *Workspace) bestFit(l Loaded, namesakes []*eds.Resource) *eds.Resource {
	best := l.Resource
	for _, r := range namesakes {
		if sharedSuffix(l.By.Name, r.File) <= sharedSuffix(l.By.Name, best.File) {
			continue
		}
		isLoaded := slices.Contains(l.By.Followed, r.File) || w.scope.RealPath(r.File) == w.scope.RealPath(l.File)
		if !isLoaded {
			best = r
		}
	}
	return best
}

// suffixWords returns the words of a file name after the first, from last to first and without the extension.
func suffixWords(name string) []string {
	stem := path.Base(name)
	if output, isTemplate := placeholder.RenderedName(stem); isTemplate {
		stem = output
	}
	if hasConfigExtension(stem) {
		stem = strings.TrimSuffix(stem, path.Ext(stem))
	}

	words := strings.FieldsFunc(stem, func(c rune) bool { return strings.ContainsRune(".-_", c) })
	slices.Reverse(words)
	return words[:max(0, len(words)-1)]
}

// sharedSuffix returns the number of words in which two file names end alike.
func sharedSuffix(name, other string) (n int) {
	a, b := suffixWords(name), suffixWords(other)
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// Describe says which files a reference may mean.
func (v Variant) Describe() string {
	return fmt.Sprintf("the path %s may mean %s instead of %s", v.Of.reference(), v.File, v.Of.File)
}

// VariantNotes names the variants of the assignments that some files load.
func (w *Workspace) VariantNotes(files []*File) (notes diag.Notes) {
	for _, v := range w.Variants(LoadedBy(files)) {
		notes.Add(diag.Note{Code: "file-variant", File: v.Of.By.Name, Text: v.Describe() + ", which was used; use --path-map FROM=TO to choose"})
	}
	return notes
}

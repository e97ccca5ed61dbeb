package workspace

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/read/placeholder"
)

// Variant is an assignment or cluster that a bootstrap may load in place of the one that was found, as when eds.staging.yaml is
// mounted as /etc/envoy/eds.yaml for envoy.staging.yaml.
type Variant struct {
	*eds.Resource
	Of Loaded

	doubted hop
	file    string // that the doubted reference may mean
}

// hop is a reference on the way from a bootstrap to an assignment, with the file that was found for it.
type hop struct {
	reference, found string
	isLast           bool
}

// Variants returns, for the assignments that were not reached by exact paths, those of the same name in a file with the suffix
// of their bootstrap. It looks beside the found file and beside the bootstrap.
func (w *Workspace) Variants(loaded []Loaded) (variants []Variant) {
	type place struct{ dir, lastWord string }
	known := map[place]map[string][]*eds.Resource{} // a bootstrap can load thousands of files from one directory

	for _, l := range loaded {
		suffix := suffixWords(l.By.Name)
		if len(suffix) == 0 || l.Absent {
			continue
		}

		for _, h := range w.inexactHops(l) {
			var namesakes []*eds.Resource
			for _, dir := range []string{path.Dir(h.found), path.Dir(l.By.Name)} {
				p := place{dir, suffix[0]}
				if known[p] == nil {
					known[p] = w.resourcesBySuffix(p.dir, p.lastWord)
				}
				namesakes = append(namesakes, known[p][l.Name]...)
			}
			if best, ok := w.bestFit(l, h, namesakes); ok {
				variants = append(variants, best)
				break
			}
		}
	}
	return variants
}

// inexactHops returns the references to an assignment's file, and to its cluster's CDS file, that needed a search.
func (w *Workspace) inexactHops(l Loaded) []hop {
	if _, isChosen := w.mapPath(l.reference()); isChosen {
		return nil
	}

	hops := []hop{{reference: l.reference(), found: l.File, isLast: true}}
	if l.NamedBy != nil && l.Bootstrap != nil && l.NamedBy.File != l.By.Name {
		cds := l.Bootstrap.Message.GetDynamicResources().GetCdsConfig()
		hops = append(hops, hop{reference: envoyapi.SourceFile(cds), found: l.NamedBy.File})
	}
	return slices.DeleteFunc(hops, func(h hop) bool { return w.isExact(l.By.Name, h) })
}

// isExact reports whether a file was found by Config.PathMap, or by its whole path without a search in other directories.
func (w *Workspace) isExact(from string, h hop) bool {
	found := w.scope.Abs(h.found)
	_, isMapped := w.mapPath(h.reference)
	return isMapped || found == filepath.Clean(h.reference) || found == w.scope.Abs(path.Join(path.Dir(from), h.reference))
}

// resourcesBySuffix returns, by name, the resources of the files in a directory whose suffix ends in a word. Bootstraps do not count.
func (w *Workspace) resourcesBySuffix(dir, lastWord string) map[string][]*eds.Resource {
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
			if r.Bootstrap == nil && !r.Reported() {
				found[r.Name] = append(found[r.Name], r)
			}
		}
	}
	return found
}

// bestFit returns the variant whose file shares the longest suffix with the bootstrap. The found file wins a tie, and one
// that the bootstrap loads anyway, perhaps through a link, does not compete.
func (w *Workspace) bestFit(l Loaded, h hop, namesakes []*eds.Resource) (best Variant, ok bool) {
	longest := sharedSuffix(l.By.Name, h.found)
	for _, r := range namesakes {
		file := rivalFile(l, h, r)
		length := sharedSuffix(l.By.Name, file)
		if length <= longest {
			continue
		}
		isLoaded := slices.Contains(l.By.Followed, file) || w.scope.RealPath(file) == w.scope.RealPath(h.found)
		if !isLoaded {
			best, longest = Variant{Resource: r, Of: l, doubted: h, file: file}, length
		}
	}
	return best, best.Resource != nil
}

// rivalFile returns the file by which a hop would lead to a namesake instead of the loaded assignment, or "" if there is none.
func rivalFile(l Loaded, h hop, namesake *eds.Resource) string {
	if h.isLast && namesake.Kind() == eds.KindAssignment {
		return namesake.File
	}
	if h.isLast || namesake.Cluster == nil {
		return ""
	}

	source := namesake.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
	if envoyapi.SourceFile(source) == l.reference() { // both CDS files lead to the same hosts
		return ""
	}
	return namesake.Cluster.File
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
	return fmt.Sprintf("the path %s may mean %s instead of %s", v.doubted.reference, v.file, v.doubted.found)
}

// VariantNotes names the variants of the assignments that some files load.
func (w *Workspace) VariantNotes(files []*File) (notes diag.Notes) {
	for _, v := range w.Variants(LoadedBy(files)) {
		notes.Add(diag.Note{Code: "file-variant", File: v.Of.By.Name, Text: v.Describe() + ", which was used; use --path-map FROM=TO to choose"})
	}
	return notes
}

package workspace

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/read/placeholder"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const codeVariant = "file-variant"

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

// variantArea is a directory and some levels below it, where the names of the subdirectories count too.
type variantArea struct {
	dir   string
	depth int
}

// variantSearch is a search of an area for the files with a word in their names.
type variantSearch struct {
	variantArea
	word string
}

// Variants returns, for the assignments that were not reached by exact paths, those of the same name in a file that has a word
// of the bootstrap's name which the found file lacks. It looks beside both files, and two directories below the bootstrap.
func (w *Workspace) Variants(loaded []Loaded) (variants []Variant) {
	isBootstrap := map[string]bool{} // they are no variants, and need not be parsed again
	for _, l := range loaded {
		if l.Bootstrap != nil {
			isBootstrap[l.Bootstrap.File] = true
		}
	}

	listed := map[variantArea]map[string][]string{}
	known := map[variantSearch]map[string][]*eds.Resource{} // a bootstrap can load thousands of files from one directory
	search := func(area variantArea, word string) map[string][]*eds.Resource {
		if listed[area] == nil {
			listed[area] = w.filesByWord(area, isBootstrap)
		}
		s := variantSearch{area, word}
		if known[s] == nil {
			known[s] = w.resourcesByName(listed[area][word])
		}
		return known[s]
	}

	for _, l := range loaded {
		words := nameWords(path.Base(l.By.Name))
		if len(words) == 0 || l.Absent {
			continue
		}

		for _, h := range w.inexactHops(l) {
			lacked := w.lackedWords(words, l.By.Name, h.found)
			var namesakes []*eds.Resource
			for _, word := range lacked {
				nearFound := search(variantArea{dir: path.Dir(h.found)}, word)
				nearBootstrap := search(variantArea{dir: path.Dir(l.By.Name), depth: 2}, word)
				namesakes = slices.Concat(namesakes, nearFound[l.Name], nearBootstrap[l.Name])
			}
			if best, ok := w.bestFit(l, h, lacked, namesakes); ok {
				variants = append(variants, best)
				break
			}
		}
	}
	return variants
}

// inexactHops returns the references to an assignment's file, and to its cluster's CDS file, that needed a search.
func (w *Workspace) inexactHops(l Loaded) []hop {
	if _, isChosen := w.mapPath(l.reference()); isChosen || l.Embedded {
		return nil
	}

	hops := []hop{{reference: l.reference(), found: l.File, isLast: true}}
	if l.NamedBy != nil && l.Bootstrap != nil && l.NamedBy.File != l.By.Name {
		cds := l.Bootstrap.Message.GetDynamicResources().GetCdsConfig()
		hops = append(hops, hop{reference: envoyapi.SourceFile(cds), found: l.NamedBy.File})
	}
	return slices.DeleteFunc(hops, func(h hop) bool { return l.By.LoadsKeysOf(h.found) || w.isExact(l.By.Name, h) })
}

// isExact reports whether a file was found by Config.PathMap, or by its whole path without a search in other directories.
func (w *Workspace) isExact(from string, h hop) bool {
	found := w.scope.Abs(h.found)
	_, isMapped := w.mapPath(h.reference)
	return isMapped || found == filepath.Clean(h.reference) || found == w.scope.Abs(path.Join(path.Dir(from), h.reference))
}

// filesByWord indexes the paths in an area, apart from the ignored ones. A directory that cannot be listed offers none.
func (w *Workspace) filesByWord(area variantArea, ignored map[string]bool) map[string][]string {
	found := map[string][]string{}
	var list func(below string, depth int)
	list = func(below string, depth int) {
		entries, _ := w.config.Input.Tree.ReadDir(path.Join(area.dir, below))
		for _, entry := range entries {
			relative := path.Join(below, entry.Name())
			name := path.Join(area.dir, relative)
			if ignored[name] || entry.Name() == ".git" {
				continue
			}

			for _, word := range nameWords(relative) {
				found[word] = append(found[word], name)
			}
			if depth > 0 && !entry.Type().IsRegular() {
				list(relative, depth-1)
			}
		}
	}
	list("", area.depth)
	return found
}

// resourcesByName returns the resources of some files. Bootstraps do not count.
func (w *Workspace) resourcesByName(files []string) map[string][]*eds.Resource {
	found := map[string][]*eds.Resource{}
	for _, name := range files {
		data := w.readVariant(name)
		if data == nil {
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

// readVariant returns the text of a file, or nil if it is not worth parsing. A whole directory of logs or source code can
// share a word with a bootstrap, as front/ does with front-envoy.yaml.
func (w *Workspace) readVariant(name string) []byte {
	if hasConfigExtension(name) {
		data, _ := w.readRegular(name) // a file that cannot be read is no variant
		return data
	}

	data, err := readRegular(w.config.Input.Tree, name, min(w.config.Input.MaxBytes, maxNeighbourBytes))
	if err != nil || !skim.ContainsAny(data, "type.googleapis.com/envoy.") { // a referenced file has to name its types
		return nil
	}
	return data
}

// bestFit returns the variant whose file has the most of some words, and at least one. A file that the bootstrap loads anyway,
// perhaps through a link, does not compete.
func (w *Workspace) bestFit(l Loaded, h hop, words []string, namesakes []*eds.Resource) (best Variant, ok bool) {
	most := 0
	for _, r := range namesakes {
		file := rivalFile(l, h, r)
		if file == "" {
			continue
		}

		count := len(words) - len(w.lackedWords(words, l.By.Name, file))
		isLoaded := slices.Contains(l.By.Followed, file) || w.scope.RealPath(file) == w.scope.RealPath(h.found)
		if count > most && !isLoaded {
			best, most = Variant{Resource: r, Of: l, doubted: h, file: file}, count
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

// nameWords returns, in lower case, the words of a path that may name an environment.
func nameWords(name string) []string {
	stem, _ := placeholder.RenderedName(strings.ToLower(name))
	if hasConfigExtension(stem) {
		stem = strings.TrimSuffix(stem, path.Ext(stem))
	}

	words := strings.FieldsFunc(stem, func(c rune) bool { return strings.ContainsRune("/.-_ ", c) })
	return slices.DeleteFunc(words, func(word string) bool {
		isExtension := hasConfigExtension("." + word) // as in envoy.yaml.staging
		return isExtension || slices.Contains([]string{"envoy", "bootstrap", "config"}, word)
	})
}

// lackedWords returns those of some words that are not in the path from a bootstrap's directory to a file.
func (w *Workspace) lackedWords(words []string, bootstrap, file string) []string {
	relative, err := filepath.Rel(w.scope.Abs(path.Dir(bootstrap)), w.scope.Abs(file))
	if err != nil {
		relative = path.Base(file)
	}

	present := nameWords(filepath.ToSlash(relative))
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return slices.Contains(present, word) })
}

// Describe says which files a reference may mean.
func (v Variant) Describe() string {
	return fmt.Sprintf("the path %s may mean %s instead of %s", v.doubted.reference, v.file, v.doubted.found)
}

// VariantNotes names the variants of the assignments that some files load, or only those of Config.Subject if it is among them.
func (w *Workspace) VariantNotes(files []*File) (notes diag.Notes) {
	referrers := slices.DeleteFunc(slices.Clone(files), func(f *File) bool {
		return len(f.Followed) == 0 || len(nameWords(path.Base(f.Name))) == 0
	})
	loaded := LoadedBy(referrers)
	isSubject := func(l Loaded) bool { return l.Resource.HasName(w.config.Subject) }
	if w.config.Subject != "" && slices.ContainsFunc(loaded, isSubject) {
		loaded = slices.DeleteFunc(loaded, func(l Loaded) bool { return !isSubject(l) })
	}

	for _, v := range w.Variants(loaded) {
		notes.Add(diag.Note{Code: codeVariant, File: v.Of.By.Name, Text: v.Describe() + ", which was used; use --path-map FROM=TO to choose"})
	}
	if more := len(notes) - phrase.Many; more > 1 {
		return append(notes[:phrase.Many], diag.Notef(codeVariant, "%d more paths may mean another file", more))
	}
	return notes
}

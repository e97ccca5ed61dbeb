package workspace

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const codeVariant = "file-variant"

// Variant is an assignment or cluster that nothing loads, and that is nearer to a bootstrap than the one to which its reference
// leads. eds.staging.yaml may be mounted as /etc/envoy/eds.yaml for envoy.staging.yaml.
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

// Variants returns those of some loaded assignments.
func (w *Workspace) Variants(ctx context.Context, loaded []Loaded) []Variant {
	loaded = slices.DeleteFunc(slices.Clone(loaded), func(l Loaded) bool { return len(w.inexactHops(l)) == 0 })
	if len(loaded) == 0 {
		return nil
	}
	referrers := grouping.Distinct(grouping.Map(loaded, func(l Loaded) string { return l.By.Name }))
	return w.variantsAmong(loaded, w.withoutGivenClusters().Around(ctx, referrers).Files)
}

func (w *Workspace) variantsAmong(loaded []Loaded, files []*File) (variants []Variant) {
	unloaded := map[string][]*eds.Resource{}
	for _, f := range files {
		if f.Referenced || len(f.Bootstraps()) > 0 || !w.isInTree(f) || !f.isWrittenConfig() {
			continue
		}
		for _, r := range f.Resources {
			unloaded[r.Name] = append(unloaded[r.Name], r)
		}
	}

	suffixed := map[string]map[string][]string{} // by directory
	for _, l := range slices.DeleteFunc(slices.Clone(loaded), func(l Loaded) bool { return l.Absent }) {
		for _, h := range w.inexactHops(l) {
			dir := path.Dir(h.found)
			if suffixed[dir] == nil {
				suffixed[dir] = w.suffixedIn(dir)
			}

			namesakes := slices.Concat(unloaded[l.Name], w.resourcesNamed(l.Name, suffixed[dir][h.found]))
			if v, isFound := w.nearerVariant(l, h, namesakes); isFound {
				variants = append(variants, v)
				break
			}
		}
	}
	return variants
}

// suffixedIn returns the files such as eds.yaml.staging in a directory, which are in no project, by their names without the suffix.
func (w *Workspace) suffixedIn(dir string) map[string][]string {
	found := map[string][]string{}
	entries, _ := w.config.Input.Tree.ReadDir(dir) // one that cannot be listed offers none
	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		if stem := strings.TrimSuffix(name, path.Ext(name)); hasConfigExtension(stem) && !hasConfigExtension(name) {
			found[stem] = append(found[stem], name)
		}
	}
	return found
}

func (w *Workspace) resourcesNamed(name string, files []string) (found []*eds.Resource) {
	for _, file := range files {
		data, _ := w.readRegular(file) // one that cannot be read is no variant
		found = append(found, w.Parse(file, data, false).Resources...)
	}
	return slices.DeleteFunc(found, func(r *eds.Resource) bool { return r.Name != name || r.Bootstrap != nil })
}

func (w *Workspace) nearerVariant(l Loaded, h hop, namesakes []*eds.Resource) (_ Variant, isFound bool) {
	options := []Variant{{file: h.found}}
	for _, r := range namesakes {
		if file := rivalFile(l, h, r); file != "" && w.scope.RealPath(file) != w.scope.RealPath(h.found) && !w.areOrdered(file, h.found) {
			options = append(options, Variant{Resource: r, Of: l, doubted: h, file: file})
		}
	}
	if len(options) == 1 {
		return Variant{}, false
	}

	placeOf := func(name string) plan.Place {
		if !hasConfigExtension(name) {
			name += ".yaml" // so that its suffix counts as a word
		}
		return w.projects.Place(name)
	}
	nearest := plan.Nearest(placeOf(l.By.Name), options, func(v Variant) plan.Place { return placeOf(v.file) })[0]
	return nearest, nearest.Resource != nil
}

// areOrdered reports whether the settings already say which of two files a reference to their name means.
func (w *Workspace) areOrdered(a, b string) bool {
	return path.Base(a) == path.Base(b) && len(w.EnvironmentsListing(a)) > 0 && len(w.EnvironmentsListing(b)) > 0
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

// Describe says which files a reference may mean.
func (v Variant) Describe() string {
	return fmt.Sprintf("the path %s may mean %s instead of %s", v.doubted.reference, v.file, v.doubted.found)
}

// variantNotes names the variants of the assignments that some inputs load, or only those of Config.Subject if it is among them.
func (w *Workspace) variantNotes(inputs, neighbours []*File) (notes diag.Notes) {
	loaded := LoadedBy(slices.DeleteFunc(slices.Clone(inputs), func(f *File) bool { return len(f.Followed) == 0 }))
	isSubject := func(l Loaded) bool { return l.Resource.HasName(w.config.Subject) }
	if w.config.Subject != "" && slices.ContainsFunc(loaded, isSubject) {
		loaded = slices.DeleteFunc(loaded, func(l Loaded) bool { return !isSubject(l) })
	}
	if len(loaded) == 0 {
		return nil
	}

	for _, v := range w.variantsAmong(loaded, slices.Concat(inputs, neighbours)) {
		notes.Add(diag.Note{Code: codeVariant, File: v.Of.By.Name, Text: v.Describe() + ", which was used; use --path-map FROM=TO to choose"})
	}
	if more := len(notes) - phrase.Many; more > 1 {
		return append(notes[:phrase.Many], diag.Notef(codeVariant, "%d more paths may mean another file", more))
	}
	return notes
}

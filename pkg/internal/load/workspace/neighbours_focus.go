package workspace

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
)

var errOtherAssignment = errors.New("it holds the assignment of another cluster")

// focus limits the EDS files that a search for neighbours follows, because a CDS file can lead to thousands. A nil focus
// omits nothing. It is not safe for concurrent use.
type focus struct {
	needed   map[string]bool   // by base name
	clusters map[string]bool   // the names of the clusters and assignments whose files are needed
	edsFiles map[string]bool   // the paths that are known to hold only assignments
	spelling map[string]string // the names under which the user knows files, by absolute path
	byTarget map[string]string // the same by real path; nil until it is needed
	absPath  func(string) string
	tree     input.Tree
}

// newFocus returns a focus that omits all EDS files but the named ones.
func newFocus(tree input.Tree, names []string) *focus {
	f := &focus{needed: map[string]bool{}, clusters: map[string]bool{}, edsFiles: map[string]bool{}, spelling: map[string]string{}}
	f.absPath = absPaths()
	f.tree = tree
	f.addFiles(names)
	return f
}

func (f *focus) addFiles(names []string) {
	for _, name := range names {
		f.needed[filepath.Base(name)] = true
		f.spelling[f.absPath(name)] = name
	}
	f.byTarget = nil
}

// addSubject adds the EDS files that can affect the findings in a file: those of its clusters, and of the clusters that its routes
// may name.
func (f *focus) addSubject(file *File) {
	f.addFiles(file.Followed)
	for _, r := range file.Resources {
		f.clusters[cmp.Or(r.NamedBy, r).Name] = true
	}
	if len(file.Configs) > 0 {
		for word := range bytes.FieldsFuncSeq(file.Data, isSeparator) {
			f.clusters[string(word)] = true
		}
	}
}

func isSeparator(c rune) bool { return c <= ' ' || strings.ContainsRune(`"',{}[]\`, c) }

// containsWord reports whether a text has a word between separators.
func containsWord(text []byte, word string) bool {
	for start := 0; word != ""; start++ {
		i := bytes.Index(text[start:], []byte(word))
		if i < 0 {
			return false
		}
		start += i
		end := start + len(word)
		if (start == 0 || isSeparator(rune(text[start-1]))) && (end == len(text) || isSeparator(rune(text[end]))) {
			return true
		}
	}
	return false
}

// spell returns the user's name for a file, so that its findings have that name however it was reached.
func (f *focus) spell(name string) string {
	if f == nil || !f.needed[path.Base(name)] {
		return name
	}
	if known := f.spelling[f.absPath(name)]; known != "" {
		return known
	}
	known, _ := f.resolve(name)
	return cmp.Or(known, name)
}

// resolve returns the user's name for a file if there is one, and its real path.
func (f *focus) resolve(name string) (known, target string) {
	target, err := f.tree.RealPath(name)
	if err != nil {
		return "", ""
	}
	known = f.nameOfReal(target)
	if known == "" || f.areDifferentLinks(known, name, target) {
		return "", target
	}
	return known, target
}

// areDifferentLinks reports whether two names are separate links to a target. Each then belongs to its own deployment.
func (f *focus) areDifferentLinks(a, b, target string) bool {
	entry := func(name string) string {
		dir, _ := f.tree.RealPath(filepath.Dir(name))
		return filepath.Join(dir, filepath.Base(name))
	}
	first := entry(a)
	second := entry(b)
	return first != second && first != target && second != target
}

// nameOfReal returns the user's name for the file with a real path, or "".
func (f *focus) nameOfReal(target string) string {
	if f.byTarget == nil {
		f.byTarget = map[string]string{}
		for _, name := range slices.Sorted(maps.Values(f.spelling)) {
			if resolved, err := f.tree.RealPath(name); err == nil {
				f.byTarget[resolved] = name
			}
		}
	}
	return f.byTarget[target]
}

// omits reports whether a path is known to be an EDS file that is not needed.
func (f *focus) omits(name string) bool {
	return f != nil && f.edsFiles[name] && !f.needed[path.Base(name)]
}

// classify records whether a file that was read holds only assignments.
func (f *focus) classify(name string, data []byte) {
	if f != nil && holdsOnlyAssignments(data) {
		f.edsFiles[name] = true
	}
}

func holdsOnlyAssignments(data []byte) bool {
	has := func(text string) bool { return bytes.Contains(data, []byte(text)) }
	return has(".ClusterLoadAssignment") && !has("eds_config") && !has("edsConfig")
}

// addInfluential adds the files of the clusters whose hosts affect the shares of others: the local cluster and the members
// of aggregates, and those that the focus names. It reports whether any was new.
func (w *Workspace) addInfluential(file *File) bool {
	var clusters []string
	for _, b := range file.Bootstraps() {
		clusters = append(clusters, b.LocalClusterName)
	}
	for _, r := range file.Resources {
		if r.Cluster != nil {
			clusters = append(clusters, eds.AggregateMembers(r.Cluster.Message)...)
		}
	}
	before := len(w.focus.needed)
	for _, r := range file.Resources {
		if r.Cluster == nil {
			continue
		}
		cluster := r.Cluster.Message.GetName()
		if !slices.Contains(clusters, cluster) && !w.focus.clusters[cluster] && !w.focus.clusters[r.Name] {
			continue
		}
		source := r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
		if name := envoyapi.SourceFile(source); name != "" {
			mapped, _ := w.mapPath(name)
			w.focus.needed[path.Base(cmp.Or(mapped, name))] = true
		}
	}
	return len(w.focus.needed) > before
}

// parseNeighbour parses a file in a workspace that has a focus.
func (w *Workspace) parseNeighbour(name string, data []byte) *File {
	f := w.Parse(name, data, false)
	if w.addInfluential(f) {
		return w.Parse(name, data, false)
	}
	return f
}

package workspace

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/read/checkout"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/k8s"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

var errOtherAssignment = errors.New("it holds the assignment of another cluster")

// focus limits the EDS files that a search follows, because a CDS file can lead to thousands. A nil focus omits nothing. It is not
// safe for concurrent use.
type focus struct {
	needed   map[string]bool   // by base name
	clusters map[string]bool   // the names of the clusters and assignments whose files are needed
	edsFiles map[string]bool   // the paths that are known to hold only assignments
	spelling map[string]string // the names under which the user knows files, by entry
	tree     input.Tree
	scope    *checkout.Scope

	omitsNothing bool
	lacksFile    bool // a reference has led to one of the user's files, which does not exist
}

// newFocus returns a focus that omits all EDS files.
func newFocus(tree input.Tree, scope *checkout.Scope) *focus {
	return &focus{
		needed: map[string]bool{}, clusters: map[string]bool{}, edsFiles: map[string]bool{},
		spelling: map[string]string{}, tree: tree, scope: scope,
	}
}

// cloneFor returns an independent copy for another version of the files.
func (f *focus) cloneFor(tree input.Tree) *focus {
	clone := new(*f)
	clone.tree = tree
	clone.needed = maps.Clone(f.needed)
	clone.edsFiles = maps.Clone(f.edsFiles)
	clone.spelling = maps.Clone(f.spelling)
	return clone
}

// recordMissing takes note of a place at which a referenced file was not found.
func (f *focus) recordMissing(name string) {
	if f != nil && f.has(name) {
		f.lacksFile = true
	}
}

// has reports whether a name is one of the user's files.
func (f *focus) has(name string) bool {
	return f.needed[path.Base(name)] && f.spelling[f.entry(name)] != ""
}

func (f *focus) addFiles(names ...string) {
	for _, name := range names {
		f.needed[filepath.Base(name)] = true
		f.spelling[f.entry(name)] = name
	}
}

// addSubject adds the EDS files that can affect the findings in a file: those of its clusters, and of the clusters that its routes
// may name.
func (f *focus) addSubject(file *File) {
	f.addFiles(file.Followed...)
	for _, r := range file.Resources {
		f.clusters[cmp.Or(r.NamedBy, r).Name] = true
	}
	if len(file.Configs) == 0 {
		return
	}

	for _, text := range append([]eds.FollowedFile{{Source: file.Data}}, file.FollowedDocs...) {
		for word := range bytes.FieldsFuncSeq(text.Source, skim.IsSeparator) {
			f.clusters[string(word)] = true
		}
	}
}

// entry returns a path that is equal for all names of one entry in a directory. Two links to one file stay apart, because each
// belongs to its own deployment.
func (f *focus) entry(name string) string {
	return filepath.Join(f.scope.RealPath(filepath.Dir(name)), filepath.Base(name))
}

// addLinks returns the other names that some symbolic links give to the files, because a bootstrap may use any of them.
func (f *focus) addLinks(links []string) (names []string) {
	for _, link := range links {
		target, err := f.tree.RealPath(link)
		known := cmp.Or(f.spelling[target], f.spelling[f.entry(link)])
		if err == nil && known != "" {
			names = append(names, link, target)
			f.needed[path.Base(link)] = true
			f.needed[filepath.Base(target)] = true
			f.spelling[target] = known
		}
	}
	return names
}

// spell returns the user's name for a file, so that its findings have that name however it was reached.
func (f *focus) spell(name string) string {
	if f == nil || !f.needed[path.Base(name)] {
		return name
	}
	if known := f.spelling[f.entry(name)]; known != "" {
		return known
	}
	if target, err := f.tree.RealPath(name); err == nil && f.entry(f.spelling[target]) == target {
		return f.spelling[target]
	}
	return name
}

// omits reports whether a path is an EDS file that is not needed. data is nil if the file has not been read.
func (f *focus) omits(name string, data []byte) bool {
	if f == nil || f.omitsNothing || f.needed[path.Base(name)] {
		return false
	}
	f.edsFiles[name] = f.edsFiles[name] || holdsOnlyAssignments(data)
	return f.edsFiles[name]
}

func holdsOnlyAssignments(data []byte) bool {
	return skim.ContainsAny(data, ".ClusterLoadAssignment") && !skim.ContainsAny(data, "eds_config", "edsConfig") && !k8s.IsManifest(data)
}

// parseNeighbour parses a file, and parses it again if it has clusters whose EDS files turn out to be needed: those that the focus
// names, and the local cluster and the members of aggregates, whose hosts affect the shares of others.
func (s *search) parseNeighbour(name string, data []byte) *File {
	f := s.Parse(name, data, false)
	withCluster := slices.DeleteFunc(slices.Clone(f.Resources), func(r *eds.Resource) bool { return r.Cluster == nil })
	var influential []string
	for _, b := range f.Bootstraps() {
		influential = append(influential, b.LocalClusterName)
	}
	for _, r := range withCluster {
		influential = append(influential, policy.AggregateMembers(r.Cluster.Message)...)
	}

	before := len(s.focus.needed)
	for _, r := range withCluster {
		cluster := r.Cluster.Message.GetName()
		file := envoyapi.SourceFile(r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig())
		isNamed := s.focus.clusters[cluster] || s.focus.clusters[r.Name] || s.focus.has(r.Cluster.File)
		isNeeded := isNamed || slices.Contains(influential, cluster)
		if file != "" && isNeeded {
			mapped, _ := s.mapPath(file)
			s.focus.needed[path.Base(cmp.Or(mapped, file))] = true
		}
	}
	if len(s.focus.needed) > before {
		f = s.Parse(name, data, false)
	}
	f.isNeighbour = true
	return f
}

package workspace

import (
	"maps"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

// unlinkedReader reads, for a leftOutFinder, the files that were not linked. Most runs need none of them, so it reads when it is
// first asked, and keeps the result.
type unlinkedReader struct {
	search     *search // lists, excludes and parses files as the search for neighbours does
	wanted     *folder // has the names of the inputs' assignments
	isLinked   func(file string) bool
	candidates map[string]bool // the files that may have EDS clusters

	waiting waitingProxies // nil until it is needed
	folders map[string]*folderHosts
}

func (w *Workspace) newUnlinkedReader(wanted *folder, isLinked func(string) bool, candidates map[string]bool) *unlinkedReader {
	s := w.newSearch()
	s.config.Sample = nil
	return &unlinkedReader{search: s, wanted: wanted, isLinked: isLinked, candidates: candidates, folders: map[string]*folderHosts{}}
}

// waitingFor returns the unlinked proxies that ask for an assignment.
func (u *unlinkedReader) waitingFor(assignment string) []waitingProxy {
	if u.waiting == nil {
		u.waiting = u.readCandidates()
	}
	return u.waiting[assignment]
}

func (u *unlinkedReader) readCandidates() waitingProxies {
	waiting := waitingProxies{}
	for _, name := range slices.Sorted(maps.Keys(u.candidates)) {
		if u.isLinked(name) {
			continue
		}
		if f := u.readIfWanted(name); f != nil {
			waiting.add(f, u.wanted)
		}
	}
	return waiting
}

// folderHosts describes the unlinked assignments of one folder.
type folderHosts struct {
	names map[string]bool
	// suppliers has the file from which each cluster gets its hosts if the whole folder is linked. All paths are absolute.
	suppliers map[fileRequest]string
	abs       func(file string) string
}

// fileRequest is a name for which a cluster in a file asks a server.
type fileRequest struct{ file, name string }

// givesOther reports whether a proxy gets an assignment of r's name from another file than r's.
func (h *folderHosts) givesOther(proxy string, r *eds.Resource) bool {
	supplier := h.suppliers[fileRequest{h.abs(proxy), r.Name}]
	return supplier != "" && supplier != h.abs(r.File)
}

// hostsBeside returns the unlinked assignments in the folder of a file.
func (u *unlinkedReader) hostsBeside(file string) *folderHosts {
	key := u.search.folderOf(file)
	if u.folders[key] == nil {
		u.folders[key] = u.readFolder(u.search.homeOf(path.Dir(file)))
	}
	return u.folders[key]
}

func (u *unlinkedReader) readFolder(dir string) *folderHosts {
	hosts := &folderHosts{names: map[string]bool{}, abs: u.search.scope.Abs}
	var files []*File
	var linked []string
	for _, name := range u.search.listDirectory(dir) {
		if u.isLinked(name) {
			linked = append(linked, name)
		} else if f := u.readIfWanted(name); f != nil {
			files = append(files, f)
			for _, assignment := range unpairedNames(f) {
				hosts.names[assignment] = true
			}
		}
	}

	if len(hosts.names) > 0 {
		hosts.suppliers = findSuppliers(append(files, grouping.Map(linked, u.readIfWanted)...), hosts.abs)
	}
	return hosts
}

// findSuppliers links some files, which may be nil, and returns the value for folderHosts.suppliers.
func findSuppliers(files []*File, abs func(string) string) map[fileRequest]string {
	files = slices.DeleteFunc(files, func(f *File) bool { return f == nil })
	set := deployment.Link(grouping.Map(files, func(f *File) *eds.File { return f.File })...)

	suppliers := map[fileRequest]string{}
	for _, r := range ResourcesOf(files) {
		if hosts := set.HostsOf(r); hosts != nil {
			suppliers[fileRequest{abs(r.File), r.Name}] = abs(hosts.File)
		}
	}
	return suppliers
}

// readIfWanted parses a file if it has the name of an assignment of the inputs, and otherwise returns nil.
func (u *unlinkedReader) readIfWanted(name string) *File {
	s := u.search
	text, err := readRegular(s.config.Input.Tree, name, min(s.config.Input.MaxBytes, maxNeighbourBytes))
	if err != nil || !u.wanted.hasNameIn(text) || s.isLeftOut(name) || s.confine(name, name, text) != nil {
		return nil
	}
	return s.parseNeighbour(name, text)
}

package workspace

import (
	"maps"
	"path"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/internal/read/skim"
)

// sightings are what a search knows about the files that it did not return.
type sightings struct {
	withClusters map[string]bool  // the candidates whose texts have EDS clusters
	doubts       map[string]doubt // why the clusters of a folder were set aside
	explained    map[string]bool  // the files that explainUnusable has named
}

func newSightings() *sightings {
	return &sightings{withClusters: map[string]bool{}, doubts: map[string]doubt{}, explained: map[string]bool{}}
}

// waitingProxy is a file with a cluster that has no hosts.
type waitingProxy struct {
	name, folder string
	template     *File // set if it is an unfilled template
}

// fileRequest is a name for which a cluster in a file asks a server.
type fileRequest struct{ file, name string }

// leftOutFinder finds the proxies that linking has left without the assignments of the inputs. It reads further files only when an
// answer depends on them, and is not safe for concurrent use.
type leftOutFinder struct {
	*search
	wanted   *folder         // has the names of those assignments
	isLinked map[string]bool // by absolute path

	linked, unlinked map[string][]waitingProxy // by the name that they ask for; unlinked is nil until it is needed
	supplied         map[request]bool          // the assignments that each folder is known to have
	isListed         map[string]bool           // by folder
	ownHosts         map[fileRequest]string    // see linkFolder
}

// newLeftOutFinder takes linked files. It returns nil if the user has chosen the clusters.
func (w *Workspace) newLeftOutFinder(inputs, neighbours []*File, seen *sightings) *leftOutFinder {
	if w.config.ClusterFile != "" {
		return nil
	}

	all := slices.DeleteFunc(slices.Concat(inputs, neighbours), func(f *File) bool { return f.Skipped || f.Referenced || !w.isInTree(f) })
	x := &leftOutFinder{
		search: w.newSearch(), wanted: &folder{names: map[string]bool{}}, isLinked: grouping.Set(withFollowed(all), w.scope.Abs),
		linked: map[string][]waitingProxy{}, supplied: map[request]bool{}, isListed: map[string]bool{}, ownHosts: map[fileRequest]string{},
	}
	x.seen = seen
	x.config.Sample = nil

	for _, r := range ResourcesOf(all) {
		if isSeparate(r) {
			x.wanted.addName(r.Name)
			x.supplied[request{w.folderOf(r.File), r.Name}] = true
		}
	}
	for _, f := range all {
		x.addWaiting(x.linked, f)
	}
	return x
}

// isSeparate reports whether a resource is an assignment that is no part of a cluster or of a proxy's report.
func isSeparate(r *eds.Resource) bool {
	return r.Kind() == eds.KindAssignment && !isInline(r) && r.Shape != eds.ShapeConfigDump && !r.Shape.ListsHosts()
}

// addWaiting indexes the clusters of a file that lack hosts. A text that cannot be evaluated asks for every name that it has,
// apart from those of its static clusters.
func (x *leftOutFinder) addWaiting(index map[string][]waitingProxy, f *File) {
	switch {
	case f.template != nil && f.template.hasOutput:
	case f.Unevaluated(), f.isNeighbour && f.hasSyntaxError():
		if !skim.HasEDSClusters(f.Data) {
			return
		}
		proxy := waitingProxy{name: f.Name, folder: x.folderOf(f.Name)}
		if f.Unevaluated() {
			proxy.template = f
		}
		for _, name := range skim.WithoutStaticClusters(x.wanted.namesIn(f.Data), f.Data) {
			index[name] = append(index[name], proxy)
		}
	case f.isWrittenConfig():
		for _, r := range f.Resources {
			hasHosts := f.Deployments != nil && f.Deployments.HasHosts(r)
			if x.wanted.names[r.Name] && awaitsServer(r) && !hasHosts {
				index[r.Name] = append(index[r.Name], waitingProxy{name: r.File, folder: x.folderOf(r.File)})
			}
		}
	}
}

// LeftOut returns the proxies that may get an assignment of the inventory, but were not linked with it.
func (inv *Inventory) LeftOut(r *eds.Resource) []LeftOut { return inv.leftOut.find(r) }

// HasUnlinkedProxy reports whether the search saw a proxy outside the inputs that asks for an assignment, and has no hosts of its own.
func (inv *Inventory) HasUnlinkedProxy(r *eds.Resource) bool {
	x := inv.leftOut
	if x == nil || !isSeparate(r) {
		return false
	}
	return slices.ContainsFunc(x.unlinkedProxies()[r.Name], func(p waitingProxy) bool { return !x.hasOwnHosts(p, r) })
}

// find returns every proxy that waits for an assignment without a cluster. If the assignment has one, only the linked proxies of its
// folder count, and in a comparison those of all folders. x may be nil.
func (x *leftOutFinder) find(r *eds.Resource) (found []LeftOut) {
	if x == nil || !isSeparate(r) || !x.isLinked[x.scope.Abs(r.File)] {
		return nil
	}

	proxies := x.linked[r.Name]
	if r.Cluster == nil {
		proxies = slices.Concat(proxies, x.unlinkedProxies()[r.Name])
	}
	if len(proxies) == 0 {
		return nil
	}

	home := x.folderOf(r.File)
	for _, p := range grouping.Distinct(proxies) {
		counts := r.Cluster == nil || p.folder == home || x.config.Compared
		if counts && !x.isCheckedWithSamples(p, r) && !x.hasOwnHosts(p, r) {
			found = append(found, LeftOut{File: p.name, assignment: r.Name, doubt: x.doubtAbout(p, r), isExplained: x.seen.explained[p.name]})
		}
	}
	return found
}

// isCheckedWithSamples reports whether a proxy is a template among the inputs that loads an assignment by its path. Its own finding
// says how far that was checked.
func (x *leftOutFinder) isCheckedWithSamples(p waitingProxy, r *eds.Resource) bool {
	isInput := p.template != nil && !p.template.isNeighbour
	return isInput && !x.config.Compared && mentionsAny(p.template.Data, fileWords(r.File))
}

// doubtAbout says why a proxy was not linked with an assignment, if that is known.
func (x *leftOutFinder) doubtAbout(p waitingProxy, r *eds.Resource) doubt {
	// --cluster would replace the cluster that shows an outage, and its routes are not compared. A comparison therefore
	// needs it only for hosts that have no cluster in their folder.
	const compareAlone = "compare each proxy on its own, with --exclude for the others"
	home := x.folderOf(r.File)
	canCompareAlone := x.config.Compared && (r.Cluster != nil || p.folder == home)
	if p.template == nil {
		reason := x.seen.doubts[p.folder]
		if canCompareAlone && reason.advice == "" {
			reason.advice = compareAlone
		}
		return reason
	}

	t := p.template.template
	advice := t.clusterRecipe()
	switch {
	case p.folder == home || !t.needsOnlyVariables():
	case canCompareAlone:
		advice += ", and " + compareAlone
	default:
		advice += ", and pass the file to --cluster"
	}
	return doubt{"of unfilled placeholders", advice}
}

func (x *leftOutFinder) unlinkedProxies() map[string][]waitingProxy {
	if x.unlinked != nil {
		return x.unlinked
	}

	x.unlinked = map[string][]waitingProxy{}
	for _, name := range slices.Sorted(maps.Keys(x.seen.withClusters)) {
		if x.isLinked[x.scope.Abs(name)] {
			continue
		}
		if f := x.readIfWanted(name); f != nil {
			x.addWaiting(x.unlinked, f)
		}
	}
	return x.unlinked
}

// readIfWanted parses a file if it has the name of an assignment of the inputs, and otherwise returns nil.
func (x *leftOutFinder) readIfWanted(name string) *File {
	text, err := readRegular(x.config.Input.Tree, name, min(x.config.Input.MaxBytes, maxNeighbourBytes))
	if err != nil || !x.wanted.hasNameIn(text) || x.isLeftOut(name) || x.confine(name, name, text) != nil {
		return nil
	}
	return x.parseNeighbour(name, text)
}

// hasOwnHosts reports whether a proxy has another assignment of the same name beside it.
func (x *leftOutFinder) hasOwnHosts(p waitingProxy, r *eds.Resource) bool {
	if !x.isListed[p.folder] {
		x.isListed[p.folder] = true
		x.readFolder(p)
	}

	if p.folder != x.folderOf(r.File) {
		return x.supplied[request{p.folder, r.Name}]
	}
	own := x.ownHosts[fileRequest{x.scope.Abs(p.name), r.Name}]
	return own != "" && own != x.scope.Abs(r.File)
}

// readFolder looks for the assignments beside a proxy that were not linked.
func (x *leftOutFinder) readFolder(p waitingProxy) {
	var files []*File
	var linked []string
	hasAssignments := false
	for _, name := range x.listDirectory(x.homeOf(path.Dir(p.name))) {
		if x.isLinked[x.scope.Abs(name)] {
			linked = append(linked, name)
		} else if f := x.readIfWanted(name); f != nil {
			files = append(files, f)
			for _, assignment := range unpairedNames(f) {
				hasAssignments = true
				x.supplied[request{p.folder, assignment}] = true
			}
		}
	}
	if hasAssignments {
		x.linkFolder(append(files, grouping.Map(linked, x.readIfWanted)...))
	}
}

// linkFolder records the file from which each cluster gets its hosts if a whole folder is read. Some files may be nil.
func (x *leftOutFinder) linkFolder(files []*File) {
	files = slices.DeleteFunc(files, func(f *File) bool { return f == nil })
	set := deployment.Link(grouping.Map(files, func(f *File) *eds.File { return f.File })...)
	for _, r := range ResourcesOf(files) {
		if hosts := set.HostsOf(r); hosts != nil {
			x.ownHosts[fileRequest{x.scope.Abs(r.File), r.Name}] = x.scope.Abs(hosts.File)
		}
	}
}

package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// leftOutFinder finds the proxies that ask for an assignment of the inputs, but were not linked with it. Suppose that the input is
// hosts/web.yaml, and that eu/envoy.yaml and us/envoy.yaml both ask a server for "web". Neither is in the input's folder, so
// neither is linked. If there is a us/web.yaml, that proxy has its own hosts, and only eu/envoy.yaml is left out.
//
// The finder only decides. What it must know about other files comes from its reader, so it is not safe for concurrent use.
type leftOutFinder struct {
	linked     linkedFiles
	seen       *sightings
	reader     *unlinkedReader
	folderOf   func(file string) string
	isCompared bool
}

// linkedFiles is what the inputs and their neighbours show.
type linkedFiles struct {
	has         func(file string) bool
	waiting     waitingProxies   // those among these files that linking gave no hosts
	assignments map[request]bool // by folder and name
}

// sightings are what a search knows about the files that it did not return.
type sightings struct {
	withClusters map[string]bool  // the candidates whose texts have EDS clusters
	doubts       map[string]doubt // why the clusters of a folder were set aside
	explained    map[string]bool  // the files that explainUnusable has named
}

func newSightings() *sightings {
	return &sightings{withClusters: map[string]bool{}, doubts: map[string]doubt{}, explained: map[string]bool{}}
}

// newLeftOutFinder takes linked files. It returns nil if the user has chosen the clusters.
func (w *Workspace) newLeftOutFinder(inputs, neighbours []*File, seen *sightings) *leftOutFinder {
	if w.config.ClusterFile != "" {
		return nil
	}

	files := slices.DeleteFunc(slices.Concat(inputs, neighbours), func(f *File) bool { return f.Skipped || f.Referenced || !w.isInTree(f) })
	paths := grouping.Set(withFollowed(files), w.scope.Abs)
	linked := linkedFiles{
		has:         func(file string) bool { return paths[w.scope.Abs(file)] },
		waiting:     waitingProxies{},
		assignments: map[request]bool{},
	}

	wanted := &folder{names: map[string]bool{}}
	for _, r := range ResourcesOf(files) {
		if isSeparate(r) {
			wanted.addName(r.Name)
			linked.assignments[request{w.folderOf(r.File), r.Name}] = true
		}
	}
	for _, f := range files {
		linked.waiting.add(f, wanted)
	}

	reader := w.newUnlinkedReader(wanted, linked.has, seen.withClusters)
	return &leftOutFinder{linked: linked, seen: seen, reader: reader, folderOf: w.folderOf, isCompared: w.config.Compared}
}

// isSeparate reports whether a resource is an assignment that is no part of a cluster or of a proxy's report.
func isSeparate(r *eds.Resource) bool {
	return r.Kind() == eds.KindAssignment && !isInline(r) && r.Shape != eds.ShapeConfigDump && !r.Shape.ListsHosts()
}

// LeftOut returns the proxies that may get an assignment of the inventory, but were not linked with it.
func (inv *Inventory) LeftOut(r *eds.Resource) []LeftOut { return inv.leftOut.find(r) }

// HasUnlinkedProxy reports whether the search saw a proxy outside the inputs that asks for an assignment, and has no hosts of its own.
func (inv *Inventory) HasUnlinkedProxy(r *eds.Resource) bool {
	x := inv.leftOut
	if x == nil || !isSeparate(r) {
		return false
	}
	return slices.ContainsFunc(x.reader.waitingFor(r.Name), func(p waitingProxy) bool { return !x.hasOwnHosts(p, r) })
}

// find returns the proxies that wait for r and have no hosts of their own. If linking gave r no cluster, any proxy counts. Otherwise
// only those among the linked files do, and outside a comparison they must lie in r's folder. x may be nil.
func (x *leftOutFinder) find(r *eds.Resource) (found []LeftOut) {
	if x == nil || !isSeparate(r) || !x.linked.has(r.File) {
		return nil
	}

	proxies := x.linked.waiting[r.Name]
	if r.Cluster == nil {
		proxies = slices.Concat(proxies, x.reader.waitingFor(r.Name))
	}

	for _, p := range grouping.Distinct(proxies) {
		counts := r.Cluster == nil || x.isCompared || x.isBeside(p, r)
		if counts && !x.isCheckedWithSamples(p, r) && !x.hasOwnHosts(p, r) {
			found = append(found, LeftOut{File: p.file, assignment: r.Name, doubt: x.doubtAbout(p, r), isExplained: x.seen.explained[p.file]})
		}
	}
	return found
}

func (x *leftOutFinder) isBeside(p waitingProxy, r *eds.Resource) bool {
	return x.folderOf(p.file) == x.folderOf(r.File)
}

// isCheckedWithSamples reports whether a proxy is a template among the inputs that loads an assignment by its path. Its own finding
// says how far that was checked.
func (x *leftOutFinder) isCheckedWithSamples(p waitingProxy, r *eds.Resource) bool {
	isInput := p.template != nil && !p.template.isNeighbour
	return isInput && !x.isCompared && skim.ContainsAny(p.template.Data, fileWords(r.File)...)
}

// hasOwnHosts reports whether a proxy has another assignment of the same name in its folder. If r lies there too, that is not
// enough: linking the whole folder must give the proxy the other one.
func (x *leftOutFinder) hasOwnHosts(p waitingProxy, r *eds.Resource) bool {
	unlinked := x.reader.hostsBeside(p.file)
	if x.isBeside(p, r) {
		return unlinked.givesOther(p.file, r)
	}
	return unlinked.names[r.Name] || x.linked.assignments[request{x.folderOf(p.file), r.Name}]
}

// doubtAbout says why a proxy was not linked with an assignment, if that is known.
func (x *leftOutFinder) doubtAbout(p waitingProxy, r *eds.Resource) doubt {
	// --cluster would replace the cluster that shows an outage, and its routes are not compared. A comparison therefore
	// needs it only for hosts that have no cluster in their folder.
	const compareAlone = "compare each proxy on its own, with --exclude for the others"
	canCompareAlone := x.isCompared && (r.Cluster != nil || x.isBeside(p, r))
	if p.template == nil {
		reason := x.seen.doubts[x.folderOf(p.file)]
		if canCompareAlone && reason.advice == "" {
			reason.advice = compareAlone
		}
		return reason
	}

	t := p.template.template
	advice := t.clusterRecipe()
	switch {
	case x.isBeside(p, r) || !t.needsOnlyVariables():
	case canCompareAlone:
		advice += ", and " + compareAlone
	default:
		advice += ", and pass the file to --cluster"
	}
	return doubt{"of unfilled placeholders", advice}
}

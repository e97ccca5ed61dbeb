// Package deployment links resources that refer to each other by name, such as an EDS cluster and its assignment, and groups
// them by the proxy that receives them. References by path have already been followed by the loader.
package deployment

import (
	"cmp"
	"os"
	"slices"
	"sort"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/model/custombuild"
	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/envoyjson"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Set is the result of linking a number of files.
type Set struct {
	// Deployments are in the order of the files.
	Deployments []*Deployment

	inputs    Inputs
	cwd       string
	locations map[string]location             // by file
	docs      map[string][]*document.Document // likewise

	hasUnreadRoutes map[string]bool // by file; see losesValueOfRoute

	replaced  map[*eds.Resource][]*eds.Resource // what pairing made of an assignment or of a cluster's entry
	paired    map[*eds.Resource]*eds.Resource   // the assignment of a cluster's entry
	ambiguous map[*eds.Resource]bool            // the clusters with several assignments, whose hosts therefore remain unknown
	contested map[*eds.Resource]bool            // the clusters with several assignments, even if one takes precedence
	versions  map[*eds.Resource]*versions       // of each cluster that has an assignment by name
	originals map[*eds.Resource]*eds.Resource   // for a shared assignment, the copy that Resources returns

	lastResorts              map[string][]*eds.Resource // see findLastResorts
	clusterFiles, routeFiles soleFiles

	users     func() map[*eds.Resource][]*Deployment // see findUsers
	managers  func() managersByRoutes
	namesakes func() map[string][]string // see findNamesakes
	lenders   func() lenderIndex         // see BorrowRoutes; may be nil

	strayRoutes func() strayRoutes
	hasHostsIn  map[clusterInFolder]bool // by the name of each assignment that no reference leads to

	groups   map[group]*Deployment
	owners   map[proto.Message]group   // of each listener and route configuration
	managed  map[area][]*eds.Bootstrap // those that get their clusters from a management server
	clusters index[*eds.Resource]      // those without a bootstrap
	routes   index[*eds.RouteConfig]   // likewise
}

// group identifies a deployment: by its bootstrap or, without one, by the names of its files.
type group struct {
	bootstrap *eds.Bootstrap
	area      area
}

// Link pairs the assignments in the files with their clusters. Use Resources to get the paired resources of each file.
func Link(files ...*eds.File) *Set { return Inputs{}.Link(files...) }

// Link is the function Link for files that were chosen in different ways.
func (inputs Inputs) Link(files ...*eds.File) *Set {
	s := &Set{
		inputs: inputs, clusterFiles: soleFiles{}, routeFiles: soleFiles{}, owners: map[proto.Message]group{},
		paired: map[*eds.Resource]*eds.Resource{}, ambiguous: map[*eds.Resource]bool{}, contested: map[*eds.Resource]bool{},
		locations: map[string]location{}, replaced: map[*eds.Resource][]*eds.Resource{}, groups: map[group]*Deployment{},
		managed: map[area][]*eds.Bootstrap{}, clusters: index[*eds.Resource]{}, routes: index[*eds.RouteConfig]{},
		versions: map[*eds.Resource]*versions{},
		docs:     map[string][]*document.Document{}, originals: map[*eds.Resource]*eds.Resource{}, hasUnreadRoutes: map[string]bool{},
	}
	s.cwd, _ = os.Getwd() // without it, relative names are still related to each other

	var resources []*eds.Resource
	for _, f := range files {
		resources = append(resources, f.Used()...)
		s.docs[f.Name] = f.Docs
		if !f.Skipped { // most files of a repository are skipped, and nothing asks for their location
			s.locations[f.Name] = locate(s.cwd, f.Name)
		}
		for _, b := range f.Bootstraps() {
			if a := s.locate(b.File).labelArea(); b.HasCDS && b.CDSFile == "" {
				s.managed[a] = append(s.managed[a], b)
			}
		}
	}

	for _, r := range resources {
		if r.Cluster != nil && r.Surroundings() == nil {
			// The bootstrap is inferred, so like a dumped one it affects the traffic but never a verdict.
			r.Dumped = s.groupOf(nil, r.Cluster.File).bootstrap
		}
	}

	s.pairAssignments(resources)
	for _, f := range files {
		s.addFile(f)
	}
	s.moveRequestedRoutes()
	s.linkServedRouting()
	s.users = sync.OnceValue(s.findUsers)
	s.namesakes = sync.OnceValue(s.findNamesakes)
	s.strayRoutes = sync.OnceValue(s.findStrayRoutes)
	s.managers = sync.OnceValue(s.findManagers)
	return s
}

// Resources returns the resources of a linked file. An assignment appears once for each cluster that asks for it, and
// replaces the entries of those clusters. Of equal clusters, only the first counts.
func (s *Set) Resources(f *eds.File) []*eds.Resource {
	out := make([]*eds.Resource, 0, len(f.Resources))
	for _, r := range f.Resources {
		if with, ok := s.replaced[r]; ok {
			out = append(out, with...)
		} else {
			out = append(out, r)
		}
	}
	return out
}

// Of returns the deployment of a resource or of a copy of it, or nil if the resource has no cluster.
func (s *Set) Of(r *eds.Resource) *Deployment {
	if s == nil || r.Cluster == nil {
		return nil
	}
	return s.groups[s.groupOf(r.Surroundings(), r.Cluster.File)]
}

// OfConfig returns the deployment of a bootstrap, listener or route configuration, or nil. s may be nil.
func (s *Set) OfConfig(c *eds.Config) *Deployment {
	if s == nil {
		return nil
	}
	if owner, isKnown := s.owners[c.Message]; isKnown && c.Entry.Surroundings() == nil { // it may have moved
		return s.groups[owner]
	}
	return s.groups[s.groupOf(c.Entry.Surroundings(), c.Entry.File)]
}

// BuildOf returns what is known about the Envoy that receives a resource, a listener or a route configuration. listed are the
// user's patterns of custom types. s may be nil.
func (s *Set) BuildOf(r *eds.Resource, listed []string) custombuild.Build {
	build := custombuild.Build{Running: cmp.Or(r.NamedBy, r).Shape == eds.ShapeConfigDump || r.Shape.ListsHosts(), Listed: listed}
	b := r.Surroundings()
	if b == nil && s != nil && len(s.managed) > 0 {
		b = s.groupOf(nil, r.File).bootstrap
	}
	if b != nil {
		build.Node = b.Message.GetNode()
	}
	return build
}

func (s *Set) addFile(f *eds.File) {
	for _, b := range f.Bootstraps() {
		s.deployment(b, b.File)
	}

	for _, r := range f.Used() {
		if r.Cluster == nil {
			continue
		}
		s.addCluster(cmp.Or(s.paired[r], r))

		// Files that are written by hand have no type_url, and often hold only some of the clusters.
		isInResponse := r.Shape == eds.ShapeCDS && r.Response != nil && r.Response.TypeURL != ""
		if isInResponse && r.Cluster.Index == 0 {
			s.deployment(r.Surroundings(), r.Cluster.File).cdsResponses++
		}
	}

	for _, l := range f.Listeners() {
		d := s.deployment(l.Bootstrap, l.File)
		d.listeners = append(d.listeners, l)
		s.owners[l.Message] = s.groupOf(l.Bootstrap, l.File)
	}

	for _, rc := range f.RetiredRoutes {
		d := s.deployment(rc.Bootstrap, rc.File)
		d.retired = append(d.retired, rc)
	}
	state := f.State()
	for _, rc := range f.RouteConfigs() {
		d := s.deployment(rc.Bootstrap, rc.File)
		if state.IsRetired(rc.Message.GetName()) {
			d.retired = append(d.retired, rc)
			continue
		}
		d.routes = append(d.routes, rc)
		s.owners[rc.Message] = s.groupOf(rc.Bootstrap, rc.File)
		s.routeFiles.add(rc.Message.GetName(), rc.File)
		if rc.Bootstrap == nil {
			s.routes.add(rc.Message.GetName(), s.locate(rc.File), &rc)
		}
	}

	for _, c := range f.Configs {
		if slices.ContainsFunc(c.Entry.Problems, losesValueOfRoute) {
			s.hasUnreadRoutes[c.Entry.File] = true
		}
		if c.Fact != nil && c.Fact.LacksCluster() {
			d := s.deployment(c.Entry.Surroundings(), f.Name)
			d.unusable = append(d.unusable, c.Fact.Name)
		}
	}

	listsAllClusters := f.AllClusters && len(f.Resources) > 0
	if isEmptyCDSResponse(f) || listsAllClusters {
		s.deployment(f.Resources[0].Surroundings(), f.Name).cdsResponses++
	} else if f.AllClusters && len(f.Configs) > 0 {
		s.deployment(f.Configs[0].Entry.Surroundings(), f.Name).cdsResponses++
	}
}

// isEmptyCDSResponse reports whether a file says that the proxy has no dynamic cluster.
func isEmptyCDSResponse(f *eds.File) bool {
	if len(f.Resources) != 1 {
		return false
	}
	response := f.Resources[0].Response
	return response != nil && response.Count == 0 && strings.HasSuffix(response.TypeURL, "/envoy.config.cluster.v3.Cluster")
}

func (s *Set) addCluster(r *eds.Resource) {
	name, b := r.Cluster.Message.GetName(), r.Surroundings()
	d := s.deployment(b, r.Cluster.File)
	s.clusterFiles.add(name, r.Cluster.File)
	if r.IsAggregate() {
		d.aggregates = append(d.aggregates, r.Cluster)
	}
	d.dumped = d.dumped || r.Shape == eds.ShapeConfigDump
	if b == nil {
		d.looseClusters = append(d.looseClusters, name)
		s.clusters.add(name, s.locate(r.Cluster.File), r)
		return
	}
	static := slices.Contains(b.Named(name), r.Cluster)
	if d.clusters[name] == nil || static { // CDS cannot replace a static cluster
		d.clusters[name] = r
	}
	if static && r.Kind() == eds.KindAssignment && b.Assignments[name] == nil {
		b.Assignments[name] = r // zone-aware routing looks up the local cluster here
	}
}

func (s *Set) deployment(b *eds.Bootstrap, file string) *Deployment {
	g := s.groupOf(b, file)
	if s.groups[g] == nil {
		if g.bootstrap != nil {
			file = g.bootstrap.File
		}
		d := &Deployment{File: file, Bootstrap: g.bootstrap, set: s, clusters: map[string]*eds.Resource{}}
		s.groups[g], s.Deployments = d, append(s.Deployments, d)
	}
	return s.groups[g]
}

// groupOf places something from a file. Without a bootstrap of its own, it belongs to the only managed one beside it.
func (s *Set) groupOf(b *eds.Bootstrap, file string) group {
	if b != nil {
		return group{bootstrap: b}
	}
	a := s.locate(file).labelArea()
	if beside := s.managed[a]; len(beside) == 1 {
		return group{bootstrap: beside[0]}
	}
	return group{area: a}
}

func (s *Set) locate(file string) location {
	if at, ok := s.locations[file]; ok {
		return at
	}
	return locate(s.cwd, file)
}

func (s *Set) locationOf(r *eds.Resource) location {
	at := s.locate(r.File)
	at.doc = r.Node.Document()
	if r.Embedded {
		docs, line := s.docs[r.File], r.Start().Line
		if next := sort.Search(len(docs), func(i int) bool { return docs[i].Span().Start.Line > line }); next > 0 {
			at.namespace = envoyjson.TextOf(envoyjson.Child(docs[next-1].Root, "metadata"), "namespace")
		}
	}
	return at
}

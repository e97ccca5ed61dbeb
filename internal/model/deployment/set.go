// Package deployment groups resources by the proxy that receives them, and follows their names from listeners to hosts. Package plan
// has decided which of them go together, and the loader has followed the references by path.
package deployment

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/custombuild"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Set is the result of linking a number of files.
type Set struct {
	// Deployments are in the order of the files.
	Deployments []*Deployment

	links  Links
	inputs Inputs

	uses      []*use
	byCluster map[proto.Message][]*use
	byHosts   map[hostsKey]*use
	replaced  map[*eds.Resource][]*eds.Resource // what pairing made of an assignment or of a cluster's entry

	asides       map[*eds.Resource]*use // by the NamedBy of their resources
	asidesByFile map[string][]Aside

	groups  map[Group]*Deployment
	byFile  map[string]Group                // the first one of each file with resources that have no bootstrap
	holders map[proto.Message][]*Deployment // of each Part: its own deployment, and then those that request it

	clusterNames    map[string]bool
	hasUnreadRoutes map[string]bool // by file; see losesValueOfRoute

	views    *sync.Map // the result of ViewsOf for each Part
	managers func() managerIndex
	lenders  func() lenderIndex // see BorrowRoutes; may be nil
	kept     func() *Set        // see KeepRoutes; may be nil
}

// Link applies some links to the files that they were planned for. Use Resources to get the paired resources of each file.
func Link(files []*eds.File, links Links, inputs Inputs) *Set {
	if inputs.Identify == nil {
		inputs.Identify = func(file string) string { return file }
	}
	if inputs.InSettings == nil {
		inputs.InSettings = func(string) string { return "" }
	}
	s := &Set{
		links: links, inputs: inputs,
		byCluster: map[proto.Message][]*use{}, byHosts: map[hostsKey]*use{}, replaced: map[*eds.Resource][]*eds.Resource{},
		asides: map[*eds.Resource]*use{}, asidesByFile: map[string][]Aside{},
		groups: map[Group]*Deployment{}, byFile: map[string]Group{}, holders: map[proto.Message][]*Deployment{},
		clusterNames: map[string]bool{}, hasUnreadRoutes: map[string]bool{}, views: &sync.Map{},
	}

	maps.Copy(s.byFile, links.HomesOfEmpty)
	for _, f := range files {
		s.addReceivers(f)
	}
	s.addUses(links.Uses)
	for _, f := range files {
		s.addFile(f)
	}
	s.addSuppliers()
	s.addRequests()
	s.addReaches()
	s.addAsides()

	s.managers = sync.OnceValue(s.findManagers)
	return s
}

// addReceivers gives the served clusters of a file their bootstrap. Like a dumped one, it affects the traffic but never a verdict.
func (s *Set) addReceivers(f *eds.File) {
	for _, r := range f.Resources {
		if r.Cluster != nil && r.Surroundings() == nil {
			r.Dumped = s.links.Homes[r.Cluster.Message].Receiver
			cmp.Or(r.NamedBy, r).Dumped = r.Dumped
		}
	}
}

func (s *Set) addSuppliers() {
	for g, d := range s.groups {
		d.suppliers = grouping.Map(s.links.Suppliers[g], func(supplier Group) *Deployment { return s.groups[supplier] })
	}
}

// addRequests gives the listeners the routes that they ask for.
func (s *Set) addRequests() {
	for _, request := range s.links.Requests {
		d, routes := s.holders[request.Listener.Message][0], request.Routes.Message.(*routev3.RouteConfiguration)
		if d.served[routes.GetName()] != nil {
			continue
		}
		d.served[routes.GetName()] = &eds.RouteConfig{Message: routes, File: request.Routes.File}
		d.hasInferredRoutes = d.hasInferredRoutes || request.IsInferred()
		if !slices.Contains(s.holders[routes], d) {
			s.holders[routes] = append(s.holders[routes], d)
		}
	}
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
	return s.groups[s.groupOf(r.Cluster.Message, r.Surroundings(), r.Cluster.File)]
}

// OfConfig returns the deployment of a bootstrap, listener or route configuration, or nil. s may be nil.
func (s *Set) OfConfig(c *eds.Config) *Deployment {
	if s == nil {
		return nil
	}
	return s.groups[s.groupOf(c.Message, c.Entry.Surroundings(), c.Entry.File)]
}

// BuildOf returns what is known about the Envoy that receives a resource, a listener or a route configuration. listed are the
// user's patterns of custom types. s may be nil.
func (s *Set) BuildOf(r *eds.Resource, listed []string) custombuild.Build {
	build := custombuild.Build{Running: cmp.Or(r.NamedBy, r).Shape == eds.ShapeConfigDump || r.Shape.ListsHosts(), Listed: listed}
	b := r.Surroundings()
	if b == nil && s != nil {
		b = s.byFile[r.File].Bootstrap
	}
	if b != nil {
		build.Node = b.Message.GetNode()
	}
	return build
}

func (s *Set) addFile(f *eds.File) {
	for _, b := range f.Bootstraps() {
		s.deployment(nil, b, b.File)
	}

	for _, r := range f.Used() {
		if r.Cluster == nil {
			continue
		}
		s.addCluster(s.withHosts(r))

		// Files that are written by hand have no type_url, and often hold only some of the clusters.
		isInResponse := r.Shape == eds.ShapeCDS && r.Response != nil && r.Response.TypeURL != ""
		if isInResponse && r.Cluster.Index == 0 {
			s.deployment(r.Cluster.Message, r.Surroundings(), r.Cluster.File).cdsResponses++
		}
	}

	for _, l := range f.Listeners() {
		d := s.deployment(l.Message, l.Bootstrap, l.File)
		d.listeners = append(d.listeners, l)
		s.holders[l.Message] = []*Deployment{d}
	}

	for _, rc := range f.RetiredRoutes {
		d := s.deployment(rc.Message, rc.Bootstrap, rc.File)
		d.retired = append(d.retired, rc)
	}
	state := f.State()
	for _, rc := range f.RouteConfigs() {
		d := s.deployment(rc.Message, rc.Bootstrap, rc.File)
		if state.IsRetired(rc.Message.GetName()) {
			d.retired = append(d.retired, rc)
			continue
		}
		d.routes = append(d.routes, rc)
		s.holders[rc.Message] = []*Deployment{d}
		if s.links.Homes[rc.Message].IsRequested {
			d.requested = append(d.requested, rc)
		}
	}

	for _, c := range f.Configs {
		if slices.ContainsFunc(c.Entry.Problems, losesValueOfRoute) {
			s.hasUnreadRoutes[c.Entry.File] = true
		}
		if c.Fact != nil && c.Fact.LacksCluster() {
			d := s.deployment(nil, c.Entry.Surroundings(), f.Name)
			d.unusable = append(d.unusable, c.Fact.Name)
		}
	}

	if state := f.State(); state != nil && state.SeemsFiltered && len(f.Resources) > 0 {
		s.deployment(nil, f.Resources[0].Surroundings(), f.Name).isFiltered = true
	}

	listsAllClusters := f.AllClusters && len(f.Resources) > 0
	if isEmptyCDSResponse(f) || listsAllClusters {
		s.deployment(nil, f.Resources[0].Surroundings(), f.Name).cdsResponses++
	} else if f.AllClusters && len(f.Configs) > 0 {
		s.deployment(nil, f.Configs[0].Entry.Surroundings(), f.Name).cdsResponses++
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
	d := s.deployment(r.Cluster.Message, b, r.Cluster.File)
	s.clusterNames[name] = true
	if r.IsAggregate() {
		d.aggregates = append(d.aggregates, r.Cluster)
		s.holders[r.Cluster.Message] = []*Deployment{d}
	}
	d.dumped = d.dumped || r.Shape == eds.ShapeConfigDump

	static := b != nil && slices.Contains(b.Named(name), r.Cluster)
	if d.clusters[name] == nil || static { // CDS cannot replace a static cluster
		d.clusters[name] = r
	}
	if static && r.Kind() == eds.KindAssignment && b.Assignments[name] == nil {
		b.Assignments[name] = r // zone-aware routing looks up the local cluster here
	}
}

// deployment returns the one for groupOf, and adds it if it is new.
func (s *Set) deployment(m proto.Message, b *eds.Bootstrap, file string) *Deployment {
	g := s.groupOf(m, b, file)
	if _, isKnown := s.byFile[file]; !isKnown {
		s.byFile[file] = g
	}
	isRequested := s.links.Homes[m].IsRequested
	if d := s.groups[g]; d != nil {
		if d.hasOnlyRequested && !isRequested {
			d.File, d.hasOnlyRequested = file, false
		}
		return d
	}

	d := &Deployment{
		File: file, Bootstrap: g.Bootstrap, set: s, hasServedListeners: s.links.HasServedListeners[g.Bootstrap],
		clusters: map[string]*eds.Resource{}, reached: map[string]*eds.Resource{}, served: map[string]*eds.RouteConfig{},
		tied: map[string][]*eds.Resource{}, isLastResort: map[string]bool{},
	}
	if g.Bootstrap != nil {
		d.File = g.Bootstrap.File
	}
	d.hasOnlyRequested = isRequested && g.Bootstrap == nil
	s.groups[g] = d
	s.Deployments = append(s.Deployments, d)
	return d
}

// groupOf places a message, which may be nil, from a file. b is the bootstrap around it, if it has one.
func (s *Set) groupOf(m proto.Message, b *eds.Bootstrap, file string) Group {
	if home, isServed := s.links.Homes[m]; isServed {
		return home.Group
	}
	if b != nil {
		return Group{Bootstrap: b}
	}
	if g, isKnown := s.byFile[file]; isKnown {
		return g
	}
	return Group{Key: file}
}

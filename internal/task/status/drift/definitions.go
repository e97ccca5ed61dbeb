package drift

import (
	"cmp"
	"context"
	"maps"
	"path/filepath"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/xdsfile"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/eds"
)

// definitions adds the clusters, route configurations and listeners in files to a reference. An entry is nil if the files disagree.
type definitions struct {
	Reference
	clusters   map[string]*servedCluster // those that use EDS
	routes     map[string]*routeConfig
	cdsFiles   map[string][]*servedCluster // all clusters of each file that a proxy can read as its CDS
	ldsFiles   map[string][]*listener
	rdsFiles   map[string]map[string]*routeConfig // by file and name
	files      map[subject]string
	bootstraps []*bootstrapFile

	named        []namedFile
	hasBootstrap map[string]bool // the files that a bootstrap leads to
	definedIn    map[resourceName][]string
}

type resourceName struct {
	kind xdsfile.Kind
	name string
}

func withDefinitions(r Reference, files []*workspace.File) *definitions {
	d := &definitions{
		Reference: r, clusters: map[string]*servedCluster{}, routes: map[string]*routeConfig{},
		cdsFiles: map[string][]*servedCluster{}, ldsFiles: map[string][]*listener{}, files: map[subject]string{},
		rdsFiles: map[string]map[string]*routeConfig{}, bootstraps: bootstrapsIn(files),
		hasBootstrap: map[string]bool{}, definedIn: map[resourceName][]string{},
	}
	for _, f := range files {
		if f.Referenced {
			continue
		}
		d.named = append(d.named, namedFilesOf(f)...)
		for _, resource := range f.Used() {
			if c := resource.Cluster; c != nil && !c.FromFlag {
				d.addCluster(resource)
			}
			if resource.Kind() == eds.KindAssignment {
				d.addName(xdsfile.EDS, resource.Name, resource.File)
			}
		}
		for _, c := range f.Configs {
			if m, ok := c.Message.(*listenerv3.Listener); ok && !c.Inactive && !c.Unchecked {
				d.ldsFiles[c.Entry.File] = append(d.ldsFiles[c.Entry.File], decodedListener(m))
				d.addName(xdsfile.LDS, m.GetName(), c.Entry.File)
			}
			if m, ok := c.Message.(*routev3.RouteConfiguration); ok && !c.Inactive {
				d.addRoutes(m, c.Entry.File)
			}
		}
	}

	for _, f := range d.named {
		if f.bootstrap != nil {
			d.hasBootstrap[f.File] = true
		}
	}
	return d
}

func (d *definitions) addName(kind xdsfile.Kind, name, file string) {
	key := resourceName{kind, name}
	d.definedIn[key] = append(d.definedIn[key], file)
}

func (d *definitions) addRoutes(m *routev3.RouteConfiguration, file string) {
	if d.rdsFiles[file] == nil {
		d.rdsFiles[file] = map[string]*routeConfig{}
	}

	config := newRouteConfig(m, true)
	message := func(r *routeConfig) proto.Message { return r.message() }
	define(d.routes, m.GetName(), config, message)
	define(d.rdsFiles[file], m.GetName(), config, message)
	d.files[routesNamed(m.GetName())] = file
	d.addName(xdsfile.RDS, m.GetName(), file)
}

func (d *definitions) addCluster(r *eds.Resource) {
	c := r.Cluster
	served := newServedCluster(c.Message)
	served.isReduced = source.IsReduced(r)
	if policy.ClusterType(c.Message) == policy.TypeEDS {
		define(d.clusters, c.Message.GetName(), served.relayed(), func(s *servedCluster) proto.Message { return s.message })
		d.files[clusterNamed(c.Message.GetName())] = c.File
	}

	isNamed := r.Bootstrap != nil && r.Bootstrap.CDSFile == c.File
	if r.Origin == eds.OriginCDS && (isNamed || isInResponse(c)) {
		d.addName(xdsfile.CDS, c.Message.GetName(), c.File)
		d.cdsFiles[c.File] = append(d.cdsFiles[c.File], served)
	}
}

// isInResponse reports whether a cluster's document is a DiscoveryResponse, which is the only form that Envoy reads as CDS.
func isInResponse(c *eds.Cluster) bool {
	return c.Node.IsValid() && envoyjson.Has(c.Node.Document().Root, "resources")
}

func define[T any](all map[string]*T, name string, value *T, message func(*T) proto.Message) {
	if other, known := all[name]; known && (other == nil || !proto.Equal(message(other), message(value))) {
		value = nil
	}
	all[name] = value
}

// awaitsCDSFile reports whether a proxy has no cluster from its CDS file, and a file may be that one: it has the same name, or the
// proxy has refused its own.
func (s *snapshot) awaitsCDSFile(name string) bool {
	isFromCDS := func(c *cluster) bool { return c.viaCDS }
	if !s.cds.IsFile() || len(s.warming) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(s.clusters)), isFromCDS) {
		return false
	}
	return filepath.Base(name) == filepath.Base(s.cds.FilePath()) || s.found.has(allCDS, CodeRejected, CodeFileUnparsable)
}

// cdsFileOf returns the name of the only file that can be the one from which a proxy reads its clusters, or "".
func (d *definitions) cdsFileOf(s *snapshot) string {
	isHeld := func(c *servedCluster) bool {
		own := s.config(c.message.GetName())
		return own != nil && own.viaCDS
	}

	var names []string
	for name, clusters := range d.cdsFiles {
		mayHaveLoaded := s.cds.IsFile() && slices.ContainsFunc(clusters, isHeld)
		if mayHaveLoaded || s.awaitsCDSFile(name) {
			names = append(names, name)
		}
	}
	if len(names) != 1 {
		return ""
	}
	return names[0]
}

// expectListeners compares the listeners that exactly one file defines. If the proxy reads LDS from a file, the only file with
// any of its listeners must have all.
func (d *definitions) expectListeners(s *snapshot) {
	definedIn := map[string]int{}
	shared := map[string]bool{}
	for file, listeners := range d.ldsFiles {
		for _, l := range listeners {
			if name := l.name; s.listeners[name] != nil && len(s.names) == 0 {
				definedIn[name]++
				shared[file] = true
				s.expectedListeners[name] = l
				s.offer.files[listenerNamed(name)] = file
			}
		}
	}
	maps.DeleteFunc(s.expectedListeners, func(name string, _ *listener) bool { return definedIn[name] > 1 })
	if files := slices.Collect(maps.Keys(shared)); len(files) == 1 && s.lds.IsFile() {
		s.expectListeners(d.ldsFiles[files[0]])
		s.offer.files[allLDS] = files[0]
	}
}

// mayComeFrom reports whether a cluster in a file can be the definition of one that a proxy holds.
func (c *clusterConfig) mayComeFrom(written *servedCluster) bool {
	switch {
	case c.definition == nil:
		return false
	case c.viaCDS && envoyapi.UsesADS(c.definition.Message): // a server that reads the file replaces its source of endpoints
		return true
	}
	return newConfig(&eds.Cluster{Message: written.message}).kind == c.kind
}

func (d *definitions) expect(ctx context.Context, s *snapshot) error {
	own := s.ownBootstrap(d.bootstraps)
	named := d.namedBy(own)
	read := d.filesReadBy(s, named)

	for _, c := range s.candidates() {
		if served := d.clusters[c.name]; served != nil && c.mayComeFrom(served) {
			s.served[c.name] = served
			s.offer.files[clusterNamed(c.name)] = d.files[clusterNamed(c.name)]
		}
	}
	d.expectRouting(s, read)
	err := d.Reference.expect(ctx, s)
	if file := cmp.Or(read[allCDS].comparedName(s), d.cdsFileOf(s)); file != "" {
		s.expectClusters(d.cdsFiles[file])
		s.offer.files[allCDS] = file
	}
	if own != nil {
		s.expectBootstrap(own)
	}

	s.addFileGaps(named, read)
	return err
}

// expectRouting takes routes and listeners from the files that are known to be their sources, and otherwise finds them by name.
func (d *definitions) expectRouting(s *snapshot, read map[subject]namedFile) {
	for name := range s.routes {
		of := routesNamed(name)
		if f, ok := read[of]; ok && f.IsBroken() && len(f.Names) == 0 { // a difference would come with the advice to load it
			continue
		}

		file := read[of].comparedName(s)
		s.expectRoutes(name, cmp.Or(d.rdsFiles[file][name], d.routes[name]))
		s.offer.files[of] = cmp.Or(file, d.files[of])
	}

	file := read[allLDS].comparedName(s)
	if file == "" {
		d.expectListeners(s)
		return
	}
	s.expectListeners(d.ldsFiles[file])
	s.offer.files[allLDS] = file
	for _, l := range d.ldsFiles[file] {
		s.offer.files[listenerNamed(l.name)] = file
	}
}

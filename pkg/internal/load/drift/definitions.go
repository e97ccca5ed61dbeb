package drift

import (
	"context"
	"maps"
	"path/filepath"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
)

// definitions adds the clusters, route configurations and listeners in files to a reference. An entry is nil if the files disagree.
type definitions struct {
	Reference
	clusters   map[string]*servedCluster // those that use EDS
	routes     map[string]*routeConfig
	cdsFiles   map[string][]*servedCluster // all clusters of each file that a proxy can read as its CDS
	ldsFiles   map[string][]*listener
	files      map[subject]string
	bootstraps []*bootstrapFile
	missing    []missingFile
}

func withDefinitions(r Reference, files []*workspace.File) *definitions {
	d := &definitions{
		Reference: r, clusters: map[string]*servedCluster{}, routes: map[string]*routeConfig{},
		cdsFiles: map[string][]*servedCluster{}, ldsFiles: map[string][]*listener{}, files: map[subject]string{},
		bootstraps: bootstrapsIn(files),
	}
	for _, f := range files {
		if f.Referenced {
			continue
		}
		d.missing = append(d.missing, missingFilesOf(f)...)
		for _, resource := range f.Used() {
			if c := resource.Cluster; c != nil && !c.FromFlag {
				d.addCluster(resource)
			}
		}
		for _, c := range f.Configs {
			if m, ok := c.Message.(*listenerv3.Listener); ok && !c.Inactive && !c.Unchecked {
				d.ldsFiles[c.Entry.File] = append(d.ldsFiles[c.Entry.File], decodedListener(m))
			}
			if m, ok := c.Message.(*routev3.RouteConfiguration); ok && !c.Inactive {
				define(d.routes, m.GetName(), newRouteConfig(m, true), func(r *routeConfig) proto.Message { return r.message() })
				d.files[routesNamed(m.GetName())] = c.Entry.File
			}
		}
	}
	return d
}

func (d *definitions) addCluster(r *eds.Resource) {
	c := r.Cluster
	served := newServedCluster(c.Message)
	served.isReduced = source.IsReduced(r)
	if eds.ClusterType(c.Message) == eds.TypeEDS {
		define(d.clusters, c.Message.GetName(), served.relayed(), func(s *servedCluster) proto.Message { return s.message })
		d.files[clusterNamed(c.Message.GetName())] = c.File
	}
	if r.Origin == eds.OriginCDS && isInResponse(c) {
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
	case c.viaCDS && usesADS(c.definition.Message): // a server that reads the file replaces its source of endpoints
		return true
	}
	return newConfig(&eds.Cluster{Message: written.message}).kind == c.kind
}

func (d *definitions) expect(ctx context.Context, s *snapshot) error {
	for _, c := range s.candidates() {
		if served := d.clusters[c.name]; served != nil && c.mayComeFrom(served) {
			s.served[c.name] = served
			s.offer.files[clusterNamed(c.name)] = d.files[clusterNamed(c.name)]
		}
	}
	for name := range s.routes {
		s.expectRoutes(name, d.routes[name])
		s.offer.files[routesNamed(name)] = d.files[routesNamed(name)]
	}
	d.expectListeners(s)
	err := d.Reference.expect(ctx, s)
	if file := d.cdsFileOf(s); file != "" {
		s.expectClusters(d.cdsFiles[file])
		s.offer.files[allCDS] = file
	}
	own := s.ownBootstrap(d.bootstraps)
	if own != nil {
		s.expectBootstrap(own)
	}
	s.warnOfMissingFiles(d.missing, own)
	return err
}

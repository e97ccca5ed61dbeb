package drift

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ErrUnrelated is Proxy.Err if none of the SharedFiles defines a resource that the proxy gets through xDS.
var ErrUnrelated = errors.New("no file defines a resource that the proxy gets through xDS")

// SharedFiles returns a reference made of the files that define a proxy's bootstrap or dynamic resources. Unlike with Files, the
// user has not said that they are its source, so the other files and the assignments that it has no cluster for are ignored.
func SharedFiles(files []*workspace.File) Reference { return sharedFiles(files) }

type sharedFiles []*workspace.File

func (all sharedFiles) expect(ctx context.Context, s *snapshot) error {
	dynamic := s.dynamicNames()
	files := slices.DeleteFunc(slices.Clone(all), func(f *workspace.File) bool { return !s.sharesResource(f, dynamic) })
	if len(files) == 0 {
		return ErrUnrelated
	}
	var resources []*eds.Resource
	for _, f := range files {
		for _, r := range f.Used() {
			if r.Kind() == eds.KindAssignment && !r.Unreadable && dynamic[r.Name] {
				resources = append(resources, r)
			}
		}
	}
	targets, conflicts := newAssignments(resources)
	for _, name := range slices.Sorted(maps.Keys(conflicts)) {
		s.note(fmt.Sprintf("not compared: %s", conflicts[name]))
	}
	return withDefinitions(targets, files).expect(ctx, s)
}

// dynamicNames returns the names of the clusters and assignments that the proxy gets through xDS.
func (s *holdings) dynamicNames() map[string]bool {
	names := map[string]bool{}
	add := func(c *clusterConfig) {
		names[c.name] = true
		names[c.service] = true
	}
	for _, c := range s.clusters {
		if c.viaCDS || c.isEDS() {
			add(&c.clusterConfig)
		}
	}
	for _, c := range s.warming {
		add(c)
	}
	return names
}

func (s *snapshot) sharesResource(f *workspace.File, dynamic map[string]bool) bool {
	isInCDS := func(r *eds.Resource) bool {
		return r.Cluster != nil && r.Origin == eds.OriginCDS && isInResponse(r.Cluster)
	}
	if slices.ContainsFunc(f.Used(), isInCDS) && s.awaitsCDSFile(f.Name) {
		return true
	}

	if slices.ContainsFunc(namedFilesOf(f), func(n namedFile) bool { return n.isReadBy(s) && n.isDeployed() }) {
		return true
	}

	isHeld := func(r *eds.Resource) bool {
		holdsCluster := r.Cluster != nil && dynamic[r.Cluster.Message.GetName()]
		return holdsCluster || dynamic[r.Name]
	}
	hasRouting := func(c *eds.Config) bool {
		switch m := c.Message.(type) {
		case *routev3.RouteConfiguration:
			return s.routes[m.GetName()] != nil
		case *listenerv3.Listener:
			return s.listeners[m.GetName()] != nil
		}
		return false
	}
	mayBeOwn := func(b *bootstrapFile) bool { return b.likeness(s) > 0 }
	return slices.ContainsFunc(bootstrapsIn([]*workspace.File{f}), mayBeOwn) ||
		slices.ContainsFunc(f.Used(), isHeld) || slices.ContainsFunc(f.Configs, hasRouting)
}

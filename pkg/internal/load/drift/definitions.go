package drift

import (
	"context"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// definitions adds the EDS clusters and route configurations in files to a reference. An entry is nil if the files disagree.
type definitions struct {
	Reference
	clusters map[string]*servedCluster
	routes   map[string]*routeConfig
}

func withDefinitions(r Reference, files []*workspace.File) Reference {
	d := &definitions{r, map[string]*servedCluster{}, map[string]*routeConfig{}}
	for _, f := range files {
		if f.Referenced {
			continue
		}
		for _, resource := range f.Used() {
			if c := resource.Cluster; c != nil && !c.FromFlag && eds.ClusterType(c.Message) == eds.TypeEDS {
				define(d.clusters, c.Message.GetName(), newServedCluster(c.Message), func(s *servedCluster) proto.Message { return s.message })
			}
		}
		for _, c := range f.Configs {
			if m, ok := c.Message.(*routev3.RouteConfiguration); ok && !c.Inactive {
				define(d.routes, m.GetName(), newRouteConfig(m, true), func(r *routeConfig) proto.Message { return r.message() })
			}
		}
	}
	return d
}

func define[T any](all map[string]*T, name string, value *T, message func(*T) proto.Message) {
	if other, known := all[name]; known && (other == nil || !proto.Equal(message(other), message(value))) {
		value = nil
	}
	all[name] = value
}

func (d *definitions) expect(ctx context.Context, s *snapshot) error {
	for _, c := range s.candidates() {
		// A server that reads the same files may give the cluster another source of endpoints.
		if served := d.clusters[c.name]; served != nil && c.definition != nil && newConfig(&eds.Cluster{Message: served.message}).kind == c.kind {
			s.served[c.name] = served
		}
	}
	for name := range s.routes {
		s.expectRoutes(name, d.routes[name])
	}
	return d.Reference.expect(ctx, s)
}

package drift

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Live is a running client. An Envoy receives GET requests for three pages, and for /server_info if a server is asked
// as its node. Each node that a gRPC process
// reports counts as one proxy. The client's names apply in addition to Options.Names.
type Live struct {
	*source.Client
	// First, if set, takes the place of the first reading. The proxy is then read only to settle a difference.
	First *source.Reading
}

func (c Live) name() string { return c.Name }

func (c Live) read(ctx context.Context, d *decoder) ([]*snapshot, error) {
	if c.Kind == diag.GRPC {
		return c.readCSDS(ctx)
	}
	pages, err := c.Pages(ctx, admindump.StatsPage)
	if err != nil {
		return nil, err
	}
	return c.decode(&source.Reading{Pages: pages, Taken: time.Now()}, d)
}

func (c Live) decode(r *source.Reading, d *decoder) ([]*snapshot, error) {
	s := newSnapshot(c.Name, c.Names)
	s.liveNode = c.Node
	s.taken = r.Taken
	return []*snapshot{s}, d.decode(s, r.Pages)
}

// alreadyRead is a running Envoy as of Live.First.
type alreadyRead struct{ Live }

func (c alreadyRead) read(_ context.Context, d *decoder) ([]*snapshot, error) {
	return c.decode(c.First, d)
}

// firstReadingOf returns the source from which the first reading of a proxy comes.
func firstReadingOf(proxy Source) Source {
	if live, ok := proxy.(Live); ok && live.First != nil {
		return alreadyRead{live}
	}
	return proxy
}

func (c Live) readCSDS(ctx context.Context) ([]*snapshot, error) {
	configs, err := xds.ReadCSDS(ctx, c.Dial)
	if err != nil {
		return nil, c.CSDSError(ctx, err)
	}
	var out []*snapshot
	byNode := map[string]*snapshot{} // gRPC has one client per channel target, all with the same node
	for _, config := range configs {
		s := byNode[config.Node.GetId()]
		if s == nil {
			s = newSnapshot(c.Name, c.Names)
			s.client, s.node, s.adsTransport = diag.GRPC, config.Node, xds.SotW
			s.takeState(admindump.InspectCSDS())
			byNode[config.Node.GetId()] = s
			out = append(out, s)
		}
		for _, r := range config.Resources {
			s.addClientResource(r)
		}
	}
	if len(out) == 0 {
		return nil, errors.New("the process has no xDS client")
	}
	if len(out) > 1 {
		for _, s := range out {
			s.source = fmt.Sprintf("%s (%s)", c.Name, s.node.GetId())
		}
	}
	return out, nil
}

func (s *snapshot) addClientResource(r xds.ClientResource) {
	s.addFacts(admindump.InspectCSDS(source.ClientEntries([]xds.ClientResource{r}, nil)).Facts)
	if _, isAssignment := envoyapi.VersionOfURL(r.TypeURL); !isAssignment {
		s.addClientRouting(r)
		return
	}
	config := clusterConfig{name: r.Name, service: r.Name, kind: kindEDS}
	if r.Resource == nil {
		s.warming[r.Name] = &config
		return
	}
	config.definition = r.Resource.Cluster
	if config.definition != nil {
		config.name = config.definition.Message.GetName()
	}
	s.versions[clusterNamed(config.name)] = r.Version
	s.clusters[config.name] = &cluster{config, newEndpointSet(r.Resource.Assignment, eds.ShowsAll)}
}

// addClientRouting takes a listener or route configuration of a gRPC client, or the version of a cluster.
func (s *snapshot) addClientRouting(r xds.ClientResource) {
	t := served.Type(r.TypeURL)
	if t == served.Listeners && !slices.Contains(s.targets, r.Name) {
		s.targets = append(s.targets, r.Name)
		s.showsListeners = true
	}
	if r.Any == nil {
		return
	}
	switch m := served.Decode(t, r.Name, r.Version, r.Any).Message.(type) {
	case *listenerv3.Listener:
		s.listeners[r.Name] = decodedListener(m)
		s.versions[listenerNamed(r.Name)] = r.Version
	case *routev3.RouteConfiguration:
		s.routes[r.Name] = newRouteConfig(m, true)
		s.versions[routesNamed(r.Name)] = r.Version
	case *clusterv3.Cluster:
		s.versions[allCDS] = r.Version
	}
}

package drift

import (
	"context"
	"slices"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	statusv3 "github.com/envoyproxy/go-control-plane/envoy/service/status/v3"
	"google.golang.org/grpc"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// idleClients reports an xDS client without resources for each node id.
type idleClients struct {
	statusv3.UnimplementedClientStatusDiscoveryServiceServer
	nodes []string
}

func (c idleClients) FetchClientStatus(context.Context, *statusv3.ClientStatusRequest) (*statusv3.ClientStatusResponse, error) {
	reply := &statusv3.ClientStatusResponse{}
	for _, id := range c.nodes {
		reply.Config = append(reply.Config, &statusv3.ClientConfig{Node: &corev3.Node{Id: id}})
	}
	return reply, nil
}

func TestEachNodeOfAProcessIsAProxy(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ nodes, want []string }{
		{[]string{"x", "x"}, []string{"app"}},
		{[]string{"x", "y", "x"}, []string{"app (x)", "app (y)"}},
	} {
		dial := startGRPC(t, func(server *grpc.Server) {
			statusv3.RegisterClientStatusDiscoveryServiceServer(server, idleClients{nodes: tt.nodes})
		})
		var got []string
		for _, p := range run(t, []Source{Live{Client: &source.Client{Name: "app", Kind: diag.GRPC, Dial: dial}}}, Options{}).Proxies {
			got = append(got, p.Source)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("nodes %q: got %q, want %q", tt.nodes, got, tt.want)
		}
	}
}

func TestClientAssignmentIsNamedAfterItsCluster(t *testing.T) {
	t.Parallel()
	for want, definition := range map[string]*eds.Cluster{"web": nil, "frontend": {Message: parseCluster(`{"name": "frontend", "type": "EDS"}`)}} {
		s := newSnapshot("client", nil)
		s.addClientResource(xds.ClientResource{TypeURL: xds.AssignmentURL(xds.V3), Name: "web", Status: "ACKED", Resource: &eds.Resource{Cluster: definition}})
		if c := s.clusters[want]; c == nil || c.service != "web" {
			t.Errorf("got the clusters %v, want %s with the assignment web", s.clusters, want)
		}
	}
}

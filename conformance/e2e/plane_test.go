//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os/exec"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
)

// plane is a go-control-plane server for a rig, whose habits a test chooses before it listens.
type plane struct {
	*rig
	port      int
	node      string
	cache     cache.SnapshotCache
	source    cache.Cache // in place of cache, if set
	callbacks server.CallbackFuncs
	options   []grpc.ServerOption
	register  func(*grpc.Server, server.Server) // in place of ADS, if set
	server    *grpc.Server

	clusters               map[string]*clusterv3.Cluster
	assignments            map[string]*endpointv3.ClusterLoadAssignment
	cdsVersion, edsVersion int
}

// newPlane replaces the server of a new rig by one with the clusters web and cart.
func newPlane(t *testing.T) *plane {
	t.Helper()
	p := newReplica(newRig(t))
	p.vars["XDS"] = strconv.Itoa(p.port)
	return p
}

// newReplica returns a server to which the rig's Envoy does not connect.
func newReplica(r *rig) *plane {
	p := &plane{
		rig: r, port: freePort(r.t), node: "rig", cache: cache.NewSnapshotCache(false, cache.IDHash{}, nil),
		clusters: map[string]*clusterv3.Cluster{}, assignments: map[string]*endpointv3.ClusterLoadAssignment{},
	}
	return p.add("web", "127.0.0.1").add("cart", "127.0.0.9")
}

// add defines an EDS cluster with its assignment.
func (p *plane) add(name string, hosts ...string) *plane {
	p.clusters[name] = &clusterv3.Cluster{
		Name: name, ClusterDiscoveryType: &clusterv3.Cluster_Type{Type: clusterv3.Cluster_EDS},
		EdsClusterConfig: &clusterv3.Cluster_EdsClusterConfig{EdsConfig: &corev3.ConfigSource{
			ConfigSourceSpecifier: &corev3.ConfigSource_Ads{Ads: &corev3.AggregatedConfigSource{}}, InitialFetchTimeout: durationpb.New(2 * time.Second),
		}},
	}
	return p.assign(name, hosts...)
}

func (p *plane) remove(name string) *plane {
	delete(p.clusters, name)
	delete(p.assignments, name)
	return p
}

// edit replaces a cluster by a changed copy, because the cache may still be encoding the original.
func (p *plane) edit(name string, change func(*clusterv3.Cluster)) *plane {
	p.clusters[name] = proto.CloneOf(p.clusters[name])
	change(p.clusters[name])
	return p
}

// assign gives an assignment hosts on the port of the rig's backend, which listens only on 127.0.0.1.
func (p *plane) assign(name string, hosts ...string) *plane {
	port, err := strconv.ParseUint(p.vars["BACKEND"], 10, 16)
	p.must(err)
	group := &endpointv3.LocalityLbEndpoints{}
	for _, host := range hosts {
		socket := &corev3.SocketAddress{Address: host, PortSpecifier: &corev3.SocketAddress_PortValue{PortValue: uint32(port)}}
		endpoint := &endpointv3.Endpoint{Address: &corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: socket}}}
		group.LbEndpoints = append(group.LbEndpoints, &endpointv3.LbEndpoint{HostIdentifier: &endpointv3.LbEndpoint_Endpoint{Endpoint: endpoint}})
	}
	p.assignments[name] = &endpointv3.ClusterLoadAssignment{ClusterName: name, Endpoints: []*endpointv3.LocalityLbEndpoints{group}}
	return p
}

// push stores the snapshot, with a new version for the given types.
func (p *plane) push(changed ...string) *plane {
	if slices.Contains(changed, cds) {
		p.cdsVersion++
	}
	if slices.Contains(changed, eds) {
		p.edsVersion++
	}
	snapshot := &cache.Snapshot{Resources: p.snapshot.Resources}
	snapshot.Resources[types.Cluster] = cache.NewResources(fmt.Sprint("v", p.cdsVersion), resourcesOf(p.clusters))
	snapshot.Resources[types.Endpoint] = cache.NewResources(fmt.Sprint("v", p.edsVersion), resourcesOf(p.assignments))
	if err := p.cache.SetSnapshot(context.Background(), p.node, snapshot); err != nil {
		p.t.Error(err)
	}
	return p
}

func resourcesOf[M types.Resource](byName map[string]M) []types.Resource {
	var all []types.Resource
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		all = append(all, byName[name])
	}
	return all
}

func (p *plane) listen() *plane {
	p.t.Helper()
	lis, err := net.Listen("tcp", loopback(p.port))
	p.must(err)
	var source cache.Cache = p.cache
	if p.source != nil {
		source = p.source
	}
	s := grpc.NewServer(p.options...)
	services := server.NewServer(p.t.Context(), source, p.callbacks)
	if p.register != nil {
		p.register(s, services)
	} else {
		discoveryv3.RegisterAggregatedDiscoveryServiceServer(s, services)
	}
	go func() { _ = s.Serve(lis) }()
	p.t.Cleanup(s.Stop)
	p.server = s
	return p
}

// run serves the first snapshot to a new Envoy.
func (p *plane) run() *plane {
	p.t.Helper()
	p.push(cds, eds).listen().start()
	return p
}

func (p *plane) delta() *plane {
	p.configure("", "api_type: GRPC", "api_type: DELTA_GRPC")
	return p
}

// repeat calls change ten times a second, until the test ends or a minute has passed.
func (p *plane) repeat(change func(n int)) {
	var wg sync.WaitGroup
	p.t.Cleanup(wg.Wait)
	wg.Go(func() {
		for n := 1; n <= 600 && p.t.Context().Err() == nil; n++ {
			change(n)
			time.Sleep(100 * time.Millisecond)
		}
	})
}

func (p *plane) url() string { return "xds://" + loopback(p.port) }

// why asks about the proxy and the server.
func (p *plane) why(flags ...string) result {
	p.t.Helper()
	r := edsctl(p.t, slices.Concat([]string{"why", p.admin(), p.url(), "--plaintext"}, flags)...)
	p.t.Log(r.stdout + r.stderr)
	return r
}

func (p *plane) status() result {
	p.t.Helper()
	r := edsctl(p.t, "status", p.admin(), "--against", p.url(), "--plaintext")
	p.t.Log(r.stdout + r.stderr)
	return r
}

// watch follows the server as the proxy's node until the test ends.
func (p *plane) watch(flags ...string) *process {
	p.t.Helper()
	args := slices.Concat([]string{"watch", p.url(), "--plaintext", "--node-id", "rig", "-o", "ndjson"}, flags)
	return start(p.t, exec.Command(edsctlPath(p.t), args...))
}

// sendTraffic sends twenty requests a second through the proxy, as long as repeat does.
func (p *plane) sendTraffic() {
	client := &http.Client{Timeout: time.Second}
	p.repeat(func(int) {
		for range 2 {
			if resp, err := client.Get(p.expand("http://127.0.0.1:$LISTENER/")); err == nil {
				_ = resp.Body.Close()
			}
		}
	})
}

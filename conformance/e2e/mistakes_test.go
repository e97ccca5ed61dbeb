//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"
)

// wantReason checks that why and status give the same reason for an update that has not arrived, and that why has one cause.
func (p *plane) wantReason(texts ...string) {
	p.t.Helper()
	p.why().want(p.t, 1, append([]string{"1 cause found"}, texts...)...)
	if r := p.status(); r.code == 0 || !strings.Contains(r.stdout, texts[0]) {
		p.t.Errorf("status exits %d, and should fail with %q", r.code, texts[0])
	}
}

const pingEverySecond = "http2_protocol_options: {connection_keepalive: {interval: 1s, timeout: 60s}}"

// mistakes are common faults of control planes. Each plants one under a real Envoy, and checks that why or watch names it.
var mistakes = map[string]func(*testing.T, *plane){
	"new endpoints under the old version": func(t *testing.T, p *plane) {
		p.assign("web", "127.0.0.2").run().assign("web", "127.0.0.1").push()
		p.wantReason(`both have version "v1", so the server probably reused its version`, "still holds 127.0.0.2:", "[differs]")
		p.sendTraffic()
		r := p.why()
		r.want(t, 1, "requests fail: ")
		if !strings.HasPrefix(r.stdout, "not applied: ") {
			t.Error("the difference should come before the failures that it explains")
		}
		edsctl(t, "why", p.admin()).want(t, 1, "edsctl why admin://"+p.admin()+" xds://SERVER:PORT")
	},
	"snapshot under another node id": func(t *testing.T, p *plane) {
		p.node = "other"
		p.run()
		p.why("--timeout", "5s").want(t, 1, `the server has nothing for node id "rig"`)
		p.watch().waitFor(t, `"code":"no_response"`)
	},
	"service_name differs from the assignment's name": func(_ *testing.T, p *plane) {
		p.edit("web", func(c *clusterv3.Cluster) { c.EdsClusterConfig.ServiceName = "web-service" }).run()
		p.wantReason(`the server sends no assignment named "web-service" to this node, but has "web"`)
	},
	"cluster changes, and EDS is not resent": func(_ *testing.T, p *plane) {
		p.run().edit("web", func(c *clusterv3.Cluster) {
			c.ConnectTimeout = durationpb.New(time.Second)
			c.EdsClusterConfig.EdsConfig.InitialFetchTimeout = durationpb.New(0)
		})
		p.push(cds).await("/config_dump", "dynamic_warming_clusters")
		p.wantReason("CDS changed the cluster, and no assignment followed", "[warming]")
	},
	"invalid assignment is resent after every NACK": func(t *testing.T, p *plane) {
		p.callbacks.StreamRequestFunc = brake(func(req *discoveryv3.DiscoveryRequest) bool { return req.GetErrorDetail() != nil })
		p.run()
		watch := start(t, exec.Command(edsctlPath(t), "watch", "admin://"+p.admin()))
		watch.waitFor(t, "1 endpoint")
		p.assign("web", "web.invalid").assign("cart", "127.0.0.8").push(eds).awaitCount("cluster.web.update_rejected")
		p.wantReason("endpoint-not-ip", "after every NACK, in a loop", `the response was also for cluster "cart"`)
		watch.waitFor(t, `the proxy keeps rejecting updates of the assignments of 2 clusters`)
		p.assign("web", "127.0.0.1").push(eds).await("/clusters", "127.0.0.8")
		p.why().want(t, 0, "no cause found", "an earlier update was rejected")
		p.server.Stop()
		watch.waitFor(t, "not connected to its control plane")
	},
	"every ACK is answered": func(t *testing.T, p *plane) {
		p.callbacks.StreamRequestFunc = brake(func(req *discoveryv3.DiscoveryRequest) bool {
			req.VersionInfo = ""
			return true
		})
		p.run().watch().waitFor(t, "the server answers every ACK of")
	},
	"new names under the same version get no answer": func(_ *testing.T, p *plane) {
		var first sync.Map // the names of each stream's first request
		p.callbacks.StreamRequestFunc = func(_ context.Context, stream int64, req *discoveryv3.DiscoveryRequest) error {
			if req.GetTypeUrl() == eds {
				names, _ := first.LoadOrStore(stream, req.GetResourceNames())
				req.ResourceNames = names.([]string)
			}
			return nil
		}
		p.run().add("pay", "127.0.0.3").push(cds).awaitCount("cluster.pay.init_fetch_timeout")
		p.wantReason("the name is right", "ignored the proxy's changed subscription")
	},
	"assignment without a cluster in ADS mode": func(_ *testing.T, p *plane) {
		p.cache = cache.NewSnapshotCache(true, cache.IDHash{}, nil)
		p.assign("old", "127.0.0.3").run()
		p.wantReason(`the server has "old", which no cluster asks for, and a snapshot cache in ADS mode then withholds all`)
	},
	"assignment without a cluster in ADS mode, later": func(_ *testing.T, p *plane) {
		p.cache = cache.NewSnapshotCache(true, cache.IDHash{}, nil)
		p.run().assign("old", "127.0.0.3").assign("web", "127.0.0.2").push(eds)
		p.wantReason("a snapshot cache in ADS mode then withholds all")
	},
	"deleted cluster is not in removed_resources": func(_ *testing.T, p *plane) {
		p.callbacks.StreamDeltaResponseFunc = func(_ context.Context, _ int64, _ *discoveryv3.DeltaDiscoveryRequest, resp *discoveryv3.DeltaDiscoveryResponse) {
			resp.RemovedResources = nil
		}
		p.delta().run().remove("cart").push(cds, eds)
		p.wantReason("the removal was not sent", `still holds cluster "cart"`)
	},
	"initial_resource_versions is ignored": func(_ *testing.T, p *plane) {
		p.callbacks.StreamDeltaRequestFunc = func(_ context.Context, _ int64, req *discoveryv3.DeltaDiscoveryRequest) error {
			req.InitialResourceVersions = nil
			return nil
		}
		p.delta().run().server.Stop()
		p.remove("cart").push(cds, eds).listen().await("/stats", `cds.version_text: "v2"`)
		p.wantReason("the removal was not sent", "initial_resource_versions")
	},
	"new versions with the same content": func(t *testing.T, p *plane) {
		p.run().repeat(func(int) { p.push(cds, eds) })
		p.watch().waitFor(t, "keeps sending new versions of")
	},
	"a list in map order": func(t *testing.T, p *plane) {
		thresholds := []*clusterv3.CircuitBreakers_Thresholds{{}, {Priority: corev3.RoutingPriority_HIGH}}
		p.run().repeat(func(int) {
			slices.Reverse(thresholds)
			p.edit("web", func(c *clusterv3.Cluster) {
				c.CircuitBreakers = &clusterv3.CircuitBreakers{Thresholds: slices.Clone(thresholds)}
			})
			p.push(cds, eds)
		})
		p.watch().waitFor(t, "changed only the order within circuit_breakers")
	},
	"empty assignments after a restart": func(t *testing.T, p *plane) {
		watch := p.run().watch()
		watch.waitFor(t, `"event":"update"`)
		p.server.Stop()
		p.assign("web").assign("cart").push(eds).listen().await("/stats", "cluster.web.membership_total: 0")
		watch.waitFor(t, "right after the reconnection")
	},
	"replicas count versions separately": func(_ *testing.T, p *plane) {
		p.run()
		other := newReplica(p.rig).assign("web", "127.0.0.1", "127.0.0.2").push(cds, eds).listen()
		other.wantReason("its replicas count versions separately", "lacks 127.0.0.2:")
	},
	"a replica pushes nothing": func(_ *testing.T, p *plane) {
		p.run()
		other := newReplica(p.rig).assign("web", "127.0.0.2").push(cds, eds).push(eds).listen()
		other.wantReason(`the proxy has version "v1" and the server "v2", so the proxy's stream gets no pushes`, "without a keepalive, it may be half open")
	},
	"pings are too frequent": func(t *testing.T, p *plane) {
		p.configure("stats_flush_interval: 1s\n", "http2_protocol_options: {}", pingEverySecond)
		p.run().await("/stats", "cluster.xds-grpc.upstream_cx_destroy_remote_with_active_rq: 3")
		p.why().want(t, 0, "1 warning found", "refuses the keepalive pings that the proxy sends every 1s")
	},
	"response above 4 MiB": func(t *testing.T, p *plane) {
		p.configure("", "{envoy_grpc: {cluster_name: xds-grpc}}", "{google_grpc: {target_uri: '127.0.0.1:$XDS', stat_prefix: xds}}")
		padding := &structpb.Struct{Fields: map[string]*structpb.Value{"text": structpb.NewStringValue(strings.Repeat("x", 5<<20))}}
		p.run().add("big", "127.0.0.3").edit("big", func(c *clusterv3.Cluster) {
			c.Metadata = &corev3.Metadata{FilterMetadata: map[string]*structpb.Struct{"padding": padding}}
		})
		p.push(cds, eds).awaitCount("cluster_manager.cds.update_failure")
		p.why().want(t, 1, "exceeds the proxy's message size limit of 4194304")
		bootstrap := writeFile(t, "envoy.yaml", p.expand(p.bootstrap))
		edsctl(t, "fetch", "--bootstrap", bootstrap).want(t, 3, "the response is larger than the limit")
	},
	"the circuit breaker leaves no stream": func(t *testing.T, p *plane) {
		p.configure("", "connect_timeout: 600s", "circuit_breakers: {thresholds: [{max_requests: 1}]}")
		p.edit("web", func(c *clusterv3.Cluster) {
			service := &corev3.GrpcService{TargetSpecifier: &corev3.GrpcService_EnvoyGrpc_{EnvoyGrpc: &corev3.GrpcService_EnvoyGrpc{ClusterName: "xds-grpc"}}}
			c.EdsClusterConfig.EdsConfig.ConfigSourceSpecifier = &corev3.ConfigSource_ApiConfigSource{
				ApiConfigSource: &corev3.ApiConfigSource{ApiType: corev3.ApiConfigSource_GRPC, GrpcServices: []*corev3.GrpcService{service}},
			}
		})
		p.run().why().want(t, 1, `the circuit breaker of cluster "xds-grpc" overflows`)
	},
}

// brake slows down the requests that would make a server loop at full speed.
func brake(loops func(*discoveryv3.DiscoveryRequest) bool) func(context.Context, int64, *discoveryv3.DiscoveryRequest) error {
	return func(_ context.Context, _ int64, req *discoveryv3.DiscoveryRequest) error {
		if loops(req) {
			time.Sleep(10 * time.Millisecond)
		}
		return nil
	}
}

func TestMistakesOfControlPlanes(t *testing.T) {
	for name, plant := range mistakes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			plant(t, newPlane(t))
		})
	}
}

func TestFilesEditedInPlace(t *testing.T) {
	t.Parallel()
	const clusters = `resources:
- {"@type": ` + cds + `, name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: $DIR/eds.yaml}}}}
- "@type": ` + cds + `
  name: db
  load_assignment: {cluster_name: db, endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: %s, port_value: 1}}}}]}]}
`
	const assignments = `resources:
- "@type": ` + eds + `
  cluster_name: web
  endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: %s, port_value: 1}}}}]}]
`
	r := newRig(t).configure("", "cds_config: {ads: {},", "cds_config: {path_config_source: {path: $DIR/cds.yaml},")
	r.write("cds.yaml", fmt.Sprintf(clusters, "127.0.0.1")).write("eds.yaml", fmt.Sprintf(assignments, "127.0.0.1")).start()
	why := func() result {
		out := edsctl(t, "why", r.admin(), r.vars["DIR"], "--observe", "0")
		t.Log(out.stdout + out.stderr)
		return out
	}
	why().want(t, 0, "no cause found", "agrees with")
	edsctl(t, "why", r.admin(), "--observe", "100ms").want(t, 0, "collect it with: edsctl why --observe 30s admin://"+r.admin())

	r.write("eds.yaml", fmt.Sprintf(assignments, "web.invalid")).awaitCount("cluster.web.update_rejected")
	why().want(t, 1, "1 cause found", "the proxy rejected", "cluster [rejected]", "rule: endpoint-not-ip")

	for name, text := range map[string]string{"cds.yaml": clusters, "eds.yaml": assignments} {
		r.must(os.WriteFile(filepath.Join(r.vars["DIR"], name), []byte(r.expand(fmt.Sprintf(text, "127.0.0.2"))), 0o600))
	}
	why().want(t, 1, "2 causes found", `in cluster "web", the proxy still holds 127.0.0.1:1`, `in cluster "db"`, "edited in place")
	edsctl(t, "status", r.admin(), "--against", r.vars["DIR"]).want(t, 1, "1 stale", "edited in place")

	r.write("cds.yaml", fmt.Sprintf(clusters, "127.0.0.2")).write("eds.yaml", fmt.Sprintf(assignments, "127.0.0.2"))
	why().want(t, 0, "no cause found")
}

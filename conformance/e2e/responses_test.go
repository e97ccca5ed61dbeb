//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	httpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/upstreams/http/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

const cdsRejected = "cluster_manager.cds.update_rejected"

// responseFaults break the cluster or the assignment cart, which shares its responses with the valid web.
var responseFaults = map[string]struct {
	counter  string
	keepsWeb bool
	damage   func(*plane)
}{
	"a constraint in EDS": {"cluster.cart.update_rejected", false, func(p *plane) {
		p.assignments["cart"].Endpoints[0].LbEndpoints[0].LoadBalancingWeight = wrapperspb.UInt32(0)
	}},
	"a constraint in CDS":        {cdsRejected, false, func(p *plane) { p.clusters["cart"].ConnectTimeout = durationpb.New(0) }},
	"a negative duration in CDS": {cdsRejected, false, func(p *plane) { p.clusters["cart"].ConnectTimeout = durationpb.New(-time.Second) }},
	"a later error in CDS":       {cdsRejected, true, func(p *plane) { p.clusters["cart"].LbPolicy = clusterv3.Cluster_CLUSTER_PROVIDED }},
	"a constraint in an extension": {cdsRejected, true, func(p *plane) {
		withoutProtocol, err := anypb.New(&httpv3.HttpProtocolOptions{})
		p.must(err)
		p.clusters["cart"].TypedExtensionProtocolOptions = map[string]*anypb.Any{string(withoutProtocol.MessageName()): withoutProtocol}
	}},
}

func TestVerdictsOnAServedResponse(t *testing.T) {
	for name, fault := range responseFaults {
		for _, transport := range []string{"sotw", "delta"} {
			t.Run(name+" over "+transport, func(t *testing.T) {
				t.Parallel()
				p := newPlane(t)
				// The cache answers a NACK with the same response, so the loop needs a brake.
				p.callbacks.StreamRequestFunc = func(_ context.Context, _ int64, req *discoveryv3.DiscoveryRequest) error {
					if req.GetErrorDetail() != nil {
						time.Sleep(100 * time.Millisecond)
					}
					return nil
				}
				if transport == "delta" {
					p.delta()
				}
				fault.damage(p)

				p.run().awaitCount(fault.counter)
				p.compareVerdicts(fault.keepsWeb, p.url(), "--plaintext", "--node-id", "rig", "--transport", transport)
			})
		}
	}
}

func TestVerdictsOnACDSFile(t *testing.T) {
	const cluster = `
- "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
  name: web
  load_assignment:
    cluster_name: web
    endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 80}}}}]}]
`
	for setting, keepsWeb := range map[string]bool{"connect_timeout: 0s": false, "connect_timeout: 5ms": false, "lb_policy: CLUSTER_PROVIDED": true} {
		t.Run(setting, func(t *testing.T) {
			t.Parallel()
			file := writeFile(t, "cds.yaml", "resources:"+cluster+strings.ReplaceAll(cluster, "web", "cart")+"  "+setting)
			r := newRig(t).configure("", "cds_config: {ads: {},", "cds_config: {path_config_source: {path: '"+file+"'},")
			r.start().compareVerdicts(keepsWeb, file)
		})
	}
}

// compareVerdicts checks that validate accepts exactly the clusters for which Envoy has hosts.
func (r *rig) compareVerdicts(keepsWeb bool, source ...string) {
	r.t.Helper()
	if keepsWeb {
		r.await("/clusters", "web::127.")
	}
	hosts := r.page("/clusters")
	if strings.Contains(hosts, "cart::127.") || strings.Contains(hosts, "web::127.") != keepsWeb {
		r.t.Fatalf("Envoy has unexpected hosts:\n%s", hosts)
	}

	out := edsctl(r.t, append([]string{"validate", "-o", "json"}, source...)...)
	out.want(r.t, 1)
	var report struct {
		Resources []struct {
			Name     string
			Verdicts map[string]struct{ Verdict string }
		}
	}
	r.must(json.Unmarshal([]byte(out.stdout), &report))
	got := map[string]string{}
	for _, resource := range report.Resources {
		got[resource.Name] = resource.Verdicts["envoy"].Verdict
	}

	for _, name := range []string{"web", "cart"} {
		want := "reject"
		if strings.Contains(hosts, name+"::127.") {
			want = "accept"
		}
		if got[name] != want {
			r.t.Errorf("the verdict on %s is %q, but Envoy's is %q", name, got[name], want)
		}
	}
}

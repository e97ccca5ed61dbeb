//go:build e2e

package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/types/known/durationpb"
)

// TestAChangedClusterLosesItsHosts changes a cluster while its assignment is invalid.
func TestAChangedClusterLosesItsHosts(t *testing.T) {
	t.Parallel()
	hosts := []string{"127.0.0.1", "127.0.0.2"}
	p := newPlane(t).assign("web", hosts...)
	p.clusters["web"].EdsClusterConfig.EdsConfig.InitialFetchTimeout = durationpb.New(time.Hour)
	// The cache answers a NACK with the same response, so the loop needs a brake.
	p.callbacks.StreamRequestFunc = func(_ context.Context, _ int64, req *discoveryv3.DiscoveryRequest) error {
		if req.GetErrorDetail() != nil {
			time.Sleep(100 * time.Millisecond)
		}
		return nil
	}
	watch := p.run().watch()

	seen := 0
	expect := func(envoyHosts int, inEvent ...string) {
		t.Helper()
		eventually(t, "Envoy's hosts", func() bool { return countLines(p.page("/clusters"), "web::", "::health_flags::") == envoyHosts })
		eventually(t, "an event with "+strings.Join(inEvent, " and "), func() bool { return countLines(watch.output()[seen:], inEvent...) > 0 })
		seen = len(watch.output())
	}
	expect(2, `"name":"web"`, `"endpoints":2`)

	socket := p.assign("web", hosts...).assignments["web"].Endpoints[0].LbEndpoints[0].GetEndpoint().GetAddress().GetSocketAddress()
	socket.PortSpecifier = &corev3.SocketAddress_PortValue{PortValue: 70000}
	p.push(eds).awaitCount("cluster.web.update_rejected")
	expect(2, `"name":"web"`, `"refused_by":"envoy"`)

	p.edit("web", func(c *clusterv3.Cluster) { c.ConnectTimeout = durationpb.New(3 * time.Second) }).push(cds)
	watch.waitFor(t, `"version_info":"v2","message":"2 clusters`)
	p.push(eds)
	expect(0, `"name":"web"`, `"event":"stalled"`)
	if n := p.served(4); n != 0 {
		t.Errorf("the empty cluster has served %d requests", n)
	}

	p.assign("web", hosts...).push(eds)
	expect(2, `"name":"web"`, `"first":true`, `"endpoints":2`, `"moved":1`)
	if n := countLines(watch.output(), `"event":"stalled"`); n != 1 {
		t.Errorf("got %d stalled events, want 1:\n%s", n, watch.output())
	}
}

// countLines counts the lines that have all parts.
func countLines(text string, parts ...string) (n int) {
	for line := range strings.Lines(text) {
		if !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) }) {
			n++
		}
	}
	return n
}

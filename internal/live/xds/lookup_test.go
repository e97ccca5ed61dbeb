package xds

import (
	"context"
	"errors"
	"testing"
	"time"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"
	"google.golang.org/protobuf/types/known/anypb"
)

func fetchAll(t *testing.T, o Options, names ...string) (*Tracker, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tr, err := Fetch(ctx, o, names, func(*Event) error { return nil })
	return tr, errors.Join(err, ctx.Err())
}

// TestClusterLookup waits an hour for clusters where the server must not make it wait at all.
func TestClusterLookup(t *testing.T) {
	t.Parallel()
	silent := cache.NewSnapshotCache(false, cache.IDHash{}, nil)
	snap, err := cache.NewSnapshot("1", map[resource.Type][]types.Resource{resource.EndpointType: {cla("svc-b", "127.0.0.2")}})
	if err = errors.Join(err, silent.SetSnapshot(t.Context(), "n1", snap)); err != nil {
		t.Fatal(err)
	}
	full, linear := serveCache(t, snapshotCache(t, false)), serveCache(t, linearCache(t))
	edsOnly := serveScript(t, answer(&discoveryv3.DiscoveryResponse{TypeUrl: AssignmentURL(V3), Resources: []*anypb.Any{anyOf(t, cla("svc-b", "127.0.0.2"))}}))
	for _, tt := range []struct {
		name, server string
		transport    Transport
		service      Service
		wait         time.Duration
		cluster      string
	}{
		{"separate streams", full, SotW, ServiceAuto, time.Hour, "b"},
		{"ADS", full, SotW, ServiceADS, time.Hour, "b"},
		{"delta", full, Delta, ServiceADS, time.Hour, "b"},
		{"unary", full, Unary, ServiceAuto, time.Hour, "b"},
		{"REST", serveGateway(t, snapshotCache(t, false)), REST, ServiceAuto, time.Hour, "b"},
		{"not wanted", full, SotW, ServiceAuto, 0, ""},
		{"CDS unimplemented", edsOnly, SotW, ServiceAuto, time.Hour, ""},
		{"CDS closes its stream", linear, SotW, ServiceEDS, time.Hour, ""},
		{"CDS closes the ADS stream", linear, SotW, ServiceADS, time.Hour, ""},
		{"CDS is silent", serveCache(t, silent), SotW, ServiceADS, 20 * time.Millisecond, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			o := testOptions(tt.server)
			o.Transport, o.Service, o.ClusterWait = tt.transport, tt.service, tt.wait
			tr, err := fetchAll(t, o, "svc-b")
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			if c := tr.Answer("svc-b").Resource.Assignment.Cluster; c != nil {
				got = c.Message.GetName()
			}
			if got != tt.cluster {
				t.Errorf("cluster %q, want %q", got, tt.cluster)
			}
			if tt.cluster != "" && tt.service == ServiceADS && len(tr.Methods) != 1 {
				t.Errorf("opened %q, but some servers allow one stream per node", tr.Methods)
			}
		})
	}
}

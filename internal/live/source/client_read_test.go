package source

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edsctl/edsctl/internal/dev/testhttp"
	"github.com/edsctl/edsctl/internal/live/xds"
)

const (
	dumpWithPort = `{"configs": [
		{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "dynamic_active_clusters": [{"cluster": {
			"@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster",
			"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}}]},
		{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [{"endpoint_config": {
			"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "web",
			"endpoints": [{"lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": "192.0.2.1", "port_value": %d}}}}]}]}}]}]}`
	hostsWithPort80 = `{"cluster_statuses": [{"name": "web", "host_statuses": [
		{"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}, "weight": 1}]}]}`
)

// changingEnvoy has one host, whose port is 80 in /clusters.
type changingEnvoy struct {
	ports              []int // in each dump; further dumps fail
	delay              time.Duration
	dumps, connections atomic.Int32
}

func (e *changingEnvoy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case <-time.After(e.delay):
	case <-r.Context().Done():
	}

	page := "control_plane.connected_state: 1\n"
	switch r.URL.Path {
	case "/clusters":
		page = hostsWithPort80
	case "/config_dump":
		n := int(e.dumps.Add(1))
		if n > len(e.ports) {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		page = fmt.Sprintf(dumpWithPort, e.ports[n-1])
	}
	_, _ = fmt.Fprint(w, page) // the client reports a short reply
}

func (e *changingEnvoy) start(t *testing.T) *Client {
	connect := testhttp.Serve(t, e)
	return &Client{Dial: xds.Dial{Target: "envoy", Plaintext: true, Connect: func(ctx context.Context) (net.Conn, error) {
		e.connections.Add(1)
		return connect(ctx)
	}}}
}

func TestPagesThatDisagreeAreReadAgain(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		ports           []int
		readings, dumps int32
		isTorn          bool
	}{
		"they agree":               {[]int{80}, 1, 1, false},
		"an update between them":   {[]int{79, 80}, 1, 2, false},
		"the second reading fails": {[]int{79}, 1, 2, true},
		"they go on disagreeing":   {[]int{79, 79, 79, 79}, 3, 4, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			envoy := &changingEnvoy{ports: tt.ports}
			c := envoy.start(t)
			for range tt.readings {
				if s, err := c.Read(t.Context(), AsFile); err != nil || s.isTorn != tt.isTorn {
					t.Fatalf("%s: got %+v and %v", name, s, err)
				}
			}
			if dumps, connections := envoy.dumps.Load(), envoy.connections.Load(); dumps != tt.dumps || connections != tt.readings {
				t.Errorf("%s: got %d dumps over %d connections, want %d over %d", name, dumps, connections, tt.dumps, tt.readings)
			}
		})
	}
}

func TestTimeForEachPage(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		purpose Purpose
		delay   time.Duration
		want    string
	}{
		{ForWatch, 14 * time.Second, "notes: []"},
		{ForWatch, 16 * time.Second, "DeadlineExceeded"},
		{ForFetch, 4 * time.Second, "notes: []"},
		{ForFetch, 6 * time.Second, "/stats took too long"},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, err := (&changingEnvoy{ports: []int{80}, delay: tt.delay}).start(t).Read(t.Context(), tt.purpose)
			got := fmt.Sprint(err)
			if err == nil {
				got = fmt.Sprint("notes: ", s.Notes(""))
			}
			if !strings.Contains(got, tt.want) {
				t.Errorf("%+v: got %s", tt, got)
			}
		})
	}
}

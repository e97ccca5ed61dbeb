package admindump

import (
	"fmt"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/admin/delivery"
)

func inspectLink(t *testing.T, service, settings, stats string) *State {
	t.Helper()
	dump, err := Split(fmt.Appendf(nil, `{"configs": [{"@type": "x/envoy.admin.v3.BootstrapConfigDump", "bootstrap": {%s}},
		{"static_clusters": [{"cluster": {%s "name": "xds"}}]}]}`, adsThrough(service), settings))
	if err != nil {
		t.Fatal(err)
	}
	return Inspect(&Pages{Dump: dump, Stats: []byte(stats)})
}

func pingsEvery(interval string) string {
	return `"typed_extension_protocol_options": {"envoy.extensions.upstreams.http.v3.HttpProtocolOptions":
		{"explicit_http_config": {"http2_protocol_options": {"connection_keepalive": {"interval": "` + interval + `"}}}}},`
}

func TestLink(t *testing.T) {
	t.Parallel()
	google := func(arg, value string) string {
		return fmt.Sprintf(`{"google_grpc": {"channel_args": {"args": {%q: {"int_value": %q}}}}}`, arg, value)
	}
	for _, tt := range []struct {
		service, settings string
		want              Link
	}{
		{xdsService, "", Link{}},
		{xdsService, pingsEvery("30s"), Link{HasKeepalive: true}},
		{xdsService, `"http2_protocol_options": {"connection_keepalive": {"interval": "30s"}},`, Link{HasKeepalive: true}},
		{xdsService, `"upstream_connection_options": {"tcp_keepalive": {}},`, Link{HasKeepalive: true}},
		{`{"envoy_grpc": {"cluster_name": "xds", "max_receive_message_length": 100}}`, "", Link{MessageLimit: 100}},
		{googleService, "", Link{MessageLimit: 4 << 20}},
		{google(argMessageLimit, "-1"), "", Link{}},
		{google(argKeepalive, "10000"), "", Link{HasKeepalive: true, MessageLimit: 4 << 20}},
	} {
		if got := inspectLink(t, tt.service, tt.settings, "").Link; got != tt.want {
			t.Errorf("%s %s: got %+v, want %+v", tt.service, tt.settings, got, tt.want)
		}
	}
}

func TestPolls(t *testing.T) {
	t.Parallel()
	dump, err := Split([]byte(`{"configs": [{"@type": "x/envoy.admin.v3.ClustersConfigDump", "static_clusters": [{"cluster": {"name": "web", "type": "EDS",
		"eds_cluster_config": {"eds_config": {"api_config_source": {"api_type": "REST", "cluster_names": ["xds"], "refresh_delay": "5s"}}}}}]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	got := Inspect(&Pages{Dump: dump, Stats: []byte("cluster.xds.upstream_rq_timeout: 3")}).Link.Polls
	if want := (Polls{5 * time.Second, time.Second, 3}); got == nil || *got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestLostStreams(t *testing.T) {
	t.Parallel()
	resets := func(n, uptime, streams int) string {
		return fmt.Sprintf("cluster.xds.%s: %d\nserver.uptime: %d\ncluster.xds.upstream_rq_active: %d\n", goAways, n, uptime, streams)
	}
	xds := func(stat string, n int) string { return fmt.Sprintf("cluster.xds.%s: %d\n", stat, n) }
	refused := xds(connectionsTried, 9) + xds(connectionsFailed, 6)
	const noStream = "cluster_manager.cds.control_plane.connected_state: 0\n"
	for _, tt := range []struct {
		name, settings, stats string
		fact                  Code
		want                  delivery.Code
	}{
		{"every few pings", pingsEvery("30s"), resets(3, 360, 1), StreamsReset, delivery.CodePingsRefused},
		{"between two streams", pingsEvery("30s"), resets(3, 360, 0), Disconnected, delivery.CodePingsRefused},
		{"crashes without a GOAWAY", pingsEvery("30s"), resets(0, 360, 1) + xds(closedByServer, 3), 0, ""},
		{"down after crashes", pingsEvery("30s"), resets(0, 360, 0) + xds(closedByServer, 3) + refused, Disconnected, delivery.CodeServerDown},
		{"down after orderly shutdowns", pingsEvery("30s"), resets(3, 360, 0) + refused, Disconnected, delivery.CodeServerDown},
		{"was down, and now refuses the stream", "", resets(0, 360, 0) + refused + xds(connectionsOpen, 1), 0, ""},
		{"was down only at the start", "", resets(0, 360, 0) + xds(connectionsTried, 9) + xds(connectionsFailed, 1), 0, ""},
		{"down behind a load balancer", "", resets(0, 360, 0) + xds(connectionsTried, 6) + xds(closedByServer, 6), Disconnected, delivery.CodeConnectionsClosed},
		{"untrusted certificate", "", resets(0, 360, 0) + refused + xds(untrustedIssuers, 6), Disconnected, delivery.CodeHandshakeFailed},
		{"no handshake ever", "", resets(0, 360, 0) + refused + xds(handshakeErrors, 1) + xds(handshakes, 0), Disconnected, delivery.CodeHandshakeFailed},
		{"one old TLS error", "", resets(0, 360, 0) + refused + xds(handshakeErrors, 1) + xds(handshakes, 3), 0, ""},
		{"two resets", pingsEvery("30s"), resets(2, 240, 1), 0, ""},
		{"restarts over a week", pingsEvery("30s"), resets(9, 600_000, 1), 0, ""},
		{"connections end before the second ping", pingsEvery("30s"), resets(30, 300, 1), 0, ""},
		{"pings that servers allow", pingsEvery("300s"), resets(3, 3600, 1), 0, ""},
		{"no pings", "", resets(3, 360, 1), 0, ""},
		{"the breaker is open", "", noStream + "cluster.xds.upstream_rq_active: 4\ncluster.xds.upstream_rq_active_overflow: 9", Disconnected, delivery.CodeStreamLimit},
		{"the breaker was open", "", "cluster.xds.upstream_rq_active: 4\ncluster.xds.upstream_rq_active_overflow: 9", 0, ""},
		{"requests queue for a dead server", "", noStream + "cluster.xds.upstream_rq_active: 0\ncluster.xds.upstream_rq_pending_overflow: 9", 0, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var fact Code
			var got delivery.Code
			for _, f := range inspectLink(t, xdsService, tt.settings, tt.stats).Facts {
				if f.Why != nil && got == "" {
					fact = f.Code
					got = f.Why.Code
				}
			}
			if fact != tt.fact || got != tt.want {
				t.Errorf("got %q for fact %d, want %q for %d", got, fact, tt.want, tt.fact)
			}
		})
	}
}

func TestRoutesOfWarmingListener(t *testing.T) {
	t.Parallel()
	dump, err := Split([]byte(`{"configs": [{"@type": "x/envoy.admin.v3.ListenersConfigDump", "dynamic_listeners": [{"name": "in", "warming_state":
		{"listener": {"filter_chains": [{"filters": [{"typed_config": {"rds": {"route_config_name": "next", "config_source": {"ads": {}}}}}]}]}}}]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	if _, requested := Inspect(&Pages{Dump: dump}).RouteVersions["next"]; !requested {
		t.Error("the route configuration that the listener waits for is not among those from ADS")
	}
}

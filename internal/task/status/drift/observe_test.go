package drift

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/traffic/shares"
)

func TestObserve(t *testing.T) {
	t.Parallel()
	counters := func(a, b int) fakeEnvoy {
		return web(fakeHost{n: 1, weight: 3, requests: a}, fakeHost{n: 2, requests: b})
	}
	hashed := func(f fakeEnvoy) fakeEnvoy {
		f.settings = `"lb_policy": "RING_HASH",`
		return f
	}
	restarted := counters(500, 500)
	restarted.started = "later"
	tests := []struct {
		name          string
		before, after fakeEnvoy
		requests      uint64
		deviations    int
		untested      string
	}{
		{"as predicted", counters(100, 900), counters(840, 1160), 1000, 0, ""},
		{"skewed", counters(0, 0), counters(650, 350), 1000, 2, ""},
		{"too few to tell", counters(0, 0), counters(1, 4), 5, 0, ""},
		{"one counter reset", counters(900, 100), counters(10, 300), 210, 0, "reset"},
		{"restart with higher counters", counters(10, 10), restarted, 1000, 0, "reset"},
		{"new endpoint", web(hosts(2)...), counters(100, 900), 1000, 0, "changed"},
		{"hash policy", hashed(counters(0, 0)), hashed(counters(0, 1000)), 1000, 0, "hash keys"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := run(t, []Source{startEnvoy(t, "a", tt.before, tt.after)}, Options{Observe: time.Millisecond})
			if len(r.Observations) != 1 {
				t.Fatalf("got %d observations, want 1", len(r.Observations))
			}
			o := r.Observations[0]
			if o.Requests != tt.requests || r.Deviations() != tt.deviations || !strings.Contains(o.Untested, tt.untested) || tt.untested == "" && o.Untested != "" {
				t.Errorf("got %+v, want %d requests, %d deviations, untested %q", o, tt.requests, tt.deviations, tt.untested)
			}
		})
	}
}

func TestObserveCountsConnectionsBehindATCPProxy(t *testing.T) {
	t.Parallel()
	const (
		listener = `{"listener": {"@type": "type.googleapis.com/envoy.config.listener.v3.Listener", "filter_chains": [{"filters": [{"name": "f",
			"typed_config": {"stat_prefix": "in", "@type": "type.googleapis.com/envoy.extensions.filters.network.%s}}]}]}}`
		routes = `, {"dynamic_route_configs": [{"route_config": {"@type": "type.googleapis.com/envoy.config.route.v3.RouteConfiguration", "name": "main",
			"virtual_hosts": [{"name": "a", "domains": ["*"], "routes": [{"match": {"prefix": "/"}, "route": {"cluster": "web"}}]}]}}]}`
	)
	tcp := fmt.Sprintf(listener, `tcp_proxy.v3.TcpProxy", "cluster": "web"`)
	http := fmt.Sprintf(listener, `http_connection_manager.v3.HttpConnectionManager", "rds": {"route_config_name": "main"}`)
	for listeners, want := range map[string]bool{
		`"static_listeners": [` + tcp + `]`:                                  true,
		`"dynamic_listeners": [{"name": "in", "active_state": ` + tcp + `}]`: true,
		`"static_listeners": [` + http + `]`:                                 false,
		`"static_listeners": [` + tcp + "," + http + `]`:                     false,
	} {
		after := web(fakeHost{n: 1, requests: 5})
		after.sections = `, {"@type": "type.googleapis.com/envoy.admin.v3.ListenersConfigDump", ` + listeners + "}" + routes
		r := run(t, []Source{startEnvoy(t, "a", web(hosts(1)...), after)}, Options{Observe: time.Millisecond})
		if len(r.Observations) != 1 || r.Observations[0].CountsConnections != want {
			t.Errorf("%s: want one observation with CountsConnections %t", listeners, want)
		}
	}
}

// A fixed limit of three standard errors would flag dozens of these endpoints.
func TestRandomTrafficIsNotFlagged(t *testing.T) {
	t.Parallel()
	const endpoints, requests = 50, 64
	random := rand.New(rand.NewPCG(1, 2))
	report := &Report{}
	for range 200 {
		o := &shares.ObservedCluster{Requests: requests, Endpoints: slices.Repeat([]shares.ObservedEndpoint{{Predicted: 1.0 / endpoints}}, endpoints)}
		for range requests {
			o.Endpoints[random.IntN(endpoints)].Observed += 1.0 / requests
		}
		report.Observations = append(report.Observations, o)
	}
	if shares.FlagDeviations(report.Observations); report.Deviations() != 0 {
		t.Errorf("flagged %d endpoints, want none", report.Deviations())
	}
}

// Requests may have been served just before a drop of 100% took effect.
func TestNothingIsPredictedIfAllRequestsAreDropped(t *testing.T) {
	t.Parallel()
	const drop = `"drop_overloads": [{"category": "c", "drop_percentage": {"numerator": 100}}]`
	before := dumpWith("", webAssignment(drop, zoneWith("a", "", lbEndpoint(1, "")))).snapshot(t)
	after := *before
	after.requests = map[string]map[string]uint64{"web": {"192.0.2.1:80": 5}}
	if got := observeCluster(before, &after, after.clusters["web"]).Endpoints[0].Predicted; got != 0 {
		t.Errorf("got %v, want 0", got)
	}
}

func TestIdleClusterHasNoCounters(t *testing.T) {
	t.Parallel()
	snapshots, err := startEnvoy(t, "a", web(hosts(1)...).with("db", fakeHost{n: 2, requests: 3})).read(t.Context(), newDecoder(true))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(snapshots[0].requests), "map[db:map[192.0.2.2:80:3]]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

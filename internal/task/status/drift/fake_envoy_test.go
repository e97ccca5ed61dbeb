package drift

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// fakeEnvoy describes the admin pages of a proxy. conformance/e2e runs the same situations on a real one.
type fakeEnvoy struct {
	group     string // node.cluster
	metadata  string // a key in the node's metadata
	bootstrap string // further fields, each followed by a comma
	dynamic   string // likewise of dynamic_resources
	settings  string // likewise of each cluster
	sections  string // further parts of the config dump, each after a comma
	started   string
	stats     string
	clusters  map[string][]fakeHost // all use EDS, except "static"
}

const clusterMetadata = `"metadata": {"filter_metadata": {"m": {"key": "CANARY"}}}`

type fakeHost struct {
	n, weight, requests     int // the address is 192.0.2.n:80
	health, flag, zone, tag string
}

func hosts(numbers ...int) []fakeHost {
	var out []fakeHost
	for _, n := range numbers {
		out = append(out, fakeHost{n: n})
	}
	return out
}

func web(hosts ...fakeHost) fakeEnvoy {
	return fakeEnvoy{clusters: map[string][]fakeHost{"web": hosts}}
}

func (f fakeEnvoy) with(name string, hosts ...fakeHost) fakeEnvoy {
	f.clusters = maps.Clone(f.clusters)
	f.clusters[name] = hosts
	return f
}

func (f fakeEnvoy) withStats(stats string) fakeEnvoy {
	f.stats = stats
	return f
}

func (f fakeEnvoy) pages(id string) map[string]string {
	var clusters, assignments, statuses []string
	static := ""
	stats := "control_plane.connected_state: 1\n"
	for _, name := range slices.Sorted(maps.Keys(f.clusters)) {
		var groups, hosts []string
		for _, h := range f.clusters[name] {
			address := fmt.Sprintf(`"address": {"socket_address": {"address": "192.0.2.%d", "port_value": 80}}`, h.n)
			coarse, metadata := "HEALTHY", "{}"
			if h.health != "" || strings.HasPrefix(h.flag, "failed") {
				coarse = "UNHEALTHY"
			}
			if h.tag != "" {
				metadata = fmt.Sprintf(`{"filter_metadata": {"m": {"tag": %q}}}`, h.tag)
			}
			groups = append(groups, fmt.Sprintf(`{"locality": {"zone": %q}, "lb_endpoints": [{"endpoint": {%s}, "health_status": %q, "load_balancing_weight": %d, "metadata": %s}]}`,
				h.zone, address, coarse, max(1, h.weight), metadata))
			hosts = append(hosts, fmt.Sprintf(`{%s, "locality": {"zone": %q}, "weight": %d, "health_status": {"eds_health_status": %q, %q: true}, "stats": [{"name": "rq_total", "value": "%d"}]}`,
				address, h.zone, max(1, h.weight), cmp.Or(h.health, "HEALTHY"), h.flag, h.requests))
		}
		kind := `"type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}, "resource_api_version": "V3", "initial_fetch_timeout": "2s"}}`
		if name == "static" {
			kind = `"type": "STATIC"`
		}
		definition := fmt.Sprintf(`{"cluster": {%s "name": %q, %s, %s}}`, f.settings, name, kind, clusterMetadata)
		if name == "static" {
			static = definition
		} else {
			clusters = append(clusters, definition)
		}
		assignments = append(assignments, fmt.Sprintf(`{"endpoint_config": {"cluster_name": %q, "endpoints": [%s]}}`, name, strings.Join(groups, ",")))
		statuses = append(statuses, fmt.Sprintf(`{"name": %q, "added_via_api": %t, "host_statuses": [%s]}`, name, name != "static", strings.Join(hosts, ",")))
		stats += "cluster." + name + ".update_rejected: 0\n"
	}
	return map[string]string{
		"/config_dump": fmt.Sprintf(`{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "last_updated": %q, "bootstrap": {%s
			"node": {"id": %q, "cluster": %q, "locality": {"zone": "a"}, "metadata": {%q: "CANARY"}},
			"dynamic_resources": {%s "cds_config": {"ads": {}}, "ads_config": {"api_type": "DELTA_GRPC"}}}},
			{"version_info": "1", "static_clusters": [%s], "dynamic_active_clusters": [%s]}, {"dynamic_endpoint_configs": [%s]}%s]}`,
			f.started, f.bootstrap, id, f.group, f.metadata, f.dynamic, static, strings.Join(clusters, ","), strings.Join(assignments, ","), f.sections),
		"/clusters":    `{"cluster_statuses": [` + strings.Join(statuses, ",") + `]}`,
		"/stats":       stats + f.stats,
		"/server_info": "{}",
	}
}

// startEnvoy serves the next of the given states at each reading.
func startEnvoy(t *testing.T, id string, states ...fakeEnvoy) Live {
	var readings atomic.Int32
	return startServer(t, id, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/config_dump" {
			readings.Add(1)
		}
		page, ok := states[min(int(readings.Load()), len(states))-1].pages(id)[r.URL.Path]
		if !ok || r.Method != http.MethodGet {
			t.Errorf("unexpected request: %s %s", r.Method, r.URL)
		}
		_, _ = io.WriteString(w, page)
	})
}

func startServer(t *testing.T, name string, handler http.HandlerFunc) Live {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return Live{Client: &source.Client{Name: name, Kind: diag.Envoy, Dial: xds.Dial{Target: server.Listener.Addr().String(), Plaintext: true, MaxMsgSize: 1 << 20}}}
}

// startFleet names the proxies a, b, c and so on.
func startFleet(t *testing.T, fleet ...fakeEnvoy) []Source {
	var sources []Source
	for i, f := range fleet {
		sources = append(sources, startEnvoy(t, string(rune('a'+i)), f))
	}
	return sources
}

// replay is a proxy without a socket, so that it can be read on a fake clock. It repeats its last reading.
type replay struct {
	readings []*snapshot
	count    int
}

func (*replay) name() string { return "a" }

func (r *replay) read(context.Context, *decoder) ([]*snapshot, error) {
	r.count++
	return []*snapshot{r.readings[min(r.count, len(r.readings))-1]}, nil
}

// withoutSocket returns a fleet of one proxy for a test on a fake clock.
func withoutSocket(t *testing.T, f fakeEnvoy) []Source {
	t.Helper()
	pages := f.pages("a")
	s := envoyPages{pages["/config_dump"], pages["/clusters"], pages["/stats"]}.snapshot(t)
	return []Source{&replay{readings: []*snapshot{s}}}
}

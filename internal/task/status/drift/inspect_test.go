package drift

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// The pages of a healthy proxy whose cluster web has no endpoints, reduced to what an inspection reads.
const (
	healthyDump = `{"configs": [
{"@type": "/envoy.admin.v3.BootstrapConfigDump", "bootstrap": {"node": {"id": "a"}, "stats_config": {}, "dynamic_resources": {
  "cds_config": {"ads": {}}, "lds_config": {"ads": {}}, "ads_config": {"grpc_services": [{"envoy_grpc": {"cluster_name": "xds-grpc"}}]}}}},
{"@type": "/envoy.admin.v3.ClustersConfigDump", "version_info": "c1", "static_clusters": [{"cluster": {"name": "xds-grpc", "type": "STATIC"}}],
  "dynamic_active_clusters": [{"last_updated": "1970-01-01T00:00:02Z", "cluster": {"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}}]},
{"dynamic_endpoint_configs": [{"endpoint_config": {"cluster_name": "web"}}]},
{"@type": "/envoy.admin.v3.ListenersConfigDump", "version_info": "l1", "dynamic_listeners": [{"name": "in", "active_state": {"listener":
  {"@type": "type.googleapis.com/envoy.config.listener.v3.Listener", "name": "in", "address": {"pipe": {"path": "in"}},
  "filter_chains": [{"filters": [{"name": "http", "typed_config": {
    "@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
    "stat_prefix": "in", "rds": {"route_config_name": "main", "config_source": {"ads": {}}}}}]}]}}}]},
{"@type": "/envoy.admin.v3.RoutesConfigDump", "dynamic_route_configs": [{"route_config": {"name": "main"}}]}]}`
	healthyClusters = "xds-grpc::192.0.2.9:80::health_flags::healthy\nxds-grpc::192.0.2.9:80::rq_active::1\nweb::added_via_api::true\n"
	istioStats      = `
cluster.xds-grpc.upstream_rq_active: 1
cluster.xds-grpc.update_success: 0
cluster_manager.cds.update_success: 1
cluster_manager.cds.update_rejected: 0
cluster_manager.warming_clusters: 0
listener_manager.lds.update_success: 1
listener_manager.lds.update_rejected: 0
`
	healthyStats = istioStats + `control_plane.connected_state: 1
cluster.web.update_success: 1
cluster.web.update_rejected: 0
http.in.rds.main.update_success: 1
http.in.rds.main.update_rejected: 0
`
)

// envoyPages are saved pages. An empty one was not saved.
type envoyPages struct{ dump, clusters, stats string }

var healthyPages = envoyPages{healthyDump, healthyClusters, healthyStats}

func (p envoyPages) stat(lines ...string) envoyPages {
	p.stats += strings.Join(lines, "\n") + "\n"
	return p
}

// edit replaces texts on all pages.
func (p envoyPages) edit(oldNew ...string) envoyPages {
	r := strings.NewReplacer(oldNew...)
	return envoyPages{r.Replace(p.dump), r.Replace(p.clusters), r.Replace(p.stats)}
}

func (p envoyPages) snapshot(t *testing.T) *snapshot {
	t.Helper()
	var pages admindump.Pages
	var errDump, errHosts error
	if p.dump != "" {
		pages.Dump, errDump = admindump.Split([]byte(p.dump))
	}
	if p.clusters != "" {
		pages.Hosts, errHosts = admindump.Clusters([]byte(p.clusters))
	}
	if p.stats != "" {
		pages.Stats = []byte(p.stats)
	}
	s := newSnapshot("a", nil)
	if errDump != nil || errHosts != nil {
		t.Fatal(errDump, errHosts)
	}
	if err := newDecoder(false).decode(s, &pages); err != nil {
		t.Fatal(err)
	}
	return s
}

// summarize returns "STATE CODE:SUBJECT... ?CHECK...".
func summarize(p *Proxy) string {
	words := []string{string(p.State)}
	for _, r := range p.Reasons {
		if r.Code != CodeNotCompared {
			words = append(words, strings.TrimSuffix(fmt.Sprint(r.Code, ":", r.Subject), ":"))
		}
	}
	for _, check := range p.Unchecked {
		words = append(words, "?"+string(check))
	}
	return strings.Join(words, " ")
}

func TestInspection(t *testing.T) {
	t.Parallel()
	const (
		cdsByADS, edsByADS = `"cds_config": {"ads": {}}`, `"eds_config": {"ads": {}}`
		file               = `{"path_config_source": {"path": "x"}}`
		ownServer          = `{"api_config_source": {"grpc_services": [{"envoy_grpc": {"cluster_name": "own"}}]}}`
		restServer         = `{"api_config_source": {"api_type": "REST", "cluster_names": ["own"]}}`
		active             = `"active_state"`
	)
	healthy := envoyPages{healthyDump, healthyClusters, healthyStats}
	noStats, noDump, dumpAlone := envoyPages{healthyDump, healthyClusters, ""}, envoyPages{"", healthyClusters, healthyStats}, envoyPages{dump: healthyDump}
	hidden := envoyPages{healthyDump, healthyClusters, istioStats}.edit(`"stats_config": {}`, `"stats_config": {"stats_matcher": {}}`)
	istio := hidden.edit(edsByADS, `"eds_config": {"ads": {}, "initial_fetch_timeout": "0s"}`)
	allHidden := envoyPages{istio.dump, istio.clusters, "\n"}
	withHost := healthy.edit("web::added", "web::192.0.2.1:80::health_flags::healthy\nweb::added")
	rest := healthy.edit(cdsByADS, `"cds_config": `+restServer)
	timedOut := healthy.stat("cluster.web.init_fetch_timeout: 1")
	to := func(p envoyPages, action string) envoyPages {
		return p.edit(`{"name": "main"}`, `{"name": "main", "virtual_hosts": [{"routes": [{"redirect": {}}, {"route": `+action+`}]}]}`)
	}
	withFilter := func(filter string) envoyPages { return healthy.edit(`"filters": [`, `"filters": [`+filter+`, `) }
	lost := to(healthy, `{"cluster": "db"}`)
	aggregate := func(members string) envoyPages {
		return lost.edit(`"static_clusters": [`, `"static_clusters": [{"cluster": {"name": "db", "cluster_type": {"name": "a", "typed_config":
			{"@type": "type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig", "clusters": `+members+`}}}}, `)
	}
	ecds := withFilter(`{"typed_config": {"http_filters": [{"name": "auth", "config_discovery": {}}]}}`)
	ecdsDump := func(filters string) envoyPages {
		return ecds.edit(`"configs": [`, `"configs": [{"@type": "/envoy.admin.v3.EcdsConfigDump", "ecds_filters": [`+filters+`]}, `)
	}
	const limited = " ?missing_updates ?rejected_updates"
	for _, tt := range []struct {
		name  string
		pages envoyPages
		want  string
	}{
		{"healthy", healthy, "in_sync"},
		{"no stats", noStats, "in_sync" + limited},
		{"no dump", noDump, "in_sync"},
		{"dump alone", dumpAlone, "in_sync ?connection" + limited},
		{"clusters alone", envoyPages{clusters: "web::192.0.2.1:80::health_flags::healthy"}, "in_sync ?connection ?rejected_updates ?warming"},
		{"Istio", istio, "in_sync" + limited},
		{"all hidden", allHidden, "in_sync" + limited},

		{"gauge", healthy.stat("control_plane.connected_state: 0"), "disconnected disconnected"},
		{"gauge alone", healthy.edit("rq_active", "rq_total"), "in_sync"},
		{"no stream", istio.stat("cluster.xds-grpc.upstream_rq_active: 0"), "disconnected disconnected" + limited},
		{"no stream, no dump", noDump.stat("cluster.xds-grpc.upstream_rq_active: 0"), "disconnected disconnected"},
		{"pending", healthy.stat("cluster.xds-grpc.upstream_rq_active: 0", "cluster.xds-grpc.upstream_rq_pending_active: 1"), "disconnected connection_pending"},
		{"no stream to the host", allHidden.edit("rq_active::1", "rq_active::0"), "disconnected disconnected" + limited},
		{"the host may be gone", allHidden.edit("rq_active::1", "rq_active::0", "STATIC", "STRICT_DNS"), "unknown connection_unknown" + limited},
		{"hidden, and no /clusters", envoyPages{allHidden.dump, "", "\n"}, "in_sync ?connection" + limited},
		{"google_grpc, and no /clusters", envoyPages{istio.dump, "", istio.stats}.edit("envoy_grpc", "google_grpc"), "unknown connection_unknown" + limited},
		{"google_grpc", istio.edit("envoy_grpc", "google_grpc"), "unknown connection_unknown" + limited},
		{"failover", healthy.edit(`"grpc_services": [`, `"grpc_services": [{"envoy_grpc": {"cluster_name": "own"}}, `).stat("cluster.own.upstream_rq_active: 0"), "in_sync"},
		{"own CDS stream", healthy.edit(cdsByADS, `"cds_config": `+ownServer).stat("cluster.own.upstream_rq_active: 0"), "disconnected disconnected:CDS"},
		{"own EDS stream", healthy.edit(edsByADS, `"eds_config": `+ownServer).stat("cluster.own.upstream_rq_active: 0"), "disconnected disconnected:web"},
		{"own RDS stream", healthy.stat("http.in.rds.main.control_plane.connected_state: 0"), "disconnected disconnected:main"},
		{"REST", rest.stat("cluster_manager.cds.update_failure: 0"), "in_sync"},
		{"REST failed once", rest.stat("cluster_manager.cds.update_failure: 1", "cluster.own.upstream_cx_active: 0"), "in_sync ?connection"},
		{"REST down", healthy.edit(edsByADS, `"eds_config": `+restServer).stat("cluster.web.update_failure: 1", "cluster.own.upstream_cx_active: 0", "cluster.own.upstream_cx_connect_fail: 1"), "disconnected disconnected:web"},

		{"workers not started", healthy.stat("server.state: 0", "listener_manager.workers_started: 0"), "stale initializing"},
		{"state lags", healthy.stat("server.state: 3", "listener_manager.workers_started: 1"), "in_sync"},
		{"pre-initializing", healthy.stat("server.state: 2"), "stale initializing"},
		{"draining", healthy.stat("server.state: 1"), "in_sync"},
		{"DNS warming", healthy.edit(`"static_clusters"`, `"dynamic_warming_clusters": [{"cluster": {"name": "dns", "type": "STRICT_DNS"}}], "static_clusters"`), "stale warming:dns"},
		{"warming_state", noDump.stat("cluster.dns.warming_state: 1", "cluster.web.warming_state: 0", "cluster_manager.warming_clusters: 1"), "stale warming:dns"},
		{"warming counts", noDump.stat("cluster_manager.warming_clusters: 1", "listener_manager.total_listeners_warming: 1"), "stale warming:CDS warming:LDS"},
		{"listener warming", healthy.edit(active, `"warming_state"`), "stale warming:in"},

		{"no CDS", healthy.stat("cluster_manager.cds.update_success: 0", "cluster_manager.cds.init_fetch_timeout: 1"), "stale not_received:CDS"},
		{"no CDS, usedonly", healthy.edit("cds.update_success", "cds.init_fetch_timeout"), "stale not_received:CDS"},
		{"no CDS in the dump", dumpAlone.edit(`"c1"`, `""`, "dynamic_active_clusters", "x"), "stale not_received:CDS ?connection ?rejected_updates"},
		{"empty CDS in the dump", dumpAlone.edit("dynamic_active_clusters", "x"), "in_sync ?connection ?rejected_updates"},
		{"CDS without a version", noStats.edit(`"c1"`, `""`, `"l1"`, `""`), "in_sync" + limited},
		{"no LDS in the dump", noStats.edit(`"l1"`, `""`, "dynamic_listeners", "x"), "stale not_received:LDS" + limited},
		{"no routes", healthy.edit("main.update_success: 1", "main.update_success: 0"), "stale not_received:main"},
		{"no routes in the dump", istio.edit("dynamic_route_configs", "x"), "stale not_received:main" + limited},
		{"no routes section", istio.edit("RoutesConfigDump", "x"), "in_sync" + limited},
		{"no secret", healthy.stat("sds.cert.update_success: 0"), "stale not_received:cert"},
		{"no secret in the dump", healthy.edit(`"static_clusters"`, `"dynamic_warming_secrets": [{"name": "a:b"}], "static_clusters"`).stat("sds.a_b.update_success: 0"), "stale not_received:a:b"},

		{"no scoped routes", healthy.stat("http.in.scoped_rds.scopes.update_success: 0"), "stale not_received:scopes"},
		{"no LEDS endpoints", healthy.stat("cluster.web.leds.update_success: 0"), "stale not_received:web"},
		{"filter received", ecdsDump(`{"ecds_filter": {"name": "auth"}}`), "in_sync"},
		{"no filter in the dump", ecdsDump(`{"ecds_filter": {"name": "other"}}`), "stale not_received:auth"},
		{"no filter", ecds.stat("extension_config_discovery.http_filter.auth.update_success: 0"), "stale not_received:auth"},
		{"nothing about the filter", ecds, "in_sync ?missing_updates"},
		{"optional filter", withFilter(`{"name": "auth", "config_discovery": {"apply_default_config_without_warming": true}}`), "in_sync"},
		{"filter rejected", healthy.stat("extension_config_discovery.http_filter.a.b.update_rejected: 1"), "rejected rejected:a.b"},

		{"route to a cluster", to(healthy, `{"cluster": "web"}`), "in_sync"},
		{"route to a missing cluster", lost, "stale cluster_missing:db"},
		{"weighted clusters", to(healthy, `{"weighted_clusters": {"clusters": [{"name": "web", "weight": 1}, {"name": "a", "weight": 0}, {"name": "b"}, {"name": "c", "weight": 1}]}}`), "stale cluster_missing:c"},
		{"inline route", withFilter(`{"typed_config": {"route_config": {"virtual_hosts": [{"routes": [{"route": {"cluster": "db"}}]}]}}}`), "stale cluster_missing:db"},
		{"TCP proxy", withFilter(`{"typed_config": {"@type": "/v3.TcpProxy", "cluster": "db"}}`), "stale cluster_missing:db"},
		{"cluster of another filter", withFilter(`{"typed_config": {"@type": "/acme.Filter", "cluster": "db"}}`), "in_sync"},
		{"TCP proxy on demand", withFilter(`{"typed_config": {"@type": "/v3.TcpProxy", "cluster": "db", "on_demand": {}}}`), "in_sync"},
		{"route on demand", lost.edit(`"rds"`, `"http_filters": [{"typed_config": {"@type": "/v3.OnDemand"}}], "rds"`), "in_sync"},
		{"routes of a draining listener", lost.edit(active, `"draining_state"`), "stale no_listeners:LDS"},
		{"route without CDS", lost.stat("cluster_manager.cds.update_success: 0", "cluster_manager.cds.init_fetch_timeout: 1"), "stale not_received:CDS"},
		{"route without a clusters section", lost.edit("ClustersConfigDump", "x", "static_clusters", "y", "dynamic_active_clusters", "z"), "in_sync"},
		{"aggregate with a member", aggregate(`["a", "web"]`), "in_sync"},
		{"aggregate without members", aggregate(`["a", "b"]`), "stale cluster_missing:a cluster_missing:b"},
		{"camelCase", lost.edit("last_updated", "lastUpdated", "dynamic_active_clusters", "dynamicActiveClusters", "dynamic_listeners", "dynamicListeners",
			"virtual_hosts", "virtualHosts", "eds_cluster_config", "edsClusterConfig", "active_state", "activeState"), "stale cluster_missing:db"},

		{"no assignment", timedOut.stat("cluster.web.update_success: 0"), "stale not_received:web"},
		{"no assignment, no dump", noDump.stat("cluster.web.update_success: 0"), "stale not_received:web"},
		{"only empty responses", healthy.stat("cluster.web.update_empty: 1"), "stale not_received:web"},
		{"no assignment since the rebuild", timedOut.stat("cluster.web.update_time: 1999"), "stale not_received:web"},
		{"late assignment", timedOut.stat("cluster.web.update_time: 2000"), "in_sync"},
		{"cached assignment", timedOut.stat("cluster.web.update_time: 1999", "cluster.web.assignment_use_cached: 1"), "in_sync"},
		{"timeout at an unknown time", timedOut, "in_sync ?missing_updates"},
		{"expired", healthy.stat("cluster.web.assignment_stale: 1"), "stale expired:web"},
		{"renewed", withHost.stat("cluster.web.assignment_stale: 1"), "in_sync"},
		{"empty for a hidden reason", hidden, "unknown assignment_unknown:web ?rejected_updates"},

		{"first assignment rejected", healthy.stat("cluster.web.update_success: 0", "cluster.web.update_rejected: 1"), "rejected rejected:web"},
		{"alt_stat_name", healthy.edit(`"type": "EDS"`, `"type": "EDS", "alt_stat_name": "alt."`).stat("cluster.alt.update_success: 1", "cluster.alt.update_rejected: 1"), "rejected rejected:web"},
		{"streams fail without a rejection", healthy.stat("cluster.web.update_failure: 1", "cluster_manager.cds.update_failure: 1"), "in_sync"},
		{"failure of an unknown source", noDump.stat("cluster.web.update_failure: 1"), "in_sync ?rejected_updates"},
		{"EDS file", healthy.edit(edsByADS, `"eds_config": `+file).stat("cluster.web.update_failure: 1"), "rejected file_unparsable:web"},
		{"good EDS file", healthy.edit(edsByADS, `"eds_config": `+file), "in_sync"},
		{"CDS file", healthy.edit(cdsByADS, `"cds_config": {"path": "x"}`).stat("cluster_manager.cds.update_failure: 1"), "rejected file_unparsable:CDS"},
		{"RDS file", healthy.edit(`"config_source": {"ads": {}}`, `"config_source": `+file).stat("http.in.rds.main.update_failure: 1"), "rejected file_unparsable:main"},
		{"routes rejected", healthy.stat("http.in.rds.main.update_rejected: 1"), "rejected rejected:main"},
		{"error_state of routes", healthy.edit(`{"route_config"`, `{"error_state": {"details": "bad"}, "route_config"`), "rejected rejected:main"},
		{"listener rejected", healthy.edit(active, `"error_state": {"details": "bad"}}, {"error_state": {"failed_configuration": {"name": "in"}}, `+active).
			stat("listener_manager.lds.update_rejected: 1", "listener_manager.lds.update_success: 0"), "rejected rejected:in"},
		{"listener repaired", healthy.stat("listener_manager.lds.update_rejected: 1"), "in_sync rejected_earlier:LDS"},
		{"listener never accepted", healthy.stat("listener_manager.lds.update_rejected: 1", "listener_manager.lds.update_success: 0"), "rejected rejected:LDS"},
		{"listener rejected, no dump", noDump.stat("listener_manager.lds.update_rejected: 1"), "rejected rejected:LDS"},
		{"nothing about listeners", healthy.edit("ListenersConfigDump", "x", "listener_manager.", "x."), "in_sync" + limited},

		{"ejected", withHost.edit("1:80::health_flags::healthy", "1:80::health_flags::/failed_outlier_check"), "in_sync hosts_ejected:web"},
		{"ejected, no clusters", envoyPages{healthyDump, "", healthyStats}.stat("cluster.web.outlier_detection.ejections_active: 1"), "in_sync hosts_ejected:web"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := tt.pages.snapshot(t).verdict(nil, false)
			if got := summarize(p); got != tt.want {
				t.Errorf("got  %s\nwant %s\n%s", got, tt.want, p.Reason)
			}
			for _, r := range p.Reasons {
				if len(r.Evidence) == 0 && r.Code != CodeNotCompared {
					t.Errorf("%+v has no evidence", r)
				}
			}
		})
	}
}

func TestReasonsAsTextAndData(t *testing.T) {
	t.Parallel()
	pages := envoyPages{healthyDump, healthyClusters, healthyStats}
	for want, p := range map[string]envoyPages{
		"compared with nothing": pages,
		"compared with nothing; not checked: missing updates, rejected updates (no /stats)": {healthyDump, healthyClusters, ""},
		"rejected an update of listener in: bad; rejected an update of CDS; has received nothing for web; has received nothing for route configuration main": pages.
			edit(`"active_state"`, `"error_state": {"details": "bad"}, "active_state"`, "main.update_success: 1", "main.update_success: 0").
			stat("cluster.web.update_success: 0", "cluster_manager.cds.update_rejected: 1"),
	} {
		if got := p.snapshot(t).verdict(nil, false).Reason; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	got := pages.stat("cluster.web.assignment_stale: 2").snapshot(t).verdict(nil, false).Reasons
	want := []*Reason{{Code: CodeExpired, State: Stale, Kind: admindump.OfCluster, Subject: "web", Evidence: []admindump.Evidence{{Page: "/stats", Name: "cluster.web.assignment_stale", Value: "2"}}}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got[0], want[0])
	}
}

func TestNamesLimitReasons(t *testing.T) {
	t.Parallel()
	pages := envoyPages{healthyDump, healthyClusters, healthyStats}.
		stat("cluster.web.assignment_stale: 1", "http.in.rds.main.update_rejected: 1")
	for _, tt := range []struct{ name, stat, want string }{
		{"web", "", "stale rejected:main expired:web"},
		{"db", "", "in_sync rejected:main"},
		{"db", "cluster_manager.cds.update_rejected: 1", "rejected rejected:main rejected:CDS"},
		{"db", "control_plane.connected_state: 0", "disconnected disconnected rejected:main"},
	} {
		s := pages.stat(tt.stat).snapshot(t)
		s.names = []string{tt.name}
		if got := summarize(s.verdict(nil, false)); got != tt.want {
			t.Errorf("--name %s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestReferenceSettlesDoubts(t *testing.T) {
	t.Parallel()
	pages := envoyPages{healthyDump, healthyClusters, healthyStats}
	hidden := pages.edit(`"stats_config": {}`, `"stats_config": {"stats_matcher": {}}`, "cluster.web.update_success", "x")
	unparsable := pages.edit(`"eds_config": {"ads": {}}`, `"eds_config": {"path": "x"}`).stat("cluster.web.update_failure: 1")
	for _, tt := range []struct {
		pages          envoyPages
		empty, oneHost string
	}{
		{pages.stat("cluster.web.assignment_stale: 1"), "in_sync", "stale expired:web differs:web"},
		{hidden, "in_sync", "stale differs:web"},
		{unparsable, "in_sync", "stale differs:web"},
		{pages.stat("cluster.web.update_rejected: 1"), "in_sync", "stale differs:web"}, // the reference is valid
	} {
		for text, want := range map[string]string{"cluster_name: web\nendpoints: []": tt.empty, assignmentYAML("192.0.2.1"): tt.oneHost} {
			s := tt.pages.snapshot(t)
			if err := against(t, text).Reference.expect(t.Context(), s); err != nil {
				t.Fatal(err)
			}
			if got := summarize(s.verdict(new(problemSet).add(s), true)); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	}
}

func TestClientResourceStatus(t *testing.T) {
	t.Parallel()
	for status, want := range map[string]string{
		"ACKED": "compared with nothing", "NACKED": "rejected an update of listener web: no reason given",
		"REQUESTED": "has received nothing for listener web", "DOES_NOT_EXIST": "has received nothing for listener web",
	} {
		s := newSnapshot("client", nil)
		s.addClientResource(xds.ClientResource{TypeURL: "type.googleapis.com/envoy.config.listener.v3.Listener", Name: "web", Status: status})
		if got := s.verdict(nil, false).Reason; got != want {
			t.Errorf("%s: got %q, want %q", status, got, want)
		}
	}
}

func TestClientWithoutAssignment(t *testing.T) {
	t.Parallel()
	for status, want := range map[string]string{"UNKNOWN": "stale not_received:web", "REQUESTED": "stale not_received:web", "NACKED": "rejected rejected:web"} {
		s := newSnapshot("client", nil)
		s.addClientResource(xds.ClientResource{TypeURL: xds.AssignmentURL(xds.V3), Name: "web", Status: status})
		if got := summarize(s.verdict(new(problemSet).add(s), false)); got != want {
			t.Errorf("%s: got %s, want %s", status, got, want)
		}
	}
}

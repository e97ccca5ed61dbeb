package drift

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

// run also checks that no secret of the dumps is in the report.
func run(t *testing.T, sources []Source, o Options) *Report {
	t.Helper()
	o.Concurrency, o.Timeout = 4, cmp.Or(o.Timeout, time.Minute)
	report, err := Run(t.Context(), sources, o)
	if err != nil {
		t.Fatal(err)
	}
	if data, err := json.Marshal(report); err != nil || strings.Contains(string(data), "CANARY") {
		t.Errorf("the report is not valid JSON or has a secret: %v\n%s", err, data)
	}
	return report
}

// checkReport compares with "STATE... | CLUSTER [PROXY...] SHARE CHANGE... | ...".
func checkReport(t *testing.T, r *Report, want string) {
	t.Helper()
	var words []string
	for _, p := range r.Proxies {
		words = append(words, string(p.State))
	}
	for _, p := range r.Problems {
		words = append(words, "|", p.Cluster, fmt.Sprint(p.Proxies))
		if p.Traffic != nil {
			words = append(words, fmt.Sprintf("%.0f%%", 100*p.Traffic.Max))
		}
		for _, c := range p.Changes {
			words = append(words, string(c.Kind), strings.TrimSuffix(strings.TrimPrefix(c.Address, "192.0.2"), ":80"), c.Field, c.Actual)
		}
	}
	if got := strings.Join(strings.Fields(strings.Join(words, " ")), " "); got != want {
		data, _ := json.Marshal(r)
		t.Errorf("got  %s\nwant %s\n%s", got, want, data)
	}
}

func TestPeers(t *testing.T) {
	t.Parallel()
	one, two := web(hosts(1)...), web(hosts(1, 2)...)
	second := func(h fakeHost) fakeEnvoy {
		h.n = 2
		return web(fakeHost{n: 1}, h)
	}
	cut := one.withStats("control_plane.connected_state: 0")
	unanswered, noCDS := web().withStats("cluster.web.update_success: 0"), fakeEnvoy{stats: "cluster_manager.cds.update_success: 0"}
	otherService := two
	otherService.group = "other"
	zoned := web(fakeHost{n: 1, zone: "a"}, fakeHost{n: 2, zone: "a"}, fakeHost{n: 3, zone: "b"}).with("static", fakeHost{n: 8, zone: "a"}, fakeHost{n: 9, zone: "b"})
	zoned.bootstrap = `"cluster_manager": {"local_cluster_name": "static"}, "layered_runtime": {"layers": [{"static_layer": {"upstream.zone_routing.min_cluster_size": 1}}]},`
	tests := []struct {
		name  string
		fleet []fakeEnvoy
		want  string
	}{
		{"order", []fakeEnvoy{two, web(hosts(2, 1)...)}, "in_sync in_sync"},
		{"majority", []fakeEnvoy{one, two, two, one, two}, "stale in_sync in_sync stale in_sync | web [a d] 50% missing .2"},
		{"weight", []fakeEnvoy{two, second(fakeHost{weight: 3})}, "in_sync stale | web [b] 25% changed .2 weight 3"},
		{"EDS health", []fakeEnvoy{two, second(fakeHost{health: "DRAINING"})}, "in_sync stale | web [b] 50% changed .2 health DRAINING"},
		{"metadata", []fakeEnvoy{two, second(fakeHost{tag: "CANARY"})}, "in_sync stale | web [b] 0% changed .2 metadata"},
		{"no endpoints", []fakeEnvoy{one, web()}, "in_sync stale | web [b] 100% missing .1"},
		{"local health", []fakeEnvoy{two, second(fakeHost{flag: "failed_active_health_check"})}, "in_sync in_sync"},
		{"an ejected extra host takes no traffic", []fakeEnvoy{one, second(fakeHost{flag: "failed_outlier_check"})}, "in_sync stale | web [b] 0% extra .2"},
		{"static clusters", []fakeEnvoy{two.with("static", hosts(8)...), two.with("static", hosts(9)...), two}, "in_sync in_sync in_sync"},
		{"pending removal", []fakeEnvoy{second(fakeHost{flag: "pending_dynamic_removal"})}, "stale | web [a] 50% pending_dynamic_removal .2"},
		{"disconnected proxies do not vote", []fakeEnvoy{cut, cut, two}, "disconnected disconnected in_sync | web [a b] 50% missing .2"},
		{"proxies without an assignment do not vote", []fakeEnvoy{unanswered, unanswered, one}, "stale stale in_sync | web [a b] 100% missing .1"},
		{"proxies without CDS do not vote", []fakeEnvoy{noCDS, noCDS, one, one}, "stale stale in_sync in_sync | web [a b] 100% missing_cluster"},
		{"stream of one cluster", []fakeEnvoy{one.withStats("cluster.web.control_plane.connected_state: 0")}, "disconnected"},
		{"rejected", []fakeEnvoy{one.with("db:80").withStats("cluster.db_80.update_rejected: 2")}, "rejected"},
		{"CDS rejected", []fakeEnvoy{one.withStats("cluster_manager.cds.update_rejected: 1")}, "rejected"},
		{"missing cluster", []fakeEnvoy{two.with("db"), two, otherService}, "in_sync stale in_sync | db [b] 100% missing_cluster"},
		{"extra cluster", []fakeEnvoy{two.with("db"), two, two}, "stale in_sync in_sync | db [a] extra_cluster"},
		{"zone-aware", []fakeEnvoy{zoned, zoned.with("web", zoned.clusters["web"][1:]...)}, "in_sync stale | web [b] 50% missing .1"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { checkReport(t, run(t, startFleet(t, tt.fleet...), Options{}), tt.want) })
	}
}

func TestNames(t *testing.T) {
	t.Parallel()
	sources := startFleet(t, web(hosts(1)...).with("db"), web().with("db").withStats("cluster.web.update_rejected: 1"))
	checkReport(t, run(t, sources, Options{Names: []string{"db"}}), "in_sync in_sync")
	if _, err := Run(t.Context(), sources, Options{Names: []string{"bd"}, Timeout: time.Minute}); err == nil || !strings.Contains(err.Error(), `"bd"`) {
		t.Errorf("a mistyped name gave the error %v", err)
	}
}

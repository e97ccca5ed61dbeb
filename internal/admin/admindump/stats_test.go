package admindump

import "testing"

func TestClusterStats(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ cluster, page string }{
		{"web", "cluster.web.update_rejected: 7\r\ncluster.web.v2.update_rejected: 1"},
		{"web.example.com.", "cluster.web.example.com.update_rejected: 7"},
		{"db:80", `{"stats": [{"name": "cluster.db_80.update_rejected", "value": 7}, {"histograms": {}}]}`},
		{"web", "# TYPE x counter\n" + `envoy_cluster_update_rejected{envoy_cluster_name="web"} 7`},
		{"web.example-1.com.", `envoy_cluster_example_1_com_update_rejected{envoy_cluster_name="web"} 7.0 1700000000`},
		{"outbound|80||a.b.svc;", `envoy_cluster_update_rejected{pod="x y",cluster_name="outbound|80||a.b.svc"} 7`},
		{"outbound|80||a.b.svc;", "cluster.outbound|80||a.b.svc;.update_rejected: 7"},
		{"a-b", "envoy_cluster_a_b_update_rejected 7"},
	} {
		stats := ParseStats([]byte(tt.page))
		if got := stats.Cluster(tt.cluster)["update_rejected"]; got.Count() != 7 || stats.Cluster("other") != nil || !IsStats([]byte(tt.page)) {
			t.Errorf("%s in %q: got %v of %v", tt.cluster, tt.page, got, stats)
		}
	}
}

func TestOtherScopes(t *testing.T) {
	t.Parallel()
	for _, page := range []string{`
control_plane.connected_state: 0
cluster_manager.warming_clusters: 1
cluster_manager.cds.update_success: 2
listener_manager.lds.control_plane.connected_state: 3
http.in.rds.main.update_rejected: 4
http.out.rds.main.update_rejected: 0
sds.cert.update_success: 5`, `
envoy_control_plane_connected_state{} 0
envoy_cluster_manager_warming_clusters{} 1
envoy_cluster_manager_cds_update_success{cluster_name="prod"} 2
envoy_listener_manager_lds_control_plane_connected_state{} 3
envoy_http_rds_update_rejected{envoy_rds_route_config="main",envoy_http_conn_manager_prefix="in"} 4
envoy_sds_update_success{envoy_xds_resource_name="cert"} 5`,
	} {
		s := ParseStats([]byte(page))
		for want, got := range []Stat{
			s.Of(GlobalScope)["control_plane.connected_state"], s.Of(GlobalScope)["cluster_manager.warming_clusters"], s.Of(CDSScope)["update_success"],
			s.Of(LDSScope)["control_plane.connected_state"], s[RouteScope]["main"]["update_rejected"], s[SecretScope]["cert"]["update_success"],
		} {
			if got.Count() != uint64(want) || got.IsZero() != (want == 0) {
				t.Errorf("got %v, want %d in %v", got, want, s)
			}
		}
	}
}

func TestRoutesOfSeveralListenersKeepTheHighestCount(t *testing.T) {
	t.Parallel()
	for page, want := range map[string]Stat{
		"http.a.rds.main.update_success: 1\nhttp.b.rds.main.update_success: 2": {"http.b.rds.main.update_success", "2"},
		"http.a.rds.main.update_success: 2\nhttp.b.rds.main.update_success: 1": {"http.a.rds.main.update_success", "2"},
		"http.a.rds.main.update_success: 2\nhttp.b.rds.main.update_success: 2": {"http.a.rds.main.update_success", "2"},
	} {
		if got := ParseStats([]byte(page))[RouteScope]["main"]["update_success"]; got != want {
			t.Errorf("%q: got %v, want %v", page, got, want)
		}
	}
}

func TestIsNotStats(t *testing.T) {
	t.Parallel()
	for _, page := range []string{"", "cluster_name: web", `{"configs": []}`, "web::192.0.2.1:80::cx_active::0", "web.a::observability_name::web.a"} {
		if IsStats([]byte(page)) {
			t.Errorf("%q was taken for statistics", page)
		}
	}
}

func FuzzParseStats(f *testing.F) {
	f.Add(`envoy_cluster_b_update_rejected{envoy_cluster_name="a"} 7`)
	f.Add("http.in.rds.main.update_rejected: 4")
	f.Add(`{"stats": [{"name": "server.state", "value": 1}]}`)
	f.Fuzz(func(t *testing.T, page string) {
		for _, scopes := range ParseStats([]byte(page)) {
			for _, scope := range scopes {
				for name, stat := range scope {
					if stat.Name == "" {
						t.Errorf("%s looks absent", name)
					}
				}
			}
		}
	})
}

func TestUsedStatisticsShowAPendingConnection(t *testing.T) {
	t.Parallel()
	const stats = "control_plane.connected_state: 1\ncluster.xds-grpc.upstream_cx_total: 1\ncluster.xds-grpc.upstream_rq_pending_active: 1\n"
	for bootstrap, want := range map[string]bool{"": true, `"stats_config": {"stats_matcher": {}},`: false} {
		dump := &Dump{Bootstrap: []byte(`{` + bootstrap + `"dynamic_resources": {"ads_config": {"grpc_services": [{"envoy_grpc": {"cluster_name": "xds-grpc"}}]}}}`)}
		state := Inspect(&Pages{Dump: dump, Stats: []byte(stats), UsedOnly: true})
		if got := state.Find(wholeProxy, ConnectionPending) != nil; got != want {
			t.Errorf("%q: got %v, want %v", bootstrap, got, want)
		}
	}
}

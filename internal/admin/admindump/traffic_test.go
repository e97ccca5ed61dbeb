package admindump

import (
	"net/url"
	"regexp"
	"slices"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/code"
)

var trafficNames = []string{
	"upstream_rq_5xx", "upstream_rq_503", "upstream_rq_completed", "external.upstream_rq_completed", "downstream_rq_5xx",
	"downstream_rq_completed", "downstream_cx_total", "rbac.denied", "limited_connections",
}

func TestTrafficScopes(t *testing.T) {
	t.Parallel()
	for _, page := range []string{`
cluster.db.internal.membership_total: 1
cluster.db.internal.upstream_rq_5xx: 1
cluster.db.internal.upstream_rq_503: 2
cluster.db.internal.external.upstream_rq_completed: 3
cluster.db.internal.retry.upstream_rq_5xx: 90
cluster.db.internal.zone.a.b.upstream_rq_5xx: 90
http.in.downstream_rq_5xx: 4
http.in.rbac.denied: 2
http.in.rbac.first.denied: 3
http.in.rbac.policy.a.denied: 90
listener.0.0.0.0_80.downstream_cx_total: 6
listener.0.0.0.0_80.worker_0.downstream_cx_total: 90
listener.0.0.0.0_80.http.in.downstream_rq_completed: 3
listener.0.0.0.0_80.http.other.downstream_rq_completed: 4
listener.admin.downstream_cx_total: 90
connection_limit.mine.limited_connections: 8`, `
envoy_cluster_internal_membership_total{envoy_cluster_name="db"} 1
envoy_cluster_internal_upstream_rq_xx{envoy_response_code_class="5",envoy_cluster_name="db"} 1
envoy_cluster_internal_upstream_rq_xx{envoy_response_code_class="2",envoy_cluster_name="db"} 90
envoy_cluster_internal_upstream_rq{envoy_response_code="503",envoy_cluster_name="db"} 2
envoy_cluster_internal_external_upstream_rq_completed{envoy_cluster_name="db"} 3
envoy_cluster_internal_retry_upstream_rq_xx{envoy_response_code_class="5",envoy_cluster_name="db"} 90
envoy_http_downstream_rq{response_code_class="5xx",http_conn_manager_prefix="in"} 4
envoy_rbac_denied{envoy_rbac_prefix="http",envoy_rbac_http_prefix="first",envoy_http_conn_manager_prefix="in"} 5
envoy_listener_downstream_cx_total{envoy_listener_address="0.0.0.0_80"} 6
envoy_listener_worker_downstream_cx_total{envoy_worker_id="0",envoy_listener_address="0.0.0.0_80"} 90
envoy_listener_http_downstream_rq_completed{envoy_http_conn_manager_prefix="in",envoy_listener_address="0.0.0.0_80"} 7
envoy_listener_admin_downstream_cx_total{} 90
envoy_connection_limit_limited_connections{envoy_connection_limit_prefix="mine"} 8`,
	} {
		s := ParseTraffic([]byte(page), trafficNames)
		db, in := s.Cluster("db.internal"), s[ManagerScope]["in"]
		listener := s[ListenerScope][s.ScopeName(ListenerScope, "0.0.0.0:80")]
		for i, got := range []Stat{
			db["upstream_rq_5xx"], db["upstream_rq_503"], db["external.upstream_rq_completed"], in["downstream_rq_5xx"], in["rbac.denied"],
			listener["downstream_cx_total"], listener["downstream_rq_completed"], s[OtherScope]["connection_limit.mine"]["limited_connections"],
		} {
			if got.Count() != uint64(i+1) {
				t.Errorf("got %v, want %d in %v", got, i+1, s)
			}
		}
		if len(s[ClusterScope]) != 1 || len(s[ListenerScope]) != 1 {
			t.Errorf("got the clusters %q and the listeners %q, want one of each", s.Names(ClusterScope), s.Names(ListenerScope))
		}
	}
}

func TestRepeatedLineIsNotAdded(t *testing.T) {
	t.Parallel()
	page := lines("http.in.downstream_rq_5xx: 4", "http.in.downstream_rq_5xx: 5")
	if got := ParseTraffic([]byte(page), trafficNames)[ManagerScope]["in"]["downstream_rq_5xx"]; got.Count() != 5 {
		t.Errorf("got %v, want the later reading, 5", got)
	}
}

func TestManagerNamedLikeAFilter(t *testing.T) {
	t.Parallel()
	stats := ParseTraffic([]byte("http.rbac.edge.downstream_rq_5xx: 4"), trafficNames)
	if stats[ManagerScope]["rbac.edge"]["downstream_rq_5xx"].Count() != 4 {
		t.Errorf("got %v, want 4 for the stat_prefix rbac.edge", stats)
	}
}

const (
	dottedSeries = "istiocustom.istio_requests_total.reporter.source.source_app.a.destination_service.web.shop.svc." +
		"destination_service_name.web.response_code.503.grpc_response_status.response_flags.UF,URX.connection_security_policy.none"
	wasmSeries = "reporter=.=source;.;destination_service=.=web.shop.svc;.;response_code=.=503;.;response_flags=.=UF,URX;.;_istio_requests_total"
)

func TestMeshSeries(t *testing.T) {
	t.Parallel()
	const labels = `istio_requests_total{destination_service="web.shop.svc",`
	for _, tt := range []struct {
		page, service string
		status        int
		grpc          code.Code
		flags         []string
	}{
		{dottedSeries + ": 7", "web.shop.svc", 503, 0, []string{"UF", "URX"}},
		{dottedSeries + ": 3\n" + dottedSeries + "2: 4", "web.shop.svc", 503, 0, []string{"UF", "URX"}},
		{wasmSeries + ": 7", "web.shop.svc", 503, 0, []string{"UF", "URX"}},
		{labels + `reporter="source",response_code="200",grpc_response_status="14",response_flags="-"} 7`, "web.shop.svc", 200, 14, nil},
		{labels + `reporter="destination",response_code="200",grpc_response_status="5",response_flags="-"} 7`, MeshInbound, 200, 5, nil},
	} {
		scope := ParseTraffic([]byte(tt.page), nil)[MeshScope][tt.service]
		if len(scope) != 1 {
			t.Errorf("%s: got %v, want one outcome", tt.page, scope)
		}
		for outcome, stat := range scope {
			got := ParseMeshSeries(outcome)
			if got.Status != tt.status || got.GRPC != tt.grpc || !slices.Equal(got.Flags, tt.flags) || stat.Count() != 7 {
				t.Errorf("%s: got %v and %v", tt.page, got, stat)
			}
		}
	}
}

func TestCertificates(t *testing.T) {
	t.Parallel()
	for _, page := range []string{
		"listener.0.0.0.0_443.ssl.certificate.shop.example.expiration_unix_time_seconds: 9",
		`envoy_listener_ssl_certificate_expiration_unix_time_seconds{envoy_tls_certificate="shop.example",envoy_listener_address="0.0.0.0_443"} 9`,
	} {
		got := ParseTraffic([]byte(page+"\ncluster.a.ssl.certificate.b.expiration_unix_time_seconds: 1"), nil)[CertificateScope]
		if len(got) != 1 || got["0.0.0.0_443"]["shop.example"].Count() != 9 {
			t.Errorf("%s: got %v", page, got)
		}
	}
}

func TestTrafficPageSelects(t *testing.T) {
	t.Parallel()
	page, err := url.Parse(TrafficPage(trafficNames))
	if err != nil {
		t.Fatal(err)
	}
	filter := regexp.MustCompile(page.Query().Get("filter"))
	for name, want := range map[string]bool{
		"http.in.rbac.first.denied": true, "cluster.a.upstream_rq_5xx": true, dottedSeries: true, wasmSeries: true,
		"cluster.a.upstream_rq_time": false,
	} {
		if filter.MatchString(name) != want {
			t.Errorf("%s: want %t", name, want)
		}
	}
}

func FuzzParseTraffic(f *testing.F) {
	f.Add(dottedSeries + ": 7")
	f.Add(`envoy_cluster_upstream_rq_xx{envoy_response_code_class="5",envoy_cluster_name="db"} 1`)
	f.Add("http.in.rbac.first.denied: 3")
	f.Add("listener.a.ssl.certificate.b.expiration_unix_time_seconds: 9")
	f.Fuzz(func(t *testing.T, page string) {
		for _, scope := range ParseTraffic([]byte(page), trafficNames)[MeshScope] {
			for outcome := range scope {
				if status := ParseMeshSeries(outcome).Status; status < 0 {
					t.Errorf("%q has the status %d", outcome, status)
				}
			}
		}
	})
}

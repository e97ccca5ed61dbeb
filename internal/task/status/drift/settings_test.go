package drift

import (
	"fmt"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/eds"
)

func TestAgainstServedClusters(t *testing.T) {
	t.Parallel()
	inline := func(kind, address string) string {
		return fmt.Sprintf(`"type": %q, "load_assignment": {"cluster_name": "x", "endpoints": [{"lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": %q, "port_value": 80}}}}]}]}`, kind, address)
	}
	tls := func(key string) string {
		return `"transport_socket": {"name": "tls", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext",
			"common_tls_context": {"tls_certificates": [{"private_key": {"inline_string": "` + key + `"}}]}}}`
	}
	static, dns := inline("STATIC", "192.0.2.1"), inline("STRICT_DNS", "a.example")
	for _, tt := range []struct {
		name, held, served string
		thirdParty         bool
		want               string
	}{
		{"equal", dns, dns, false, "in_sync"},
		{"redacted key", tls("[redacted]"), tls("CANARY"), false, "in_sync"},
		{"policy", static, static + `, "lb_policy": "RANDOM"`, false, "stale | db [a] changed cluster.lb_policy ROUND_ROBIN"},
		{"new socket", static, static + "," + tls("CANARY"), false, "stale | db [a] changed cluster.transport_socket"},
		{"third-party socket", static, static, true, "in_sync"},
		{"inline endpoints", static, inline("STATIC", "192.0.2.2"), false, "stale | db [a] 100% missing .2 extra .1"},
		{"host names", dns, inline("STRICT_DNS", "b.example"), false, "stale | db [a] missing b.example extra a.example"},
		{"missing", "", dns, false, "stale | db [a] 100% missing_cluster"},
		{"extra", dns, "", false, "stale | db [a] extra_cluster"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			pages := envoyPages{dump: healthyDump}.edit("dynamic_active_clusters", "x")
			if tt.held != "" {
				pages = pages.edit(`"x"`, `"dynamic_active_clusters": [{"cluster": {"name": "db", `+tt.held+`}}], "x"`)
			}
			var served []xds.Cluster
			if tt.served != "" {
				m := parseCluster(`{"name": "db", ` + tt.served + "}")
				if tt.thirdParty {
					m.TransportSocket = &corev3.TransportSocket{ConfigType: &corev3.TransportSocket_TypedConfig{TypedConfig: &anypb.Any{TypeUrl: "/acme.Socket", Value: []byte{8, 1}}}}
				}
				served = append(served, xds.Cluster{Name: "db", Message: m})
			}
			// CDS cannot replace a cluster of the bootstrap.
			served = append(served, xds.Cluster{Name: "xds-grpc", Message: parseCluster(`{"name": "xds-grpc", ` + dns + "}")})
			s, problems := pages.snapshot(t), &problemSet{}
			new(ControlPlane).expectServed(s, served, map[string]string{}, false)
			report := &Report{Proxies: []*Proxy{s.verdict(problems.add(s), true)}}
			report.Problems = problems.sorted()
			checkReport(t, report, tt.want)
			if noted := len(s.notes) > 0; report.Proxies[0].Compared != 1 || tt.want == "in_sync" && noted != tt.thirdParty {
				t.Errorf("compared %d clusters, with the notes %q", report.Proxies[0].Compared, notesOf(s))
			}
		})
	}
}

func parseCluster(text string) *clusterv3.Cluster {
	return eds.NewLoader(eds.Options{Shape: eds.ShapeCluster}).Load("cluster.json", []byte(text), true).Resources[0].Cluster.Message
}

func TestRejectionOfClustersIsTracedToTheInvalidOne(t *testing.T) {
	t.Parallel()
	s := healthyPages.stat("cluster_manager.cds.update_rejected: 1").snapshot(t)
	var served []*servedCluster
	for _, fields := range []string{`"name": "valid"`, `"name": "first", "connect_timeout": "0s"`, `"name": "second", "connect_timeout": "0s"`} {
		served = append(served, newServedCluster(parseCluster(`{"type": "STATIC", `+fields+`}`)))
	}
	s.expectClusters(served)
	if got := s.found.get(CodeRejected, allCDS).Detail; !strings.HasPrefix(got, `cluster "first": `) {
		t.Errorf("got %q", got)
	}
}

func TestServedClusterWithoutADefinitionToCompare(t *testing.T) {
	t.Parallel()
	served := []*servedCluster{newServedCluster(parseCluster(`{"name": "web", "type": "EDS"}`))}
	for _, tt := range []struct {
		name, clusters, want string
		confirmed            bool
	}{
		{"the page does not show its settings", "web::added_via_api::true\n", "in_sync", false},
		{"the proxy lacks it", "db::added_via_api::false\n", "stale | web [a] 100% missing_cluster", true},
	} {
		s := envoyPages{clusters: tt.clusters}.snapshot(t)
		s.expectClusters(served)
		checkReport(t, reportOf(s), tt.want)
		if got := s.isConfirmed(allCDS); got != tt.confirmed {
			t.Errorf("%s: all of CDS was compared: %t", tt.name, got)
		}
	}
}

func TestMissingClusterSelectedByItsAssignment(t *testing.T) {
	t.Parallel()
	s := healthyPages.snapshot(t)
	s.names = []string{"sql"}
	s.expectClusters([]*servedCluster{newServedCluster(parseCluster(`{"name": "db", "type": "EDS", "eds_cluster_config": {"service_name": "sql"}}`))})
	checkReport(t, reportOf(s), "stale | db [a] 100% missing_cluster")
}

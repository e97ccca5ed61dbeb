package diagnose_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

func TestWhichClusterIsDescribed(t *testing.T) {
	otherFails := refused.times(30).ofOther()
	response := subscriber(`{"ads": {}}`, "cluster.web.update_rejected: 1", "cluster.db.update_rejected: 1")
	withReason := response.beside("web.yaml", "web", "web.example").beside("db.yaml", "db", "192.0.2.2").withLog(
		"[2026-01-05 10:00:00.000][1][warning][config] [source/grpc_subscription_impl.cc:138] gRPC config for " +
			"type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment rejected: malformed IP address: web.example\n")
	for _, tt := range []struct {
		scenario
		want string
	}{
		{rig{}.lifetime("the only one", good), "web"},
		{withOther.lifetime("none of two", good), ""},
		{withOther.lifetime("the one that is blamed", otherFails), "other"},
		{withOther.lifetime("the one that is named", otherFails).about("", "web"), "web"},
		{withOther.lifetime("that of the route", good).about("shop/o", ""), "other"},
		{statsOnly("statistics alone", erring), "web"},
		{scenario{name: "the invalid one of a response", files: withReason}, "web"},
		{scenario{name: "none of a response without a reason", files: response}, ""},
		{scenario{name: "none of a file", files: toWeb(clusterOf("web", host(1)))}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			report, err := tt.ask(t)
			must(t, err)

			got := ""
			if report.Cluster != nil {
				got = report.Cluster.Name
			}
			if got != tt.want {
				t.Errorf("described %q, want %q", got, tt.want)
			}
		})
	}
}

func TestDescribedCountersOfAWindow(t *testing.T) {
	request := notFound.plus(count("web: u_rq_404=1 external.upstream_rq_404=1"))
	s := rig{}.observed("", request.times(10).plus(count("web: update_failure=2 lb_healthy_panic=0")), request.times(40))
	report, err := s.ask(t)
	must(t, err)

	want := []diagnose.Counter{{Name: "upstream_rq_404", Total: 50, Rise: 40}, {Name: "update_failure", Total: 2}}
	if diff := cmp.Diff(want, report.Cluster.Counters); diff != "" {
		t.Errorf("counters (-want +got):\n%s", diff)
	}
}

package hoststatus_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
)

// Both files were saved from the same Envoy process.
func TestTextEqualsJSON(t *testing.T) {
	t.Parallel()
	read := func(name string) *adminv3.Clusters {
		src, err := os.ReadFile("../../../testdata/vectors/envoy-xds/admin/" + name)
		if err != nil {
			t.Fatal(err)
		}
		report, err := hoststatus.Parse(src)
		if err != nil {
			t.Fatal(err)
		}
		if n := len(report.GetClusterStatuses()); n != 12 || report.HealthOnly {
			t.Fatalf("%s: %d clusters, HealthOnly = %v; want 12, false", name, n, report.HealthOnly)
		}
		return report.Clusters
	}
	if diff := cmp.Diff(read("clusters.json"), read("clusters.txt"), protocmp.Transform(),
		protocmp.IgnoreFields(&adminv3.ClusterStatus{}, "circuit_breakers"),
		protocmp.SortRepeated(func(a, b *adminv3.ClusterStatus) bool { return a.GetName() < b.GetName() }),
		protocmp.SortRepeated(func(a, b *adminv3.SimpleMetric) bool { return a.GetName() < b.GetName() }),
	); diff != "" {
		t.Errorf("-json +text:\n%s", diff)
	}
}

func describe(src string) string {
	report, err := hoststatus.Parse([]byte(src))
	if err != nil {
		return err.Error()
	}
	var hosts []string
	for _, c := range report.GetClusterStatuses() {
		for _, group := range hoststatus.Assignment(c, hoststatus.EffectiveHealth).GetEndpoints() {
			for _, e := range group.GetLbEndpoints() {
				a := e.GetEndpoint().GetAddress()
				address := a.GetSocketAddress().GetAddress() + a.GetPipe().GetPath() + a.GetEnvoyInternalAddress().GetEndpointId()
				hosts = append(hosts, fmt.Sprint(c.GetName(), " ", address, " ", e.GetHealthStatus()))
			}
		}
	}
	return strings.Join(hosts, ", ")
}

func TestParse(t *testing.T) {
	t.Parallel()
	const header = "ENDPOINT  STATUS  OUTLIER CHECK  CLUSTER\n"
	const twoReadings = ", so the text has more than one reading; save each reading in its own file"
	for _, tt := range []struct{ name, src, want string }{
		{"separator in a name", "a::b::[::1]:80::health_flags::healthy", "a::b ::1 HEALTHY"},
		{"relative pipe", "a::./etc/XDS::health_flags::healthy", "a ./etc/XDS HEALTHY"},
		{"repeated address", strings.Repeat("a::10.0.0.1:80::health_flags::healthy\r\n", 2), "a 10.0.0.1 HEALTHY, a 10.0.0.1 HEALTHY"},
		{"sorted by key", "a::/x::canary::false\na::/y::canary::false\na::/x::health_flags::healthy\na::/y::health_flags::/failed_active_hc\na::added_via_api::true", "a /x HEALTHY, a /y UNHEALTHY"},
		{"address listed twice", "a::added_via_api::false\na::/x::health_flags::healthy\na::/y::health_flags::healthy\na::/x::health_flags::healthy", "a /x HEALTHY, a /y HEALTHY, a /x HEALTHY"},
		{"two readings", strings.Repeat("a::added_via_api::false\na::/x::health_flags::healthy\n", 2), `line 3: "a::added_via_api" occurs again` + twoReadings},
		{"two filtered readings", strings.Repeat("a::/x::health_flags::healthy\na::/y::health_flags::healthy\n", 2), `line 3: "a::/x" occurs again` + twoReadings},
		{"two readings of one host", "a::/x::health_flags::healthy\na::/x::health_flags::/failed_active_hc", `line 2: "a::/x" occurs again` + twoReadings},
		{"two tables", strings.Repeat(header+"10.0.0.1:80 HEALTHY OK a\n", 2), `line 4: "10.0.0.1:80" occurs again` + twoReadings},
		{"internal addresses", "a::envoy://l/[fd00::1]:80::health_flags::healthy\na::envoy://l/y::health_flags::/degraded_active_hc", "a [fd00::1]:80 HEALTHY, a y DEGRADED"},
		{"pending removal", "a::10.0.0.1:80::health_flags::/pending_dynamic_removal", "a 10.0.0.1 HEALTHY"},
		{"first check pending", "a::10.0.0.1:80::health_flags::/failed_active_hc/pending_active_hc", "a 10.0.0.1 DRAINING"},
		{"unknown flag", "\na::10.0.0.1:80::health_flags::/new", `line 2: unknown health flag "new"`},
		{"truncated", "a::/x::health_flags::healthy\na::/x::weight::2\na::/y::health_flags::healthy", `line 3: the output is incomplete: "a::/y::weight" is missing`},
		{"table", "$ istioctl pc endpoints p\n" + header + "fd00::1:80 HEALTHY FAILED a\nunix://./XDS HEALTHY OK b", "a fd00::1 UNHEALTHY, b ./XDS HEALTHY"},
		{"table from a web page", strings.ReplaceAll(header+"10.0.0.1:80 HEALTHY OK a", " ", "\u00a0"), "a 10.0.0.1 HEALTHY"},
		{"table without header", "10.0.0.1:80  DRAINING  OK  outbound|80||a", "outbound|80||a 10.0.0.1 DRAINING"},
		{"table with a bad address", header + "10.0.0.300:80 HEALTHY OK a", `line 2: "10.0.0.300:80" is not a valid IP address and port`},
		{"istioctl JSON", `[{"name":"a","new":1,"hostStatuses":[{"address":{"pipe":{"path":"/x"}},"healthStatus":{"failedOutlierCheck":true}}]}]`, "a /x UNHEALTHY"},
	} {
		if got := describe(tt.src); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

package diff_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// A running Envoy spells out defaults and leaves out some fields. Neither is a change.
func TestAgainstWhatAProxyReports(t *testing.T) {
	t.Parallel()
	const (
		dump, clusters, table = eds.ShapeConfigDump, eds.ShapeHostStatus, eds.ShapeHostHealth
		tagged                = "metadata: {filter_metadata: {m: {a: b}}}"
	)
	plain, one, two := withFields(""), host(1, ""), host(2, "")
	drop := func(percentage string) string {
		return withPolicy("drop_overloads: [{category: lb, drop_percentage: {" + percentage + "}}]")
	}
	check := func(fields string) string { return withEndpointFields("health_check_config: {" + fields + "}") }
	named, resolved := web(zone("a", endpointAt("db.example", "", ""))), func(address string) string { return endpointAt(address, "", "hostname: db.example") }
	for _, tt := range []struct {
		name, configured, reported string
		shape                      eds.Shape
		want                       string
	}{
		{"defaults", plain, withFields("load_balancing_weight: 1, health_status: HEALTHY, metadata: {}") + "policy: {overprovisioning_factor: 140}", dump, ""},
		{"weight", plain, withFields("load_balancing_weight: 2"), dump, "weight .1 >2"},
		{"factor", plain, withPolicy("overprovisioning_factor: 100"), dump, "policy overprovisioning_factor 140>100"},
		{"TIMEOUT", withFields("health_status: TIMEOUT"), withFields("health_status: UNHEALTHY"), dump, ""},
		{"DRAINING in a dump", withFields("health_status: DRAINING"), withFields("health_status: UNHEALTHY"), dump, ""},
		{"DRAINING in /clusters", withFields("health_status: DRAINING"), withFields("health_status: UNHEALTHY"), clusters, "health .1 DRAINING>UNHEALTHY"},
		{"DEGRADED", withFields("health_status: DEGRADED"), withFields("health_status: UNHEALTHY"), dump, "health .1 DEGRADED>UNHEALTHY"},
		{"metadata", withFields(tagged), plain, dump, `metadata .1 {"filter_metadata":{"m":{"a":"b"}}}>`},
		{"drops in millionths", drop("numerator: 5"), drop("numerator: 50000, denominator: MILLION"), dump, ""},
		{"small drops", drop("numerator: 5, denominator: TEN_THOUSAND"), drop("numerator: 500, denominator: MILLION"), dump, ""},
		{"no drops", drop("numerator: 0"), plain, dump, ""},
		{"other drops", drop("numerator: 5"), drop("numerator: 5, denominator: MILLION"), dump, "policy drop_overloads lb 5%>lb 0.0005%"},
		{"health check on the same port", check("port_value: 80"), check(""), dump, ""},
		{"health check on another port", check("port_value: 81"), check(""), dump, "endpoint health_check_config .1"},
		{"health check address", check("address: {socket_address: {address: 192.0.2.9, port_value: 81}}"), check("port_value: 81"), dump, ""},
		{"address as host name", plain, withEndpointFields("hostname: 192.0.2.1"), dump, ""},
		{"host name", plain, withEndpointFields("hostname: h"), dump, "hostname .1 >h"},
		{"host name in /clusters", withEndpointFields("hostname: g"), withEndpointFields("hostname: h"), clusters, "hostname .1 g>h"},
		{"weight without a locality", web("{load_balancing_weight: 2, lb_endpoints: [" + one + "]}"), web("{lb_endpoints: [" + one + "]}"), dump, ""},
		{"repeated address", web(zone("a", one, two, one)), web(zone("a", one, two)), dump, ""},
		{"missing host", web(zone("a", one, two)), plain, clusters, "removed .2"},
		{"host in another zone", plain, web(zone("a", one), zone("b", two)), clusters, "added .2"},
		{"fields that /clusters lacks", web(zone("a, load_balancing_weight: 2", host(1, tagged))) + "policy: {overprovisioning_factor: 100}", plain, clusters, ""},
		{"weight in /clusters", withFields("load_balancing_weight: 2"), withFields("load_balancing_weight: 3"), clusters, "weight .1 2>3"},
		{"resolved name", named, web(zone("a", resolved("192.0.2.1"), resolved("192.0.2.2"))), clusters, ""},
		{"placement in a table", web(zone("b, priority: 1", host(1, "load_balancing_weight: 2"))), plain, table, ""},
		{"name in a table", plain, strings.Replace(plain, "web", "cluster", 1), table, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			configured, reported := parse(t, tt.configured), parse(t, tt.reported)
			reported.Shape, reported.CoarseHealth = tt.shape, tt.shape == dump
			r := diff.Compare(diff.Pair{Old: configured, New: reported})
			if got := describe(r); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
			if back := diff.Compare(diff.Pair{Old: reported, New: configured}); len(back.Changes) != len(r.Changes) {
				t.Errorf("the other way round, got %q", describe(back))
			}
		})
	}
}

func TestNotesSayWhatWasNotCompared(t *testing.T) {
	t.Parallel()
	for shape, want := range map[eds.Shape]string{
		eds.ShapeAssignment: "",
		eds.ShapeConfigDump: "not compared, because Envoy does not report them",
		eds.ShapeHostStatus: "not compared, because /clusters lacks them",
		eds.ShapeHostHealth: "only addresses and health are compared",
	} {
		other := parse(t, withFields(""))
		other.Shape = shape
		notes := diff.Compare(diff.Pair{Old: parse(t, withFields("")), New: other}).Notes.Format(nil)
		if got, _, _ := strings.Cut(strings.Join(notes, "\n"), ":"); got != want {
			t.Errorf("%v: got the notes %q, want %q", shape, notes, want)
		}
	}
}

func TestNewHostOfATableJoinsTheOnlyLocality(t *testing.T) {
	t.Parallel()
	table := parse(t, web("{lb_endpoints: ["+host(1, "")+", "+host(2, "")+"]}"))
	table.Shape = eds.ShapeHostHealth
	r := diff.Compare(diff.Pair{Old: parse(t, withFields("")), New: table})
	if describe(r) != "added .2" || r.Changes[0].Locality.Zone != "a" {
		t.Errorf("got %+v", r.Changes)
	}
}

package drift

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/live/xds"
)

// lbEndpoint returns 192.0.2.n:80 in JSON. Each further field is followed by a comma.
func lbEndpoint(n int, fields string) string {
	return fmt.Sprintf(`{%s "endpoint": {"address": {"socket_address": {"address": "192.0.2.%d", "port_value": 80}}}}`, fields, n)
}

func zoneWith(name, fields string, endpoints ...string) string {
	return fmt.Sprintf(`{%s "locality": {"zone": %q}, "lb_endpoints": [%s]}`, fields, name, strings.Join(endpoints, ", "))
}

func webAssignment(policy string, zones ...string) string {
	return `{"cluster_name": "web", "policy": {` + policy + `}, "endpoints": [` + strings.Join(zones, ", ") + `]}`
}

// dumpWith returns the dump of a proxy that holds an assignment. Each setting of the cluster is followed by a comma.
func dumpWith(settings, assignment string) envoyPages {
	return envoyPages{dump: healthyDump}.edit(`{"cluster_name": "web"}`, assignment, `"type": "EDS"`, settings+`"type": "EDS"`)
}

// comparePages compares one proxy with a reference file.
func comparePages(t *testing.T, pages envoyPages, reference string) *Report {
	t.Helper()
	s, problems := pages.snapshot(t), &problemSet{}
	if err := against(t, reference).Reference.expect(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	proxy := s.verdict(problems.add(s), true)
	return &Report{Proxies: []*Proxy{proxy}, Problems: problems.sorted(), Notes: groupNotes([]*snapshot{s})}
}

// checkNotes expects one note for each of the texts, in order.
func checkNotes(t *testing.T, r *Report, want ...string) {
	t.Helper()
	var got []string
	for _, n := range r.Notes {
		got = append(got, n.Message)
	}
	if !slices.EqualFunc(got, want, strings.Contains) {
		t.Errorf("got the notes %q, want %q", got, want)
	}
}

func TestWhatIsCompared(t *testing.T) {
	t.Parallel()
	one, two := lbEndpoint(1, ""), lbEndpoint(2, "")
	plain := webAssignment("", zoneWith("a", "", one, two))
	health := func(status string) string {
		return webAssignment("", zoneWith("a", "", one, lbEndpoint(2, `"health_status": "`+status+`",`)))
	}
	drop := func(numerator int, denominator string) string {
		return webAssignment(fmt.Sprintf(`"drop_overloads": [{"category": "c", "drop_percentage": {"numerator": %d, "denominator": %q}}]`, numerator, denominator), zoneWith("a", "", one, two))
	}
	weighted := func(weight int) string {
		return webAssignment("", zoneWith("a", `"load_balancing_weight": 1,`, one), zoneWith("b", fmt.Sprintf(`"load_balancing_weight": %d,`, weight), two))
	}
	const byLocality, checked = `"common_lb_config": {"locality_weighted_lb_config": {}},`, `"outlier_detection": {},`
	for _, tt := range []struct{ name, settings, held, expected, want string }{
		{"UNKNOWN is reported as HEALTHY", "", health("HEALTHY"), plain, "in_sync"},
		{"TIMEOUT is reported as UNHEALTHY", "", health("UNHEALTHY"), health("TIMEOUT"), "in_sync"},
		{"TIMEOUT is not healthy", "", plain, health("TIMEOUT"), "stale | web [a] 50% changed .2 health HEALTHY"},
		{"a dump shows DRAINING as UNHEALTHY", "", health("UNHEALTHY"), health("DRAINING"), "in_sync"},
		{"DEGRADED", "", health("DEGRADED"), health("UNHEALTHY"), "stale | web [a] 30% changed .2 health DEGRADED"},
		{"recovered endpoint", "", health("UNHEALTHY"), plain, "stale | web [a] 50% changed .2 health UNHEALTHY"},
		{"health that may be local", checked, health("UNHEALTHY"), plain, "in_sync"},
		{"default factor", "", webAssignment(`"overprovisioning_factor": 140`, zoneWith("a", "", one, two)), plain, "in_sync"},
		{"other factor", "", webAssignment(`"overprovisioning_factor": 100`, zoneWith("a", "", one, two)), plain, "stale | web [a] 0% changed overprovisioning_factor 100"},
		{"drop rate as a float32", "", drop(299999, "MILLION"), drop(30, "HUNDRED"), "in_sync"},
		{"no drops", "", plain, drop(0, "HUNDRED"), "in_sync"},
		{"other drop rate", "", drop(100000, "MILLION"), drop(30, "HUNDRED"), "stale | web [a] 20% changed drop_overloads drop 10%"},
		{"locality weight", byLocality, weighted(1), weighted(3), "stale | web [a] 25% changed locality_weight 1"},
		{"priority", "", plain, webAssignment("", zoneWith("a", "", one), zoneWith("a", `"priority": 1,`, two)), "stale | web [a] 50% changed .2 placement priority 0, locality /a"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			checkReport(t, comparePages(t, dumpWith(tt.settings, tt.held), tt.expected), tt.want)
		})
	}
}

func TestTimeoutOnTheClustersPage(t *testing.T) {
	t.Parallel()
	expected := webAssignment("", zoneWith("", "", lbEndpoint(1, ""), lbEndpoint(2, `"health_status": "TIMEOUT",`)))
	fleet := startFleet(t, web(fakeHost{n: 1}, fakeHost{n: 2, health: "UNHEALTHY"}), web(fakeHost{n: 1}, fakeHost{n: 2, health: "DRAINING"}))
	checkReport(t, run(t, fleet, against(t, expected)), "in_sync stale | web [b] 0% changed .2 health DRAINING")
}

func TestClientThatTimedOutHasReceivedNothing(t *testing.T) {
	t.Parallel()
	s := newSnapshot("client", nil)
	s.addClientResource(xds.ClientResource{TypeURL: xds.AssignmentURL(xds.V3), Name: "web", Status: "TIMEOUT"})
	if got := summarize(s.verdict(new(problemSet).add(s), false)); got != "stale not_received:web" {
		t.Errorf("got %s", got)
	}
}

func TestNotesStateLimitsAndAssumptions(t *testing.T) {
	t.Parallel()
	one := webAssignment("", zoneWith("", "", lbEndpoint(1, "")))
	two := webAssignment("", zoneWith("", "", lbEndpoint(1, ""), lbEndpoint(2, "")))
	hostsPage := envoyPages{clusters: web(hosts(1)...).pages("a")["/clusters"]}
	filtered := envoyPages{clusters: "web::192.0.2.1:80::health_flags::healthy"}
	withoutEDS := envoyPages{healthyDump, hostsPage.clusters, ""}.edit("dynamic_endpoint_configs", "x", `"type": "EDS"`, `"type": "EDS", "common_lb_config": {"locality_weighted_lb_config": {}}`)
	layer := func(text string) envoyPages {
		return dumpWith("", one).edit(`"stats_config": {}`, `"layered_runtime": {"layers": [{`+text+`: {}}]}`)
	}
	inline := func(kind string) string {
		return `{"name": "web", "type": "` + kind + `", "load_assignment": ` + one + "}"
	}
	const noPolicy = "/clusters does not show them"
	for _, tt := range []struct {
		name      string
		pages     envoyPages
		reference string
		notes     []string
	}{
		{"all is known", dumpWith("", one), two, nil},
		{"static runtime", layer(`"static_layer"`), two, nil},
		{"runtime from disk", layer(`"disk_layer"`), two, []string{"ignore runtime values"}},
		{"runtime from RTDS", layer(`"rtds_layer"`), two, []string{"ignore runtime values"}},
		{"health checks", dumpWith(`"health_checks": [{}],`, one), one, []string{"web: health was not compared"}},
		{"no dump", hostsPage, two, []string{noPolicy, "assume round robin"}},
		{"only health_flags", filtered, one, []string{"one of the inputs does not show them"}},
		{"no locality weights", withoutEDS, two, []string{noPolicy, "cannot be predicted without locality weights"}},
		{"static cluster in the reference", hostsPage, inline("STATIC"), []string{assumedEDS, noPolicy}},
		{"DNS cluster in the reference", hostsPage, inline("STRICT_DNS"), []string{assumedStatic}},
		{"other name", dumpWith("", one), strings.Replace(one, "web", "db", 1), []string{"web: not in the reference"}},
		{"invalid reference", dumpWith("", one), strings.Replace(one, "192.0.2.1", "db.example", 1), []string{"the expected assignment is not valid"}},
		{"LEDS", dumpWith("", one), webAssignment("", `{"leds_cluster_locality_config": {}}`), []string{"come from LEDS"}},
		{"counted rejection", dumpWith("", one).stat("cluster.web.update_rejected: 1"), one, []string{recovered}},
		{"counted rejection of another cluster", dumpWith("", one).stat("cluster.web.update_rejected: 1"), strings.Replace(one, "web", "db", 1), []string{"Envoy counts rejected updates", "web: not in the reference"}},
	} {
		t.Run(tt.name, func(t *testing.T) { checkNotes(t, comparePages(t, tt.pages, tt.reference), tt.notes...) })
	}
}

func TestEndpointThatOnlyTheSlicesHave(t *testing.T) {
	t.Parallel()
	held := webAssignment("", zoneWith("a", "", lbEndpoint(1, "")), zoneWith("b", "", lbEndpoint(2, `"load_balancing_weight": 2,`)))
	r := comparePages(t, dumpWith("", held), `
kind: EndpointSlice
metadata: {labels: {kubernetes.io/service-name: web}}
ports: [{port: 80}]
endpoints: [{addresses: [192.0.2.1], zone: a}, {addresses: [192.0.2.2], zone: b}, {addresses: [192.0.2.3], zone: b}]
`)
	checkReport(t, r, "stale | web [a] 40% missing .3")
	checkNotes(t, r, "the weight and priority of others in its zone", "one of the inputs does not show them")
}

func TestNotesOnAVote(t *testing.T) {
	t.Parallel()
	one, two, moved := web(hosts(1)...), web(hosts(2)...), web(fakeHost{n: 1, zone: "b"})
	checkNotes(t, run(t, startFleet(t, one, two, two), Options{}))
	checkNotes(t, run(t, startFleet(t, one, two), Options{}), "no majority")
	checkNotes(t, run(t, startFleet(t, one, one, moved), Options{}), "give each zone its own priorities")
}

func TestListNames(t *testing.T) {
	t.Parallel()
	for names, want := range map[string]string{"b a b": "a, b", "c b a": "a, b, c", "e d c b a": "a, b, c and 2 more"} {
		if got := listNames(strings.Fields(names)); got != want {
			t.Errorf("%s: got %q, want %q", names, got, want)
		}
	}
}

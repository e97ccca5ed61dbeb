package impact

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

func TestLocalityWithoutHosts(t *testing.T) {
	t.Parallel()
	one := group(zoneA, "1")
	before := edsFile(assignmentOf("web", one))
	for _, c := range []struct {
		name        string
		groups      []string
		kinds, want string
	}{
		{"empty", []string{one, group(zoneB)}, "locality", "pass"},
		{"with a new weight", []string{group(zoneA, "1 load_balancing_weight: 2"), group(zoneB)}, "locality weight", "pass"},
	} {
		report := compareFiles(t, before, edsFile(assignmentOf("web", c.groups...)))
		checkVerdict(t, c.name, report, c.want)
		if got := kindsOf(report); got != c.kinds {
			t.Errorf("%s: got the changes %q, want %q", c.name, got, c.kinds)
		}
	}
}

func TestVerdictsOnSubsets(t *testing.T) {
	t.Parallel()
	const (
		stable  = "{filter_metadata: {envoy.lb: {v: stable}}}"
		subsets = "lb_subset_config: {fallback_policy: ANY_ENDPOINT, subset_selectors: [{keys: [v]}]}"
	)
	selecting := to("/a", "cluster: web, metadata_match: "+stable)
	plain := to("/", "cluster: web")
	for _, c := range []struct {
		name, routes, want string
		hasNote            bool
	}{
		{"every route selects the other host", selecting, "pass", false},
		{"one route falls back to all hosts", selecting + plain, "fail shift 50%", false},
		{"no route selects a subset", plain, "fail shift 50%", true},
	} {
		hosts := group("", "1 metadata: "+stable, "2 health_status: HEALTHY")
		before := proxyWith(c.routes, cluster("web", subsets, hosts))
		report := compareFiles(t, before, before.edited("HEALTHY", "DRAINING"))
		checkVerdict(t, c.name, report, c.want)
		checkNote(t, c.name, report, "--metadata-match", c.hasNote)
	}
}

func TestZoneAwareSharesNameTheirZone(t *testing.T) {
	t.Parallel()
	with := func(settings string) fileSet {
		f := proxyWith(to("/", "cluster: web"),
			cluster("web", settings, group(zoneA, "1", "2", "3"), group(zoneB, "4", "5", "6")),
			cluster("local", "", group(zoneA, "10"), group(zoneB, "11")))
		f["e.yaml"] += "node: {locality: {zone: a}}\ncluster_manager: {local_cluster_name: local}\n"
		return f
	}
	aware := with("")
	unaware := with(ringHash)
	for _, c := range []struct {
		name          string
		before, after fileSet
		want          bool
	}{
		{"both versions", aware, aware.edited("192.0.2.1,", "192.0.2.7,"), true},
		{"old version", aware, unaware, true},
		{"new version", unaware, aware, true},
		{"neither", unaware, unaware.edited("192.0.2.1,", "192.0.2.7,"), false},
	} {
		checkNote(t, c.name, compareFiles(t, c.before, c.after), "--node-locality for another one", c.want)
	}
}

func TestRejectedUpdateKeepsItsDrops(t *testing.T) {
	t.Parallel()
	const drops = "policy: {drop_overloads: [{category: load, drop_percentage: {numerator: 10}}]}, endpoints:"
	before := edsFile(assignmentOf("web", group(zoneA, "1")))
	for _, c := range []struct {
		name  string
		after fileSet
		want  bool
	}{
		{"rejected with drops", before.edited("192.0.2.1", "web.example", " endpoints:", drops), true},
		{"rejected without drops", before.edited("192.0.2.1", "web.example"), false},
		{"accepted with drops", before.edited(" endpoints:", drops), false},
	} {
		checkNote(t, c.name, compareFiles(t, before, c.after), "Envoy stores drop_overloads", c.want)
	}
}

func TestSharesThatOneClientLacks(t *testing.T) {
	t.Parallel()
	const custom = `load_balancing_policy: {policies: [{typed_extension_config: {name: p, typed_config: {"@type": type.googleapis.com/acme.Balancer}}}]}`
	both := func(in *invocation) { in.Profile = profileFor(diag.Envoy, diag.GRPC) }
	for settings, want := range map[string]diff.Effect{"": diff.Computed, custom: diff.NotComputed} {
		with := func(hosts ...string) fileSet {
			return fileSet{"e.yaml": "static_resources: {clusters: [" + cluster("web", settings, group("", hosts...)) + "]}"}
		}
		got := changesOf(compareFiles(t, with("1"), with("1", "2"), both).Results)
		if len(got) != 1 || got[0].Effect != want {
			t.Errorf("cluster with %q: got %+v, want one change that is %s", settings, got, want)
		}
	}
}

func TestProgressCountsAssignments(t *testing.T) {
	t.Parallel()
	var assignments []string
	for name := range strings.FieldsSeq("a b c d") {
		assignments = append(assignments, assignmentOf(name, group("", "1")))
	}
	before := edsFile(assignments...)
	var got []float64
	compareFiles(t, before, before.edited("192.0.2.1", "192.0.2.2"), func(in *invocation) {
		in.Progress = func(fraction float64) { got = append(got, fraction) }
	})
	if want := []float64{0, 0.25, 0.5, 0.75}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

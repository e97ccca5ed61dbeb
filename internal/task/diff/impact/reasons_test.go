package impact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func TestPlacesOfReasons(t *testing.T) {
	t.Parallel()
	web := func(groups ...string) fileSet { return edsFile(assignmentOf("web", groups...)) }
	first := group(zoneA, "1")
	standby := web(first, group("priority: 1", "2 health_status: HEALTHY"))
	for _, c := range []struct {
		name          string
		before, after fileSet
		kind, line    string
	}{
		{"higher port", web(first), web(group(zoneA, "1:81")), result.ReasonPort, "port_value: 81"},
		{"lower port", web(first), web(group(zoneA, "1:79")), result.ReasonPort, "port_value: 79"},
		{"name in place of an address", web(first), web(group(zoneA, "web.example")), result.ReasonRejected, "web.example"},
		{
			"standby drained beside a new host", standby,
			web(group(zoneA, "1", "3"), group("priority: 1", "2 health_status: DRAINING")), result.ReasonStandby, "DRAINING",
		},
		{
			"weight beside a new health-check port", web(first, group(zoneB, "2")),
			web(group(zoneA, "1 health_check_config: {port_value: 90}"), group(zoneB, "2 load_balancing_weight: 9")),
			result.ReasonShift, "load_balancing_weight: 9",
		},
	} {
		checkLine(t, c.name, reasonOf(t, compareFiles(t, c.before, c.after), c.kind), c.line)
	}
}

func TestNewHostIsComparedWithTheOldOnes(t *testing.T) {
	t.Parallel()
	web := func(hosts ...string) fileSet { return edsFile(assignmentOf("web", group(zoneA, hosts...))) }
	for _, c := range []verdictCase{
		{"added", web("1"), web("1", "2:81"), "another port than the old ones: 80 -> 81"},
		{"replaced", web("1", "2:81"), web("1", "3"), "another port than the old ones: 81 -> 80"},
		{"health check", web("1"), web("1", "2 health_check_config: {port_value: 90}"), "than the old ones: (unset) -> 90"},
	} {
		if got := reasonOf(t, compareFiles(t, c.before, c.after), result.ReasonNewHost).Message; !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: %q does not end in %q", c.name, got, c.want)
		}
	}
}

func TestVerdictsOnUnequalHosts(t *testing.T) {
	t.Parallel()
	web := func(hosts ...string) fileSet { return edsFile(assignmentOf("web", group(zoneA, hosts...))) }
	dropping := func(f fileSet) fileSet {
		return f.edited(" endpoints:", "policy: {drop_overloads: [{category: load, drop_percentage: {numerator: 50}}]}, endpoints:")
	}
	const heavy = " load_balancing_weight: 9"
	checkLoadVerdicts(t, []verdictCase{
		{"replaced, heavy host first", web("1"+heavy, "2"), web("3"+heavy, "4"), "pass x1.8"},
		{"replaced, heavy host last", web("1"+heavy, "2"), web("3", "4"+heavy), "pass x1.8"},
	})
	checkVerdicts(t, []verdictCase{
		{"only host of a port removed", web("1", "2:81"), web("3"), "fail shift 100%"},
		{"shift while half is dropped", dropping(web("1", "2")), dropping(web("1"+heavy, "2")), "fail shift 20%"},
	})
}

// Without its cluster, an assignment is judged with and without locality weights.
func TestShiftOfTheWorseLocalityMode(t *testing.T) {
	t.Parallel()
	web := func(zoneWeight, hostWeight int) fileSet {
		a := group(fmt.Sprint(zoneA, ", load_balancing_weight: ", zoneWeight), fmt.Sprint("1 load_balancing_weight: ", hostWeight))
		return edsFile(assignmentOf("web", a, group(zoneB+", load_balancing_weight: 1", "2")))
	}
	for _, c := range []struct {
		zoneWeight, hostWeight int
		want                   string
	}{
		{9, 1, "if the cluster is locality-weighted, 40% of"},
		{9, 3, "25% of the traffic of web moves, but the limit is 10%, and with locality weights, the share is 40%"},
		{3, 9, "40% of"},
		{3, 3, "25% of"},
	} {
		got := reasonOf(t, compareFiles(t, web(1, 1), web(c.zoneWeight, c.hostWeight)), result.ReasonShift).Message
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestApprovalByEitherNameOfARoute(t *testing.T) {
	t.Parallel()
	before := proxyWith(to("/a", "cluster: web, timeout: 2s"), cluster("web", "", group("", "1")))
	reason := reasonOf(t, compareFiles(t, before, before.edited("2s", "1s")), "route.timeout")
	for subject, want := range map[string]bool{"in/all/routes.0": true, "in/all/prefix:/a": true, "in/all/prefix:/b": false} {
		a, err := gate.ParseAcceptance("timeout:" + subject)
		must(t, err)
		if got := a.Approves(reason); got != want {
			t.Errorf("%s: got %v, want %v", a.Text, got, want)
		}
	}
}

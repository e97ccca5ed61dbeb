package impact

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/diag"
)

// An error that replaces one at the same path is about another value, and so is not set aside in any scope.
func TestReplacedObstacleIsNotSetAside(t *testing.T) {
	t.Parallel()
	with := func(interval string, hosts ...string) fileSet {
		f := proxyWith(to("/", "cluster: web"), cluster("web", "", group("", hosts...)))
		f["e.yaml"] += "stats_flush_interval: " + interval + "\n"
		return f
	}
	for _, assignmentsOnly := range []bool{false, true} {
		scope := func(in *invocation) { in.AssignmentsOnly = assignmentsOnly }
		for interval, want := range map[string]bool{"OLD": true, "OTHER": false} {
			report := compareFiles(t, with("OLD", "1"), with(interval, "1", "2"), scope)
			if got := slices.ContainsFunc(report.SetAside, func(e result.SharedError) bool { return e.Rule == "value-type" }); got != want {
				t.Errorf("%s, only assignments: %v: set aside: %v, want %v", interval, assignmentsOnly, got, want)
			}
		}
	}
}

// withCDS moves the clusters of a proxy to a file of their own.
func withCDS(routes string, clusters ...string) fileSet {
	f := proxyWith(routes)
	f["e.yaml"] += "node: {id: a, cluster: a}\ndynamic_resources: {cds_config: {path_config_source: {path: ./cds.yaml}}}\n"
	f["cds.yaml"] = response("cluster.v3.Cluster", clusters...)
	return f
}

// The traffic stops at an error unless the old version had one of the same rule and field.
func TestWhichErrorsStopTraffic(t *testing.T) {
	t.Parallel()
	toWeb, toNext := to("/", "cluster: web"), to("/", "cluster: next")
	hosts := group("", "1", "2")
	web, unused := cluster("web", "", hosts), cluster("unused", "connect_timeout: 0s", hosts)
	otherField := cluster("next", "dns_refresh_rate: 0s", hosts)
	named := cluster("unused", "", group("", "a.example"))
	for i, proxy := range []func(string, ...string) fileSet{proxyWith, withCDS} {
		for _, c := range []struct {
			name          string
			before, after fileSet
			want          [2]string // with static clusters, and with CDS, where the route and the cluster are in two files
		}{
			{
				"an unused cluster with an error in another field is removed",
				proxy(toWeb, web, unused), proxy(toNext, web, otherField),
				[2]string{"fail rejected 100%", "fail rejected rejected 100%"},
			},
			{
				"that cluster is repaired",
				proxy(toWeb, web, unused), proxy(toNext, web, cluster("unused", "", hosts), otherField),
				[2]string{"fail rejected+connect_timeout 100%", "fail rejected rejected connect_timeout 100%"},
			},
			{
				"a copied error fails once, and does not hide the shift",
				proxy(toWeb, web, named), proxy(toNext, web, named, cluster("next", "", group("", "b.example"))),
				[2]string{"fail rejected shift 100%", "fail rejected shift 100%"},
			},
			{
				"a rejected cluster gets another error",
				proxy(toWeb, cluster("web", "connect_timeout: 0s", hosts)), proxy(toWeb, cluster("web", "dns_refresh_rate: 0s", group("", "1"))),
				[2]string{"fail rejected connect_timeout dns_refresh_rate", "fail rejected connect_timeout dns_refresh_rate"},
			},
		} {
			checkVerdict(t, c.name, compareFiles(t, c.before, c.after), c.want[i])
		}
	}
}

func TestCopiedGRPCErrorFailsOnce(t *testing.T) {
	t.Parallel()
	hosts := group("locality: {zone: a}, load_balancing_weight: 1", "1")
	web := cluster("web", "lb_policy: MAGLEV", hosts)
	before := withCDS(to("/", "cluster: web"), web, cluster("next", "", hosts))
	after := withCDS(to("/", "cluster: next"), web, cluster("next", "lb_policy: MAGLEV", hosts))
	report := compareFiles(t, before, after, func(in *invocation) { in.Profile = profileFor(diag.GRPC) })
	checkVerdict(t, "gRPC", report, "fail rejected shift shift 100%")
}

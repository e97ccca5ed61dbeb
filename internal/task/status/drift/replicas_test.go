package drift

import (
	"slices"
	"strings"
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/anypb"
)

func TestPeerSettings(t *testing.T) {
	t.Parallel()
	with := func(group, settings string) fakeEnvoy {
		f := web(hosts(1)...)
		f.group = group
		f.settings = settings
		return f
	}
	plain, random := with("a", ""), with("a", `"lb_policy": "RANDOM",`)
	for name, c := range map[string]struct {
		fleet []fakeEnvoy
		want  string
	}{
		"majority":        {[]fakeEnvoy{random, plain, plain}, "stale in_sync in_sync | web [a] changed cluster.lb_policy RANDOM"},
		"other spelling":  {[]fakeEnvoy{random, plain, with("a", `"lb_policy": "ROUND_ROBIN",`)}, "stale in_sync in_sync | web [a] changed cluster.lb_policy RANDOM"},
		"another service": {[]fakeEnvoy{random, with("b", "")}, "in_sync in_sync"},
		"missed updates": {
			[]fakeEnvoy{random.withStats("control_plane.connected_state: 0"), plain}, "disconnected in_sync | web [a] changed cluster.lb_policy RANDOM",
		},
	} {
		t.Run(name, func(t *testing.T) { checkReport(t, run(t, startFleet(t, c.fleet...), Options{}), c.want) })
	}
}

// withRoutes returns the pages of a proxy whose route configuration main has the given virtual hosts.
func withRoutes(hosts string) envoyPages {
	const main = `{"@type": "type.googleapis.com/envoy.config.route.v3.RouteConfiguration", "name": "main", "virtual_hosts": [`
	return healthyPages.edit(`{"name": "main"}`, main+hosts+"]}")
}

func withHosts(t *testing.T, source, hosts string) *snapshot {
	t.Helper()
	s := withRoutes(hosts).snapshot(t)
	s.source = source
	return s
}

func reportOf(snapshots ...*snapshot) *Report {
	report, problems := &Report{}, &problemSet{}
	for _, s := range snapshots {
		report.Proxies = append(report.Proxies, s.verdict(problems.add(s), false))
	}
	report.Problems = problems.sorted()
	return report
}

const hostA, hostB = `{"name": "a", "domains": ["a"]}`, `{"name": "b", "domains": ["b"]}`

func TestPeerRoutes(t *testing.T) {
	t.Parallel()
	fleet := []*snapshot{
		withHosts(t, "old", hostA+`, {"name": "b", "domains": ["c"]}`), withHosts(t, "new", hostA+","+hostB), withHosts(t, "reordered", hostB+","+hostA),
	}
	expectConsensus(fleet)
	report := reportOf(fleet...)
	checkReport(t, report, `stale in_sync in_sync | [old] changed virtual_hosts[b].domains ["c"]`)
	if got := report.Proxies[1].Aspects; len(got) != 4 || report.Problems[0].RouteConfig != "main" {
		t.Errorf("compared %v, and found %+v", got, report.Problems[0])
	}
}

func TestServedRoutes(t *testing.T) {
	t.Parallel()
	thirdParty := map[string]*anypb.Any{"acme": {TypeUrl: "/acme.Filter", Value: []byte{8, 1}}}
	for want, host := range map[string]*routev3.VirtualHost{
		"in_sync": {Name: "a", Domains: []string{"a"}, TypedPerFilterConfig: thirdParty},
		`stale | [p] changed virtual_hosts[a].domains ["a"]`: {Name: "a", Domains: []string{"b"}},
	} {
		s := withHosts(t, "p", hostA)
		s.expectRoutes("main", newRouteConfig(&routev3.RouteConfiguration{Name: "main", VirtualHosts: []*routev3.VirtualHost{host}}, true))
		checkReport(t, reportOf(s), want)
	}
}

func TestTwoPeersWithDifferentRoutes(t *testing.T) {
	t.Parallel()
	fleet := []*snapshot{withHosts(t, "first", hostA), withHosts(t, "second", `{"name": "a", "domains": ["b"]}`)}
	expectConsensus(fleet)
	checkReport(t, reportOf(fleet...), `in_sync stale | [second] changed virtual_hosts[a].domains ["b"]`)
	checkNotes(t, &Report{Notes: groupNotes(fleet)}, "main: "+noMajority)
}

func TestPeersThatRejectClustersDoNotVote(t *testing.T) {
	t.Parallel()
	current := web(hosts(1)...)
	rejecting := current.withStats("cluster_manager.cds.update_rejected: 1")
	checkReport(t, run(t, startFleet(t, rejecting, rejecting, current.with("db")), Options{}), "rejected rejected in_sync | db [a b] 100% missing_cluster")
	rejecting.settings = `"lb_policy": "RANDOM",`
	checkReport(t, run(t, startFleet(t, rejecting, rejecting, current), Options{}), "rejected rejected in_sync | web [a b] changed cluster.lb_policy RANDOM")
}

func TestOnlyUndecodableFiltersAreSkipped(t *testing.T) {
	t.Parallel()
	for typeURL, want := range map[string][]string{
		"/acme.Filter": {"virtual_hosts[a].domains"},
		"type.googleapis.com/envoy.config.route.v3.FilterConfig": {"virtual_hosts[a].domains", "virtual_hosts[a].typed_per_filter_config"},
	} {
		host := &routev3.VirtualHost{Name: "a", Domains: []string{"b"}, TypedPerFilterConfig: map[string]*anypb.Any{"f": {TypeUrl: typeURL}}}
		served := newRouteConfig(&routev3.RouteConfiguration{Name: "main", VirtualHosts: []*routev3.VirtualHost{host}}, true)
		got := routeComparison{withHosts(t, "p", hostA).routes["main"], served}.compare().changes
		if !slices.EqualFunc(got, want, func(c Change, field string) bool { return strings.HasPrefix(c.Field, field) }) {
			t.Errorf("%s: got %+v, want changes of %q", typeURL, got, want)
		}
	}
}

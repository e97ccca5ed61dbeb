package diff_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func traffic(t *testing.T, before, after string) diff.Traffic {
	t.Helper()
	pair := diff.Pair{Old: parse(t, before), New: parse(t, after)}
	r := diff.Compare(pair)
	if err := r.Impact(pair, diag.Envoy, &simulate.Options{}, &simulate.Options{}); err != nil || len(r.Traffic) != 1 {
		t.Fatalf("got %+v, %v", r, err)
	}
	return r.Traffic[0]
}

// staticCluster returns an entry of static_resources.clusters.
func staticCluster(name, fields string, zones ...string) string {
	return fmt.Sprintf("{name: %s, load_assignment: {cluster_name: %[1]s, endpoints: [%s]}, %s}", name, strings.Join(zones, ", "), fields)
}

func bootstrap(clusters ...string) string {
	return "static_resources: {clusters: [" + strings.Join(clusters, ", ") + "]}\n"
}

func shift(before, after float64) diff.Shift {
	return diff.Shift{Before: before, After: after, Delta: after - before}
}

func checkTraffic(t *testing.T, got, want diff.Traffic) {
	t.Helper()
	ignored := cmpopts.IgnoreFields(diff.Traffic{}, "Client", "OldVerdict", "NewVerdict", "Notes", "Before", "After")
	if d := cmp.Diff(want, got, ignored, cmpopts.IgnoreUnexported(diff.Traffic{}), cmpopts.EquateEmpty(), cmpopts.EquateApprox(0, 1e-12)); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func TestFailoverShifts(t *testing.T) {
	t.Parallel()
	withHealth := func(health string) string {
		return web(zone("a", host(1, ""), host(2, "health_status: "+health)), zone("b, priority: 1", host(3, "")), zone("c, priority: 2", host(4, "")))
	}
	// Half of the hosts, times the overprovisioning factor of 1.4, keep 70%.
	checkTraffic(t, traffic(t, withHealth("HEALTHY"), withHealth("UNHEALTHY")), diff.Traffic{
		Policy:     "round_robin",
		Priorities: []diff.PriorityShift{{Priority: 0, Shift: shift(1, 0.7)}, {Priority: 1, Shift: shift(0, 0.3)}},
		Localities: []diff.LocalityShift{
			{Priority: 0, LocalityID: simulate.LocalityID{Zone: "a"}, Shift: shift(1, 0.7)},
			{Priority: 1, LocalityID: simulate.LocalityID{Zone: "b"}, Shift: shift(0, 0.3)},
		},
		Endpoints: []diff.EndpointShift{
			{Address: "192.0.2.2:80", Shift: shift(0.5, 0)}, {Address: "192.0.2.3:80", Shift: shift(0, 0.3)}, {Address: "192.0.2.1:80", Shift: shift(0.5, 0.7)},
		},
	})
}

func TestEndpointShifts(t *testing.T) {
	t.Parallel()
	// A changed endpoint is listed even if its share stays the same.
	checkTraffic(t, traffic(t, web(zone("a", host(1, ""), host(2, ""))), web(zone("a", host(2, "health_status: HEALTHY"), host(3, "")))), diff.Traffic{
		Policy: "round_robin",
		Endpoints: []diff.EndpointShift{
			{Address: "192.0.2.1:80", Shift: shift(0.5, 0)}, {Address: "192.0.2.3:80", Shift: shift(0, 0.5)}, {Address: "192.0.2.2:80", Shift: shift(0.5, 0.5)},
		},
	})
}

func TestPolicyAndMovedKeys(t *testing.T) {
	t.Parallel()
	cluster := func(policy string, n int) string {
		return bootstrap(staticCluster("web", "lb_policy: "+policy, zone("a", host(n, ""))))
	}
	if got := traffic(t, cluster("RANDOM", 1), cluster("MAGLEV", 1)); got.OldPolicy != "random" || got.Policy != "maglev" || got.KeysMoved != nil {
		t.Errorf("got %+v", got)
	}
	if got := traffic(t, cluster("MAGLEV", 1), cluster("MAGLEV", 2)); got.OldPolicy != "" || got.KeysMoved == nil || *got.KeysMoved != 1 {
		t.Errorf("got %+v", got)
	}
}

// Envoy goes on with the old assignment after it has rejected an update, but does not start with an invalid bootstrap.
func TestRejection(t *testing.T) {
	t.Parallel()
	valid, invalid := zone("a", host(1, "")), zone("a", host(1, "load_balancing_weight: 0"))
	update := traffic(t, web(valid), web(invalid))
	if !update.Kept || update.NewVerdict != diag.Rejected || len(update.Endpoints) != 0 || update.After.Endpoints[0].Share != 1 {
		t.Errorf("rejected update: got %+v", update)
	}
	start := traffic(t, bootstrap(staticCluster("web", "", valid)), bootstrap(staticCluster("web", "", invalid)))
	if start.Kept || start.NewVerdict != diag.Rejected || len(start.Endpoints) != 1 || start.Endpoints[0].Shift != shift(1, 0) {
		t.Errorf("rejected bootstrap: got %+v", start)
	}
	if repair := traffic(t, web(invalid), web(valid)); repair.Kept || len(repair.Endpoints) != 1 || repair.Endpoints[0].Shift != shift(0, 1) {
		t.Errorf("repair: got %+v", repair)
	}
}

func TestBetweenRoutes(t *testing.T) {
	t.Parallel()
	was := &simulate.Result{
		Policy: "random", Dropped: 0.1, Unavailable: 0.1, LocalReply: 0.1, Untraced: 0.1,
		Clusters:  []simulate.ClusterShare{{Name: "main", Share: 0.5}, {Name: "fixed", Share: 0.1}},
		Endpoints: []simulate.Endpoint{{Address: "a", Share: 0.3}, {Address: "b", Share: 0.2}, {Address: "c", Share: 0.1}},
	}
	now := &simulate.Result{
		Policy: "maglev", Dropped: 0.11, Unavailable: 0.12, LocalReply: 0.13, Untraced: 0.14,
		Clusters:  []simulate.ClusterShare{{Name: "fixed", Share: 0.1}, {Name: "main", Share: 0.4}},
		Endpoints: []simulate.Endpoint{{Address: "a", Share: 0.19993}, {Address: "b", Share: 0.20002}, {Address: "c", Share: 0.1}, {Address: "d", Share: diff.Threshold}},
	}
	checkTraffic(t, diff.Between(diag.Envoy, was, now), diff.Traffic{
		Policy: "maglev", OldPolicy: "random",
		Dropped: shift(0.1, 0.11), Unavailable: shift(0.1, 0.12), LocalReply: shift(0.1, 0.13), Untraced: shift(0.1, 0.14),
		Clusters:  []diff.ClusterShift{{Name: "main", Shift: shift(0.5, 0.4)}},
		Endpoints: []diff.EndpointShift{{Address: "a", Shift: shift(0.3, 0.19993)}, {Address: "d", Shift: shift(0, diff.Threshold)}},
		Others:    diff.Others{Count: 1, Delta: 0.00002},
	})
}

func TestMovedTraffic(t *testing.T) {
	t.Parallel()
	result := func(dropped, unavailable float64, address string) *simulate.Result {
		return &simulate.Result{Dropped: dropped, Unavailable: unavailable, Endpoints: []simulate.Endpoint{{Address: address, Share: 1 - dropped - unavailable}}}
	}
	for _, tt := range []struct {
		before, after *simulate.Result
		want          float64
	}{
		{result(0.1, 0.2, "a"), result(0.1, 0.2, "a"), 0},
		{result(0.1, 0, "a"), result(0.3, 0, "a"), 0.2},
		{result(0, 0.5, "a"), result(0, 0.1, "a"), 0.4},
		{result(0.1, 0, "a"), result(0.1, 0, "b"), 0.9},
	} {
		if got := diff.MovedTraffic(tt.before, tt.after); got != tt.want {
			t.Errorf("got %v, want %v", got, tt.want)
		}
	}
}

func TestSurroundingsCountOnlyIfTheyMoveTraffic(t *testing.T) {
	t.Parallel()
	const sick = "health_status: UNHEALTHY"
	panicAt := func(percent int, fields string) string {
		return bootstrap(staticCluster("web", "", zone("a", host(1, ""), host(2, fields), host(3, fields)))) +
			fmt.Sprintf("layered_runtime: {layers: [{name: a, static_layer: {upstream.healthy_panic_threshold: %d}}]}", percent)
	}
	zoneAware := func(node, localCluster string, localHostsInA ...string) string {
		return bootstrap(
			staticCluster("web", "", zone("a", host(1, ""), host(2, ""), host(3, "")), zone("b", host(4, ""), host(5, ""), host(6, ""))),
			staticCluster("local", "", zone("a", localHostsInA...), zone("b", host(7, ""))),
		) + fmt.Sprintf("node: {locality: {zone: %s}}\ncluster_manager: {local_cluster_name: %q}", node, localCluster)
	}
	even := zoneAware("a", "local", host(8, ""))
	for _, tt := range []struct{ old, new, want string }{
		{panicAt(50, sick), panicAt(10, sick), "bootstrap runtime key upstream.healthy_panic_threshold 50>10"},
		{panicAt(50, ""), panicAt(10, ""), ""},
		{even, even, ""},
		{even, zoneAware("b", "local", host(8, "")), "bootstrap node.locality /a>/b"},
		{even, zoneAware("a", "", host(8, "")), "bootstrap cluster_manager.local_cluster_name local>"},
		{even, zoneAware("a", "local", host(8, ""), host(9, "")), "bootstrap local cluster local"},
	} {
		pair := diff.Pair{Old: parse(t, tt.old), New: parse(t, tt.new)}
		r := diff.Compare(pair)
		if err := r.Surroundings(pair, &simulate.Options{}); err != nil || describe(r) != tt.want {
			t.Errorf("got %q, %v; want %q", describe(r), err, tt.want)
		}
	}
}

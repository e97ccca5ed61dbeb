package monitor

import (
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/edsctl/edsctl/internal/live/xds"
)

const localityWeighted = "common_lb_config: {locality_weighted_lb_config: {}}"

func twinCluster(t *testing.T, name, settings string) xds.Cluster {
	t.Helper()
	text := "name: " + name + "\ntype: EDS\neds_cluster_config: {service_name: web, eds_config: {ads: {}}}\n" + settings
	return xds.Cluster{Name: name, Service: "web", Message: decode(t, &clusterv3.Cluster{}, text)}
}

func TestWatcherReportsTheLargestMove(t *testing.T) {
	for name, tt := range map[string]struct {
		clusters []xds.Cluster
		want     Move
	}{
		"first":      {[]xds.Cluster{twinCluster(t, "a", localityWeighted), twinCluster(t, "b", "")}, Move{Moved: 0.36, MovedIn: "a"}},
		"second":     {[]xds.Cluster{twinCluster(t, "a", ""), twinCluster(t, "b", localityWeighted)}, Move{Moved: 0.36, MovedIn: "b"}},
		"both":       {[]xds.Cluster{twinCluster(t, "a", localityWeighted), twinCluster(t, "b", localityWeighted)}, Move{Moved: 0.36}},
		"no cluster": {nil, Move{MovedIfWeighted: new(0.36)}},
	} {
		t.Run(name, func(t *testing.T) {
			var got Move
			w := &Watcher{Checker: &Checker{}, Names: []string{"web"}, Emit: func(ev Event) {
				if ev.Change != nil {
					got = ev.Change.Move
				}
			}}

			cds := &xds.Event{Kind: xds.Received, TypeURL: xds.ClusterURL(xds.V3), Clusters: tt.clusters}
			for _, ev := range []*xds.Event{cds, twoZones(t, 9, nil), twoZones(t, 1, nil)} { // 81/9 to 45/45
				if _, nack := w.Handle(ev); nack != nil {
					t.Fatal(nack)
				}
			}
			if diff := cmp.Diff(tt.want, got, cmpopts.EquateApprox(0, roundingError)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestWatcherFollowsTheSettingsOfEachTwin(t *testing.T) {
	a, weightedA := twinCluster(t, "a", ""), twinCluster(t, "a", localityWeighted)
	b, weightedB := twinCluster(t, "b", ""), twinCluster(t, "b", localityWeighted)
	cds := func(clusters ...xds.Cluster) *xds.Event {
		return &xds.Event{Kind: xds.Received, TypeURL: xds.ClusterURL(xds.V3), Clusters: clusters}
	}

	for name, tt := range map[string]struct {
		before, after *xds.Event
		want          []Move
	}{
		"first":   {cds(a, b), cds(weightedA, b), []Move{{Moved: 0.36, MovedIn: "a"}}},
		"second":  {cds(a, b), cds(a, weightedB), []Move{{Moved: 0.36, MovedIn: "b"}}},
		"both":    {cds(a, b), cds(weightedA, weightedB), []Move{{Moved: 0.36}}},
		"added":   {cds(b), cds(weightedA, b), nil},
		"removed": {cds(weightedA, b), cds(b), nil},
	} {
		t.Run(name, func(t *testing.T) {
			var got []Move
			w := &Watcher{Checker: &Checker{}, Names: []string{"web"}, Emit: func(ev Event) {
				if ev.Change != nil && !ev.First {
					got = append(got, ev.Change.Move)
				}
			}}

			for _, ev := range []*xds.Event{tt.before, twoZones(t, 9, nil), tt.after} {
				if _, nack := w.Handle(ev); nack != nil {
					t.Fatal(nack)
				}
			}
			if diff := cmp.Diff(tt.want, got, cmpopts.EquateApprox(0, roundingError)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

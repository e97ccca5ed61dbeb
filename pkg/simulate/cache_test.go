package simulate

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestCacheSimulatesEachArrivalOnce(t *testing.T) {
	cluster := firstCluster(t, memberYAML("s", "HH", "lb_subset_config: {fallback_policy: ANY_ENDPOINT, subset_selectors: [{keys: [v]}]}", ""))
	o := Options{Clusters: staticClusters{cluster}, Cache: &Cache{}}
	failOne := []Change{{Kind: Fail, Count: new(1)}}
	for _, c := range []struct {
		target  Target
		changes []Change
		want    string
		runs    int
	}{
		{Target{Share: 0.5}, nil, "s=25 s=25", 1},
		{Target{Share: 1, Why: "another route"}, nil, "s=50 s=50", 1},
		{Target{Share: 0.5}, nil, "s=25 s=25", 1},
		{Target{Share: 1, MetadataMatch: map[string]any{"v": "v0"}}, nil, "s=100 s=0", 2},
		{Target{Share: 1}, failOne, "s=0 s=100", 3},
	} {
		o.Changes, c.target.Cluster = c.changes, "s"
		r, err := FromSplit(&Split{Targets: []Target{c.target}}, diag.Envoy, &o)
		if err != nil {
			t.Fatal(err)
		}
		runs := len(o.Cache.results[cluster]) // each run adds one
		if got := percentages(r); got != c.want || runs != c.runs || r.Priorities[0].Localities[0].Share != c.target.Share {
			t.Errorf("%+v: got %s and %+v after %d runs, want %s after %d", c.target, got, r.Priorities[0].Localities, runs, c.want, c.runs)
		}
	}
}

package fleet

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestParseCaller(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"eu/a/1=0.5": "{eu/a/1 0.5} <nil>", "a=1e15": "{a 1e+15} <nil>",
		"a": "must have the form", "=1": "must have the form", "rack=a=1": "write the locality as",
		"a=0": "not a positive number", "a=2e15": "not a positive number", "a=NaN": "not a positive number",
	} {
		if got := fmt.Sprint(ParseCaller(text)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestCallersAreTheHealthyHostsOfPriorityZero(t *testing.T) {
	t.Parallel()
	withHealth := func(status string, n int) string {
		return strings.Replace(group("/b", "", n), "{endpoint:", "{health_status: "+status+", endpoint:", 1)
	}
	local := subject(cluster("local", "",
		group("/a", "", 1, 2), withHealth("HEALTHY", 3), withHealth("DEGRADED", 4), group("/a", "", 5), group("/c", "priority: 1", 6), group("/d", ""),
	), simulate.Options{})
	local.Options.LocalCluster = local.Resource.Assignment
	if got, want := localCallers(local), callers(t, "/a=3 /b=1"); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestProportionalCluster(t *testing.T) {
	t.Parallel()
	for weights, want := range map[string][]int{"a=3 b=1": {3, 1}, "a=1.5 b=0.5": {7500, 2500}, "a=30000 b=10000": {7500, 2500}, "a=1e9 b=1": {10000, 1}} {
		var members []member
		for _, c := range callers(t, weights) {
			members = append(members, member{Caller: c})
		}
		var got []int
		for _, g := range proportionalCluster(members).GetEndpoints() {
			got = append(got, len(g.GetLbEndpoints()))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v hosts, want %v", weights, got, want)
		}
	}
}

func TestKnownLocalities(t *testing.T) {
	t.Parallel()
	const aggregate = `{name: all, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.aggregate, typed_config:
  {"@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [web]}}}`
	s := subject("node: {locality: {zone: node}}\ncluster_manager: {local_cluster_name: local}\nstatic_resources: {clusters: ["+
		aggregate+", "+cluster("web", "", group("/member", "", 1))+", "+cluster("local", "", group("/caller", "", 2))+"]}", simulate.Options{})
	known := Localities{}
	known.Add(s.Resource)
	known.AddRelated(s)
	if want := (Localities{{Zone: "node"}: true, {Zone: "member"}: true, {Zone: "caller"}: true}); !maps.Equal(known, want) {
		t.Errorf("got %v, want %v", known, want)
	}
}

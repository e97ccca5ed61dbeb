package simulate

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// memberYAML is a static cluster with one host for each letter of health: Healthy, Unhealthy or Degraded.
func memberYAML(name, health, fields, policy string) string {
	var hosts string
	for i, letter := range health {
		status := map[rune]string{'H': "HEALTHY", 'U': "UNHEALTHY", 'D': "DEGRADED"}[letter]
		hosts += fmt.Sprintf("{endpoint: {address: {socket_address: {address: 10.0.%d.%d, port_value: 80}}}, health_status: %s, metadata: {filter_metadata: {envoy.lb: {v: v%d}}}},",
			name[0], i, status, i)
	}
	return fmt.Sprintf("{name: %s, load_assignment: {cluster_name: %[1]s, policy: {%s}, endpoints: [{locality: {zone: z}, load_balancing_weight: 1, lb_endpoints: [%s]}]}, %s},",
		name, policy, hosts, fields)
}

func aggregateYAML(name, members string) string {
	return fmt.Sprintf(`{name: %s, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.aggregate,
  typed_config: {"@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [%s]}}},`, name, members)
}

func firstCluster(t *testing.T, clusters string) *eds.Resource {
	t.Helper()
	r := eds.NewLoader(eds.Options{}).Load("envoy.yaml", []byte("static_resources: {clusters: ["+clusters+"]}"), true).Resources[0]
	if r.Unreadable {
		t.Fatal(r.Problems, r.Around)
	}
	return r
}

// percentages lists the shares of all endpoints, then the other outcomes that occur.
func percentages(r *Result) string {
	var parts []string
	for _, e := range r.Endpoints {
		parts = append(parts, fmt.Sprintf("%s=%.4g", e.Cluster, 100*e.Share))
	}
	for i, share := range []float64{r.Dropped, r.Unavailable, r.Untraced} {
		if share > 0 {
			parts = append(parts, fmt.Sprintf("%s=%.4g", []string{"dropped", "unavailable", "untraced"}[i], 100*share))
		}
	}
	return strings.Join(parts, " ")
}

const dropHalf = "drop_overloads: [{category: c, drop_percentage: {numerator: 50}}]"

func TestAggregate(t *testing.T) {
	const noPanic, edsCluster = "common_lb_config: {healthy_panic_threshold: {value: 0}}", "{name: e, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}},"
	plain := func(name, health string) string { return memberYAML(name, health, "", "") }
	for _, c := range []struct{ name, members, clusters, envoy, grpc string }{
		{"member in panic", "a, b", plain("a", "HUUU") + plain("b", "H"), "a=8.75 a=8.75 a=8.75 a=8.75 b=65", "a=100 a=0 a=0 a=0 b=0"},
		{"member without panic", "a, b", memberYAML("a", "HUUU", noPanic, "") + plain("b", "H"), "a=35 a=0 a=0 a=0 b=65", "a=100 a=0 a=0 a=0 b=0"},
		{"member's own factor", "a, b", memberYAML("a", "HU", "", "overprovisioning_factor: 100") + plain("b", "H"), "a=50 a=0 b=50", "a=100 a=0 b=0"},
		{"healthy before degraded", "a, b", plain("a", "D") + plain("b", "HU"), "a=30 b=70 b=0", "a=0 b=100 b=0"},
		{"total panic", "a, b", plain("a", "U") + plain("b", "UUU"), "a=25 b=25 b=25 b=25", "a=0 b=0 b=0 b=0 unavailable=100"},
		{"member's drops", "a", memberYAML("a", "H", "", dropHalf), "a=100", "a=50 dropped=50"},
		{"missing member", "x, a", plain("a", "H"), "a=100", "a=0 unavailable=100"},
		{"only a missing member", "x", "", "unavailable=100", "unavailable=100"},
		{"nested, with a cycle", "inner, b", aggregateYAML("inner", "all, a") + plain("a", "H") + plain("b", "H"), "b=100", "a=100 b=0"},
		{"unknown member is not needed", "a, e", plain("a", "H") + edsCluster, "a=100", "a=100"},
		{"unknown member decides", "e, a", plain("a", "H") + edsCluster, "a=0 untraced=100", "a=0 untraced=100"},
	} {
		r := firstCluster(t, aggregateYAML("all", c.members)+c.clusters)
		for client, want := range map[diag.Client]string{diag.Envoy: c.envoy, diag.GRPC: c.grpc} {
			result, err := FromResource(r, client, &Options{Explain: true, Requests: 10})
			if err != nil {
				t.Fatal(err)
			}
			if got := percentages(result); got != want {
				t.Errorf("%s, %s: got %s, want %s", c.name, client, got, want)
			}
			if notes := strings.Join(result.Notes.Format(nil), "\n"); result.Unavailable == 0 && strings.Contains(notes, "UNAVAILABLE") {
				t.Errorf("%s: no RPC fails, but the notes are %q", c.name, notes)
			}
		}
	}
}

func TestMemberWithoutSharesCannotBeForced(t *testing.T) {
	clusters := aggregateYAML("all", "a, b") + memberYAML("a", "HU", "lb_policy: MAGLEV, maglev_lb_config: {table_size: 4}", "") + memberYAML("b", "H", "", "")
	r, err := FromResource(firstCluster(t, clusters), diag.Envoy, &Options{Force: true})
	if err != nil {
		t.Fatal(err)
	}
	if got := percentages(r); got != "unavailable=100" || !strings.HasPrefix(r.Message, "cluster a: ") {
		t.Errorf("got %s with the message %q", got, r.Message)
	}
}

func TestFromSplit(t *testing.T) {
	clusters := staticClusters{firstCluster(t, memberYAML("a", "HH", "", "")+memberYAML("b", "HH", "", "")+memberYAML("d", "H", "", dropHalf)+
		memberYAML("s", "HH", "lb_subset_config: {subset_selectors: [{keys: [v]}]}", ""))}
	weighted := []Target{{Cluster: "a", Share: 0.8}, {Cluster: "b", Share: 0.2}}
	subset := func(version string, share float64) Target {
		return Target{Cluster: "s", Share: share, MetadataMatch: map[string]any{"v": version}}
	}
	for _, c := range []struct {
		targets    []Target
		fail, want string
	}{
		{weighted, "all=0", "a=40 a=40 b=10 b=10"},
		{weighted, "all=1", "a=0 a=80 b=10 b=10"},
		{weighted, "all=50%", "a=0 a=80 b=0 b=20"},
		{weighted, "cluster=b=1", "a=40 a=40 b=0 b=20"},
		{[]Target{subset("v0", 0.6), subset("v1", 0.3), subset("v2", 0.1)}, "all=0", "s=60 s=30 unavailable=10"},
		{[]Target{{Cluster: "d", Share: 0.5}, {Cluster: "missing", Share: 0.5}}, "all=0", "d=25 dropped=25 unavailable=50"},
		{[]Target{{Cluster: "d", Share: 1, TCP: true}}, "all=0", "d=100"},
	} {
		change, err := ParseFail(c.fail)
		if err != nil {
			t.Fatal(err)
		}
		r, err := FromSplit(&Split{Targets: c.targets}, diag.Envoy, &Options{Clusters: clusters, Changes: []Change{change}, Requests: 5000})
		if err != nil {
			t.Fatal(err)
		}
		if got := percentages(r); got != c.want {
			t.Errorf("--fail %s: got %s, want %s", c.fail, got, c.want)
		}
		requests := r.Sample.Dropped + r.Sample.Unavailable
		for _, e := range r.Endpoints {
			if requests += e.Requests; math.Abs(e.SampledShare-e.Share) > 5*e.StandardError {
				t.Errorf("%s: %s has a sampled share of %v", c.want, e.Address, e.SampledShare)
			}
		}
		if requests != 5000 {
			t.Errorf("%s: %d of 5000 requests are accounted for", c.want, requests)
		}
	}
}

func TestRequestHashSelectsOneEndpoint(t *testing.T) {
	o := &Options{Clusters: staticClusters{firstCluster(t, memberYAML("a", "HHHH", "lb_policy: RING_HASH", dropHalf))}, HashKeys: []string{"alice"}}
	for _, client := range diag.Clients {
		r, err := FromSplit(&Split{Targets: []Target{{Cluster: "a", Share: 1, Hash: new(lb.Sum64("alice"))}}}, client, o)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range r.Endpoints {
			if (e.Share == 0.5) != (e.Address == r.Keys[0].Address) || r.Priorities[0].Share != 0.5 {
				t.Errorf("%s: the key goes to %s, but the shares are %s", client, r.Keys[0].Address, percentages(r))
			}
		}
	}
}

func TestFailoverNotes(t *testing.T) {
	for fields, want := range map[string]string{
		"outlier_detection: {}":                               "can eject none of the 3 hosts",
		"outlier_detection: {always_eject_one_host: true}":    "can eject at most 1 of the 3 hosts",
		"outlier_detection: {max_ejection_percent: 66}":       "can eject at most 1 of the 3 hosts",
		"outlier_detection: {max_ejection_percent: 67}":       "",
		"outlier_detection: {}, health_checks: [{}]":          "",
		"circuit_breakers: {thresholds: [{max_requests: 0}]}": "max_requests is 0",
		"health_checks: [{}], circuit_breakers: {thresholds: [{}, {max_requests: 0}, {priority: HIGH, max_requests: 0}]}": "",
		"outlier_detection: {max_ejection_percent: 100, enforcing_consecutive_5xx: 0}":                                    "no enforced rule",
		"type: STATIC": "no health checks or outlier detection, so the failover shown here will not happen",
	} {
		r, err := FromResource(firstCluster(t, memberYAML("a", "HHH", fields, "")), diag.Envoy, &Options{Changes: []Change{{Kind: Fail, Count: new(2)}}})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(r.Notes.Format(nil), "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got notes %q, want %q", fields, got, want)
		}
	}
}

func TestFailoverWithoutHealthSourceIsNoted(t *testing.T) {
	for fields, want := range map[string]bool{"": true, "health_checks: [{}]": false} {
		cluster := strings.Replace(memberYAML("a", "H", fields, ""), "endpoints: [{locality", "endpoints: [{priority: 1}, {locality", 1)
		r, err := FromResource(firstCluster(t, cluster), diag.Envoy, &Options{Changes: []Change{{Kind: Fail}}})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(strings.Join(r.Notes.Format(nil), "\n"), "no health checks or outlier detection"); got != want {
			t.Errorf("%q: got notes %q", fields, r.Notes.Format(nil))
		}
	}
}

func TestPanicOfOneSubsetIsAttributed(t *testing.T) {
	o := &Options{Clusters: staticClusters{firstCluster(t, memberYAML("s", "HU", "lb_subset_config: {subset_selectors: [{keys: [v]}]}", ""))}}
	r, err := FromSplit(&Split{Targets: []Target{
		{Cluster: "s", Share: 0.8, MetadataMatch: map[string]any{"v": "v0"}}, {Cluster: "s", Share: 0.2, MetadataMatch: map[string]any{"v": "v1"}},
	}}, diag.Envoy, o)
	if err != nil {
		t.Fatal(err)
	}
	if p := r.Priorities[0]; !p.Panic || !strings.HasPrefix(p.Why, "subset v=v0: 1 of 1 healthy; subset v=v1: 0 of 1 healthy") {
		t.Errorf("got panic %t: %s", p.Panic, p.Why)
	}
}

func TestCombinedZoneAware(t *testing.T) {
	a, b := &Result{Name: "a", ZoneAware: ZoneAware{"none", "too small"}}, &Result{Name: "b", ZoneAware: ZoneAware{"direct", "enough"}}
	if got, want := combinedZoneAware([]*Result{a, b, a}), (ZoneAware{"mixed", "in a: too small; in b: enough"}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	if got, want := combinedZoneAware([]*Result{b, b}), (ZoneAware{"direct", "in b: enough"}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

package simulate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

const leastRequest = "lb_policy: LEAST_REQUEST, "

// weightedYAML is the static cluster "a" with a zone for each list of weights. Hosts alternate between the versions v0 and v1.
func weightedYAML(fields, policy string, zones ...[]int) string {
	var groups strings.Builder
	for zone, weights := range zones {
		fmt.Fprintf(&groups, "{locality: {zone: z%d}, load_balancing_weight: 1, lb_endpoints: [", zone)
		for i, weight := range weights {
			fmt.Fprintf(&groups, `{endpoint: {address: {socket_address: {address: 10.0.%d.%d, port_value: 80}}},
  load_balancing_weight: %d, metadata: {filter_metadata: {envoy.lb: {v: v%d}}}},`, zone, i, weight, i%2)
		}
		groups.WriteString("]},")
	}
	return fmt.Sprintf("{name: a, load_assignment: {cluster_name: a, policy: {%s}, endpoints: [%s]}, %s},", policy, &groups, fields)
}

func busyPercentages(r *Result) string {
	var parts []string
	for _, e := range r.Endpoints {
		parts = append(parts, fmt.Sprintf("%.4g", 100*e.BusyShare))
	}
	return strings.Join(parts, " ")
}

func TestBusyShares(t *testing.T) {
	t.Parallel()
	bias := func(value int) string {
		return fmt.Sprintf("%s least_request_lb_config: {active_request_bias: {default_value: %d, runtime_key: bias}}", leastRequest, value)
	}
	young, err := ParseAge("10.0.0.1:80=25s")
	if err != nil {
		t.Fatal(err)
	}
	const (
		byLocality = leastRequest + "common_lb_config: {locality_weighted_lb_config: {}}"
		bySubset   = leastRequest + "lb_subset_config: {subset_selectors: [{keys: [v]}]}"
		slowStart  = leastRequest + "least_request_lb_config: {slow_start_config: {slow_start_window: 100s}}"
	)
	canary := []int{9, 1}
	for name, c := range map[string]struct {
		clusters string
		options  Options
		want     string // 0 where the load makes no difference
	}{
		"default bias":        {weightedYAML(leastRequest, "", canary), Options{}, "75 25"},
		"bias 2":              {weightedYAML(bias(2), "", []int{64, 1}), Options{}, "80 20"},
		"bias 0":              {weightedYAML(bias(0), "", canary), Options{}, "0 0"},
		"bias from runtime":   {weightedYAML(bias(0), "", canary), Options{Runtime: map[string]string{"bias": "1"}}, "75 25"},
		"round robin":         {weightedYAML("", "", canary), Options{}, "0 0"},
		"equal weights":       {weightedYAML(leastRequest, "", []int{7, 7, 7}), Options{}, "0 0 0"},
		"drops":               {weightedYAML(leastRequest, dropHalf, canary), Options{}, "37.5 12.5"},
		"across localities":   {weightedYAML(leastRequest, "", canary, []int{36}), Options{}, "30 10 60"},
		"weighted localities": {weightedYAML(byLocality, "", canary, []int{36}), Options{}, "37.5 12.5 0"},
		"subset":              {weightedYAML(bySubset, "", []int{9, 50, 1}), Options{MetadataMatch: map[string]any{"v": "v0"}}, "75 0 25"},
		"slow start":          {weightedYAML(slowStart, "", []int{1, 1}), Options{Changes: []Change{young}}, "66.67 33.33"},
		"aggregate":           {aggregateYAML("all", "a") + weightedYAML(leastRequest, "", canary), Options{}, "75 25"},
	} {
		t.Run(name, func(t *testing.T) {
			idle := simulateFirst(t, c.clusters, c.options)
			if got := busyPercentages(idle); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
			c.options.Busy = true
			for i, e := range simulateFirst(t, c.clusters, c.options).Endpoints {
				if want := idle.Endpoints[i].ShareUnderLoad(); float32(e.Share) != float32(want) {
					t.Errorf("with Options.Busy, %s has %v, want %v", e.Address, e.Share, want)
				}
			}
		})
	}
}

func simulateFirst(t *testing.T, clusters string, o Options) *Result {
	t.Helper()
	r, err := FromResource(firstCluster(t, clusters), diag.Envoy, &o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestBusySharesAddUpOverCallers(t *testing.T) {
	t.Parallel()
	var sum Sum
	sum.Add(simulateFirst(t, weightedYAML("", "", []int{1}), Options{}), 0.2)
	sum.Add(simulateFirst(t, weightedYAML(leastRequest, "", []int{9, 1}), Options{}), 0.4)
	sum.Add(simulateFirst(t, weightedYAML("", "", []int{9, 1}), Options{}), 0.4)
	if got, want := busyPercentages(sum.Result()), "86 14"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestPeakShare(t *testing.T) {
	t.Parallel()
	const byLocality = leastRequest + "common_lb_config: {locality_weighted_lb_config: {}}"
	sizes := []int{16, 64, 1, 1, 1, 1}
	for name, c := range map[string]struct {
		clusters string
		want     float32 // of the first host, against which the heavy one counts twice and the light ones a quarter together
	}{
		"one locality":        {weightedYAML(leastRequest, "", sizes), 1 / 3.25},
		"across localities":   {weightedYAML(leastRequest, "", sizes[:2], sizes[2:]), 1 / 3.25},
		"weighted localities": {weightedYAML(byLocality, "", sizes, []int{9, 1}), 0.5 / 3.25},
		"aggregate":           {aggregateYAML("all", "a") + weightedYAML(leastRequest, "", sizes), 1 / 3.25},
		"two weights":         {weightedYAML(leastRequest, "", sizes[1:]), 0},
	} {
		want := c.want
		for _, e := range simulateFirst(t, c.clusters, Options{}).Endpoints {
			if float32(e.PeakShare) != want {
				t.Errorf("%s: %s has %v, want %v", name, e.Address, e.PeakShare, want)
			}
			want = 0
		}
	}
}

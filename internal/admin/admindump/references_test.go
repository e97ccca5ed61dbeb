package admindump

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestListenerReferences(t *testing.T) {
	t.Parallel()
	const onDemand = `"@type": "type.googleapis.com/envoy.extensions.filters.http.on_demand.v3.OnDemand"`
	for _, tt := range []struct {
		name, state string
		want        References
	}{
		{"TCP proxy", listenerWith(tcpProxy(`"cluster": "db"`)), References{Clusters: []string{"db"}}},
		{"another filter with a cluster field", listenerWith(typedConfig(`"cluster": "db"`)), References{HidesRoutes: true}},
		{"inline routes", listenerWith(typedConfig(routesTo("local", "web"))), References{Clusters: []string{"web"}, InlineRoutes: []string{"local"}}},
		{
			"RDS", listenerWith(rds("main", adsSource)),
			References{Routes: []RouteSubscription{{"main", ConfigSource{ADS: &struct{}{}}}}},
		},
		{
			"on-demand HTTP filter", listenerWith(typedConfig(list("http_filters", typedConfig(onDemand), "{}"))),
			References{OnDemand: true, HidesRoutes: true},
		},
		{
			"default chain", `{"listener": {"default_filter_chain": ` + object(list("filters", tcpProxy(`"cluster": "db"`))) + "}}",
			References{Clusters: []string{"db"}},
		},
		{
			"listener filters from ECDS",
			`{"listener": {"listener_filters": [{"name": "inline"}, {"name": "required", "config_discovery": {}},
				{"name": "optional", "config_discovery": {"apply_default_config_without_warming": true}}]}}`,
			References{Filters: map[string]bool{"required": true, "optional": false}},
		},
	} {
		var state ListenerState
		if err := json.Unmarshal([]byte(tt.state), &state); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(tt.want, state.References(), cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tt.name, diff)
		}
	}
}

func TestRouteClustersAreThoseThatGetRequests(t *testing.T) {
	t.Parallel()
	const text = `{"virtual_hosts": [
		{"routes": [{"route": {"cluster": "web"}}, {"redirect": {}}, {"route": {"cluster_header": "x-cluster"}}]},
		{"routes": [{"route": {"weighted_clusters": {"clusters": [
			{"name": "stable", "weight": 90}, {"name": "drained", "weight": 0}, {"name": "unweighted"},
			{"cluster_header": "x-cluster", "weight": 5}, {"name": "canary", "weight": 5}]}}}]}]}`
	var config RouteConfig
	if err := json.Unmarshal([]byte(text), &config); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"web", "stable", "canary"}, config.Clusters(nil)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if string(config.Whole) != text {
		t.Errorf("got the text %s", config.Whole)
	}
}

package route

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// deploy returns a proxy with one listener and the cluster a.
func deploy(chains ...string) *deployment.Deployment {
	text := "static_resources: {clusters: [{name: a, load_assignment: {cluster_name: a}}], listeners: [" + listenerAt("in", 80, "", chains...) + "]}"
	file := eds.NewLoader(eds.Options{}).Load("envoy.yaml", []byte(text), true)
	return plan.Alone(file).Deployments[0]
}

const tcpToA = `{name: tcp, typed_config: {` + extensions + `filters.network.tcp_proxy.v3.TcpProxy, cluster: a}}`

func TestFiltersInFront(t *testing.T) {
	t.Parallel()
	const (
		fault    = "fault.v3.HTTPFault"
		session  = "stateful_session.v3.StatefulSession"
		local    = "local_ratelimit.v3.LocalRateLimit"
		global   = "ratelimit.v3.RateLimit"
		perRoute = extensions + "filters.http."

		abort    = "abort: {http_status: 503, percentage: {numerator: 40}}"
		state    = "session_state: {name: cookie}"
		enabled  = "filter_enabled: {default_value: {numerator: 100}}"
		enforced = enabled + ", filter_enforced: {default_value: {numerator: 100}}"
		limited  = "{match: {prefix: /}, route: {cluster: a, rate_limits: [{actions: [{remote_address: {}}]}]}}"
	)
	http := func(message, fields, route string) string {
		return httpFilters(anyHost(route) + ", http_filters: [" + httpFilter("f", message, fields) + "]")
	}
	tcp := func(fields string) string {
		return "filters: [{name: f, typed_config: {" + extensions + "filters.network." + local + ", " + fields + "}}, " + tcpToA + "]"
	}
	typedStruct := func(fields string) string {
		return overriding(`"@type": type.googleapis.com/udpa.type.v1.TypedStruct, type_url: type.googleapis.com/envoy.extensions.filters.http.` +
			local + ", value: {" + fields + "}")
	}

	for name, c := range map[string]struct {
		chain string
		want  fieldclass.Purpose
	}{
		"abort":              {http(fault, abort, toA), fieldclass.Aborts},
		"abort of a route":   {http(fault, "", overriding(perRoute+fault+", "+abort)), fieldclass.Aborts},
		"empty fault":        {http(fault, "", toA), ""},
		"delay":              {http(fault, "delay: {fixed_delay: 1s, percentage: {numerator: 40}}", toA), ""},
		"abort of 0%":        {http(fault, "abort: {http_status: 503}", toA), ""},
		"abort elsewhere":    {http(fault, abort+", upstream_cluster: b", toA), ""},
		"other cluster":      {http(fault, abort, "{match: {prefix: /}, route: {cluster: b}}"), ""},
		"session":            {http(session, state, toA), fieldclass.Pins},
		"empty session":      {http(session, "", toA), ""},
		"session of a route": {http(session, "", overriding(perRoute+session+"PerRoute, stateful_session: {"+state+"}")), fieldclass.Pins},
		"disabled session":   {http(session, state, overriding(perRoute+session+"PerRoute, disabled: true")), ""},
		"local limit":        {http(local, enforced, toA), fieldclass.Throttles},
		"not enforced":       {http(local, enabled, toA), ""},
		"TypedStruct":        {http(local, "", typedStruct(enforced)), fieldclass.Throttles},
		"idle TypedStruct":   {http(local, enforced, typedStruct("stat_prefix: x")), ""},
		"global limit":       {http(global, "", limited), fieldclass.Throttles},
		"no descriptors":     {http(global, "", toA), ""},
		"other stage":        {http(global, "stage: 1", limited), ""},
		"connections":        {tcp(""), fieldclass.Throttles},
		"switched off":       {tcp("runtime_enabled: {default_value: false, runtime_key: k}"), ""},
		"RBAC":               {http("rbac.v3.RBAC", "rules: {}", toA), ""},
	} {
		front := FrontOf("a", diag.Envoy, &simulate.Options{Clusters: deploy("{" + c.chain + "}")})
		for _, purpose := range []fieldclass.Purpose{fieldclass.Pins, fieldclass.Aborts, fieldclass.Throttles} {
			if slices.Contains(front.filters[purpose], "f") != (purpose == c.want) {
				t.Errorf("%s: got %v, want the purpose %q", name, front.filters, c.want)
			}
		}
	}
}

func TestDropsBehindTCPProxy(t *testing.T) {
	t.Parallel()
	routeTo := func(action string) string { return anyHost("{match: {prefix: /}, route: {" + action + "}}") }
	for manager, want := range map[string]float64{
		routeTo("cluster: b"): 0,
		routeTo("weighted_clusters: {clusters: [{name: b, weight: 1}]}"): 0,
		routeTo("cluster: a"):               0.5,
		routeTo("cluster_header: x"):        0.5,
		"rds: {route_config_name: missing}": 0.5,
	} {
		d := deploy("{filters: ["+tcpToA+"]}", "{"+httpFilters(manager)+"}")
		o := &simulate.Options{Clusters: d, Runtime: map[string]string{"upstream.maintenance_mode.a": "50"}}
		r, err := simulate.FromResource(d.Assignment("a"), diag.Envoy, o)
		if err != nil {
			t.Fatal(err)
		}
		if r.Dropped != want {
			t.Errorf("beside %s, %v is dropped, want %v", manager, r.Dropped, want)
		}
	}
}

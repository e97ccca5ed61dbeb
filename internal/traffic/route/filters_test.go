package route

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const toA = `{match: {prefix: /}, route: {cluster: a}}`

func httpFilter(name, message, fields string) string {
	return fmt.Sprintf(`{name: %s, typed_config: {%sfilters.http.%s, %s}}`, name, extensions, message, fields)
}

// overriding is a route to cluster a with its own configuration of the filter f.
func overriding(config string) string {
	return `{match: {prefix: /}, route: {cluster: a}, typed_per_filter_config: {f: {` + config + `}}}`
}

func TestHeadersBeforeRouting(t *testing.T) {
	t.Parallel()
	const (
		edge       = "use_remote_address: true"
		internal   = edge + ", internal_address_config: {}"
		caller     = "x-envoy-downstream-service-cluster"
		underscore = "common_http_protocol_options: {headers_with_underscores_action: "
	)
	for _, c := range []struct{ manager, header, request, want string }{
		{"", "Host", "h", "seen=100"},
		{"", "x_u", "h x_u=1", "seen=100"},
		{underscore + "DROP_HEADER}", "x_u", "h x_u=1", "a=100"},
		{underscore + "REJECT_REQUEST}", "x_u", "h x_u=1", "local=100"},
		{underscore + "REJECT_REQUEST}", "x-u", "h x-u=a_b", "seen=100"},
		{"common_http_protocol_options: {max_headers_count: 2}", "x", "h x=1", "seen=100"},
		{"common_http_protocol_options: {max_headers_count: 2}", "x", "h x=1 y=1", "local=100"},
		{"", caller, "h " + caller + "=c", "seen=100"},
		{edge, caller, "h " + caller + "=c", "a=100"},
		{"", "x-envoy-retry-on", "h x-envoy-retry-on=5xx", "a=100"},
		{internal, caller, "h " + caller + "=c", "untraced=100"},
		{internal, caller, "h " + caller + "=c x-forwarded-for=10.0.0.1", "a=100"},
		{internal, caller, "h", "a=100"},
		{internal, "x-envoy-internal", "h", "untraced=100"},
		{"add_user_agent: true", "user-agent", "h", "untraced=100"},
		{"add_user_agent: true", "user-agent", "h user-agent=curl", "seen=100"},
		{"via: proxy", "via", "h", "untraced=100"},
		{"", "via", "h", "a=100"},
		{"", "keep-alive", "h keep-alive=1", "a=100"},
		{"", "upgrade", "h upgrade=websocket", "a=100"},
		{"", "upgrade", "h upgrade=h2c connection=upgrade", "a=100"},
		{"", "upgrade", "h upgrade=websocket connection=close,Upgrade", "local=100"},
		{"upgrade_configs: [{upgrade_type: WebSocket}]", "upgrade", "h upgrade=websocket connection=upgrade", "seen=100"},
		{"upgrade_configs: [{upgrade_type: websocket, enabled: false}]", "upgrade", "h upgrade=websocket connection=upgrade", "local=100"},
		{"upgrade_configs: [{upgrade_type: routed, enabled: false}]", "upgrade", "h upgrade=routed connection=upgrade", "seen=100"},
		{"http_protocol_options: {ignore_http_11_upgrade: [{prefix: TLS}]}", "upgrade", "h upgrade=TLS/1.2 connection=upgrade", "a=100"},
	} {
		routes := anyHost(`{match: {prefix: /, headers: [{name: ` + c.header + `}]}, route: {cluster: seen, upgrade_configs: [{upgrade_type: routed}]}}, ` + toA)
		if got := summary(follow(t, diag.Envoy, routes+", "+c.manager, c.request)); got != c.want {
			t.Errorf("%s with %q: got %s, want %s", c.request, c.manager, got, c.want)
		}
	}
}

func TestFilters(t *testing.T) {
	t.Parallel()
	const (
		wrapper = `"@type": type.googleapis.com/envoy.config.route.v3.FilterConfig`
		perHTTP = extensions + "filters.http."
		abort   = "abort: {http_status: 503, percentage: {numerator: 40}}"
		split   = `{match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: a, weight: 1}, {name: b, weight: 1}]}}}`
	)
	fault := func(fields string) string { return httpFilter("f", "fault.v3.HTTPFault", fields) }
	rbac, authz := httpFilter("f", "rbac.v3.RBAC", ""), httpFilter("f", "ext_authz.v3.ExtAuthz", "")
	health := httpFilter("f", "health_check.v3.HealthCheck", `headers: [{name: ":path", exact_match: /hc}]`)
	for _, c := range []struct{ filters, routes, request, want, named string }{
		{fault("") + "," + httpFilter("c", "cors.v3.Cors", "") + ", {name: istio.stats}, {name: envoy.filters.http.router}", toA, "h", "a=100", ""},
		{rbac + "," + httpFilter("limit", "ratelimit.v3.RateLimit", ""), split, "h", "a=50 b=50", "f, limit"},
		{httpFilter("r", "router.v3.Router", "upstream_http_filters: [{name: up}]"), toA, "h", "a=100", "up"},
		{`{name: f, disabled: true}`, toA, "h", "a=100", ""},
		{`{name: f, disabled: true}`, overriding(wrapper), "h", "a=100", "f"},
		{rbac, overriding(wrapper + ", disabled: true"), "h", "a=100", ""},
		{rbac, overriding(perHTTP + "rbac.v3.RBACPerRoute"), "h", "a=100", ""},
		{rbac, overriding(perHTTP + "rbac.v3.RBACPerRoute, rbac: {}"), "h", "a=100", "f"},
		{authz, overriding(perHTTP + "ext_authz.v3.ExtAuthzPerRoute, disabled: true"), "h", "a=100", ""},
		{health, toA, "h/", "a=100", ""},
		{health, toA, "h/hc", "a=100", "f"},
		{fault(abort), toA, "h", "a=60 dropped=40", ""},
		{fault(abort), "", "h", "unavailable=60 dropped=40", ""},
		{fault(abort), `{match: {prefix: /}, redirect: {}}`, "h", "local=60 dropped=40", ""},
		{fault(abort + ", upstream_cluster: b"), split, "h", "a=50 b=30 dropped=20", ""},
		{fault(abort + ", abort_percent_runtime: set.a"), toA, "h", "a=40 dropped=60", ""},
		{fault(abort + ", abort_percent_runtime: set.a"), toA, "h x-envoy-downstream-service-cluster=c", "a=60 dropped=40", ""},
		{fault(abort + ", headers: [{name: x}]"), toA, "h", "a=100", ""},
		{fault(abort + ", headers: [{name: x}]"), toA, "h x=1", "a=60 dropped=40", ""},
		{fault(abort + ", headers: [{name: x-request-id}]"), toA, "h", "a=100", "f"},
		{fault(abort + ", downstream_nodes: [one]"), toA, "h x-envoy-downstream-service-node=two", "a=100", ""},
		{fault(abort + ", downstream_nodes: [one]"), toA, "h x-envoy-downstream-service-node=one", "a=60 dropped=40", ""},
		{fault(abort + ", max_active_faults: 1"), toA, "h", "a=100", "f"},
		{fault("abort: {header_abort: {}}"), toA, "h", "a=100", ""},
		{fault("abort: {header_abort: {}}"), toA, "h x-envoy-fault-abort-request=503", "a=100", "f"},
		{fault(abort), overriding(perHTTP + "fault.v3.HTTPFault"), "h", "a=100", ""},
		{fault(""), overriding(wrapper + ", config: {" + perHTTP + "fault.v3.HTTPFault, " + abort + "}"), "h", "a=60 dropped=40", ""},
	} {
		s := follow(t, diag.Envoy, anyHost(c.routes)+", http_filters: ["+c.filters+"]", c.request)
		named := strings.Join(s.Filters, ", ")
		noted := slices.ContainsFunc(s.Notes, func(n diag.Note) bool {
			return n.Code == "filters" && strings.HasSuffix(n.Text, ": "+named)
		})
		if noted != (named != "") {
			t.Errorf("%s through %s: got the filters %q and the notes %v", c.request, c.filters, named, s.Notes)
		}
		if got := summary(s); got != c.want || named != c.named {
			t.Errorf("%s through %s to %s: got %s with filters %q, want %s with %q", c.request, c.filters, c.routes, got, named, c.want, c.named)
		}
	}
}

func onlyTable(t *testing.T, manager string) *Table {
	t.Helper()
	l := decode(t, `{name: in, filter_chains: [{`+httpFilters(manager)+`}]}`, &listenerv3.Listener{})
	return NewTable(deployment.Chains([]eds.Listener{{Message: l}}, nil, nil))
}

func TestFiltersOfOtherFlows(t *testing.T) {
	t.Parallel()
	fault := func(fields string) *Flow {
		return onlyTable(t, anyHost(toA)+", http_filters: ["+httpFilter("f", "fault.v3.HTTPFault", "abort: {percentage: {numerator: 40}}, "+fields)+"]").Flows("")[0]
	}
	preflight := parse(t, "h origin=o access-control-request-method=PUT")
	preflight.Method = "OPTIONS"
	cors, err := onlyTable(t, anyHost(toA)+", http_filters: ["+httpFilter("c", "cors.v3.Cors", "")+"]").Find(preflight, "")
	if err != nil {
		t.Fatal(err)
	}
	const guard = "envoy.reloadable_features.strip_path_parameters_per_segment"
	for i, c := range []struct {
		flow   *Flow
		client diag.Client
		want   string
	}{
		{fault(""), diag.Envoy, "a=60 dropped=40 "}, {fault(""), diag.GRPC, "a=60 dropped=40 "},
		{fault("headers: [{name: x}]"), diag.GRPC, "a=60 dropped=40 "}, {fault("max_active_faults: 1"), diag.GRPC, "a=100 filters"},
		{fault("headers: [{name: x}]"), diag.Envoy, "a=100 filters"}, {fault("downstream_nodes: [one]"), diag.Envoy, "a=100 filters"},
		{cors, diag.Envoy, "a=100 filters unmodelled"},
	} {
		s := c.flow.Split(c.client, map[string]*structpb.Value{guard: structpb.NewBoolValue(false)}, &simulate.Options{})
		if got := summary(s) + " " + codes(s); got != c.want {
			t.Errorf("case %d: got %q, want %q", i, got, c.want)
		}
	}
}

// oneCluster is a ClusterSet in which every name has the same definition.
type oneCluster struct{ *clusterv3.Cluster }

func (c oneCluster) Complete() bool { return true }

func (c oneCluster) Assignment(string) *eds.Resource {
	return &eds.Resource{Cluster: &eds.Cluster{Message: c.Cluster}, Assignment: c.GetLoadAssignment()}
}

func splitOver(t *testing.T, action, cluster, request, policy string) *simulate.Split {
	t.Helper()
	flow, err := onlyTable(t, anyHost(`{match: {prefix: /}, route: {hash_policy: [{header: {header_name: host}}], `+action+`}}`)).Find(parse(t, request), "")
	if err != nil {
		t.Fatal(err)
	}
	return flow.Split(diag.Envoy, nil, &simulate.Options{Policy: policy, Clusters: oneCluster{decode(t, "{"+cluster+"}", &clusterv3.Cluster{})}})
}

func TestHashPolicyOfTheCluster(t *testing.T) {
	t.Parallel()
	const (
		options = `typed_extension_protocol_options: {envoy.extensions.upstreams.http.v3.HttpProtocolOptions: {` + extensions +
			`upstreams.http.v3.HttpProtocolOptions, hash_policy: [{header: {header_name: c}}]}}, `
		balancer = `load_balancing_policy: {policies: [{typed_extension_config: {typed_config: {` + extensions +
			`load_balancing_policies.maglev.v3.Maglev, consistent_hashing_lb_config: {hash_policy: [{header: {header_name: b}}]}}}}]}`
	)
	for _, c := range []struct{ cluster, policy, key string }{
		{"", "", "route"}, {options, "", "cluster"}, {options + balancer, "", "balancer"}, {balancer, "ring_hash", "route"},
	} {
		if got := splitOver(t, "cluster: a", c.cluster, "route c=cluster b=balancer", c.policy).Targets[0].Hash; got == nil || *got != lb.Sum64(c.key) {
			t.Errorf("got hash %v, want that of %q", got, c.key)
		}
	}
}

func TestStickyWeightsMentionPriorities(t *testing.T) {
	t.Parallel()
	const action = "host_rewrite_literal: x, weighted_clusters: {use_hash_policy: true, clusters: [{name: a, weight: 1}]}"
	for priority, want := range []bool{false, true} {
		s := splitOver(t, action, fmt.Sprintf("load_assignment: {endpoints: [{priority: %d}]}", priority), "h", "")
		if codes(s) != "use_hash_policy" || strings.Contains(s.Notes[0].Text, "priority") != want {
			t.Errorf("priority %d: got notes %v", priority, s.Notes)
		}
	}
}

package route

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const threeToOne = `weighted_clusters: {clusters: [{name: a, weight: 3}, {name: b, weight: 1}]}`

func tableOf(t *testing.T, texts ...string) *Table {
	t.Helper()
	var listeners []eds.Listener
	for _, text := range texts {
		listeners = append(listeners, eds.Listener{Message: decode(t, text, &listenerv3.Listener{})})
	}
	return NewTable(deployment.Chains(listeners, nil, func(string) *eds.RouteConfig { return nil }))
}

func tcpListener(fields string) string {
	return listenerAt("tcp", 90, "", `{filters: [{name: t, typed_config: {`+extensions+`filters.network.tcp_proxy.v3.TcpProxy, `+fields+`}}]}`)
}

// outcome returns the shares and the codes of the notes.
func outcome(s *simulate.Split) string { return strings.TrimSpace(summary(s) + " " + codes(s)) }

func TestFlows(t *testing.T) {
	t.Parallel()
	table := tableOf(t,
		listenerAt("web", 80, "", "{"+httpFilters(`route_config: {virtual_hosts: [
			{name: v, routes: [{name: first}, {}]}, {name: tree, matcher: {}}]}`)+"}"),
		listenerAt("rds", 81, "", "{"+httpFilters("rds: {route_config_name: absent}")+"}"),
		tcpListener("cluster: a"))
	for listener, want := range map[string][]string{
		"":           {"web > v > first", "web > v > routes[1]", "web > tree", "rds (unknown)", "tcp"},
		"rds":        {"rds (unknown)"},
		"90":         {"tcp"},
		"0.0.0.0:90": {"tcp"},
		"other":      nil,
	} {
		var got []string
		for _, f := range table.Flows(listener) {
			got = append(got, f.Name)
			if !f.Known() {
				got[len(got)-1] += " (unknown)"
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("listener %q: got %q, want %q", listener, got, want)
		}
	}
}

func TestTCPProxy(t *testing.T) {
	t.Parallel()
	const hashed = "cluster: a, hash_policy: [{source_ip: {}}]"
	for _, c := range []struct{ fields, want, hashNote string }{
		{"cluster: a", "a=100", "random hash"},
		{threeToOne, "a=75 b=25", "random hash"},
		{hashed, "a=100", "depends on the connection"},
		{"weighted_clusters: {}", "untraced=100", ""},
	} {
		flow, err := tableOf(t, tcpListener(c.fields)).Find(parse(t, "h"), "")
		if err != nil {
			t.Fatal(err)
		}
		s := flow.Split(diag.Envoy, nil, &simulate.Options{})
		if summary(s) != c.want || s.Route.Listener != "tcp" || s.Route.Matches[0].Match != "all connections" {
			t.Errorf("%s: got %s by %+v, want %s", c.fields, summary(s), s.Route, c.want)
		}
		for _, target := range s.Targets {
			if !target.TCP || !strings.Contains(target.HashNote, c.hashNote) {
				t.Errorf("%s: got %+v, want a TCP target with the note %q", c.fields, target, c.hashNote)
			}
		}
		if got := summary(flow.Split(diag.GRPC, nil, &simulate.Options{})); got != string(diag.NotApplicable) {
			t.Errorf("%s: gRPC: got %s", c.fields, got)
		}
	}
}

// Without a request, the shares are fractions of what the route takes.
func TestLastRouteOnItsOwn(t *testing.T) {
	t.Parallel()
	limited := func(percent int, action string) string {
		return fmt.Sprintf(`{match: {prefix: /, runtime_fraction: {default_value: {numerator: %d}}}, route: {%s}}`, percent, action)
	}
	const weighted = `{match: {prefix: /}, route: {` + threeToOne + `}}`
	for _, c := range []struct{ routes, envoy, grpc string }{
		{weighted, "a=75 b=25", "a=75 b=25"},
		{limited(30, "cluster: a"), "a=100 runtime_fraction", "a=100 runtime_fraction"},
		{limited(0, threeToOne), "a=75 b=25 runtime_fraction", "a=75 b=25 runtime_fraction"},
		{limited(2, threeToOne), "a=100 runtime_fraction shared-number", "a=75 b=25 runtime_fraction"},
		{limited(30, "cluster: c") + "," + weighted, "a=75 b=25 shared-number", "a=75 b=25"},
		{limited(30, "cluster: c") + "," + toA, "a=100", "a=100"},
		{`{match: {prefix: /}, route: {cluster_header: x}}`, "untraced=100 untraced", string(diag.NotApplicable)},
	} {
		flows := onlyTable(t, anyHost(c.routes)).Flows("")
		for client, want := range map[diag.Client]string{diag.Envoy: c.envoy, diag.GRPC: c.grpc} {
			if got := outcome(flows[len(flows)-1].Split(client, nil, &simulate.Options{})); got != want {
				t.Errorf("%s: %s: got %s, want %s", client, c.routes, got, want)
			}
		}
	}
}

func TestMonitoringListenersArePassedOver(t *testing.T) {
	t.Parallel()
	const reply = `{match: {prefix: /}, direct_response: {status: 200}}`
	health := ", http_filters: [" + httpFilter("f", "health_check.v3.HealthCheck", "") + "]"
	for manager, passedOver := range map[string]bool{
		anyHost(`{match: {prefix: /stats}, route: {cluster: prometheus_stats}}, ` + reply): true,
		anyHost(reply) + health:                true,
		anyHost(reply):                         false,
		anyHost(toA) + health:                  false,
		"rds: {route_config_name: r}" + health: false,
	} {
		table := tableOf(t, listenerAt("other", 9000, "", "{"+httpFilters(manager)+"}"), listenerAt("web", 8000, "", chainTo("web", "", "")))
		if flow, err := table.Find(parse(t, "h"), ""); (err == nil && flow.chain.Name == "web") != passedOver {
			t.Errorf("%s: got %+v, %v", manager, flow, err)
		}
	}
}

package impact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func tcpChain(settings string) string {
	const proxy = `{"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: t, cluster: db}`
	return "{filters: [{name: tcp, typed_config: " + proxy + "}], " + settings + "}"
}

func tcpListener(name string, port int, chains ...string) string {
	return fmt.Sprintf("{name: %s, address: {socket_address: {address: 0.0.0.0, port_value: %d}}, filter_chains: [%s]}",
		name, port, strings.Join(chains, ", "))
}

func tcpProxyWith(listeners ...string) fileSet {
	db := cluster("db", "", group("", "1"))
	return fileSet{"e.yaml": "static_resources: {listeners: [" + strings.Join(listeners, ", ") + "], clusters: [" + db + "]}\n"}
}

func ldsFile(listeners ...string) fileSet {
	return fileSet{"lds.yaml": response("listener.v3.Listener", listeners...)}
}

func rdsFile(names ...string) fileSet {
	var configs []string
	for _, name := range names {
		configs = append(configs, `{name: `+name+`, virtual_hosts: [{name: all, domains: ["*"], routes: [`+to("/", "cluster: web")+"]}]}")
	}
	return fileSet{"rds.yaml": response("route.v3.RouteConfiguration", configs...)}
}

func TestListenersOfSingleFiles(t *testing.T) {
	t.Parallel()
	a := tcpListener("a", 5432, tcpChain(""))
	b := tcpListener("b", 5433, tcpChain(""))
	for _, c := range []struct {
		name          string
		before, after fileSet
		kinds, want   string
	}{
		{"only listener of a bootstrap removed", tcpProxyWith(a), tcpProxyWith(), "listener_removed", "fail removed"},
		{"one of two removed", ldsFile(a, b), ldsFile(a), "listener_removed", "fail removed"},
		{"response emptied", ldsFile(a), ldsFile(), "listener_removed", "fail removed"},
		{"one added", ldsFile(a), ldsFile(a, b), "listener_added", "pass"},
		{"route configuration removed", rdsFile("east", "west"), rdsFile("east"), "route_removed", "review removed"},
		{"listeners against routes", ldsFile(a), rdsFile("east"), "", "pass"},
	} {
		report := compareFiles(t, c.before, c.after, asSingleFiles)
		checkVerdict(t, c.name, report, c.want)
		checkNote(t, c.name, report, "only one version has their routes", c.kinds == "")
		if got := kindsOf(report); got != c.kinds {
			t.Errorf("%s: got the changes %q, want %q", c.name, got, c.kinds)
		}
	}
}

func TestOnlyRouteConfigurationIsPaired(t *testing.T) {
	t.Parallel()
	report := compareFiles(t, rdsFile("east"), rdsFile("west").edited("cluster: web", "cluster: next"))
	if got := reasonOf(t, report, result.ReasonShift); got.Level != result.Fail {
		t.Errorf("got %+v, want a failure, because all requests go to another cluster", got)
	}
}

func TestListenersOutsideTheScope(t *testing.T) {
	t.Parallel()
	a := tcpListener("a", 5432, tcpChain(""))
	b := tcpListener("b", 5433, tcpChain(""))
	for _, c := range []struct {
		name          string
		before, after fileSet
		hasNote       bool
	}{
		{"one of two removed", tcpProxyWith(a, b), tcpProxyWith(a), true},
		{"none before", tcpProxyWith(), tcpProxyWith(a), false},
		{"none after", tcpProxyWith(a), tcpProxyWith(), false},
	} {
		report := compareFiles(t, c.before, c.after, func(in *invocation) { in.AssignmentsOnly = true })
		checkVerdict(t, c.name, report, "pass")
		checkNote(t, c.name, report, "only one version has their routes", c.hasNote)
	}
}

func TestVerdictsOnFilterChains(t *testing.T) {
	t.Parallel()
	with := func(matches ...string) fileSet {
		var chains []string
		for _, match := range matches {
			chains = append(chains, tcpChain("filter_chain_match: {"+match+"}"))
		}
		return tcpProxyWith(tcpListener("in", 15001, chains...))
	}
	named := func(name string) fileSet { return tcpProxyWith(tcpListener("in", 15001, tcpChain("name: "+name))) }
	const port = "destination_port: 5432"
	checkVerdicts(t, []verdictCase{
		{"another port", with(port), with(port, "destination_port: 6379"), "pass"},
		{"some clients of the port", with(port), with(port, port+", source_type: EXTERNAL"), "review filter_chains"},
		{"one port of all", with(""), with("", port), "review filter_chains"},
		{"renamed", named("a"), named("b"), "pass"},
	})
}

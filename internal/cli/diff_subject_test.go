package cli

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// service is a cluster with its hosts and its route. Each has an EDS file of its own, so that its edits concern no other.
type service struct {
	name, route, settings string
	hosts                 []string
}

func labelledHost(subnet, n int, version string) string {
	const format = "{endpoint: {address: {socket_address: {address: 10.0.%d.%d, port_value: 80}}}, metadata: {filter_metadata: {envoy.lb: {version: %s}}}}"
	return fmt.Sprintf(format, subnet, n, version)
}

func serviceFiles(services []service, hasDynamicRoutes bool) repository {
	const prefix = "type.googleapis.com/envoy."
	files := repository{}
	var clusters, routes []string
	for _, s := range services {
		files[s.name+".yaml"] = fmt.Sprintf("resources:\n- {'@type': %sconfig.endpoint.v3.ClusterLoadAssignment, cluster_name: %s, endpoints: [{lb_endpoints: [\n  %s]}]}\n",
			prefix, s.name, strings.Join(s.hosts, ",\n  "))
		clusters = append(clusters, fmt.Sprintf("{name: %s, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./%[1]s.yaml}}}, "+
			"lb_subset_config: {subset_selectors: [{keys: [version]}]}%s}", s.name, s.settings))
		routes = append(routes, fmt.Sprintf("{name: %s, match: {prefix: /%[1]s}, %s}", s.name, s.route))
	}

	table := "name: main, virtual_hosts: [{name: all, domains: ['*'], routes: [\n    " + strings.Join(routes, ",\n    ") + "]}]"
	source := "route_config: {" + table + "}"
	if hasDynamicRoutes {
		files["rds.yaml"] = "resources:\n- {'@type': " + prefix + "config.route.v3.RouteConfiguration, " + table + "}\n"
		source = "rds: {route_config_name: main, config_source: {path_config_source: {path: ./rds.yaml}}}"
	}
	files["envoy.yaml"] = "node: {id: a, cluster: a}\nstatic_resources:\n  clusters: [\n    " + strings.Join(clusters, ",\n    ") + "]\n" +
		"  listeners: [{name: in, address: {socket_address: {address: 0.0.0.0, port_value: 80}}, filter_chains: [{filters: [{name: http, typed_config: {\n" +
		"    '@type': " + prefix + "extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, stat_prefix: in,\n" +
		"    http_filters: [{name: router, typed_config: {'@type': " + prefix + "extensions.filters.http.router.v3.Router}}], " + source + "}}]}]}]\n"
	return files
}

func serviceEdits() []func(*service) {
	inHost := func(was, now string) func(*service) {
		return func(s *service) { s.hosts[0] = strings.Replace(s.hosts[0], was, now, 1) }
	}
	return []func(*service){
		func(*service) {},
		func(s *service) { s.hosts = s.hosts[2:] },
		func(s *service) { s.hosts = s.hosts[3:] },
		func(s *service) { s.hosts = nil },
		inHost("port_value: 80", "port_value: 80800"),
		inHost("port_value: 80", "port_value: 81"),
		inHost("metadata:", "metdata:"),
		func(s *service) { s.settings = ", connect_timeout: 0.1s" },
		func(s *service) { s.route = strings.Replace(s.route, "v1", "v2", 1) },
		func(s *service) { s.route = strings.Replace(s.route, "v1", "v3", 1) },
		func(s *service) { s.route = strings.Replace(s.route, "{cluster:", "{timeout: 1s, cluster:", 1) },
		func(s *service) { s.route = "direct_response: {status: 503}" },
	}
}

// gateReasons returns the level, the approval and the file of each reason against the working tree, sorted.
func gateReasons(t *testing.T, flags ...string) (reasons []string) {
	t.Helper()
	var report struct {
		Gate struct{ Reasons []result.Reason }
	}
	runForJSON(t, "diff", append([]string{"--base", "HEAD", "--max-load", "2"}, flags...), &report)
	for _, r := range result.WithRelated(report.Gate.Reasons) {
		reasons = append(reasons, fmt.Sprintln(r.Level, r.Accept, r.File))
	}
	slices.Sort(reasons)
	return reasons
}

// TestNameKeepsItsReasons is not parallel, because --base uses the working directory.
func TestNameKeepsItsReasons(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}

	seeds := testsample.Count(5, 16)
	kept, dropped := 0, 0
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(uint64(seed), 0))
		var services []service
		for i, name := range []string{"cart", "search", "web"} {
			services = append(services, service{
				name: name, route: "route: {cluster: " + name + ", metadata_match: {filter_metadata: {envoy.lb: {version: v1}}}}",
				hosts: []string{labelledHost(i, 1, "v1"), labelledHost(i, 2, "v1"), labelledHost(i, 3, "v1"), labelledHost(i, 4, "v2")},
			})
		}
		hasDynamicRoutes := rng.IntN(2) == 0
		serviceFiles(services, hasDynamicRoutes).commit(t)
		for i := range services {
			drawOne(rng, serviceEdits()...)(&services[i])
		}
		serviceFiles(services, hasDynamicRoutes).write(t, ".")

		whole := gateReasons(t)
		attributed := 0
		for _, s := range services {
			want := slices.DeleteFunc(slices.Clone(whole), func(reason string) bool { return !strings.Contains(reason, s.name) })
			if got := gateReasons(t, "--name", s.name); !slices.Equal(got, want) {
				t.Errorf("seed %d: --name %s gives %q, but the whole run %q", seed, s.name, got, whole)
			}
			attributed += len(want)
			dropped += len(whole) - len(want)
		}
		if attributed != len(whole) {
			t.Errorf("seed %d: not each of %q names one service", seed, whole)
		}
		kept += attributed
	}
	if kept < seeds || dropped < seeds {
		t.Errorf("only %d reasons were kept, and %d dropped", kept, dropped)
	}
}

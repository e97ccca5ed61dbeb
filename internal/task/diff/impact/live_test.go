package impact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/live/source"
)

// clustersPage writes what /clusters?format=json shows for clusters with the hosts 192.0.2.1 and 192.0.2.2.
func clustersPage(healthOfSecond string, names ...string) fileSet {
	const host = `{"address": {"socket_address": {"address": "192.0.2.%d", "port_value": 80}}, "weight": 1, "health_status": {%s}}`
	hosts := fmt.Sprintf(host, 1, "") + ", " + fmt.Sprintf(host, 2, healthOfSecond)
	var clusters []string
	for _, name := range names {
		clusters = append(clusters, fmt.Sprintf(`{"name": %q, "host_statuses": [%s]}`, name, hosts))
	}
	return fileSet{"clusters.json": `{"cluster_statuses": [` + strings.Join(clusters, ", ") + "]}"}
}

// configDump writes a config dump with a bootstrap, given in YAML, and further sections.
func configDump(bootstrap string, sections ...string) fileSet {
	first := `{"@type": type.googleapis.com/envoy.admin.v3.BootstrapConfigDump, bootstrap: {` + bootstrap + "}}"
	return fileSet{"dump.yaml": "configs: [" + strings.Join(append([]string{first}, sections...), ", ") + "]\n"}
}

func TestFailedHealthCheckIsNoChange(t *testing.T) {
	t.Parallel()
	running := clustersPage(`"failed_active_health_check": true`, "web")
	config := fileSet{"e.yaml": "static_resources: {clusters: [" + cluster("web", "", group("", "1", "2")) + "]}"}
	report := compareFiles(t, running, config, asSingleFiles)
	checkVerdict(t, "static cluster", report, "pass")
	checkNote(t, "static cluster", report, "own checks mark 192.0.2.2:80 as not healthy", true)
}

func TestNoteOnClustersOfUnknownType(t *testing.T) {
	t.Parallel()
	hosts := group("", "1", "2")
	web := assignmentOf("web", hosts)
	for _, c := range []struct {
		name          string
		before, after fileSet
		want          bool
	}{
		{"proxy has one more", clustersPage("", "web", "xds"), edsFile(web), true},
		{"same clusters", clustersPage("", "web", "api"), edsFile(web, assignmentOf("api", hosts)), false},
		{"one on each side", clustersPage("", "frontend"), edsFile(web), false},
	} {
		checkNote(t, c.name, compareFiles(t, c.before, c.after, asSingleFiles), "may be static clusters", c.want)
	}
}

func TestClusterFromAServerIsOnlyContext(t *testing.T) {
	t.Parallel()
	with := func(timeout string, names ...string) fileSet {
		var clusters []string
		for _, name := range names {
			clusters = append(clusters, cluster(name, "connect_timeout: "+timeout, group("", "1")))
		}
		return cdsFile(clusters...)
	}
	for _, c := range []struct {
		name        string
		live        source.Ref
		served, own []string
		want        string
	}{
		{"named assignments", source.Ref{Scheme: source.XDS, Names: []string{"a", "b"}}, []string{"a", "b"}, []string{"a", "b"}, ""},
		{"other name", source.Ref{Scheme: source.XDS, Names: []string{"a"}}, []string{"a"}, []string{"b"}, "name"},
		{"whole server", source.Ref{Scheme: source.XDS}, []string{"a"}, []string{"a"}, "cluster"},
		{"proxy", source.Ref{Scheme: source.Admin, Names: []string{"a"}}, []string{"a"}, []string{"a"}, "cluster"},
	} {
		report := compareFiles(t, with("2s", c.served...), with("1s", c.own...), asSingleFiles, func(in *invocation) { in.old.Live = c.live })
		if got := kindsOf(report); got != c.want {
			t.Errorf("%s: got the changes %q, want %q", c.name, got, c.want)
		}
	}
}

func TestSecretsThatADumpHides(t *testing.T) {
	t.Parallel()
	bootstrap := func(secret string) string {
		return "static_resources: {secrets: [{name: s, generic_secret: {secret: {inline_string: '" + secret + "'}}}]}"
	}
	report := compareFiles(t, configDump(bootstrap("[redacted]")), fileSet{"e.yaml": bootstrap("key")}, asSingleFiles)
	checkVerdict(t, "dump and file", report, "pass")
	checkNote(t, "dump and file", report, "a config dump hides them", true)
}

func TestListenerThatOnlyADumpHas(t *testing.T) {
	t.Parallel()
	listeners := `{"@type": type.googleapis.com/envoy.admin.v3.ListenersConfigDump, dynamic_listeners: [{name: a, active_state: {listener: ` +
		`{"@type": type.googleapis.com/envoy.config.listener.v3.Listener, ` + tcpListener("a", 5432, tcpChain(""))[1:] + "}}]}"
	const node = "node: {id: a, cluster: b}, static_resources: {}"
	const server = "{api_config_source: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: xds, stat_prefix: xds}}]}}"
	for bootstrap, want := range map[string]string{
		node: "fail removed",
		node + ", dynamic_resources: {lds_config: " + server + "}": "pass",
	} {
		report := compareFiles(t, configDump(bootstrap, listeners), fileSet{"e.yaml": "{" + bootstrap + "}"}, asSingleFiles)
		checkVerdict(t, bootstrap, report, want)
	}
}

func TestAssignmentIsJudgedWithTheRuntimeOfTheProxy(t *testing.T) {
	t.Parallel()
	const down = " health_status: UNHEALTHY"
	endpoints := `{"@type": type.googleapis.com/envoy.admin.v3.EndpointsConfigDump, dynamic_endpoint_configs: [{endpoint_config: ` +
		`{"@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment, ` +
		assignmentOf("web", group("", "1 health_status: HEALTHY", "2"+down, "3"+down))[1:] + "}]}"
	neverPanics := configDump("layered_runtime: {layers: [{name: a, static_layer: {upstream.healthy_panic_threshold: 0}}]}", endpoints)
	after := edsFile(assignmentOf("web", group("", "1 health_status: HEALTHY", "2"+down, "3"+down, "4"+down)))
	checkVerdict(t, "another unhealthy host", compareFiles(t, neverPanics, after, asSingleFiles), "pass")
}

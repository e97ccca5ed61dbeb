package cli

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
)

const loadingBootstrap = "proxy/envoy.yaml"

// drawDeployment returns a sound bootstrap and the files that it loads. Each kind of resource may be inline, except for the hosts.
func drawDeployment(rng *rand.Rand) repository {
	files := repository{}
	source := func(name, kind string, resources ...string) string {
		name = path.Join(drawOne(rng, "proxy", "proxy/xds", "data", "teams/"+name), name+".yaml")
		files[name] = "resources:\n"
		for _, resource := range resources {
			files[name] += fmt.Sprintf("- {\"@type\": type.googleapis.com/envoy.config.%s, %s}\n", kind, resource)
		}
		return "{path_config_source: {path: " + drawOne(rng, name, "../"+name) + "}}"
	}

	var clusters []string
	for _, name := range []string{"api", "web"} {
		hosts := source(name, "endpoint.v3.ClusterLoadAssignment", "cluster_name: "+name+", endpoints: [{lb_endpoints: ["+siteHost+"]}]")
		clusters = append(clusters, "name: "+name+", type: EDS, eds_cluster_config: {eds_config: "+hosts+"}")
	}

	table := `name: main, validate_clusters: false, virtual_hosts: [{name: all, domains: ["*"], routes: [` +
		`{match: {prefix: /api}, route: {cluster: api}}, {match: {prefix: /}, route: {cluster: web}}]}]`
	routes := "route_config: {" + table + "}"
	if rng.IntN(3) > 0 {
		routes = "rds: {route_config_name: main, config_source: " + source("rds", "route.v3.RouteConfiguration", table) + "}"
	}
	listener := `name: in, address: {socket_address: {address: 0.0.0.0, port_value: 80}}, filter_chains: [{filters: [{name: http, typed_config: {` +
		`"@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, stat_prefix: in, ` +
		`http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}], ` + routes + "}}]}]"

	var static, dynamic []string
	add := func(key, service, kind string, resources ...string) {
		if rng.IntN(3) > 0 {
			dynamic = append(dynamic, service+"_config: "+source(service, kind, resources...))
		} else {
			static = append(static, key+": [{"+strings.Join(resources, "}, {")+"}]")
		}
	}
	add("clusters", "cds", "cluster.v3.Cluster", clusters...)
	add("listeners", "lds", "listener.v3.Listener", listener)

	files[loadingBootstrap] = fmt.Sprintf("node: {id: a, cluster: a}\nstatic_resources: {%s}\ndynamic_resources: {%s}\n",
		strings.Join(static, ", "), strings.Join(dynamic, ", "))
	return files
}

// fileChanges returns ways to change the file with a name and a text. Only the first is always harmless.
func fileChanges(name, text string) []func() error {
	write := func(text string) func() error {
		return func() error { return os.WriteFile(name, []byte(text), 0o600) }
	}
	first := strings.Split(text, "\n")[1] + "\n"
	return []func() error{
		write("# Reviewed.\n" + text),
		func() error { return os.Remove(name) },
		func() error { return os.Rename(name, strings.TrimSuffix(name, ".yaml")+"-new.yaml") },
		write(""),
		write(text[:len(text)/2]),
		write("404: Not Found"),
		write("resources: []\n"),
		write("resources:\n" + first),
		write(text + first),
		write(strings.TrimPrefix(first, "- ")),
		write(strings.Replace(text, "resources:", "resource:", 1)),
		write(strings.Replace(text, ".v3.", ".", 1)),
		write(strings.Replace(text, "name: ", "name: other-", 1)),
	}
}

// TestGateAgreesFromEveryPath is not parallel, because --base uses the working directory.
func TestGateAgreesFromEveryPath(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}

	seeds := testsample.Count(13, 52) // the sample has each change once
	failed := 0
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(uint64(seed), 0))
		files := drawDeployment(rng)
		files.commit(t)
		delete(files, loadingBootstrap)
		name := drawOne(rng, slices.Sorted(maps.Keys(files))...)
		changes := fileChanges(name, files[name])
		kind := seed % len(changes)
		if err := changes[kind](); err != nil {
			t.Fatal(err)
		}

		whole, _, want := runMain(t, "diff", "--base", "HEAD", "--gate", "harm")
		if kind == 0 && want != 0 {
			t.Errorf("seed %d: a comment in %s exits %d:\n%s", seed, name, want, whole)
		}
		if want == 1 {
			failed++
		}
		for _, arg := range []string{loadingBootstrap, path.Dir(name), name} {
			if stdout, stderr, got := runMain(t, "diff", "--base", "HEAD", "--gate", "harm", arg); got != want {
				t.Errorf("seed %d, change %d of %s: %s exits %d:\n%s%s\nbut the repository %d:\n%s", seed, kind, name, arg, got, stdout, stderr, want, whole)
			}
		}
	}
	if failed < seeds/2 {
		t.Errorf("only %d of %d changes fail the gate", failed, seeds)
	}
}

// commit writes a repository to a new working directory, and commits it.
func (r repository) commit(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	r.write(t, ".")
	for _, command := range []string{"init --template=", "add -A", "-c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -m old"} {
		if out, err := exec.CommandContext(t.Context(), "git", strings.Fields(command)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v: %s", command, err, out)
		}
	}
}

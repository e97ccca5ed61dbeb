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

// proxyTexts has what one proxy receives: the text of each resource, by the name of its file in the finest arrangement.
type proxyTexts map[string]string

// arrangement says how the resources of the environments lie in files.
type arrangement struct {
	isLoaded bool // by path; otherwise they are served
	isMerged bool // the served resources of a layer are in one file
	shared   []string
	folder   string
}

func drawArrangement(rng *rand.Rand, isLoaded bool) arrangement {
	shared := []string{"envoy", "lds", "rds", "cds"}[:rng.IntN(5)]
	return arrangement{isLoaded: isLoaded, isMerged: !isLoaded && rng.IntN(2) == 0, shared: shared, folder: drawOne(rng, "", "deploy", "sites/all")}
}

func newProxyTexts(network int, isLoaded bool) proxyTexts {
	source := func(name string) string {
		if isLoaded {
			return "{path_config_source: {path: /etc/envoy/" + name + ".yaml}}"
		}
		return "{ads: {}}"
	}
	typed := func(kind, fields string) string {
		return `- {"@type": type.googleapis.com/envoy.config.` + kind + ", " + fields + "}\n"
	}

	var hosts []string
	for i := range 6 {
		hosts = append(hosts, fmt.Sprintf("{endpoint: {address: {socket_address: {address: 10.0.%d.%d, port_value: 80}}}}", network, i+1))
	}
	shop := proxyTexts{
		"lds": typed("listener.v3.Listener", `name: in, address: {socket_address: {address: 0.0.0.0, port_value: 80}}, filter_chains: [{filters: [{name: http, `+
			`typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, stat_prefix: in, `+
			`http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}], `+
			`rds: {route_config_name: main, config_source: `+source("rds")+`}}}]}]`),
		"rds": typed("route.v3.RouteConfiguration", `name: main, virtual_hosts: [{name: all, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: web}}]}]`),
		"cds": typed("cluster.v3.Cluster", "name: web, type: EDS, eds_cluster_config: {eds_config: "+source("eds")+"}"),
		"eds": typed("endpoint.v3.ClusterLoadAssignment", "cluster_name: web, endpoints: [{lb_endpoints: [\n  "+strings.Join(hosts, ",\n  ")+"]}]"),
	}
	if isLoaded {
		shop["envoy"] = "node: {id: a, cluster: a}\ndynamic_resources: {lds_config: " + source("lds") + ", cds_config: " + source("cds") + "}\n"
	}
	return shop
}

// files puts a resource into the base only if both environments have the same text.
func (a arrangement) files(prod, staging proxyTexts) repository {
	base, settings := path.Join(a.folder, "base"), "environments:\n"
	layers := map[string]proxyTexts{base: {}}
	for _, name := range a.shared {
		if text := prod[name]; text != "" && text == staging[name] {
			layers[base][name] = text
		}
	}

	files := repository{base + "/README.md": "Shared files.\n"}
	for environment, own := range map[string]proxyTexts{"prod": maps.Clone(prod), "staging": maps.Clone(staging)} {
		dir := path.Join(a.folder, environment)
		maps.DeleteFunc(own, func(name, _ string) bool { return layers[base][name] != "" })
		layers[dir], files[dir+"/README.md"] = own, environment+"\n"
		settings += fmt.Sprintf("  %s: {paths: [%s, %s]}\n", environment, base, dir)
	}
	files[".edsctl.yaml"] = settings

	for dir, layer := range layers {
		for _, name := range slices.Sorted(maps.Keys(layer)) {
			switch {
			case a.isMerged:
				files[dir+"/all.yaml"] += layer[name]
			case name == "envoy":
				files[dir+"/envoy.yaml"] = layer[name]
			default:
				files[dir+"/"+name+".yaml"] = "resources:\n" + layer[name]
			}
		}
	}
	return files
}

// proxyEdits change one proxy. Only the first two are harmless.
func proxyEdits() []func(proxyTexts) {
	replace := func(name, old, current string) func(proxyTexts) {
		return func(shop proxyTexts) { shop[name] = strings.Replace(shop[name], old, current, 1) }
	}
	remove := func(name string) func(proxyTexts) {
		return func(shop proxyTexts) { delete(shop, name) }
	}
	keepOneHost := func(shop proxyTexts) {
		lines := strings.Split(shop["eds"], "\n")
		shop["eds"] = lines[0] + "\n" + lines[len(lines)-2] + "\n"
	}
	return []func(proxyTexts){
		func(proxyTexts) {}, replace("eds", ".6, port", ".7, port"),
		keepOneHost, remove("eds"), remove("cds"), remove("rds"),
		replace("eds", "cluster_name: web", "cluster_name: wbe"), replace("cds", "name: web", "name: wbe"), replace("rds", "name: main", "name: mian"),
		replace("rds", "cluster: web", "cluster: wbe"), replace("lds", "config_name: main", "config_name: mian"),
	}
}

// TestVerdictIgnoresArrangement is not parallel, because --base uses the working directory.
func TestVerdictIgnoresArrangement(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}

	edits := proxyEdits()
	for seed := range testsample.Count(2, 4) * len(edits) {
		rng := rand.New(rand.NewPCG(uint64(seed), 1))
		isLoaded, kind := seed/len(edits)%2 == 0, seed%len(edits)
		prod, staging := newProxyTexts(1, isLoaded), newProxyTexts(2, isLoaded)
		was, now := drawArrangement(rng, isLoaded), drawArrangement(rng, isLoaded)
		want := map[bool]string{true: "PASS", false: "FAIL"}[kind < 2]

		old := was.files(prod, staging)
		old.commit(t)
		edits[kind](prod)
		for _, arranged := range []arrangement{was, now} {
			for name := range old {
				if err := os.Remove(name); err != nil {
					t.Fatal(err)
				}
			}
			old = arranged.files(prod, staging)
			old.write(t, ".")

			stdout, stderr, _ := runMain(t, "diff", "--base", "HEAD", "--max-load", "2")
			if !strings.HasPrefix(stdout, want) || strings.Contains(stdout, "(staging)") {
				t.Errorf("seed %d, edit %d, from %+v to %+v: want %s, and only in prod:\n%s%s", seed, kind, was, arranged, want, stdout, stderr)
			}
		}
	}
}

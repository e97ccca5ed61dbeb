package workspace

import (
	"fmt"
	"math/rand/v2"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const (
	servedCluster = `- name: NAME
  type: EDS
  eds_cluster_config: {eds_config: {ads: {}}}
  common_lb_config: {locality_weighted_lb_config: {}}
`
	dividedCluster = `- name: NAME
  type: EDS
  eds_cluster_config: {eds_config: {ads: {}}}
  lb_subset_config: {fallback_policy: FALLBACK, subset_selectors: [{keys: [version]}]}
`
	servedListener = `"@type": type.googleapis.com/envoy.config.listener.v3.Listener
name: in
address: {socket_address: {address: 0.0.0.0, port_value: 80}}
filter_chains:
- filters:
  - name: http
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
      stat_prefix: in
      http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
      route_config:
        virtual_hosts:
        - name: all
          domains: ["*"]
          routes:
`
	servedRoute = `          - match: {prefix: /NAME}
            route: {cluster: NAME, metadata_match: {filter_metadata: {envoy.lb: {version: VERSION}}}}
`
	servedBootstrap = `node: {id: a, cluster: a}
dynamic_resources:
  ads_config: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: "192.0.2.9:18000", stat_prefix: xds}}]}
  cds_config: {ads: {}}
  lds_config: {ads: {}}
`
	servedHosts = `cluster_name: NAME
endpoints:
- locality: {zone: a}
  load_balancing_weight: 3
  lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}, metadata: {filter_metadata: {envoy.lb: {version: v1}}}}]
- locality: {zone: b}
  load_balancing_weight: 1
  lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}}]
`
)

// randomServedProject returns a work tree in which no file references another, and the directory of its assignments.
func randomServedProject(r *rand.Rand) (p fileSet, dir string) {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	home := pick(".", "prod", "deploy/edge")
	dir = path.Join(home, pick("eds", "endpoints", "xds/endpoints", "upstreams"))
	clusters := path.Join(home, pick("cds.yaml", "clusters/NAME.yaml", "config/clusters.yaml", "examples/cds.yaml"))
	hosts := path.Join(dir, pick("NAME.yaml", "NAME-eds.yaml"))

	unweighted := strings.Replace(servedHosts, "  load_balancing_weight: 3\n", "", 1)
	misspelt := strings.Replace(servedHosts, "NAME", "NAMEx", 1)
	listeners := path.Join(home, pick("lds.yaml", "listeners/http.yaml"))
	p = fileSet{listeners: servedListener}
	if r.IntN(2) == 0 {
		p[path.Join(home, "envoy.yaml")] = servedBootstrap
	}
	for _, name := range []string{"orders", "catalog", "media"}[r.IntN(3):] {
		fill := strings.NewReplacer("NAME", name, "VERSION", pick("v1", "v2"), "FALLBACK", pick("NO_FALLBACK", "ANY_ENDPOINT")).Replace
		p[fill(clusters)] += fill(pick(servedCluster, dividedCluster))
		p[listeners] += fill(servedRoute)
		p[fill(hosts)] = fill(pick(servedHosts, servedHosts, unweighted, misspelt))
	}
	return p, dir
}

// findingsAndShares returns a line for each finding, endpoint and routed subset in some paths.
func findingsAndShares(t *testing.T, paths ...string) (lines []string) {
	t.Helper()
	v, err := openWith(t, Config{}).Validate(t.Context(), paths)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range v.Findings {
		lines = append(lines, fmt.Sprint(f.File, " ", f.Severity, " ", f.Rule, " ", f.Message))
	}

	assignments, err := openWith(t, Config{NeedsSubsets: true}).Assignments(t.Context(), paths)
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range assignments {
		result, err := simulate.FromResource(a.Resource, diag.Envoy, a.SimulationOptions(nil))
		if err != nil {
			t.Fatal(err)
		}
		for i, e := range result.Endpoints {
			lines = append(lines, fmt.Sprintf("%s endpoint %d: %.2f", a.File, i, e.Share))
		}
		for _, match := range route.SelectedSubsets(a.Deployment, a.ClusterName(), &simulate.Options{}).Matches {
			lines = append(lines, a.File+" is asked for "+route.SubsetName(match))
		}
	}
	return lines
}

func TestDirectoryGetsTheAnswerOfItsFiles(t *testing.T) {
	var all []string
	for seed := range uint64(testsample.Count(16, 40)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			gitInit(t, ".")
			p, dir := randomServedProject(rand.New(rand.NewPCG(seed, 0)))
			p.write(t)
			files, err := filepath.Glob(dir + "/*")
			if err != nil {
				t.Fatal(err)
			}

			got, want := findingsAndShares(t, dir), findingsAndShares(t, files...)
			if !slices.Equal(got, want) {
				t.Errorf("%s has %q, but its files have %q; the fileSet is %q", dir, got, want, p)
			}
			all = append(all, got...)
		})
	}

	for _, want := range []string{"assignment-unused", "locality-weight-missing", "destination-without-hosts", "asked for version=v1", ": 0.75", ": 0.50", ": 0.00"} {
		if !strings.Contains(strings.Join(all, "\n"), want) {
			t.Errorf("no answer has %q, so the projects do not vary", want)
		}
	}
}

package workspace

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/eds"
)

// faintTexts are the least that the loader takes for Envoy's configuration, one for each way in which it recognizes some.
func faintTexts() []string {
	return []string{
		`staticResources: {}`, `{dynamic_resources: {ads_config: {}}}`, `{statik_resorces: {clusters: []}}`, `{statik_resorces: {listeners}}`,
		`{admin: {}, clusters: [{name: a, hosts: []}]}`, `{"\u0073tatic_resources": {}}`, "? \"static_re\\\n  sources\"\n: {}",
		`{"@type": a/b.Bootstrap}`, `{resources: [], type_url: a}`, `{version_info: a, resources: []}`, `{removed_resources: [a]}`,
		`{resources: [{}], nonce: a}`, `resources: []`, "resources: # none\n  []", `[[{"resources" : [ ]}]]`,
		`cluster_name: a`, `{Cluster-Name: a, b: [{locality: {}}]}`, `{named_endpoints: []}`, `{endpoints: [{lb_endpoint: a}]}`,
		`{endpoints: [{locality: a}]}`, `{endpoints: [{loadBalancingWeight: 1}]}`, `{endpoints: [{leds_cluster_locality_config: a}]}`,
		`{policy: {drop_overloads: []}}`, `{policy: {overprovisioning_factor: 1}}`, `{policy: [{endpoint_stale_after: 1s}]}`,
		`{policy: [{weighted_priority_health: true}]}`, `{load_assignment: a}`,
		`{name: a, eds_cluster_config: {}}`, `{name: a, lb_policy: a}`, `{name: a, load_balancing_policy: {policies: []}}`,
		`{name: a, dns_lookup_family: a}`, `{name: a, cluster_type: {name: a}}`, `{name: a, connect_timeout: 1s, type: eds}`,
		`{name: a, hosts: [], type: static}`, `{name: a, hosts: [{url: a}]}`, `{name: a, hosts: [{pipe: a}]}`, `{name: a, hosts: [{socket_address: a}]}`,
		`{address: {}, filter_chains: [{filters: []}]}`, `{api_listener: {api_listener: {}}}`, `{virtual_hosts: [{domains: [], routes: []}]}`,
		`{configs: [{bootstrap: {node: {id: a}}}]}`, `{configs: [{static_clusters: [{cluster: {name: a}}]}]}`,
		`{dynamic_active_clusters: [{cluster: {name: a}}]}`,
		`{warming_state: {listener: {name: a}}, name: a}`, `{error_state: {failed_configuration: {name: a}}}`,
		`{name: a, added_via_api: true}`, `{name: a, observability_name: a, circuit_breakers: {}}`, `{name: a, host_statuses: [{health_status: {}}]}`,
		`{apiVersion: a, kind: CiliumEnvoyConfig, spec: {resources: [{name: a}]}}`, `a::192.0.2.1:80::weight::1`, "r\x00e\x00s\x00o\x00u\x00r\x00c\x00e\x00s\x00:\x00 \x00[\x00]\x00",
	}
}

func loaderFindsSomething(name, text string) bool {
	f := eds.NewLoader(eds.Options{}).Load(name, []byte(text), false)
	return !f.Skipped || len(f.Configs) > 0
}

func TestFaintConfigurationIsParsed(t *testing.T) {
	t.Parallel()
	for _, text := range faintTexts() {
		if !loaderFindsSomething("a.yaml", text) {
			t.Errorf("%q is no example, because the loader finds nothing in it", text)
		}
		if !mayHoldEnvoy("a.yaml", []byte(text)) {
			t.Errorf("%q is not parsed", text)
		}
	}
}

func TestUnrelatedFilesAreNotParsed(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"pod.yaml":     "apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - resources:\n      limits: {cpu: 1}\n    image: envoyproxy/envoy",
		"package.json": `{"name": "a", "files": [{"path": "eds.yaml"}], "note": "\u003cb\u003e"}`,
		"build.sh":     "go build ./...",
		"site.conf.j2": "listen {{ port }};",
	} {
		ws := openWith(t, Config{})
		if f := ws.Parse(name, []byte(text), false); mayHoldEnvoy(name, []byte(text)) || !f.Skipped || len(f.Docs) > 0 {
			t.Errorf("%s was parsed", name)
		}
		if f := ws.Parse(name, []byte(text), true); f.Skipped {
			t.Errorf("%s was skipped although it was named", name)
		}
	}
}

func FuzzMayHoldEnvoy(f *testing.F) {
	for _, text := range faintTexts() {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, name := range []string{"a.yaml", "a.json"} {
			if !mayHoldEnvoy(name, []byte(text)) && loaderFindsSomething(name, text) {
				t.Errorf("%s is not parsed, although the loader finds configuration in %q", name, text)
			}
		}
	})
}

func TestLargeFileIsJudgedByItsTopKeys(t *testing.T) {
	t.Parallel()
	padding := strings.Repeat("# a line of a long comment\n", 4000)
	for text, want := range map[string]bool{
		"openapi: 3.0.0\npaths:\n  cluster_name: a\n": false,
		"cluster_name: a\n":                           true,
		"- clusterName: a\n":                          true,
		"resources:\n- cluster_name: a\n":             true,
	} {
		if got := mayHoldEnvoy("a.yaml", []byte(padding+text)); got != want {
			t.Errorf("mayHoldEnvoy(%q) = %t", text, got)
		}
	}
}

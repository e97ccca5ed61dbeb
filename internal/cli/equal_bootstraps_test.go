package cli

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
)

// sharingBootstrap takes the action of its route and the fallback policy of its cluster.
const sharingBootstrap = `node: {id: a, cluster: a}
dynamic_resources:
  ads_config: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: "192.0.2.9:18000", stat_prefix: xds}}]}
static_resources:
  listeners:
  - name: in
    address: {socket_address: {address: 0.0.0.0, port_value: 80}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
          route_config:
            virtual_hosts: [{name: all, domains: ["*"], routes: [{match: {prefix: /}, %s}]}]
  clusters:
  - name: cart
    type: EDS
    eds_cluster_config: {eds_config: {ads: {}}}
    lb_subset_config: {fallback_policy: %s, subset_selectors: [{keys: [version]}]}
`

const sharedCartHosts = `cluster_name: cart
endpoints:
- lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
    metadata: {filter_metadata: {envoy.lb: {version: v1}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}
    metadata: {filter_metadata: {envoy.lb: {version: v1}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 80}}}
    metadata: {filter_metadata: {envoy.lb: {version: v2}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.4, port_value: 80}}}
    metadata: {filter_metadata: {envoy.lb: {version: v2}}}
`

// TestOrderOfEqualBootstrapsChangesNoExitCode is not parallel, because --base uses the working directory.
func TestOrderOfEqualBootstrapsChangesNoExitCode(t *testing.T) {
	actions := []string{
		"route: {cluster: cart, metadata_match: {filter_metadata: {envoy.lb: {version: v1}}}}",
		"route: {cluster: cart, metadata_match: {filter_metadata: {envoy.lb: {version: v2}}}}",
		"route: {cluster: cart, metadata_match: {filter_metadata: {envoy.lb: {version: v2}}}, auto_host_rewrite: true}",
		"route: {cluster: cart}",
		"direct_response: {status: 200}",
	}
	changes := []string{
		strings.Replace(sharedCartHosts, "192.0.2.1,", "192.0.2.5,", 1),
		strings.ReplaceAll(sharedCartHosts, "v2", "v3"),
		strings.ReplaceAll(sharedCartHosts, "v2}}}", "v2}}}\n    health_status: UNHEALTHY"),
		strings.Replace(sharedCartHosts, "cart", "crat", 1),
		sharedCartHosts + "    health_status: DRAINING\n",
		sharedCartHosts + "    load_balancing_weight: 9\n",
	}
	var commands []string
	for _, paths := range testsample.OfNames([]string{".", "eds", "eds/cart.yaml", "eds --cluster *.yaml"}, 1, 0) {
		commands = append(commands,
			"validate --fail-on warning "+paths,
			"simulate --max-failed 0% "+paths,
			"diff --base HEAD --gate harm --max-load 1.5 --max-shift 30% "+paths,
		)
	}

	const seeds = 12
	failures := map[string]int{}
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(uint64(seed), 0))
		fallback := drawOne(rng, "NO_FALLBACK", "ANY_ENDPOINT")
		order := rng.Perm(len(actions))
		one := fmt.Sprintf(sharingBootstrap, actions[order[0]], fallback)
		other := fmt.Sprintf(sharingBootstrap, actions[order[1]], fallback)
		hosts := changes[seed%len(changes)]

		want := exitCodesWithProxies(t, one, other, hosts, commands)
		got := exitCodesWithProxies(t, other, one, hosts, commands)
		for _, command := range commands {
			if got[command] != want[command] {
				t.Errorf("seed %d (change %d, actions %v, %s): %q exits %d, but %d in the other order",
					seed, seed%len(changes), order[:2], fallback, command, want[command], got[command])
			}
			if want[command] == 1 {
				failures[command]++
			}
		}
	}

	for _, command := range commands {
		if n := failures[command]; n == 0 || n == seeds {
			t.Errorf("%q fails for %d of %d seeds", command, n, seeds)
		}
	}
}

func TestReadinessOfEitherProxyCounts(t *testing.T) {
	const gate = "diff --base HEAD --gate strict --max-load 2 --max-shift 50%"
	const approved = gate + " --accept not-ready"
	plain := fmt.Sprintf(sharingBootstrap, "route: {cluster: cart, "+matchV1+"}", "NO_FALLBACK")
	check := httpFilterOf("health_check.v3.HealthCheck, pass_through_mode: false, cluster_min_healthy_percentages: {cart: {value: 80}}")
	strict := strings.Replace(plain, "http_filters: [", "http_filters: ["+check, 1)
	drained := sharedCartHosts + "    health_status: DRAINING\n"

	for position, proxies := range map[string][2]string{"first": {strict, plain}, "second": {plain, strict}} {
		codes := exitCodesWithProxies(t, proxies[0], proxies[1], drained, []string{gate, approved})
		if codes[gate] != 1 || codes[approved] != 0 {
			t.Errorf("with the minimum in the %s proxy, the exit codes are %v", position, codes)
		}
	}
}

func TestEmptiedSubsetBesideProxyWithUnreadRoutes(t *testing.T) {
	const gate = "diff --base HEAD --gate strict --max-load 2 --max-shift 50% ."
	routed := fmt.Sprintf(sharingBootstrap, "route: {cluster: cart, "+matchV1+"}", "NO_FALLBACK")
	unread := regexp.MustCompile(`(?s)static_resources:.*\n  clusters:`).ReplaceAllString(routed, "  lds_config: {ads: {}}\nstatic_resources:\n  clusters:")
	zeroWeight := "route: {weighted_clusters: {clusters: [{name: other, weight: 1}, {name: cart, weight: 0, " + matchV1 + "}]}}"
	idle := fmt.Sprintf(sharingBootstrap, zeroWeight, "NO_FALLBACK") + "  - {name: other, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}\n"
	emptied := strings.ReplaceAll(sharedCartHosts, "v2}}}", "v2}}}\n    health_status: DRAINING")
	halved := sharedCartHosts + "    health_status: DRAINING\n"

	layouts := map[string][2]string{
		"first":              {unread, routed},
		"second":             {routed, unread},
		"before an idle one": {unread, idle},
		"after an idle one":  {idle, unread},
		"absent":             {routed, routed},
	}
	for position, proxies := range layouts {
		for hosts, needsReview := range map[string]bool{emptied: position != "absent", halved: false} {
			code := exitCodesWithProxies(t, proxies[0], proxies[1], hosts, []string{gate})[gate]
			if (code == 1) != needsReview || code > 1 {
				t.Errorf("with the unread proxy %s, the gate exits %d for:\n%s", position, code, hosts)
			}
		}
	}
}

// exitCodesWithProxies commits two bootstraps with sharedCartHosts, replaces the hosts, and runs the commands.
func exitCodesWithProxies(t *testing.T, first, second, hosts string, commands []string) map[string]int {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}

	repository{"edge.yaml": first, "mesh.yaml": second, "eds/cart.yaml": sharedCartHosts}.commit(t)
	if err := os.WriteFile("eds/cart.yaml", []byte(hosts), 0o600); err != nil {
		t.Fatal(err)
	}

	codes := map[string]int{}
	for _, command := range commands {
		_, _, codes[command] = runMain(t, strings.Fields(command)...)
	}
	return codes
}

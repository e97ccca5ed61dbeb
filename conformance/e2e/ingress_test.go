//go:build e2e && ingress && linux

package e2e

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/everyday"
)

// TestIngress runs a real Contour and a real Envoy Gateway, with two proxies each. Later subtests change the cluster.
func TestIngress(t *testing.T) {
	claimNetwork(t)
	for _, kind := range []ingressKind{contour, envoyGateway} {
		t.Run(kind.preset, func(t *testing.T) {
			in := newIngress(t, kind)
			in.deployShop(t)
			t.Run("bootstrap", func(t *testing.T) { wantSoundBootstrap(t, in.bootstrap) })
			t.Run("idle", in.testIdle)
			t.Run("shares", in.testShares)
			t.Run("healthy", in.testHealthy)
			t.Run("guide", in.testGuide)
			if kind.preset == contour.preset {
				t.Run("name of a cluster", in.testClusterName)
			}
			if kind.preset == envoyGateway.preset {
				t.Run("two Gateways", in.testTwoGateways)
				t.Run("routes are forbidden", in.testForbiddenRoutes)
			}
			t.Run("retired host", in.testRetiredHost)
			in.testRouteFaults(t)
			t.Run("deleted Secret", in.testDeletedSecret)
			t.Run("controller is down", in.testControllerDown)
		})
	}
}

func toService(name string) []ingressRule {
	return []ingressRule{{backends: "{name: " + name + ", port: 80}"}}
}

func withTenthTo(name string) []ingressRule {
	return []ingressRule{{backends: "{name: pair, port: 80, weight: 90}, {name: " + name + ", port: 80, weight: 10}"}}
}

// deployShop creates the healthy sites and the proxies. It sends no request, because an early one would count as a failure.
func (in *ingress) deployShop(t *testing.T) {
	t.Helper()
	in.addService(t, "web", 3000, podServes, podServes, podServes)
	in.addService(t, "pair", 3000, podServes, podServes)
	in.addService(t, "edge", 3000, podServes) // named like the Gateway
	in.addService(t, "promo", 3000, podServes)
	const two, one = "{name: pair, port: 80}", "{name: edge, port: 80}"
	for _, site := range []ingressSite{
		{name: "web", rules: toService("web")},
		{name: "paths", rules: []ingressRule{{backends: two}, {backends: one, prefix: "/api"}}},
		{name: "split", rules: withTenthTo("edge")},
		{name: "headers", rules: []ingressRule{{backends: one, canary: true}, {backends: two, retries: true}}},
		{name: "secure", rules: toService("pair"), tls: true},
		{name: "promo", rules: toService("promo"), tls: true},
	} {
		in.addSite(t, site)
	}
	eventually(t, "the last backend", func() bool { return strings.Contains(in.ask(t, "fetch SERVER -o json").stdout, "192.0.2.17") })
	for i := range 2 {
		pod := in.addProxy(t)
		in.forward(t, pod, in.adminPort, in.proxies[i].expose(t, in.adminPort))
	}
	eventually(t, "the proxies", func() bool { return in.ask(t, "status PROXIES -o json").code == 0 })
}

func (in *ingress) testIdle(t *testing.T) {
	in.ask(t, "why PROXY1").want(t, 0, "finished no request")
}

func (in *ingress) testShares(t *testing.T) {
	const requests = 1000
	for _, request := range []string{
		"http://web.example.com/", "http://paths.example.com/", "http://paths.example.com/api", "http://split.example.com/",
		"https://secure.example.com/", "http://headers.example.com/", "http://headers.example.com/ --request-header x-canary=1",
	} {
		url, _, isCanary := strings.Cut(request, " ")
		counts := in.responses(t, in.proxies[0], url, http.Header{"X-Canary": {onlyIf(isCanary, "1")}}, requests)
		for _, source := range []string{"PROXY1", "SERVER"} {
			var report struct {
				Results []struct {
					Endpoints []struct {
						Address string
						Share   float64
					}
				}
			}
			r := in.ask(t, "simulate "+source+" --route "+request+" -o json")
			if err := json.Unmarshal([]byte(r.stdout), &report); err != nil || len(report.Results) != 1 || len(report.Results[0].Endpoints) != len(counts) {
				t.Errorf("%s from %s: Envoy gave %v:\n%s%s", request, source, counts, r.stdout, r.stderr)
				continue
			}
			for _, e := range report.Results[0].Endpoints {
				tolerance := 1 + 5*math.Sqrt(requests*e.Share*(1-e.Share))
				if math.Abs(float64(counts[e.Address])-requests*e.Share) > tolerance {
					t.Errorf("%s from %s: %s has the share %.3f, but Envoy gave %v", request, source, e.Address, e.Share, counts)
				}
			}
		}
	}
}

func (in *ingress) wantQuiet(t *testing.T, lines ...string) {
	t.Helper()
	for _, line := range lines {
		r := in.ask(t, line)
		for _, fault := range everyday.Faults(r.stdout+r.stderr, r.code) {
			t.Errorf("edsctl %s is not quiet: %s", line, fault)
		}
	}
}

func (in *ingress) testHealthy(t *testing.T) {
	words := func(line string) []string { return strings.Fields(in.expand(line)) }
	system := everyday.System{
		Dump:  saveDump(t, loopback(in.proxies[0].expose(t, in.adminPort))),
		Admin: in.expand("PROXY1"), Replica: in.expand("PROXY2"), Server: words("SERVICE"),
		Cluster: in.webCluster, Route: "secure.example.com/",
	}
	everyday.Check(t, system, func(t *testing.T, args ...string) (string, int) {
		return runEveryday(t, append(args, in.args("reader", "")...)...)
	})

	// The sources that the table does not know: a whole workload, EndpointSlices, --server and a local port.
	in.wantQuiet(t,
		"validate PROXIES", "why PROXIES", "status PROXIES", "status PROXIES --against k8s://shop", "diff PROXY1 PROXY2",
		"status PROXIES --against SERVICE", "status PROXIES --against xds:// SERVER",
		"fetch SERVER -o table", "validate SERVER", "simulate SERVER", "simulate SERVER --routes", "why SERVER",
		"diff xds:// PROXY1 SERVER", "why PROXY1 SERVER",
		"fetch LOOPBACK -o table", "validate LOOPBACK",
	)
}

func (in *ingress) testGuide(t *testing.T) {
	page, err := os.ReadFile(installed(t, "docs/guide/kubernetes.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "## "+in.name+"\n")
	_, script, _ := strings.Cut(section, "```sh\n")
	script, _, _ = strings.Cut(script, "```")
	result{stdout: in.sh(t, script)}.want(t, 0, "no cause found", "no problems found")
}

// Contour calls a cluster NAMESPACE/SERVICE/PORT/HASH, and its assignment NAMESPACE/SERVICE/PORT_NAME.
func (in *ingress) testClusterName(t *testing.T) {
	const service = "shop/web/http"
	dump := in.ask(t, "fetch SERVER --with-clusters -o json").stdout
	cluster := regexp.MustCompile(`shop/web/80/[0-9a-f]+`).FindString(dump)
	if cluster == "" {
		t.Fatalf("Contour has no cluster for the Service web:\n%s", dump)
	}

	byService := in.ask(t, "fetch SERVER -o yaml --name "+service)
	byService.want(t, 0, "cluster_name: "+service, "192.0.2.11", "192.0.2.12", "192.0.2.13")
	byCluster := in.ask(t, "fetch SERVER -o yaml --name "+cluster)
	byCluster.want(t, 0, fmt.Sprintf("%q, the service_name of cluster %q", service, cluster))
	if byCluster.stdout != byService.stdout {
		t.Errorf("the cluster's name gives:\n%s\nits service_name gives:\n%s", byCluster.stdout, byService.stdout)
	}

	in.ask(t, "watch SERVER --max-updates 1 --timeout 20s --name "+cluster).want(t, 0, service, "3 endpoints")
}

func (in *ingress) testTwoGateways(t *testing.T) {
	in.start(t, append([]string{edsctlPath(t)}, in.args("reader", in.expand("watch SERVER"))...)).waitFor(t, "httproute/shop/web")
	other := strings.Replace(in.expand("fetch SERVER -o table"), "shop/edge", "shop/internal", 1)
	in.ask(t, other).want(t, 0, "httproute/shop/backoffice")
}

func (in *ingress) testForbiddenRoutes(t *testing.T) {
	role := strings.NewReplacer("name: edsctl", "name: no-routes", "httproutes, ", "").Replace(documentedRole(t, "role.yaml"))
	in.create(t, rbac+"clusterroles", role)
	in.bind(t, "clusterrolebindings", "viewer", "no-routes")
	in.edsctl(t, "viewer", in.expand("status PROXIES --against k8s://shop")).want(t, 3, "HTTPRoutes", "forbidden")
}

func (in *ingress) testRetiredHost(t *testing.T) {
	in.sh(t, in.removePromo)
	eventually(t, "the removal", func() bool {
		return !strings.Contains(in.ask(t, "simulate PROXIES -o json").stdout, "shop/promo")
	})
	in.wantQuiet(t, "why PROXIES --observe 0", "simulate PROXY1 --routes", "status PROXIES --against xds:// SERVER", "diff xds:// PROXY1 SERVER")
}

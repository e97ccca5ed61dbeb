package e2e

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"istio.io/istio/pilot/pkg/features"
	"istio.io/istio/pkg/test"

	"github.com/edsctl/edsctl/cmd/edsctl-istio/e2e/testdata/everyday"
)

// healthyConfigs route a Service on port 7000 to its subsets, and prefer the caller's zone. Sidecars without an agent have no certificates.
const healthyConfigs = `
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: ledger, namespace: default}
spec:
  hosts: [ledger.default.svc.cluster.local]
  http:
  - route:
    - {destination: {host: ledger.default.svc.cluster.local, subset: stable}, weight: 80}
    - {destination: {host: ledger.default.svc.cluster.local, subset: trial}, weight: 20}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: ledger, namespace: default}
spec:
  host: ledger.default.svc.cluster.local
  trafficPolicy: {outlierDetection: {consecutive5xxErrors: 5, maxEjectionPercent: 100}}
  subsets: [{name: stable, labels: {track: stable}}, {name: trial, labels: {track: trial}}]
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default, namespace: istio-system}
spec: {mtls: {mode: DISABLE}}
`

const (
	serviceObjects = `
apiVersion: v1
kind: Service
metadata: {name: %[1]s, namespace: default}
spec: {clusterIP: %[2]s, selector: {app: %[1]s}, ports: [{name: http, port: %[3]d, targetPort: 8080, protocol: TCP}]}
`
	podObjects = `
apiVersion: v1
kind: Pod
metadata: {name: %[1]s, namespace: default, labels: {app: %[2]s, track: %[3]s, istio-locality: north.%[4]s}}
status: {phase: Running, podIP: %[5]s, podIPs: [{ip: %[5]s}], conditions: [{type: Ready, status: "True"}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: %[1]s, namespace: default, labels: {kubernetes.io/service-name: %[2]s}}
addressType: IPv4
ports: [{name: http, port: 8080, protocol: TCP}]
endpoints: [{addresses: [%[5]s], conditions: {ready: true}, targetRef: {kind: Pod, name: %[1]s, namespace: default}}]
`
)

// startHealthyMesh returns the address of istiod. Because portal has port 80, istiod gives ledger a spare virtual host there.
func startHealthyMesh(t *testing.T) string {
	t.Helper()
	_, address := startIstiodWith(t, healthyConfigs, strings.Join([]string{
		fmt.Sprintf(serviceObjects, "portal", "10.96.0.20", 80),
		fmt.Sprintf(podObjects, "portal-1", "portal", "stable", "a", "10.2.0.1"),
		fmt.Sprintf(podObjects, "portal-2", "portal", "stable", "b", "10.2.0.2"),
		fmt.Sprintf(serviceObjects, "ledger", "10.96.0.21", 7000),
		fmt.Sprintf(podObjects, "ledger-1", "ledger", "stable", "a", "10.2.1.1"),
		fmt.Sprintf(podObjects, "ledger-2", "ledger", "stable", "b", "10.2.1.2"),
		fmt.Sprintf(podObjects, "ledger-3", "ledger", "trial", "a", "10.2.1.3"),
	}, "---"))
	return address
}

const (
	ledgerCluster = "outbound|7000|stable|ledger.default.svc.cluster.local"
	ledgerRoute   = "ledger.default.svc.cluster.local:7000/"
	spareCluster  = "outbound|80|stable|ledger.default.svc.cluster.local"
)

func runEveryday(t *testing.T, args ...string) (string, int) {
	t.Helper()
	r := run(t, "", args...)
	return r.stdout + r.stderr, r.code
}

func TestHealthyIstiod(t *testing.T) {
	server := []string{"xds://" + startHealthyMesh(t), "--plaintext"}
	node := []string{"--as", "istio-sidecar"}

	fetched := run(t, "", slices.Concat([]string{"fetch", "--with-listeners"}, server, node)...)
	if !strings.Contains(fetched.stdout, spareCluster) {
		t.Fatalf("istiod sends no spare virtual host:\n%s%s", fetched.stdout, fetched.stderr)
	}

	everyday.Check(t, everyday.System{Server: server, Node: node, Cluster: ledgerCluster, Route: ledgerRoute}, runEveryday)
}

// TestHealthySidecars connects an Envoy in each zone to istiod.
func TestHealthySidecars(t *testing.T) {
	if os.Getenv("EDSCTL_ENVOY") == "" {
		t.Skip("EDSCTL_ENVOY is not set: run make e2e-istio")
	}
	wantOnlyLoopback(t)

	// Only Istio's own build of Envoy has these filters.
	test.SetForTest(t, &features.MetadataExchange, false)
	test.SetForTest(t, &features.ALPNFilter, false)
	istiod := startHealthyMesh(t)
	admin := startSidecar(t, istiod, "portal-1", "10.2.0.1", "a")
	replica := startSidecar(t, istiod, "portal-2", "10.2.0.2", "b")

	page := adminPage(admin, "/config_dump?include_eds")
	if !strings.Contains(page, spareCluster) {
		t.Fatalf("the sidecar has no spare virtual host:\n%s", page)
	}

	everyday.Check(t, everyday.System{
		Dump: writeTemporary(t, "config_dump.json", page), Admin: "admin://" + admin, Replica: "admin://" + replica,
		Server: []string{"xds://" + istiod, "--plaintext"}, Node: []string{"--as", "istio-sidecar"},
		Cluster: ledgerCluster, Route: ledgerRoute,
	}, runEveryday)
}

// wantOnlyLoopback requires a network namespace, because a sidecar listens on fixed ports of all addresses.
func wantOnlyLoopback(t *testing.T) {
	t.Helper()
	addresses, err := net.InterfaceAddrs()
	isOutside := func(a net.Addr) bool {
		network, ok := a.(*net.IPNet)
		return !ok || !network.IP.IsLoopback()
	}
	if err != nil || slices.ContainsFunc(addresses, isOutside) {
		t.Fatal("this test needs a network namespace of its own: run make e2e-istio")
	}
}

const sidecarBootstrap = `
node:
  id: sidecar~%[2]s~%[1]s.default~default.svc.cluster.local
  cluster: portal.default
  locality: {region: north, zone: %[3]s}
  metadata: {NAMESPACE: default, CLUSTER_ID: Kubernetes}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: 0}}}
dynamic_resources:
  cds_config: {ads: {}, initial_fetch_timeout: 0s}
  lds_config: {ads: {}, initial_fetch_timeout: 0s}
  ads_config: {api_type: DELTA_GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds-grpc}}]}
static_resources:
  clusters:
  - name: xds-grpc
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        explicit_http_config: {http2_protocol_options: {}}
    load_assignment:
      cluster_name: xds-grpc
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: %[4]s}}}}]}]
`

// startSidecar runs the Envoy of a pod until the test ends. It returns the admin address once Envoy has its configuration.
func startSidecar(t *testing.T, istiod, pod, ip, zone string) string {
	t.Helper()
	_, port, _ := strings.Cut(istiod, ":")
	bootstrap := writeTemporary(t, "envoy.yaml", fmt.Sprintf(sidecarBootstrap, pod, ip, zone, port))
	addressFile := bootstrap + ".admin"
	cmd := exec.CommandContext(t.Context(), os.Getenv("EDSCTL_ENVOY"), "-c", bootstrap, "--admin-address-path", addressFile,
		"--concurrency", "1", "--disable-hot-restart", "--log-level", "warning")
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it

	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		address, _ := os.ReadFile(addressFile) // Envoy writes it once it listens
		if len(address) > 0 && strings.Contains(adminPage(string(address), "/ready"), "LIVE") {
			return string(address)
		}
	}
	t.Fatalf("the sidecar of %s did not become ready", pod)
	return ""
}

// adminPage returns the text of a page, or that of the error.
func adminPage(address, path string) string {
	resp, err := http.Get("http://" + address + path)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err.Error()
	}
	return string(body)
}

func writeTemporary(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

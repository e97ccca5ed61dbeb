//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// fleetBootstrap takes the node id and the ports of the admin interface, the listener and the control plane.
var fleetBootstrap = `
node: {id: %s, cluster: fleet}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: %d}}}
dynamic_resources:
  cds_config: {ads: {}}
  ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}
bootstrap_extensions:
- name: envoy.bootstrap.internal_listener
  typed_config: {"@type": type.googleapis.com/envoy.extensions.bootstrap.internal_listener.v3.InternalListener}
layered_runtime: {layers: [{name: admin, admin_layer: {}}]}
static_resources:
  listeners:` + staticListener("%d") + `
  clusters:
  - name: xds
    http2_protocol_options: {}
    load_assignment:
      cluster_name: xds
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: %d}}}}]}]
`

// fleetResources takes the endpoints of web. The second cluster gets no requests, and has what Envoy reports differently
// from how it was sent. None of that may count as drift.
const fleetResources = `
name: web
health_checks: [{timeout: 5s, interval: 0.2s, no_traffic_interval: 0.2s, healthy_threshold: 1, unhealthy_threshold: 1, tcp_health_check: {}}]
load_assignment: {cluster_name: web, endpoints: [{lb_endpoints: [%s]}]}
---
name: "odd:80"
load_assignment:
  cluster_name: odd-service
  policy:
    overprovisioning_factor: 120
    weighted_priority_health: true
    drop_overloads: [{category: c, drop_percentage: {numerator: 29}}]
  endpoints:
  - locality: {zone: a}
    load_balancing_weight: 7
    lb_endpoints:
    - {endpoint: {address: {socket_address: {address: "0:0:0::1", port_value: 1}}}, health_status: TIMEOUT}
    - {endpoint: {address: {envoy_internal_address: {server_listener_name: l, endpoint_id: one}}}, health_status: DRAINING}
    - {endpoint: {address: {envoy_internal_address: {server_listener_name: l, endpoint_id: two}}}, metadata: {filter_metadata: {envoy.lb: {v: 1}}}}
  - {locality: {zone: empty}, load_balancing_weight: 2}
  - priority: 1
    load_balancing_weight: 3
    lb_endpoints:
    - {endpoint: {address: {socket_address: {address: "::1", port_value: 1}}}}
    - {endpoint: {address: {socket_address: {address: 127.0.0.2, port_value: 1}}, hostname: h}, health_status: DEGRADED}
`

// fleetProxy is an Envoy with a control plane of its own.
type fleetProxy struct {
	admin, listener, xds, file string
	server                     *process
}

func startFleetProxy(t *testing.T, id string, endpoints ...string) *fleetProxy {
	t.Helper()
	admin, listener, xds := freePort(t), freePort(t), freePort(t)
	p := &fleetProxy{admin: loopback(admin), listener: loopback(listener), xds: loopback(xds), file: writeFile(t, "eds.yaml", "")}
	p.push(t, endpoints...)
	p.server = start(t, exec.Command(edsctlPath(t), "serve", p.file, "--force", "--listen", p.xds))
	waitForPort(t, xds)
	config := writeFile(t, "envoy.yaml", fmt.Sprintf(fleetBootstrap, id, admin, listener, xds))
	startEnvoy(t, config).waitFor(t, "starting workers")
	waitForPort(t, listener)
	return p
}

func (p *fleetProxy) push(t *testing.T, endpoints ...string) {
	t.Helper()
	if err := os.Rename(writeFile(t, "next.yaml", fmt.Sprintf(fleetResources, strings.Join(endpoints, ","))), p.file); err != nil {
		t.Fatal(err)
	}
}

func (p *fleetProxy) await(t *testing.T, page, text string) {
	t.Helper()
	eventually(t, text, func() bool { return strings.Contains(httpBody(t, http.MethodGet, p.admin+page), text) })
}

func (p *fleetProxy) statusAgainstServer(t *testing.T) result {
	t.Helper()
	return edsctl(t, "status", p.admin, "--against", "xds://"+p.xds, "--plaintext")
}

// observe runs status --observe during at most 5,000 requests.
func (p *fleetProxy) observe(t *testing.T) result {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop()
	wg.Go(func() {
		for i := 0; i < 5000 && ctx.Err() == nil; i++ {
			httpBody(t, http.MethodGet, p.listener)
			time.Sleep(2 * time.Millisecond)
		}
	})
	r := edsctl(t, "status", p.admin, "--name", "web", "--observe", "3s")
	t.Log(r.stdout)
	return r
}

func httpBody(t *testing.T, method, address string) string {
	t.Helper()
	req := httptest.NewRequestWithContext(t.Context(), method, "http://"+address, nil)
	resp, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Error(err)
		return ""
	}
	body, err := io.ReadAll(resp.Body)
	if err := errors.Join(err, resp.Body.Close()); err != nil {
		t.Error(err)
	}
	return string(body)
}

// startBackend returns an endpoint with the given further fields, and its server.
func startBackend(t *testing.T, fields string) (string, *httptest.Server) {
	server := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	port := server.Listener.Addr().(*net.TCPAddr).Port
	return fmt.Sprintf("{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: %d}}}, %s}", port, fields), server
}

func TestStatusOfFleet(t *testing.T) {
	a, _ := startBackend(t, "load_balancing_weight: 3")
	b, backend := startBackend(t, "load_balancing_weight: 1")
	addressB := backend.Listener.Addr().String()
	good, cut, rejecting := startFleetProxy(t, "good", a), startFleetProxy(t, "cut", a), startFleetProxy(t, "rejecting", a)
	fleet := []string{"status", cut.admin, rejecting.admin, good.admin}

	edsctl(t, fleet...).want(t, 0, "3 in sync")
	edsctl(t, append(fleet, "--against", good.file)...).want(t, 0, "3 in sync")
	good.statusAgainstServer(t).want(t, 0, "1 in sync")

	// Only one proxy gets the next update, and the other two must not outvote it.
	cut.server.stop()
	rejecting.push(t, a, strings.Replace(b, "127.0.0.1", "b.invalid", 1))
	good.push(t, a, b)
	cut.await(t, "/stats", "control_plane.connected_state: 0")
	rejecting.await(t, "/stats", "cluster.web.update_rejected: 1")
	good.await(t, "/clusters", addressB+"::health_flags::healthy")
	r := edsctl(t, fleet...)
	t.Log(r.stdout)
	r.want(t, 1, "1 in sync, 1 rejected, 1 disconnected", "web on 2 proxies: 25.00%", "missing  "+addressB)
	rejecting.statusAgainstServer(t).want(t, 1, "1 rejected", "[endpoint-not-ip]")
	cut.statusAgainstServer(t).want(t, 3, "1 disconnected", "control plane: ")

	saved := t.TempDir()
	for i, p := range []*fleetProxy{cut, rejecting, good} {
		for name, page := range map[string]string{"dump.json": "/config_dump?include_eds", "clusters.txt": "/clusters", "stats": "/stats"} {
			if err := os.WriteFile(filepath.Join(saved, fmt.Sprint(i, ".", name)), []byte(httpBody(t, http.MethodGet, p.admin+page)), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	edsctl(t, "status", saved).want(t, 1, "1 in sync, 1 rejected, 1 disconnected", "web on 2 proxies: 25.00%")

	rejecting.push(t, a, b)
	rejecting.await(t, "/clusters", addressB+"::health_flags::healthy")
	rejecting.statusAgainstServer(t).want(t, 0, "1 in sync", "an earlier update was rejected")

	// A removed host takes traffic for as long as it passes its health checks.
	good.push(t, a)
	good.await(t, "/clusters", "pending_dynamic_removal")
	good.statusAgainstServer(t).want(t, 1, "1 stale", "25.00%", addressB, "pending_dynamic_removal")
	edsctl(t, "fetch", "web", "--admin", good.admin, "-o", "table").want(t, 0, addressB, "pending_dynamic_removal")
	edsctl(t, "diff", "admin://"+good.admin+"/web", "xds://"+good.xds+"/web", "--plaintext").want(t, 1, addressB, "pending_dynamic_removal")
	if r := good.observe(t); strings.Contains(r.stdout, "sampling error") || !strings.Contains(r.stdout, "75.00%") {
		t.Errorf("the removed host should take a quarter of the requests, as predicted:\n%s", r.stdout)
	}

	backend.Close()
	rejecting.await(t, "/clusters", "failed_active_hc")
	rejecting.statusAgainstServer(t).want(t, 0, "1 in sync")
}

func TestStatusObserve(t *testing.T) {
	a, _ := startBackend(t, "load_balancing_weight: 3")
	b, _ := startBackend(t, "load_balancing_weight: 1")
	c, _ := startBackend(t, "health_status: UNHEALTHY")
	p := startFleetProxy(t, "observed", a, b, c)
	p.observe(t).want(t, 0, "75.00%", "25.00%")

	// An override that the prediction does not know puts the cluster into panic at its next update.
	httpBody(t, http.MethodPost, p.admin+"/runtime_modify?upstream.healthy_panic_threshold=100")
	p.push(t, a, strings.Replace(b, "weight: 1", "weight: 2", 1), c)
	p.await(t, "/clusters", "weight::2")
	p.observe(t).want(t, 1, "beyond sampling error")
}

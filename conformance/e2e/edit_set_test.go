//go:build e2e

package e2e

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// startEditedEnvoy starts an Envoy whose cluster has further fields, with a file of hosts that create writes beside its bootstrap.
func startEditedEnvoy(t *testing.T, cluster string, hosts ...string) (*rig, string) {
	t.Helper()
	r := &rig{t: t, vars: map[string]string{"ADMIN": strconv.Itoa(freePort(t)), "LISTENER": strconv.Itoa(freePort(t)), "DIR": t.TempDir()}}
	file := filepath.Join(r.vars["DIR"], "eds.yaml")
	r.write("envoy.yaml", syncBootstrap+cluster)
	edsctl(t, append([]string{"create", "-o", file, "web"}, hosts...)...).want(t, 0)
	startEnvoy(t, filepath.Join(r.vars["DIR"], "envoy.yaml")).waitFor(t, "starting main dispatch loop")
	r.await("/ready", "LIVE")
	return r, file
}

func startCountingHost(t *testing.T, listen func(http.Handler) *httptest.Server) (*syncHost, string) {
	t.Helper()
	h := &syncHost{}
	h.Server = listen(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { h.requests.Add(1) }))
	t.Cleanup(h.Close)
	return h, h.Listener.Addr().String()
}

// awaitRequest sends requests until one reaches a host, and fails the test if any is lost.
func awaitRequest(t *testing.T, r *rig, h *syncHost) {
	t.Helper()
	eventually(t, "a request on "+h.URL, func() bool {
		if served := r.served(4); served != 4 {
			t.Fatalf("%d of 4 requests were served", served)
		}
		return h.requests.Load() > 0
	})
}

// The subset matches on a number, which the string "2" would miss.
func TestSetMovesAHostIntoASubset(t *testing.T) {
	const cluster = "    lb_subset_config: {fallback_policy: DEFAULT_SUBSET, default_subset: {stage: 2}, subset_selectors: [{keys: [stage]}]}\n"
	_, inside := startCountingHost(t, httptest.NewServer)
	moved, outside := startCountingHost(t, httptest.NewServer)
	r, file := startEditedEnvoy(t, cluster, inside+",metadata.envoy.lb.stage=2", outside)
	if served := r.served(10); served != 10 || moved.requests.Load() > 0 {
		t.Fatalf("%d of 10 requests were served, %d of them outside the subset", served, moved.requests.Load())
	}
	edsctl(t, "edit", file, "set", outside, "metadata.envoy.lb.stage=2").want(t, 0, "50.00%")
	awaitRequest(t, r, moved)
}

// The hosts answer a request in plaintext with an error.
func TestAddedHostsUseTheirNeighboursSocket(t *testing.T) {
	const label = ",metadata.envoy.transport_socket_match.tls=true"
	const cluster = `    transport_socket_matches:
    - name: secure
      match: {tls: true}
      transport_socket:
        name: envoy.transport_sockets.tls
        typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext}
`
	_, first := startCountingHost(t, httptest.NewTLSServer)
	r, file := startEditedEnvoy(t, cluster, first+label)
	for _, keys := range []string{label, ""} {
		added, address := startCountingHost(t, httptest.NewTLSServer)
		edsctl(t, "edit", file, "add", address+keys).want(t, 0)
		awaitRequest(t, r, added)
	}

	edsctl(t, "edit", file, "set", first, `metadata.envoy.transport_socket_match.tls:="true"`).want(t, 0, "[transport-match-type]")
	_, address := startCountingHost(t, httptest.NewTLSServer)
	edsctl(t, "edit", file, "add", address+`,metadata.envoy.transport_socket_match.tls:="true"`).want(t, 0, "[transport-match-type]")
	eventually(t, "a request in plaintext", func() bool { return r.served(4) < 4 })
}

func TestSetWarnsOfTheHostThatEnvoyKeeps(t *testing.T) {
	_, address := startCountingHost(t, httptest.NewServer)
	r, file := startEditedEnvoy(t, syncChecks, address)
	edsctl(t, "edit", file, "set", "all", "health_check_config.hostname=other").want(t, 0, "keeps the old host")
	r.await("/clusters", "pending_dynamic_removal")
	if n := strings.Count(r.page("/clusters"), address+"::health_flags"); n != 2 {
		t.Errorf("Envoy has the host %d times, want 2", n)
	}
}

//go:build e2e

package e2e

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// firstAttempt checks that each command finds out what is at an address. same is the explicit form, with %s for the address.
func firstAttempt(t *testing.T, address, same, host string, flags ...string) {
	t.Helper()
	note := "this is the same as " + fmt.Sprintf(same, address)
	for command, want := range map[string]string{
		"fetch -o table": host, "simulate": host, "validate": "Envoy accepts", "watch --max-updates 1 --timeout 60s": "1 endpoint",
	} {
		edsctl(t, append(append(strings.Fields(command), address), flags...)...).want(t, 0, want, note)
	}
}

func TestFirstAttemptOnEnvoy(t *testing.T) {
	admin := freePort(t)
	startEnvoy(t, writeFile(t, "envoy.yaml", fmt.Sprintf(`
admin: {address: {socket_address: {address: 127.0.0.1, port_value: %d}}}
static_resources:
  clusters:
  - name: web
    load_assignment:
      cluster_name: web
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]}]
`, admin)))
	waitForPort(t, admin)
	firstAttempt(t, loopback(admin), "admin://%s", "192.0.2.1:80", "-v")
	edsctl(t, "fetch", loopback(admin), "-H", "authorization: Bearer s3cret").want(t, 3, "--plaintext")
}

// TestPolledRoutesAreJudgedAsByEnvoy uses a server that ignores the requested names.
func TestPolledRoutesAreJudgedAsByEnvoy(t *testing.T) {
	const (
		prefix = `{"@type": "type.googleapis.com/envoy.`
		source = `{"api_config_source": {"api_type": "REST", "transport_api_version": "V3", "cluster_names": ["control-plane"], "refresh_delay": "1s"}}`
		main   = prefix + `config.route.v3.RouteConfiguration", "name": "main"}`
	)
	resources := map[string]string{
		"/v3/discovery:routes": main + "," + strings.Replace(main, "main", "old", 1),
		"/v3/discovery:listeners": prefix + `config.listener.v3.Listener", "name": "in", "address": {"socket_address": {"address": "127.0.0.1", "port_value": 0}},
			"filter_chains": [{"filters": [{"name": "http", "typed_config": ` + prefix + `extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
				"stat_prefix": "in", "rds": {"route_config_name": "main", "config_source": ` + source + `},
				"http_filters": [{"name": "router", "typed_config": ` + prefix + `extensions.filters.http.router.v3.Router"}}]}}]}]}`,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, `{"version_info": "1", "resources": [%s]}`, resources[r.URL.Path]) // the clients report a short reply
	}))
	t.Cleanup(server.Close)
	text := fmt.Sprintf(restBootstrap, freePort(t), server.Listener.Addr().(*net.TCPAddr).Port)
	bootstrap := writeFile(t, "envoy.yaml", strings.Replace(text, "cds_config", "lds_config", 1))
	const says = "Unexpected RDS resource length: 2"
	startEnvoy(t, bootstrap).waitFor(t, says)
	edsctl(t, "validate", "xds://", "--bootstrap", bootstrap).want(t, 1, says)
}

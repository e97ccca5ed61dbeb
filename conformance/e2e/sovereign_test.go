//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/everyday"
)

const restBootstrap = `
node: {id: proxy, cluster: front}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: %d}}}
dynamic_resources:
  cds_config:
    api_config_source: {api_type: REST, transport_api_version: V3, cluster_names: [control-plane], refresh_delay: 1s, request_timeout: 10s}
static_resources:
  clusters:
  - name: control-plane
    load_assignment:
      cluster_name: control-plane
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: %d}}}}]}]
`

// TestSovereign checks that --as envoy gets what a real Envoy gets from a server whose answer depends on the client's
// version and Host header.
func TestSovereign(t *testing.T) {
	port, admin, dir := freePort(t), freePort(t), t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/sovereign")); err != nil {
		t.Fatal(err)
	}
	// sovereign's own command listens on all interfaces.
	cmd := exec.Command(installed(t, ".conformance/peers/sovereign/bin/python"), "-c",
		fmt.Sprintf("import uvicorn, sovereign.app; uvicorn.run(sovereign.app.app, host='127.0.0.1', port=%d)", port))
	cmd.Dir, cmd.Env = dir, []string{"SOVEREIGN_CONFIG=file://" + filepath.Join(dir, "config.yaml")}
	start(t, cmd)
	waitForPort(t, port)
	bootstrap := writeFile(t, "envoy.yaml", fmt.Sprintf(restBootstrap, admin, port))

	firstAttempt(t, loopback(port), "xds://%s --plaintext --transport rest", "192.0.2.1:80")
	edsctl(t, "fetch", "--bootstrap", bootstrap, "-o", "table").want(t, 0, "192.0.2.1:80")
	edsctl(t, "fetch", "--bootstrap", bootstrap, "-o", "table", "--as", "envoy").want(t, 0, "192.0.2.140:80", "zone=control-plane")
	edsctl(t, "fetch", "unknown", "web", "--bootstrap", bootstrap, "-o", "table").want(t, 4, "192.0.2.1:80", `error for "unknown"`, "404")

	startEnvoy(t, bootstrap)
	waitForPort(t, admin)
	edsctl(t, "watch", "web", "--admin", loopback(admin), "--until", "size(endpoints) == 1", "--timeout", "60s").want(t, 0)
	edsctl(t, "diff", "admin://"+loopback(admin), "xds://", "--bootstrap", bootstrap, "--as", "envoy").want(t, 0)
	edsctl(t, "validate", "xds://", "--bootstrap", bootstrap).want(t, 0)
	edsctl(t, "validate", "admin://"+loopback(admin)).want(t, 0)

	everyday.Check(t, everyday.System{
		Dump: saveDump(t, loopback(admin)), Admin: "admin://" + loopback(admin),
		Server: []string{"xds://", "--bootstrap", bootstrap, "--as", "envoy"}, Cluster: "web",
	}, runEveryday)
}

//go:build e2e

package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/everyday"
)

const consulConfig = `
node_name = "e2e"
bind_addr = "127.0.0.1"
client_addr = "127.0.0.1"
disable_update_check = true
disable_anonymous_signature = true
log_level = "info"
ports { http = %d, grpc = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1 }
services {
  name = "front-proxy", kind = "connect-proxy", port = 20000
  proxy { destination_service_name = "front", local_service_port = 80, upstreams = [{ destination_name = "web", local_bind_port = 81 }] }
}
services {
  name = "web-proxy", id = "web-1", kind = "connect-proxy", address = "192.0.2.1", port = 20000
  weights { passing = 3, warning = 1 }
  proxy { destination_service_name = "web" }
}
services {
  name = "web-proxy", id = "web-2", kind = "connect-proxy", address = "192.0.2.2", port = 20000
  proxy { destination_service_name = "web" }
}
`

// TestConsul uses the bootstrap that Consul generates. This release speaks xDS v2 only.
func TestConsul(t *testing.T) {
	binary, httpPort, grpcPort := installed(t, ".conformance/peers/consul/bin/consul"), freePort(t), freePort(t)
	config := writeFile(t, "consul.hcl", fmt.Sprintf(consulConfig, httpPort, grpcPort, freePort(t), freePort(t)))
	start(t, exec.Command(binary, "agent", "-dev", "-config-file", config)).waitFor(t, "Synced service")
	consul := func(args ...string) string {
		cmd := exec.CommandContext(t.Context(), binary, args...)
		cmd.Env = append(cleanEnv(t), "CONSUL_HTTP_ADDR="+loopback(httpPort), "CONSUL_GRPC_ADDR="+loopback(grpcPort))
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v", cmd, err)
		}
		return string(out)
	}
	bootstrap := writeFile(t, "bootstrap.json", consul("connect", "envoy", "-bootstrap", "-proxy-id", "front-proxy"))
	wantSoundBootstrap(t, bootstrap)

	edsctl(t, "watch", "--bootstrap", bootstrap, "--until", "size(endpoints) == 2", "--timeout", "60s").want(t, 0)
	edsctl(t, "fetch", "--bootstrap", bootstrap, "-o", "table").want(t, 0, "192.0.2.1:20000", "192.0.2.2:20000")
	// Consul also serves the static cluster of the local application.
	const shares = `share("address=192.0.2.1") == 0.75 || share("address=127.0.0.1") == 1.0`
	edsctl(t, "simulate", "xds://", "--bootstrap", bootstrap, "--assert", shares).want(t, 0, "75.00%", "local_app")
	edsctl(t, "fetch", "--bootstrap", bootstrap, "--as", "consul", "--transport", "sotw", "--node-id", "nobody", "--timeout", "2s").
		want(t, 4, `Consul has no proxy with the service id "nobody"`)

	// Today's Envoy cannot connect to this release, so the server is the only source.
	everyday.Check(t, everyday.System{
		Server: []string{"xds://", "--bootstrap", bootstrap}, Cluster: "local_app",
		Exemptions: []everyday.Exemption{{
			Rows: []string{
				"validate SERVER NODE", "why SERVER NODE --observe 0", "fetch SERVER NODE -o table", "watch SERVER NODE --until true --timeout 1m",
			},
			Alarm:  `\[outlier-ejection-limit\]|fix: set max_ejection_percent|\b1 warning\b`,
			Reason: "the warning is true: with Consul's defaults, neither of two hosts can be ejected",
		}},
	}, runEveryday)

	// Consul puts the proxy's private key into every cluster.
	recording := filepath.Join(t.TempDir(), "consul.rec")
	r := edsctl(t, "fetch", "--bootstrap", bootstrap, "--with-clusters", "-vv", "--record", recording)
	if r.want(t, 0, "dynamic_active_clusters"); strings.Contains(r.stdout+r.stderr+recordedMessages(t, recording), "PRIVATE KEY") {
		t.Error("a private key was printed or recorded")
	}

	watch := start(t, exec.Command(edsctlPath(t), "watch", "--bootstrap", bootstrap))
	watch.waitFor(t, "2 endpoints")
	consul("maint", "-enable", "-service", "web-2")
	watch.waitFor(t, "25% of Envoy's traffic moves")
}

// recordedMessages returns the bytes of all messages in a recording.
func recordedMessages(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var all []byte
	for line := range bytes.Lines(data) {
		var event struct{ Message []byte }
		if err := json.Unmarshal(line, &event); err != nil {
			t.Fatal(err)
		}
		all = append(all, event.Message...)
	}
	return string(all)
}

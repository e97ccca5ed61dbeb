//go:build e2e

package e2e

import (
	"net/http"
	"os/exec"
	"strconv"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/everyday"
)

func runEveryday(t *testing.T, args ...string) (string, int) {
	t.Helper()
	r := edsctl(t, args...)
	return r.stdout + r.stderr, r.code
}

// saveDump writes the config dump of the Envoy at an admin address, and returns the file's path.
func saveDump(t *testing.T, admin string) string {
	t.Helper()
	return writeFile(t, "config_dump.json", httpBody(t, http.MethodGet, admin+"/config_dump?include_eds"))
}

// system returns the sources of a rig whose server knows a node.
func (r *rig) system(node string) everyday.System {
	r.t.Helper()
	return everyday.System{
		Dump: saveDump(r.t, r.admin()), Admin: "admin://" + r.admin(),
		Server: []string{r.expand("xds://127.0.0.1:$XDS"), "--plaintext"}, Node: []string{"--node-id", node},
		Cluster: "web",
	}
}

func TestHealthyGoControlPlane(t *testing.T) {
	for _, protocol := range []string{"GRPC", "DELTA_GRPC"} {
		t.Run(protocol, func(t *testing.T) {
			r := newRig(t).configure("", "api_type: GRPC", "api_type: "+protocol).start()
			if n := r.served(20); n != 20 {
				t.Fatalf("%d of 20 requests succeed", n)
			}
			system := r.system("rig")
			system.Route = "shop.example/"
			everyday.Check(t, system, runEveryday)
		})
	}
}

func TestHealthyServe(t *testing.T) {
	r, port := newRig(t).configure("", "  lds_config: {ads: {}, initial_fetch_timeout: 2s}\n", ""), freePort(t)
	r.vars["XDS"] = strconv.Itoa(port)
	start(t, exec.Command(edsctlPath(t), "serve", writeFile(t, "web.yaml", r.expand(rigAssignment)), "--listen", loopback(port)))
	waitForPort(t, port)
	r.start().await("/clusters", "127.0.0.1:$BACKEND")
	everyday.Check(t, r.system("rig"), runEveryday)
}

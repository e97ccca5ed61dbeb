//go:build e2e

package e2e

import (
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

// grpcCases are assignments and the implementations that reject them. $A and $B stand for two backends, $PORT for the
// port of the first, and $ZONE for a weighted locality. The verdict of "go" is edsctl's.
var grpcCases = []struct{ name, endpoints, policy, rejectedBy string }{
	{"plain", `{$ZONE, lb_endpoints: {$A}}, {locality: {zone: b}, load_balancing_weight: 3, lb_endpoints: {$B}}`, "", ""},
	{"duplicate", `{$ZONE, lb_endpoints: [{$A}, {$A}]}`, "", "go C-core grpc-js"},
	{"duplicate-unhealthy", `{$ZONE, lb_endpoints: [{$A}, {$A, health_status: UNHEALTHY}]}`, "", "go grpc-js"},
	{"duplicate-unweighted", `{$ZONE, lb_endpoints: {$A}}, {locality: {zone: b}, lb_endpoints: {$A}}`, "", "grpc-js"},
	{"locality-twice-unweighted", `{$ZONE, lb_endpoints: {$A}}, {locality: {zone: a}, lb_endpoints: {$B}}`, "", "grpc-js"},
	{"weight-zero", `{$ZONE, lb_endpoints: {$A, load_balancing_weight: 0}}`, "", "go C-core"},
	{"weight-overflow", `{$ZONE, lb_endpoints: [{$A, load_balancing_weight: 4294967295}, {$B}]}`, "", "go"},
	{"no-locality-unweighted", `{$ZONE, lb_endpoints: {$A}}, {lb_endpoints: {$B}}`, "", "go grpc-js"},
	{"gap", `{$ZONE, lb_endpoints: {$A}}, {$ZONE, priority: 2, lb_endpoints: {$B}}`, "", "go C-core grpc-js"},
	{"gap-by-unweighted", `{locality: {}, lb_endpoints: {$A}}, {$ZONE, priority: 1, lb_endpoints: {$B}}`, "", "go C-core"},
	{"gap-before-unweighted", `{$ZONE, lb_endpoints: {$A}}, {locality: {}, priority: 2, lb_endpoints: {$B}}`, "", "grpc-js"},
	{"no-address", `{$ZONE, lb_endpoints: [{$A}, {endpoint: {}}]}`, "", "C-core grpc-js"},
	{"no-address-draining", `{$ZONE, lb_endpoints: [{$A}, {endpoint: {}, health_status: DRAINING}]}`, "", "C-core grpc-js"},
	{"no-address-unhealthy", `{$ZONE, lb_endpoints: [{$A}, {endpoint: {}, health_status: UNHEALTHY}]}`, "", "grpc-js"},
	{"no-port", `{$ZONE, lb_endpoints: [{$A}, {endpoint: {address: {socket_address: {address: 127.0.0.1}}}, health_status: DRAINING}]}`, "", "grpc-js"},
	{"host-name", `{$ZONE, lb_endpoints: {endpoint: {address: {socket_address: {address: localhost, port_value: $PORT}}}}}`, "", "C-core grpc-js"},
	{"drop-without-category", `{$ZONE, lb_endpoints: {$A}}`, `drop_overloads: {drop_percentage: {numerator: 50}}`, "C-core"},
	{"drop-without-percentage", `{$ZONE, lb_endpoints: {$A}}`, `drop_overloads: {category: x}`, "C-core"},
}

// TestGRPCClients serves edge cases to other gRPC implementations and reads their verdicts back over CSDS.
func TestGRPCClients(t *testing.T) {
	const endpoint = "endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: %d}}}"
	a, b, port := grpcBackend(t), grpcBackend(t), freePort(t)
	expand := strings.NewReplacer("$A", fmt.Sprintf(endpoint, a), "$B", fmt.Sprintf(endpoint, b), "$PORT", strconv.Itoa(a),
		"$ZONE", "locality: {zone: a}, load_balancing_weight: 1")
	var names, files []string
	for _, c := range grpcCases {
		text := fmt.Sprintf("cluster_name: %s\nendpoints: [%s]\npolicy: {%s}\n", c.name, expand.Replace(c.endpoints), c.policy)
		names, files = append(names, c.name), append(files, writeFile(t, c.name+".yaml", text))
		checkPrediction(t, files[len(files)-1], c.rejectedBy)
	}
	start(t, exec.Command(edsctlPath(t), append([]string{"serve", "--force", "--client", "grpc", "--listen", loopback(port)}, files...)...))
	waitForPort(t, port)

	for client, command := range map[string][2]string{
		"C-core":  {installed(t, ".conformance/peers/ccore/bin/python"), "testdata/clients/client.py"},
		"grpc-js": {"node", "testdata/clients/client.js"},
	} {
		t.Run(client, func(t *testing.T) {
			csds := loopback(freePort(t))
			cmd := exec.Command(command[0], append([]string{command[1], csds}, names...)...)
			cmd.Env = []string{
				"NODE_PATH=" + installed(t, ".conformance/peers/node/node_modules"),
				fmt.Sprintf(`GRPC_XDS_BOOTSTRAP_CONFIG={"xds_servers": [{"server_uri": %q, "channel_creds": [{"type": "insecure"}]}], `+
					`"node": {"id": %q, "locality": {}}}`, loopback(port), client),
			}
			start(t, cmd).waitFor(t, "call succeeded")
			for _, c := range grpcCases {
				var r result
				eventually(t, "a verdict on "+c.name, func() bool {
					r = edsctl(t, "fetch", c.name, "--csds", csds)
					return r.code <= 1 && strings.Contains(r.stdout, "ClusterLoadAssignment")
				})
				if strings.Contains(c.rejectedBy, client) {
					r.want(t, 1, "NACKED")
				} else {
					r.want(t, 0)
				}
			}
			edsctl(t, "fetch", "unknown", "--csds", csds).want(t, 4, `no assignment for "unknown"`)
			edsctl(t, "simulate", "csds://"+csds+"/plain", "--assert", `share("zone=b") == 0.75`).want(t, 0)
			edsctl(t, "diff", "csds://"+csds+"/plain", files[0]).want(t, 0)
			edsctl(t, "watch", "plain", "--csds", csds, "--max-updates", "1").want(t, 0, "2 endpoints")
		})
	}
}

// checkPrediction checks that validate gives the verdicts of grpc-go and C-core, and that it does not pass in silence what grpc-js rejects.
func checkPrediction(t *testing.T, file, rejectedBy string) {
	t.Helper()
	for client, name := range map[string]string{"grpc-go": "go", "grpc-core": "C-core"} {
		r := edsctl(t, "validate", "--client", client, "--source", "sotw", file)
		if strings.Contains(r.stdout, "gRPC rejects it") != strings.Contains(rejectedBy, name) {
			t.Errorf("%s is rejected by %q, but validate says for %s: %s", filepath.Base(file), rejectedBy, client, r.stdout)
		}
	}

	r := edsctl(t, "validate", "--client", "grpc", "--source", "sotw", file)
	if r.code == 0 && strings.Contains(r.stdout, "[grpc-not-portable]") != strings.Contains(rejectedBy, "grpc-js") {
		t.Errorf("%s is rejected by %q, but validate says: %s", filepath.Base(file), rejectedBy, r.stdout)
	}
}

// grpcBackend serves the gRPC health service and returns its port.
func grpcBackend(t *testing.T) int {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	healthpb.RegisterHealthServer(server, health.NewServer())
	go func() { _ = server.Serve(l) }()
	t.Cleanup(server.Stop)
	return l.Addr().(*net.TCPAddr).Port
}

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"math"
	"net"
	"os/exec"
	"regexp"
	"strconv"
	"sync"
	"testing"

	"google.golang.org/grpc"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"

	_ "github.com/edsctl/edsctl/internal/base/envoyapi" // registers the extensions that the cases use
	"github.com/edsctl/edsctl/internal/dev/librarycase"
	"github.com/edsctl/edsctl/pkg/diag"
)

// TestGRPCLibraries gives each case to the real grpc-java and C-core. The offline tests compare edsctl with the same cases.
func TestGRPCLibraries(t *testing.T) {
	const calls, tolerance = 500, 0.11 // four standard deviations, and the unevenness of a ring

	for library, command := range map[diag.Library][]string{
		diag.GRPCJava: {"java", "-XX:TieredStopAtLevel=1", "-cp", installed(t, ".conformance/peers/grpc-java") + "/*", "testdata/grpc-java/Calls.java"},
		diag.GRPCCore: {installed(t, ".conformance/peers/ccore/bin/python"), "testdata/clients/calls.py"},
	} {
		t.Run(library.String(), func(t *testing.T) {
			a := &countingBackend{}
			ports := librarycase.Ports{
				A: a.start(t, "127.0.0.1"), B: new(countingBackend).start(t, "127.0.0.1"),
				C: new(countingBackend).start(t, "127.0.0.1"), V6: new(countingBackend).start(t, "::1"),
			}
			server := serveLibraryCases(t, ports)

			args := append(command[1:], strconv.Itoa(calls))
			for _, c := range librarycase.All() {
				args = append(args, c.Name)
			}
			cmd := exec.Command(command[0], args...)
			cmd.Env = []string{fmt.Sprintf(`GRPC_XDS_BOOTSTRAP_CONFIG={"xds_servers": [{"server_uri": %q, "channel_creds": [{"type": "insecure"}]}], `+
				`"node": {"id": "rig"}, %s}`, loopback(server.port), librarycase.Bootstrap)}
			client := start(t, cmd)

			for _, c := range librarycase.All() {
				line := regexp.MustCompile(`(?m)^result ` + c.Name + ` (.*)\n`)
				eventually(t, "the calls to "+c.Name, func() bool { return line.MatchString(client.output()) })
				outcome := line.FindStringSubmatch(client.output())[1]
				t.Log(c.Name, outcome)

				if isStopped := outcome != "ok"; isStopped != c.Stops.Has(library) {
					t.Errorf("%s: calls fail: %t, want %t: %s", c.Name, isStopped, !isStopped, outcome)
				}
				if share := float64(a.count(c.Name)) / calls; c.ShareOfA != nil && math.Abs(share-c.ShareOfA[library]) > tolerance {
					t.Errorf("%s: the first backend got %.2f of the calls, want %.2f", c.Name, share, c.ShareOfA[library])
				}
			}
		})
	}
}

// serveLibraryCases starts a control plane with the resources of all cases. Each channel asks only for its own.
func serveLibraryCases(t *testing.T, ports librarycase.Ports) *chain {
	t.Helper()
	byType := map[string][]string{}
	for _, c := range librarycase.All() {
		for url, resources := range c.Resources(ports) {
			for _, r := range resources {
				byType[url] = append(byType[url], "<<: {"+r+"}")
			}
		}
	}

	server := newChain(t)
	for url, resources := range byType {
		server.set(url, resources...)
	}
	server.listen()
	return server
}

// countingBackend counts its health checks by the service that they name.
type countingBackend struct {
	healthpb.UnimplementedHealthServer
	mu    sync.Mutex
	calls map[string]int
}

// start returns the backend's port.
func (b *countingBackend) start(t *testing.T, host string) int {
	t.Helper()
	l, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		t.Fatal(err)
	}

	b.calls = map[string]int{}
	server := grpc.NewServer()
	healthpb.RegisterHealthServer(server, b)
	go func() { _ = server.Serve(l) }()
	t.Cleanup(server.Stop)
	return l.Addr().(*net.TCPAddr).Port
}

func (b *countingBackend) Check(_ context.Context, r *healthpb.HealthCheckRequest) (*healthpb.HealthCheckResponse, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.calls[r.GetService()]++
	return &healthpb.HealthCheckResponse{Status: healthpb.HealthCheckResponse_SERVING}, nil
}

func (b *countingBackend) count(service string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.calls[service]
}

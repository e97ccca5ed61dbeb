package cli

import (
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

const agentCluster = "outbound|80||cart"

// serveAgent returns the flag for a socket that answers once on each stream and then closes it, as istio-agent does when the
// pod's proxy comes back.
func serveAgent(t *testing.T, path string) (flag string, streams *atomic.Int32) {
	t.Helper()
	root, err := os.MkdirTemp("", "") // t.TempDir can be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(root) })
	socket := filepath.Join(root, path)
	if err := os.MkdirAll(filepath.Dir(socket), 0o700); err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("unix", socket)
	if err != nil {
		t.Fatal(err)
	}

	streams = new(atomic.Int32)
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		streams.Add(1)
		return stream.SendMsg(sotw(string(served.Assignments), "1", "1", withHost(agentCluster, "192.0.2.1")))
	}))
	go func() { _ = server.Serve(listener) }() // Stop ends it
	t.Cleanup(server.Stop)
	return "--server=unix:" + socket, streams
}

func TestIstioAgentNeedsConsent(t *testing.T) {
	t.Parallel()
	agent, streams := serveAgent(t, "etc/istio/proxy/XDS")
	dump := dumpWithNode(t, "{id: edsctl, cluster: edge}")
	for _, args := range [][]string{
		{"fetch", agentCluster},
		{"watch", agentCluster, "--for=50s"},
		{"validate", "xds://"},
		{"simulate", "xds://"},
		{"diff", dump, "xds://"},
		{"status", dump, "--against=xds://"},
		{"why", dump, "xds://"},
	} {
		expectRun(t, exit.Usage, "disconnects the pod's proxy pass --allow-lockout .* hint: .*admin port.*istiod", append(args, agent)...)
	}
	if n := streams.Load(); n != 0 {
		t.Errorf("%d streams, want none", n)
	}

	expectRun(t, exit.OK, "192.0.2.1", "fetch", agent, agentCluster, "--cluster-wait=0", "--allow-lockout")
}

func TestProxysNodeShowsIstioAgent(t *testing.T) {
	t.Parallel()
	agent, streams := serveAgent(t, "mesh/XDS")
	dump := dumpWithNode(t, "{id: edsctl, cluster: edge, metadata: {PROXY_CONFIG: {configPath: ./mesh}}}")
	expectRun(t, exit.Usage, "--allow-lockout", "status", dump, "--against=xds://", agent)
	expectRun(t, exit.Usage, "--allow-lockout", "why", dump, "xds://", agent)
	if n := streams.Load(); n != 0 {
		t.Errorf("%d streams, want none", n)
	}
}

func TestWatchDoesNotReconnectToIstioAgent(t *testing.T) {
	t.Parallel()
	agent, streams := serveAgent(t, "etc/istio/proxy/XDS")
	expectRun(t, exit.Failure, "istio-agent closed the stream", "watch", agent, agentCluster, "--cluster-wait=0", "--for=50s", "--allow-lockout")
	if n := streams.Load(); n != 1 {
		t.Errorf("%d streams, want 1", n)
	}
}

func TestTargetsAreNotReadThroughIstioAgent(t *testing.T) {
	t.Parallel()
	agent, streams := serveAgent(t, "etc/istio/proxy/XDS")
	client := shopResources(apiListener).asClient(t)
	for _, args := range [][]string{
		{"fetch", "cart:80", "--as=istio-grpc"},
		{"watch", agentCluster, "cart:80", "--as=istio-grpc"},
		{"validate", "xds://", "--as=istio-grpc"},
		{"status", client, "--against=xds://"},
		{"why", client, "xds://"},
	} {
		expectRun(t, exit.Usage, "gRPC targets cannot be read through istio-agent.*istiod", append(args, agent, "--allow-lockout")...)
	}
	if n := streams.Load(); n != 0 {
		t.Errorf("%d streams, want none", n)
	}
}

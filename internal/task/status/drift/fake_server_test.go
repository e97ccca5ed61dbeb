package drift

import (
	"testing"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"

	"github.com/edsctl/edsctl/internal/live/xds"
)

// startGRPC serves until the test ends. It uses no socket, so it also works on the fake clock of synctest.
func startGRPC(t *testing.T, register func(*grpc.Server)) xds.Dial {
	t.Helper()
	lis := bufconn.Listen(1 << 16)
	server := grpc.NewServer()
	register(server)
	go func() { _ = server.Serve(lis) }()
	t.Cleanup(server.Stop)
	return xds.Dial{Target: "127.0.0.1:1", Plaintext: true, Connect: lis.DialContext}
}

func startADS(t *testing.T, ads discoveryv3.AggregatedDiscoveryServiceServer) xds.Options {
	t.Helper()
	dial := startGRPC(t, func(server *grpc.Server) { discoveryv3.RegisterAggregatedDiscoveryServiceServer(server, ads) })
	return xds.Options{Transport: xds.SotW, Service: xds.ServiceADS, Dial: dial}
}

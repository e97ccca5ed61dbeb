package cli

import (
	"strings"
	"testing"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
)

// asUnfilteredServer returns the source of a server that answers each request with all resources of its type, as they are listed.
func (s resourceSet) asUnfilteredServer(t *testing.T) string {
	t.Helper()
	resources := s.decoded(t)
	address, stop := serveStream(t, func(stream grpc.ServerStream) error {
		for {
			request := &discoveryv3.DiscoveryRequest{}
			if err := stream.RecvMsg(request); err != nil {
				return err
			}
			if request.GetResponseNonce() != "" {
				continue
			}

			response := &discoveryv3.DiscoveryResponse{TypeUrl: request.GetTypeUrl(), VersionInfo: "1", Nonce: "1"}
			for _, r := range resources {
				if r.Any.GetTypeUrl() == request.GetTypeUrl() {
					response.Resources = append(response.Resources, r.Any)
				}
			}
			if err := stream.SendMsg(response); err != nil {
				return err
			}
		}
	})
	t.Cleanup(stop)
	return "xds://" + address
}

func TestServerRepeatsAName(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).plus(string(assignmentOf("web", "192.0.2.9"))).asUnfilteredServer(t)
	for _, args := range [][]string{
		{"validate", server},
		{"validate", server + "/web"},
		{"validate", server, "--client=grpc"},
		{"fetch", server, "--output=table"},
		{"fetch", server, "--output=table", "--client=grpc"},
	} {
		stdout, stderr, code := runMain(t, append(args, "--plaintext")...)
		if n := strings.Count(stdout+stderr, "[resource-duplicate-name]"); code != 0 || n != 1 {
			t.Errorf("%q: exit code %d and %d warnings, want 0 and 1:\n%s%s", args, code, n, stdout, stderr)
		}
	}
	expectRun(t, 0, "Envoy accepts", "validate", server+"/web", "--plaintext")
	expectRun(t, 0, "192.0.2.1:8080", "simulate", server+"/web", "--plaintext")
}

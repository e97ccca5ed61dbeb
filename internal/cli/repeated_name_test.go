package cli

import (
	"strings"
	"testing"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
)

// serveByType returns the source of a server that answers the first request for each type, whichever names it has.
func serveByType(t *testing.T, respond func(typeURL string) *discoveryv3.DiscoveryResponse) string {
	t.Helper()
	address, stop := serveStream(t, func(stream grpc.ServerStream) error {
		for {
			request := &discoveryv3.DiscoveryRequest{}
			if err := stream.RecvMsg(request); err != nil {
				return err
			}
			if request.GetResponseNonce() != "" {
				continue
			}
			if err := stream.SendMsg(respond(request.GetTypeUrl())); err != nil {
				return err
			}
		}
	})
	t.Cleanup(stop)
	return "xds://" + address
}

// asUnfilteredServer returns the source of a server that answers each request with all resources of its type, as they are listed.
func (s resourceSet) asUnfilteredServer(t *testing.T) string {
	t.Helper()
	resources := s.decoded(t)
	return serveByType(t, func(typeURL string) *discoveryv3.DiscoveryResponse {
		response := sotw(typeURL, "1", "1")
		for _, r := range resources {
			if r.Any.GetTypeUrl() == typeURL {
				response.Resources = append(response.Resources, r.Any)
			}
		}
		return response
	})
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

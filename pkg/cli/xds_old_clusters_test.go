package cli

import (
	"strings"
	"testing"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/pkg/xds"
)

// asOldServer serves the clusters and assignments under the types of an old API version.
func (s resourceSet) asOldServer(t *testing.T, version xds.Version) (address string) {
	t.Helper()
	oldURLs := map[string]string{xds.ClusterURL(xds.V3): xds.ClusterURL(version), xds.AssignmentURL(xds.V3): xds.AssignmentURL(version)}
	bodies := map[string][]*anypb.Any{}
	for _, r := range s.decoded(t) {
		url := oldURLs[r.Any.GetTypeUrl()]
		bodies[url] = append(bodies[url], &anypb.Any{TypeUrl: url, Value: r.Any.GetValue()})
	}

	address, stop := serveStream(t, func(stream grpc.ServerStream) error {
		for {
			request := &discoveryv3.DiscoveryRequest{}
			if err := stream.RecvMsg(request); err != nil {
				return err
			}
			if request.ResponseNonce != "" {
				continue
			}
			response := &discoveryv3.DiscoveryResponse{TypeUrl: request.TypeUrl, VersionInfo: "1", Nonce: "n", Resources: bodies[request.TypeUrl]}
			if err := stream.SendMsg(response); err != nil {
				return err
			}
		}
	})
	t.Cleanup(stop)
	return address
}

func TestEnvoyAcceptsNoClusterOfAnOldType(t *testing.T) {
	t.Parallel()
	dynamic, static := edsCluster("web", "192.0.2.1"), inlineCluster("db", "STATIC", "192.0.2.2")
	for _, version := range []xds.Version{xds.V2, xds.V3Alpha} {
		for _, set := range []resourceSet{resourceSet(dynamic), resourceSet(static), resourceSet(dynamic).plus(static)} {
			name := string(version)
			server := []string{"--server", set.asOldServer(t, version), "--plaintext", patientWait, "--transport-version", name, "--resource-version", name}
			for command, want := range map[string]string{
				"validate":         "valid for the " + name + " API",
				"validate -o json": `"envoy": { "verdict": "reject", "rule": "v2-type"`,
				"fetch -o table":   "valid for the " + name + " API",
			} {
				stdout := expectRun(t, 0, want, append(strings.Fields(command), server...)...)
				if strings.Contains(stdout, "accept") {
					t.Errorf("%s says that a client accepts %s:\n%s", command, name, stdout)
				}
			}
		}
	}
}

package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/live/xds"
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
			server := []string{"--server", set.asOldServer(t, version), "--plaintext", "--transport-version", name, "--resource-version", name}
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

func TestOldClustersOverRESTFailNothing(t *testing.T) {
	t.Parallel()
	const (
		cluster    = `{"@type": %q, "name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}`
		assignment = `{"@type": %q, "cluster_name": "web", "endpoints": [{"lb_endpoints": [
			{"endpoint": {"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}}}]}]}`
	)
	for _, version := range []xds.Version{xds.V2, xds.V3Alpha} {
		mux := http.NewServeMux()
		answer := func(kind, resource string) {
			mux.HandleFunc("/"+string(version)+"/discovery:"+kind, func(w http.ResponseWriter, _ *http.Request) {
				_, _ = fmt.Fprintf(w, `{"version_info": "1", "resources": [%s]}`, resource)
			})
		}
		answer("clusters", fmt.Sprintf(cluster, xds.ClusterURL(version)))
		answer("endpoints", fmt.Sprintf(assignment, xds.AssignmentURL(version)))
		server := httptest.NewServer(mux)
		t.Cleanup(server.Close)

		address := server.Listener.Addr().String()
		for _, source := range []string{address, address + "/web"} {
			expectRun(t, 0, "valid for the "+string(version)+" API", "validate", source)
			expectRun(t, 0, "100.00%", "simulate", source)
			expectRun(t, 0, "web", "watch", source, "--until", `share("192.0.2.1") == 1.0`, "--timeout=1m")
		}
	}
}

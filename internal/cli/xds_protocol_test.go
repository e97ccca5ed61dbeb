package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// narrowServer has the assignment "web" in one version, and sends it by name through one method.
type narrowServer struct {
	version xds.Version
	method  string     // without its service, or "REST"
	others  codes.Code // the answer to a request for another type; OK is an empty response
	lists   bool       // it also sends the assignment to a request without names
	seen    traffic
}

func (s *narrowServer) sends(names []string) bool {
	return slices.Contains(names, "web") || s.lists && len(names) == 0
}

func (s *narrowServer) start(t *testing.T) (address string) {
	t.Helper()
	if s.method == "REST" {
		return serveHandler(t, s.overREST(t))
	}

	web := &anypb.Any{TypeUrl: xds.AssignmentURL(s.version), Value: assignmentOf("web", "192.0.2.1").decoded(t)[0].Any.GetValue()}
	address, stop := serveStream(t, func(stream grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(stream)
		s.seen.add(method, nil)
		if !strings.Contains(method, "."+string(s.version)+".") || !strings.HasSuffix(method, s.method) {
			return status.Error(codes.Unimplemented, "no "+method)
		}
		for {
			if err := s.answer(stream, web); err != nil || s.method == "FetchEndpoints" {
				return err
			}
		}
	})
	t.Cleanup(stop)
	return address
}

// answer handles the next request of a stream.
func (s *narrowServer) answer(stream grpc.ServerStream, web *anypb.Any) (err error) {
	request, delta := &discoveryv3.DiscoveryRequest{}, &discoveryv3.DeltaDiscoveryRequest{}
	isDelta := strings.HasPrefix(s.method, "Delta")
	if isDelta {
		err = stream.RecvMsg(delta)
		request.TypeUrl, request.ResourceNames, request.ResponseNonce = delta.TypeUrl, delta.ResourceNamesSubscribe, delta.ResponseNonce
	} else {
		err = stream.RecvMsg(request)
	}

	var bodies []*anypb.Any
	var resources []*discoveryv3.Resource
	switch isEDS := request.TypeUrl == web.TypeUrl; {
	case err != nil, request.ResponseNonce != "":
		return err
	case !isEDS && s.others != codes.OK:
		return status.Error(s.others, "unsupported type")
	case isEDS && s.sends(request.ResourceNames):
		bodies = append(bodies, web)
		resources = append(resources, &discoveryv3.Resource{Name: "web", Version: "1", Resource: web})
	}

	if isDelta {
		return stream.SendMsg(&discoveryv3.DeltaDiscoveryResponse{TypeUrl: request.TypeUrl, Nonce: "n", Resources: resources})
	}
	return stream.SendMsg(&discoveryv3.DiscoveryResponse{TypeUrl: request.TypeUrl, VersionInfo: "1", Nonce: "n", Resources: bodies})
}

func (s *narrowServer) overREST(t *testing.T) http.HandlerFunc {
	t.Helper()
	web := assignmentOf("web", "192.0.2.1").asJSON(t)["eds"]
	web[0].(map[string]any)["@type"] = xds.AssignmentURL(s.version)
	return func(w http.ResponseWriter, r *http.Request) {
		var request struct {
			Names []string `json:"resource_names"`
		}
		_ = json.NewDecoder(r.Body).Decode(&request) // a request without a body has no names

		response := map[string]any{"version_info": "1"}
		switch kind, hasVersion := strings.CutPrefix(r.URL.Path, fmt.Sprintf("/%s/discovery:", s.version)); {
		case !hasVersion:
			w.WriteHeader(http.StatusNotFound)
		case kind != "endpoints" && s.others != codes.OK:
			w.WriteHeader(http.StatusBadRequest)
		case kind == "endpoints" && s.sends(request.Names):
			response["resources"] = web
		}
		_ = json.NewEncoder(w).Encode(response) // the client reports a short reply
	}
}

var sameArguments = regexp.MustCompile(`this is the same as (.*)`)

func TestEveryProtocolIsFound(t *testing.T) {
	t.Parallel()
	methods := []string{"StreamAggregatedResources", "StreamEndpoints", "DeltaAggregatedResources", "DeltaEndpoints", "FetchEndpoints", "REST"}
	for _, version := range []xds.Version{xds.V3, xds.V2, xds.V3Alpha} {
		for _, method := range methods {
			t.Run(string(version)+"/"+method, func(t *testing.T) {
				t.Parallel()
				address := (&narrowServer{version: version, method: method, others: codes.InvalidArgument}).start(t)
				isUsual := version == xds.V3 && strings.HasPrefix(method, "Stream")
				for command, want := range map[string]string{"fetch": "192.0.2.1", "simulate": "192.0.2.1", "watch --max-updates=1": "1 endpoint"} {
					words := strings.Fields(command + " --timeout=50s")
					stdout, stderr, code := runMain(t, append(words, address, "--name=web")...)
					same := sameArguments.FindStringSubmatch(stderr)
					if code != 0 || !strings.Contains(stdout, want) || strings.Contains(stdout, "disconnected") || isUsual != (same == nil) {
						t.Fatalf("%s: exit code %d:\n%s%s", command, code, stdout, stderr)
					}
					if isUsual {
						continue
					}

					stdout, stderr, code = runMain(t, append(words, strings.Fields(same[1])...)...)
					if code != 0 || !strings.Contains(stdout, want) || sameArguments.MatchString(stderr) {
						t.Errorf("%s %s: exit code %d:\n%s%s", command, same[1], code, stdout, stderr)
					}
				}
			})
		}
	}
}

func TestChoicesRuleProtocolsOut(t *testing.T) {
	t.Parallel()
	address := (&narrowServer{version: xds.V2, method: "DeltaAggregatedResources", others: codes.InvalidArgument}).start(t)
	for _, flag := range []string{"--transport=delta", "--service=ads", "--resource-version=v2"} {
		expectRun(t, 0, "192.0.2.1", "fetch", address+"/web", flag)
	}
	for _, flag := range []string{
		"--transport=sotw", "--service=eds", "--transport-version=v3", "--resource-version=v3", "--as=envoy", bootstrapFor(t, address, ""),
	} {
		expectRun(t, exit.Failure, `Unimplemented: no /\S+\.v3\.\w+/Stream`, "fetch", address+"/web", flag)
	}
	expectRun(t, exit.Failure, "unsupported type", "fetch", address+"/web", "--transport-version=v2")
}

func TestMissingCredentialsEndTheSearch(t *testing.T) {
	t.Parallel()
	server := &narrowServer{version: xds.V3, method: "StreamAggregatedResources", others: codes.Unauthenticated}
	expectRun(t, exit.Failure, "--bearer-token-file", "fetch", server.start(t))
	if server.seen.count("") != server.seen.count("v3.AggregatedDiscoveryService/Stream") {
		t.Errorf("the server received %q", server.seen.lines)
	}
}

func TestServerThatRefusesEverything(t *testing.T) {
	t.Parallel()
	address := (&narrowServer{version: xds.V3, method: "Other"}).start(t)
	for _, command := range []string{"fetch", "watch", "validate"} {
		_, stderr, code := runMain(t, command, address+"/web")
		if code != exit.Failure || !strings.Contains(stderr, "v3.EndpointDiscoveryService/StreamEndpoints") || strings.Contains(stderr, "--transport") {
			t.Errorf("%s: exit code %d, want the first refusal and no advice about what was tried:\n%s", command, code, stderr)
		}
	}
}

func TestServerWithoutClusters(t *testing.T) {
	t.Parallel()
	moved := assignmentOf("web", "192.0.2.9").asFiles(t)
	for _, method := range []string{"StreamAggregatedResources", "REST"} {
		for others, code := range map[codes.Code]int{codes.InvalidArgument: exit.Failure, codes.OK: 0} {
			byName := (&narrowServer{version: xds.V3, method: method, others: others}).start(t)
			expectRun(t, 0, "1 assignment", "validate", byName, "--name=web")
			expectRun(t, 1, "192.0.2.9", "diff", byName, moved, "--name=web")
			_, stderr, got := runMain(t, "fetch", byName, shortWait)
			if got != code || !strings.Contains(stderr, "--name") || strings.Contains(stderr, "sent nothing") {
				t.Errorf("%s, %s: exit code %d, want %d and a request for a name:\n%s", method, others, got, code, stderr)
			}

			listing := (&narrowServer{version: xds.V3, method: method, others: others, lists: true}).start(t)
			recording := filepath.Join(t.TempDir(), "web.rec")
			expectRun(t, 0, "192.0.2.1", "fetch", listing, "--record", recording)
			expectRun(t, 0, "web 1 1 endpoint", "replay", recording)
			expectRun(t, 0, "web 1 1 endpoint", "watch", listing, "--until=size(endpoints) == 1", "--timeout=50s", shortWait)
			expectRun(t, exit.Failure, "'web'", "simulate", listing, "--name=wbe")
		}
	}
}

func TestNameMayBeThatOfACluster(t *testing.T) {
	t.Parallel()
	renamed := shopResources(socketListener).with("eds_cluster_config: {", "eds_cluster_config: {service_name: pods, ").with("cluster_name: web", "cluster_name: pods")
	address := renamed.atAddress(t, ordinaryADS)
	for _, name := range []string{"web", "pods"} {
		expectRun(t, 0, "192.0.2.1", "simulate", address, "--name", name)
	}
}

func TestAssignmentsDoNotHideTheLossOfAllClusters(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	for verdict, resources := range map[string]resourceSet{"FAIL": base, "web is removed": base.without("lds", "rds")} {
		before, after := resources.asServer(t, ordinaryADS), resources.without("cds").asServer(t, ordinaryADS)
		expectRun(t, 1, verdict, "diff", before, after, "--gate=strict", "--transport=delta")
	}
}

func TestURLOfARESTServer(t *testing.T) {
	t.Parallel()
	answer := (&narrowServer{version: xds.V2, others: codes.InvalidArgument}).overREST(t)
	url := "http://" + serveHandler(t, http.StripPrefix("/mesh", answer).ServeHTTP) + "/mesh/v2/discovery:endpoints"
	for _, arg := range []string{url, "--server=" + url} {
		expectRun(t, 0, "192.0.2.1", "fetch", arg, "--name=web")
		expectRun(t, 0, "192.0.2.1", "simulate", arg, "--name=web")
		expectRun(t, 0, "1 endpoint", "watch", arg, "--name=web", "--max-updates=1")
	}
	expectRun(t, exit.Failure, "404.*--node-id", "fetch", strings.Replace(url, "/v2/", "/v3/", 1), "web")
	expectRun(t, exit.Usage, "--transport delta", "fetch", url, "--transport=delta")
	expectRun(t, exit.Usage, "--transport-version v3", "fetch", url, "--transport-version=v3")
}

func TestURLWithoutAdminPages(t *testing.T) {
	t.Parallel()
	url := "http://" + (&narrowServer{version: xds.V3Alpha, method: "REST", others: codes.InvalidArgument}).start(t)
	for command, want := range map[string]string{"fetch": "192.0.2.1", "validate": "1 assignment", "watch --max-updates=1": "1 endpoint"} {
		expectRun(t, 0, want+".* --transport rest --transport-version v3alpha", append(strings.Fields(command), url, "--name=web")...)
	}
	expectRun(t, exit.Failure, "config_dump", "fetch", url+"/config_dump", "web")
	expectRun(t, exit.Failure, "/v3/discovery:endpoints.*admin interface", "fetch", "http://"+serveHandler(t, http.NotFound))

	other := shopResources(socketListener).asServer(t, ordinaryADS)
	bootstrap := bootstrapFor(t, strings.TrimPrefix(other, "xds://"), "")
	for _, flag := range []string{"--header=x-api-key:s3cret", "--node-metadata=token=s3cret", bootstrap} {
		expectRun(t, exit.Failure, "config_dump", "diff", url, other, "--name=web", "--plaintext", flag)
	}
}

func TestTableEndsWithAVerdict(t *testing.T) {
	t.Parallel()
	const verdict = "Checked 1 assignment: no problems found. Envoy accepts it.\n"
	weighted := shopResources(socketListener).with("type: EDS", "type: EDS, common_lb_config: {locality_weighted_lb_config: {}}")
	address := weighted.atAddress(t, ordinaryADS)
	for flags, want := range map[string]string{
		"":                            verdict,
		"--name=web":                  verdict,
		"--validate=off":              "",
		"--name=web --cluster-wait=0": `note: no cluster was received for "web", so it is unknown whether locality weights count` + "\n" + verdict,
	} {
		_, stderr, code := runMain(t, append([]string{"fetch", address, "-o", "table"}, strings.Fields(flags)...)...)
		if code != 0 || !strings.HasSuffix(stderr, want) || strings.Contains(strings.TrimSuffix(stderr, want), "hecked") {
			t.Errorf("%q: exit code %d, want 0 and %q:\n%s", flags, code, want, stderr)
		}
	}
}

func TestNamedAssignmentFollowsTheResponseOfItsCluster(t *testing.T) {
	t.Parallel()
	shop := shopResources(socketListener)
	early := shop.plus("cds name: other, connect_timeout: 0s").atAddress(t, ordinaryADS)
	late := shop.plus("cds name: other, lb_policy: CLUSTER_PROVIDED").atAddress(t, ordinaryADS)

	expectRun(t, 1, "cluster-constraint", "validate", early+"/web")
	expectRun(t, 1, `"verdict": "reject"`, "simulate", early+"/web", "-o", "json")
	expectRun(t, 0, "1 assignment", "validate", early+"/web", "--client=grpc")
	expectRun(t, 0, "1 assignment", "validate", late+"/web")
}

func TestFetchChecksEveryClusterOfAnAssignment(t *testing.T) {
	t.Parallel()
	sharing := strings.Replace(edsOverADS, "eds_config:", "service_name: web, eds_config:", 1)
	address := shopResources(socketListener).plus("cds name: x, lb_policy: CLUSTER_PROVIDED, "+sharing, "cds name: z, "+sharing).atAddress(t, ordinaryADS)

	for _, source := range []string{address, address + "/web"} {
		_, stderr, code := runMain(t, "fetch", source)
		if code != 1 || strings.Count(stderr, "[lb-policy-cluster-provided]") != 1 {
			t.Errorf("%s: exit code %d, want 1 and one finding:\n%s", source, code, stderr)
		}
	}
}

func TestNamedFetchNotesAMissingCluster(t *testing.T) {
	t.Parallel()
	address := shopResources(socketListener).with("eds_config:", "service_name: other, eds_config:").atAddress(t, ordinaryADS)

	_, want, _ := runMain(t, "validate", address+"/web")
	_, got, code := runMain(t, "fetch", address+"/web")
	if code != 0 || got == "" || got != want {
		t.Errorf("exit code %d and %q, want 0 and the note of validate, %q", code, got, want)
	}
}

func TestNameFollowsItsClusterOffADS(t *testing.T) {
	t.Parallel()
	const api = "{api_type: GRPC, transport_api_version: V3, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}"
	resources := assignmentOf("web", "192.0.2.1").plus("cds name: web, type: EDS, eds_cluster_config: {eds_config: {api_config_source: " + api + "}}")
	bodies := map[string][]*anypb.Any{}
	for _, r := range resources.decoded(t) {
		bodies[r.Any.GetTypeUrl()] = []*anypb.Any{r.Any}
	}

	address, stop := serveStream(t, func(stream grpc.ServerStream) error {
		typeURL := xds.AssignmentURL(xds.V3)
		if method, _ := grpc.MethodFromServerStream(stream); strings.Contains(method, "Aggregated") {
			typeURL = xds.ClusterURL(xds.V3)
		}
		err := stream.SendMsg(&discoveryv3.DiscoveryResponse{TypeUrl: typeURL, VersionInfo: "1", Nonce: "n", Resources: bodies[typeURL]})
		for err == nil {
			err = stream.RecvMsg(&discoveryv3.DiscoveryRequest{})
		}
		return err
	})
	t.Cleanup(stop)

	bootstrap := filepath.Join(t.TempDir(), "envoy.yaml")
	host, port, _ := strings.Cut(address, ":")
	text := fmt.Appendf(nil, `node: {id: edge, cluster: edge}
dynamic_resources: {cds_config: {ads: {}}, ads_config: %s}
static_resources:
  clusters:
  - name: xds
    http2_protocol_options: {}
    load_assignment: {cluster_name: xds, endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: %s, port_value: %s}}}}]}]}
`, api, host, port)
	if err := os.WriteFile(bootstrap, text, 0o600); err != nil {
		t.Fatal(err)
	}

	expectRun(t, 0, "192.0.2.1", "fetch", "web", "--bootstrap", bootstrap)
	expectRun(t, 0, "1 endpoint", "watch", "web", "--bootstrap", bootstrap, "--until=size(endpoints) == 1", "--timeout=30s")
}

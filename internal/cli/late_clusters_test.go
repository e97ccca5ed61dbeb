package cli

import (
	"bytes"
	"strconv"
	"strings"
	"testing"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

func TestExpiredWaitDoesNotShowThatAClusterIsGone(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener).with("{eds_config", "{service_name: v2, eds_config").with("cluster_name: web", "cluster_name: v2")
	silent := resources.without("cds").atAddress(t, ordinaryADS)
	const wait = "--cluster-wait=100ms"

	expectRun(t, exit.OK, "PASS.*not checked: clusters", "diff", resources.asFiles(t), silent, "--name=web", "--gate=strict", wait)
	expectRun(t, exit.Failure, "--cluster-wait", "validate", silent, "--name=web", wait)
}

func TestClusterFileStandsInOnlyForItsOwnClusters(t *testing.T) {
	t.Parallel()
	invalid := shopResources(socketListener).with(edsOverADS, edsOverADS+", connect_timeout: 0s")
	server := invalid.atAddress(t, slowWithClusters) + "/web"
	const settings = ", type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}"

	for name, want := range map[string]int{"web": exit.OK, "api": exit.Findings} {
		file := saveIn(t, t.TempDir(), "clusters.yaml", "{name: "+name+settings+"\n---\n{name: db"+settings)
		stdout, stderr, code := runMainWithEnv(t, map[string]string{waitVariable: ""}, "validate", server, "--cluster", file)
		if code != want {
			t.Errorf("with a cluster for %s: exit code %d, want %d:\n%s%s", name, code, want, stdout, stderr)
		}
	}
}

func TestClusterFromAPipeIsReadOnce(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).atAddress(t, ordinaryADS) + "/web"
	var stdout, stderr bytes.Buffer
	env := testEnv(&stdout, &stderr, nil)
	env.Stdin = strings.NewReader("name: web\ntype: EDS\nlb_policy: MAGLEV\neds_cluster_config: {eds_config: {ads: {}}}")

	code := Main(t.Context(), env, []string{"simulate", server, "--cluster", "-"})
	if code != exit.OK || !strings.Contains(stdout.String(), "maglev") {
		t.Errorf("want the policy from the pipe, got exit code %d:\n%s%s", code, &stdout, &stderr)
	}
}

func TestOnlyLateClustersLeadToTheBootstrap(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener)
	expectRun(t, exit.OK, "--cluster-wait.*--bootstrap", "validate", resources.without("cds").atAddress(t, ordinaryADS)+"/web", shortWait)

	screen, _ := screenOf(t, "validate", resources.without("lds", "rds").atAddress(t, ordinaryADS), shortWait)
	if !matchesUnwrapped("listeners were not read", screen) || matchesUnwrapped("pass --bootstrap", screen) {
		t.Errorf("want a note about the listeners, without --bootstrap:\n%s", screen)
	}

	server := resources.without("cds").atAddress(t, ordinaryADS)
	screen, _ = screenOf(t, "simulate", "xds://"+server+"/web", bootstrapFor(t, server, ""), shortWait)
	if !matchesUnwrapped("clusters were not read", screen) || matchesUnwrapped("static, pass --bootstrap", screen) {
		t.Errorf("want a note about the clusters, without the flag that was given:\n%s", screen)
	}
}

// serveInTurn returns an ADS server that sends each response once the client has answered the previous one.
func serveInTurn(t *testing.T, turns ...resourceSet) string {
	t.Helper()
	var responses []*discoveryv3.DiscoveryResponse
	for i, resources := range turns {
		response := &discoveryv3.DiscoveryResponse{VersionInfo: "1", Nonce: strconv.Itoa(i + 1)}
		for _, r := range resources.decoded(t) {
			response.TypeUrl = r.Any.GetTypeUrl()
			response.Resources = append(response.Resources, r.Any)
		}
		responses = append(responses, response)
	}

	address, stop := serveStream(t, func(stream grpc.ServerStream) error {
		for sent := 0; ; {
			request := &discoveryv3.DiscoveryRequest{}
			if err := stream.RecvMsg(request); err != nil {
				return err
			}

			isFirst := sent == 0 && len(request.GetResourceNames()) > 0
			isNext := sent < len(responses) && request.GetResponseNonce() == strconv.Itoa(sent)
			if isFirst || isNext {
				if err := stream.SendMsg(responses[sent]); err != nil {
					return err
				}
				sent++
			}
		}
	})
	t.Cleanup(stop)
	return "xds://" + address
}

func TestFetchJudgesAssignmentWithLateCluster(t *testing.T) {
	t.Parallel()
	cart, search := assignmentOf("cart", "192.0.2.1"), assignmentOf("search", "192.0.2.2")
	clusters := cartAndSearch().without("eds").plus("cds name: other, " + edsOverADS)
	with := func(name, fields string) resourceSet { return clusters.with("name: "+name, "name: "+name+", "+fields) }
	for name, tt := range map[string]struct {
		clusters resourceSet
		ack      string
		code     int
		want     string
	}{
		"valid":             {clusters, "always", exit.OK, ""},
		"invalid":           {with("cart", invalidMaglev), "always", exit.Findings, "accepts 1, rejects 1"},
		"refused":           {with("cart", invalidMaglev), "valid", exit.Findings, "accepts 1, rejects 1"},
		"other is invalid":  {with("other", invalidMaglev), "always", exit.OK, ""},
		"response rejected": {with("other", "connect_timeout: 0s"), "always", exit.Findings, "rejects both"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := serveInTurn(t, cart, tt.clusters, search)
			expectRun(t, tt.code, tt.want, "fetch", server, "cart", "search", "--service=ads", "--ack", tt.ack, "--cluster-wait=100ms", "--timeout=50s")
		})
	}
}

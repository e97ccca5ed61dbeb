package cli

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

func TestAddressOfTheBootstrapsServer(t *testing.T) {
	t.Parallel()
	address := resourceSet(edsCluster("shop:50051", "192.0.2.1")).plus(edsCluster("web", "192.0.2.2")).atAddress(t, ordinaryADS)
	envoy := bootstrapFor(t, address, "")
	proxyless := "--bootstrap=" + saveIn(t, t.TempDir(), "grpc.json",
		`{"xds_servers": [{"server_uri": "dns:///`+address+`", "channel_creds": [{"type": "insecure"}]}]}`)
	for _, args := range [][]string{
		{"fetch", address + "/web", envoy},
		{"fetch", "web", strings.Replace(address, "127.0.0.1", "localhost", 1), envoy},
		{"fetch", address, "web", proxyless, shortWait},
		{"watch", address, "web", envoy, "--until", `endpoints.exists(e, e.address.startsWith("192.0.2.2"))`},
	} {
		stdout := expectRun(t, 0, "", args...)
		if strings.Contains(stdout, "192.0.2.1") || !strings.Contains(stdout, "web") {
			t.Errorf("%q prints\n%s", args, stdout)
		}
	}
	if hosts := hostsIn(expectRun(t, 0, "", "fetch", address, "shop:50051", envoy)); !slices.Equal(hosts, []string{"192.0.2.1"}) {
		t.Errorf("another HOST:PORT is a name, but got %q", hosts)
	}
}

// In a container, a bootstrap has another address for the server than the user has.
func TestBootstrapWithAnotherAddress(t *testing.T) {
	t.Parallel()
	seen := &traffic{}
	address := shopResources(socketListener).atAddress(t, ordinaryADS, seen.ofStreams())
	bootstrap := func(source, credentials string) string {
		return "--bootstrap=" + saveIn(t, t.TempDir(), "envoy.yaml", `node: {id: edsctl, cluster: edge}
dynamic_resources:
  cds_config: {ads: {}}
  lds_config: {ads: {}}
  ads_config: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: "unix:container.sock", stat_prefix: xds`+credentials+`}`+source+`}]}`)
	}
	expectRun(t, exit.Failure, "asks for TLS", "validate", address, bootstrap("", ", channel_credentials: {ssl_credentials: {}}"))
	expectRun(t, exit.Failure, "no header or token", "validate", address, bootstrap(", initial_metadata: [{key: x-api-key, value: s3cret}]", ""))
	if seen.count("Discovery") > 0 {
		t.Errorf("the server received %q", seen.lines)
	}
	expectRun(t, 0, "1 assignment", "validate", address, bootstrap("", ""))
	expectRun(t, 0, "192.0.2.1", "fetch", "xds://"+address, bootstrap("", ""))
}

func TestNodeHintIsACommand(t *testing.T) {
	t.Parallel()
	address, stop := serveStream(t, func(grpc.ServerStream) error { return status.Error(codes.Unknown, "KeyError: 'edsctl'") })
	defer stop()
	want := "edsctl fetch xds://" + regexp.QuoteMeta(address) + " --plaintext --bootstrap FILE"
	expectRun(t, exit.Failure, want, "fetch", address)
}

// restBootstrap returns the flag for a bootstrap that polls for all four types. timeout is a request_timeout.
func restBootstrap(t *testing.T, address, timeout string) (flag, source string) {
	t.Helper()
	source = "{api_config_source: {api_type: REST, cluster_names: [xds], refresh_delay: 1s, request_timeout: " + timeout + "}}"
	_, file, _ := strings.Cut(bootstrapFor(t, address, ""), "=")
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	dynamic := fmt.Sprintf("dynamic_resources: {cds_config: %s, lds_config: %[1]s}", source)
	return "--bootstrap=" + saveIn(t, t.TempDir(), "envoy.yaml", regexp.MustCompile("dynamic_resources.*").ReplaceAllString(string(data), dynamic)), source
}

// No server answers within a nanosecond, and none takes an hour, so the result does not depend on the machine's speed.
func TestPollsSlowerThanRequestTimeout(t *testing.T) {
	t.Parallel()
	const never, always = "3600s", "0.000000001s"
	for _, tt := range []struct {
		command, bootstrap, served string
		warnings                   int
	}{
		{"validate xds://", never, never, 0},
		{"validate xds://", always, never, 2}, // clusters and listeners
		{"validate xds://", never, always, 2}, // routes and assignments
		{"fetch", never, always, 1},
		{"watch --max-updates=1", always, always, 2},
	} {
		_, source := restBootstrap(t, "127.0.0.1:1", tt.served)
		resources := resourceSet(strings.ReplaceAll(string(shopResources(socketListener)), "{ads: {}}", source))
		flag, _ := restBootstrap(t, serveHandler(t, resources.overREST(t, true)), tt.bootstrap)
		_, stderr, code := runMain(t, append(strings.Fields(tt.command), flag)...)
		if code != 0 || strings.Count(stderr, "request_timeout") != tt.warnings {
			t.Errorf("%+v: exit code %d:\n%s", tt, code, stderr)
		}
	}
}

func TestPollWithoutResponseNamesRequestTimeout(t *testing.T) {
	t.Parallel()
	address := serveHandler(t, func(_ http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err == nil { // only then does the server notice that the client has left
			<-r.Context().Done()
		}
	})
	flag, _ := restBootstrap(t, address, "0.000000001s")
	expectAtTimeout(t, 300*time.Millisecond, 4, "Envoy gives up after its request_timeout", "fetch", flag)
}

func TestTypeURLOfARESTResponseIsIgnored(t *testing.T) {
	t.Parallel()
	for _, typeURL := range []string{"type.googleapis.com/envoy.api.v2.ClusterLoadAssignment", "type.googleapis.com/envoy.config.cluster.v3.Cluster", "eds"} {
		body := `{"type_url": "` + typeURL + `", "resources": [{"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "web",
			"endpoints": [{"lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}}}]}]}]}`
		address := serveHandler(t, func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasSuffix(r.URL.Path, ":endpoints") {
				http.NotFound(w, r)
				return
			}
			if _, err := io.WriteString(w, body); err != nil {
				t.Error(err)
			}
		})
		recording := filepath.Join(t.TempDir(), "web.rec")
		expectRun(t, 0, "Envoy accepts", "fetch", address+"/web", "--record", recording)
		expectRun(t, 0, "Envoy accepts", "replay", recording)
		expectRun(t, 0, "Envoy accepts", "validate", address) // all assignments at once
		expectRun(t, 0, "no problems", "validate", "--source=rest", saveIn(t, t.TempDir(), "body.json", body))
	}
}

package cli

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	statusv3 "github.com/envoyproxy/go-control-plane/envoy/service/status/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

const (
	// secretCluster has CANARY wherever credentials are found in practice.
	secretCluster = `{"@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster", "name": "a", "type": "EDS",
		"eds_cluster_config": {"eds_config": {"api_config_source": {"api_type": "GRPC",
			"grpc_services": [{"envoy_grpc": {"cluster_name": "cp"}, "initial_metadata": [{"key": "authorization", "value": "CANARY"}]}]}}},
		"health_checks": [{"timeout": "1s", "interval": "1s", "healthy_threshold": 1, "unhealthy_threshold": 1,
			"http_health_check": {"path": "/", "request_headers_to_add": [{"header": {"key": "x-key", "value": "CANARY"}}]}}],
		"transport_socket": {"name": "tls", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext",
			"common_tls_context": {"tls_certificates": [{"private_key": {"inline_string": "CANARY"}}]}}}}`
	secretNode     = `{"id": "n", "locality": {"zone": "z"}, "metadata": {"token": "CANARY"}}`
	liveAssignment = `{"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "a", "endpoints": [{
		"locality": {"zone": "z"}, "load_balancing_weight": 1,
		"lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}}}]}]}`
)

// serveClientStatus answers CSDS with one client that has the given generic_xds_configs.
func serveClientStatus(t *testing.T, resources string) string {
	t.Helper()
	reply := &statusv3.ClientStatusResponse{}
	if err := protojson.Unmarshal([]byte(`{"config": [{"node": `+secretNode+`, "generic_xds_configs": [`+resources+`]}]}`), reply); err != nil {
		t.Fatal(err)
	}
	addr, stop := serveStream(t, func(s grpc.ServerStream) error { return s.SendMsg(reply) })
	t.Cleanup(stop)
	return addr
}

func serveHandler(t *testing.T, h http.HandlerFunc) string {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestLiveSourcesPrintNoSecrets(t *testing.T) {
	t.Parallel()
	pages := map[string]string{
		"/v3/discovery:clusters":  `{"resources": [` + secretCluster + `]}`,
		"/v3/discovery:endpoints": `{"resources": [` + liveAssignment + `]}`,
		"/prefix/clusters":        `{"cluster_statuses": [{"name": "a", "host_statuses": [{"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}}]}]}`,
		"/prefix/config_dump": `{"configs": [
			{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump",
				"bootstrap": {"node": ` + secretNode + `, "layered_runtime": {"layers": [{"name": "l", "static_layer": {"key": "CANARY"}}]}}},
			{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "dynamic_active_clusters": [{"cluster": ` + secretCluster + `}]},
			{"@type": "type.googleapis.com/envoy.admin.v3.RoutesConfigDump", "dynamic_route_configs": [{"route_config": {
				"@type": "type.googleapis.com/envoy.config.route.v3.RouteConfiguration", "name": "r",
				"virtual_hosts": [{"name": "v", "domains": ["*"], "routes": [{"match": {"prefix": "/"}, "route": {"cluster": "a"}}]}]}}]},
			{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [{"endpoint_config": ` + liveAssignment + `}]}]}`,
	}
	web := serveHandler(t, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, pages[r.URL.Path]) })
	csds := serveClientStatus(t, `{"name": "a", "xds_config": `+secretCluster+`}, {"name": "a", "xds_config": `+liveAssignment+`}`)
	admin, recording := "http://"+web+"/prefix", filepath.Join(t.TempDir(), "x.rec")
	commands := [][]string{{"fetch", "--server", web, "--record", recording}}
	for _, flag := range []string{"--server=" + web, "--admin=" + admin, "--csds=" + csds} {
		commands = append(commands, []string{"fetch", flag, "--with-clusters", "-vv"}, []string{"watch", flag, "--max-updates=1", "-vv"})
	}
	for _, source := range []string{"xds://" + web, admin, "csds://" + csds} {
		for _, output := range []string{"text", "json"} {
			commands = append(commands, []string{"validate", source, "--client=all", "-o", output}, []string{"simulate", source, "-o", output})
		}
		commands = append(commands, []string{"diff", recording, source, "-o", "json"})
	}
	for _, args := range commands {
		stdout, stderr, code := runMain(t, append(args, "--plaintext", "--transport=rest")...)
		if code > exit.Findings || stdout == "" || strings.Contains(stdout+stderr, "CANARY") {
			t.Errorf("%q: exit code %d:\n%s%s", args, code, stdout, stderr)
		}
	}
	if stdout, stderr, code := runMain(t, "diff", recording, "xds://"+web, "--plaintext", "--transport=rest"); code != 0 {
		t.Errorf("redaction counts as a change: %s%s", stdout, stderr)
	}
	if stdout, stderr, _ := runMain(t, "simulate", admin, "--route", "web.example/"); !strings.Contains(stdout, "192.0.2.1:80") {
		t.Errorf("the route does not reach the endpoint: %s%s", stdout, stderr)
	}
	recorded, err := connect.ReadRecording(recording)
	if err != nil {
		t.Fatal(err)
	}
	if text := recorded.Assignments[0].Assignment.Cluster.Message.String(); strings.Contains(text, "CANARY") {
		t.Errorf("recorded %s", text)
	}
}

func TestLiveSourcesWithBadReplies(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		reply http.HandlerFunc
		want  string // regular expression
	}{
		"truncated": {func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"configs": [{"key": "CANARY`) }, "JSON|truncated"},
		"cut off": {func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "100")
			fmt.Fprint(w, "{")
		}, "EOF|truncated"},
		"web page":   {func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>CANARY</html>") }, "JSON"},
		"other JSON": {func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"status": "CANARY"}`) }, "not a"},
		"endless": {func(w http.ResponseWriter, _ *http.Request) {
			for err := error(nil); err == nil; {
				_, err = fmt.Fprint(w, "[1, 2, 3]")
			}
		}, "4096 bytes"},
	} {
		addr := serveHandler(t, tt.reply)
		for scheme, want := range map[string]string{"xds://": tt.want, "admin://": tt.want, "csds://": "HTTP/1|closed the connection"} {
			_, stderr, code := runMain(t, "validate", scheme+addr, "--plaintext", "--transport=rest", "--max-msg-size=4096")
			if code != exit.Failure || !strings.Contains(stderr, addr) || !regexp.MustCompile(want).MatchString(stderr) || strings.Contains(stderr, "CANARY") {
				t.Errorf("%s reply for %s: exit code %d, want %q in: %s", name, scheme, code, want, stderr)
			}
		}
	}
}

// The pages are those of an Envoy that has not received any cluster yet.
func TestFetchFromEnvoyWithoutClusters(t *testing.T) {
	t.Parallel()
	pages := map[string]string{
		"/clusters":    "{}",
		"/config_dump": `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump"}]}`,
	}
	addr := serveHandler(t, func(w http.ResponseWriter, r *http.Request) { _, _ = fmt.Fprint(w, pages[r.URL.Path]) })
	if stdout, stderr, code := runMain(t, "fetch", "admin://"+addr); code != exit.OK || stdout != "" {
		t.Errorf("exit code %d: %s%s", code, stdout, stderr)
	}
}

func TestWhyOnRejectedListener(t *testing.T) {
	t.Parallel()
	addr := serveClientStatus(t, `{"type_url": "type.googleapis.com/envoy.config.listener.v3.Listener", "name": "greeter",
		"client_status": "NACKED", "error_state": {"details": "bad"}}`)
	stdout, stderr, code := runMain(t, "why", "csds://"+addr, "--plaintext")
	if code != 1 || !strings.HasPrefix(stdout, `requests fail: the gRPC client rejected listener "greeter": bad`) {
		t.Errorf("exit code %d:\n%s%s", code, stdout, stderr)
	}
}

func TestCSDSExitCodes(t *testing.T) {
	t.Parallel()
	addr := serveClientStatus(t, `{"name": "a", "client_status": "ACKED", "xds_config": `+liveAssignment+`},
		{"name": "bad", "client_status": "NACKED", "error_state": {"details": "no"}}, {"name": "absent", "client_status": "DOES_NOT_EXIST"}`)
	for arg, want := range map[string]int{"a": 0, "bad": 1, "absent": 4, "unknown": 4, "--fail-on=never": 0, "--max-msg-size=10": 3} {
		for _, output := range []string{"table", "yaml"} {
			if _, stderr, code := runMain(t, "fetch", arg, "--csds", addr, "-o", output); code != want {
				t.Errorf("%s -o %s: exit code %d, want %d: %s", arg, output, code, want, stderr)
			}
		}
	}
}

func TestCSDSTableEndsWithAVerdict(t *testing.T) {
	t.Parallel()
	addr := serveClientStatus(t, `{"name": "a", "client_status": "ACKED", "xds_config": `+liveAssignment+`},
		{"name": "bad", "client_status": "NACKED", "error_state": {"details": "no"}}`)
	for arg, want := range map[string]string{
		"a":               "not checked: its routes, its connection\nChecked 1 assignment: no problems found. gRPC accepts it.\n",
		"--fail-on=never": "warning: the gRPC client rejected an update of cluster \"bad\" and has no valid version, so the calls that need it fail [resource-not-received]\n",
	} {
		if _, stderr, _ := runMain(t, "fetch", "csds://"+addr, arg, "-o", "table"); stderr != want {
			t.Errorf("%s: got %q, want %q", arg, stderr, want)
		}
	}
}

func TestPresetHeaders(t *testing.T) {
	t.Parallel()
	seen := make(chan string, 1)
	addr := serveHandler(t, func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, ":endpoints") {
			http.NotFound(w, r)
			return
		}
		seen <- r.Host + " " + r.Header.Get("Authorization") + "|" + r.Header.Get("X-Consul-Token")
		fmt.Fprint(w, `{"resources": [`+liveAssignment+`]}`)
	})
	token, bootstrap := filepath.Join(t.TempDir(), "token"), filepath.Join(t.TempDir(), "envoy.yaml")
	if err := errors.Join(os.WriteFile(token, []byte("t0ken\n"), 0o600),
		os.WriteFile(bootstrap, []byte("dynamic_resources: {cds_config: {api_config_source: {api_type: REST, cluster_names: [cp]}}}"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for preset, want := range map[string]string{"envoy": "cp Bearer t0ken|", "kuma": addr + " t0ken|", "consul": addr + " |t0ken"} {
		_, stderr, code := runMain(t, "fetch", "a", "--server", "http://"+addr, "--bootstrap", bootstrap, "--as", preset, "--transport", "rest", "--bearer-token-file", token)
		if code != 0 {
			t.Fatal(stderr)
		}
		if got := <-seen; got != want || strings.Contains(stderr, "one stream per node id") != (preset == "kuma") {
			t.Errorf("--as %s sent %q, want %q: %s", preset, got, want, stderr)
		}
	}
}

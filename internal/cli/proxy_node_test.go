package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// envoyNode returns the JSON of a node as Envoy dumps it.
func envoyNode(id string, minorVersion int, metadata string) string {
	const format = `{"id": %q, "cluster": "edge", "metadata": {%s}, "user_agent_name": "envoy",
		"user_agent_build_version": {"version": {"major_number": 1, "minor_number": %d}}}`
	return fmt.Sprintf(format, id, metadata, minorVersion)
}

// envoyWithNode returns the address and the saved dump of a proxy that has the cluster "web". Its command line has changed the
// node of its bootstrap to sent.
func envoyWithNode(t *testing.T, dumped, sent string) (address, dump string) {
	t.Helper()
	const bootstrap = `{"node": %s, "dynamic_resources": {"cds_config": {"ads": {}}, "ads_config": {"api_type": "GRPC"}}}`
	return envoyWithBootstrap(t, fmt.Sprintf(bootstrap, dumped), sent)
}

// envoyWithBootstrap is envoyWithNode with the JSON of a whole bootstrap.
func envoyWithBootstrap(t *testing.T, bootstrap, sent string) (address, dump string) {
	t.Helper()
	all := resourceSet(edsCluster("web", "192.0.2.1")).asJSON(t)
	sections := []map[string]any{
		{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "bootstrap": json.RawMessage(bootstrap)},
		dumpSection("ClustersConfigDump", "dynamic_active_clusters", "cluster", all["cds"]),
		dumpSection("EndpointsConfigDump", "dynamic_endpoint_configs", "endpoint_config", all["eds"]),
	}
	text, err := json.Marshal(map[string]any{"configs": sections})
	if err != nil {
		t.Fatal(err)
	}

	pages := http.NewServeMux()
	pages.Handle("/", adminWithDump(sections...))
	pages.HandleFunc("/server_info", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"command_line_options": {}, "node": `+sent+"}") // the client reports a short reply
	})
	server := httptest.NewServer(pages)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String(), saveIn(t, t.TempDir(), "dump.json", string(text))
}

// serverForNodes returns the source of a server that has the cluster "web" for each node, and the requests that it gets.
func serverForNodes(t *testing.T, ids ...string) (string, *traffic) {
	t.Helper()
	seen := new(traffic)
	return serveCache(t, snapshotsFor(t, ids...), ordinaryADS, seen.ofMessages()), seen
}

func snapshotsFor(t *testing.T, ids ...string) cache.SnapshotCache {
	t.Helper()
	snapshots := cache.NewSnapshotCache(false, cache.IDHash{}, nil)
	for _, id := range ids {
		snapshot := resourceSet(edsCluster("web", "192.0.2.1")).asSnapshot(t)
		snapshot.Resources[types.Listener] = cache.NewResources("1", nil) // or else each command would wait for them
		if err := snapshots.SetSnapshot(t.Context(), id, snapshot); err != nil {
			t.Fatal(err)
		}
	}
	return snapshots
}

func TestAsWhomAServerIsAsked(t *testing.T) {
	t.Parallel()
	node := func(id, metadata string) string { return envoyNode(id, envoyapi.NewestEnvoy, metadata) }
	proxy, dump := envoyWithNode(t, node("in-file", ""), node("running", ""))
	other, otherDump := envoyWithNode(t, node("other", ""), node("other", ""))
	kuma, _ := envoyWithNode(t, node("other", ""), node("other", `"dataplane.token": "t0ken"`))
	_, withoutID := envoyWithNode(t, node("", ""), node("running", ""))
	_, copied := envoyWithNode(t, `{"id": "other", "cluster": "edge"}`, "{}")
	ids := []string{"edsctl", "running", "in-file", "other", "given"}

	for line, want := range map[string]struct{ id, note string }{
		"diff admin://PROXY xds://SERVER":             {"running", `asked as "running", the node of admin://` + proxy},
		"diff xds://SERVER/web admin://PROXY/web":     {"running", "the node of admin://" + proxy + "( |$)"},
		"diff PROXY SERVER":                           {"running", ""},
		"validate admin://PROXY xds://SERVER":         {"running", ""},
		"simulate admin://PROXY xds://SERVER":         {"running", ""},
		"diff DUMP xds://SERVER":                      {"in-file", ""},
		"validate DUMP COPY xds://SERVER":             {"in-file", ""},
		"validate DUMP admin://PROXY xds://SERVER":    {"running", ""},
		"diff DUMP xds://SERVER --node-id=given":      {"given", ""},
		"diff DUMP xds://SERVER --as=envoy":           {"edsctl", ""},
		"diff COPY xds://SERVER":                      {"edsctl", ""},
		"diff NAMELESS xds://SERVER":                  {"edsctl", "has no node id; --node-id"},
		"diff admin://KUMA xds://SERVER":              {"edsctl", `not asked as "other", because Kuma`},
		"validate DUMP SECOND xds://SERVER":           {"edsctl", ""},
		"validate PROXY admin://ANOTHER xds://SERVER": {"edsctl", ""},
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			server, seen := serverForNodes(t, ids...)
			args := strings.NewReplacer("SERVER", strings.TrimPrefix(server, "xds://"), "PROXY", proxy, "ANOTHER", other, "KUMA", kuma,
				"DUMP", dump, "SECOND", otherDump, "NAMELESS", withoutID, "COPY", copied).Replace(line)

			stdout, stderr, code := runMain(t, strings.Fields(args+" --plaintext")...)
			if code > exit.Findings || !matchesUnwrapped(want.note, stderr) {
				t.Errorf("exit code %d, want an answer and %q:\n%s%s", code, want.note, stdout, stderr)
			}
			requests := strings.Join(strings.Fields(seen.text()), "")
			for _, id := range ids {
				if wasSent := strings.Contains(requests, `{id:"`+id+`"`); wasSent != (id == want.id) {
					t.Errorf("asked as %q: %v", id, wasSent)
				}
			}
		})
	}
}

func TestProxyLendsNoSecretAndNoUserAgent(t *testing.T) {
	t.Parallel()
	node := envoyNode("edge-7", envoyapi.NewestEnvoy, `"region": "plain-1", "auth_token": "secret-1", "link": {"psk": "secret-2", "zone": "plain-2"}`+
		`, "notes": {"applied": "{\"token\": \"secret-3\"}", "az": "plain-3"}`)
	proxy, _ := envoyWithNode(t, node, node)
	server, seen := serverForNodes(t, "edge-7")
	diff := []string{"diff", "admin://" + proxy, server, "--plaintext"}

	expectRun(t, exit.OK, `without its metadata "auth_token", "link.psk", "notes.applied"; --node-metadata adds it`, diff...)
	for text, wantsSent := range map[string]bool{"plain-1": true, "plain-2": true, "plain-3": true, `"edsctl"`: true, "secret-": false, "build_version": false} {
		if wasSent := seen.count(text) > 0; wasSent != wantsSent {
			t.Errorf("%s was sent: %v", text, wasSent)
		}
	}

	expectRun(t, exit.OK, `without its metadata "link.psk", "notes.applied";`, append(diff, "--node-metadata=auth_token=given")...)
	if seen.count("given") == 0 {
		t.Error("--node-metadata was not sent")
	}
}

func TestProxyDoesNotNameTheServer(t *testing.T) {
	t.Parallel()
	node := envoyNode("edge-7", envoyapi.NewestEnvoy, "")
	proxy, _ := envoyWithNode(t, node, node)
	expectRun(t, exit.Usage, "no server given", "diff", "admin://"+proxy, "xds://")
}

func TestProxyVersionIsTheDefault(t *testing.T) {
	t.Parallel()
	envoy := func(minorVersion int) (address, dump string) {
		node := envoyNode("edge-7", minorVersion, "")
		return envoyWithNode(t, node, node)
	}
	old, oldDump := envoy(36)
	unmodelled, _ := envoy(30)
	server, _ := serverForNodes(t, "edge-7")
	// Envoy 1.36 rejects a pipe among the additional addresses.
	file := saveIn(t, t.TempDir(), "web.yaml", `{cluster_name: next, endpoints: [{lb_endpoints: [{endpoint: {
  address: {socket_address: {address: 192.0.2.1, port_value: 80}}, additional_addresses: [{address: {pipe: {path: /run/web}}}]}}]}]}`)

	for _, tt := range []struct {
		args   []string
		isUsed bool
	}{
		{[]string{"admin://" + old}, true},
		{[]string{oldDump, server, "--plaintext"}, true},
		{[]string{oldDump}, false},
		{[]string{"admin://" + unmodelled}, false},
		{[]string{"admin://" + old, fmt.Sprintf("--envoy-version=1.%d", envoyapi.NewestEnvoy)}, false},
	} {
		stdout, stderr, code := runMain(t, append([]string{"validate", file, "--name=next"}, tt.args...)...)
		hasNote := strings.Contains(stderr, "note: checking for Envoy 1.36, the proxy's version")
		if isRejected := code == exit.Findings; isRejected != tt.isUsed || hasNote != tt.isUsed {
			t.Errorf("%q: exit code %d:\n%s%s", tt.args, code, stdout, stderr)
		}
	}
}

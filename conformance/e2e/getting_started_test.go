//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fileBootstrap returns a bootstrap with one listener, whose cluster "web" reads $DIR/web.yaml.
func fileBootstrap() string {
	return `
node: {id: rig, cluster: rig}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: $ADMIN}}}
static_resources:
  clusters:
  - {name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: $DIR/web.yaml}}}}
  listeners:` + staticListener("$LISTENER")
}

// runIn runs a shell command in a rig's directory, with edsctl on the path.
func (r *rig) runIn(command string) {
	r.t.Helper()
	cmd := exec.CommandContext(r.t.Context(), "sh", "-c", command)
	cmd.Dir = r.vars["DIR"]
	cmd.Env = append(cleanEnv(r.t), "PATH="+filepath.Dir(edsctlPath(r.t))+string(os.PathListSeparator)+os.Getenv("PATH"))
	if output, err := cmd.CombinedOutput(); err != nil {
		r.t.Fatalf("%s: %v\n%s", command, err, output)
	}
}

// wantServing starts Envoy with the file envoy.yaml of the rig's directory, and checks that a backend answers every request.
func (r *rig) wantServing() {
	r.t.Helper()
	startEnvoy(r.t, filepath.Join(r.vars["DIR"], "envoy.yaml")).waitFor(r.t, "starting main dispatch loop")
	if got := r.await("/ready", "LIVE").served(8); got != 8 {
		r.t.Errorf("the backends answered %d of 8 requests:\n%s", got, r.page("/clusters"))
	}
}

func TestGettingStartedWritesAnEDSFile(t *testing.T) {
	page, err := os.ReadFile(installed(t, "docs/guide/getting-started.md"))
	if err != nil {
		t.Fatal(err)
	}
	r := newRig(t)
	// The page's hosts are reserved for documentation, so backends on loopback take their place.
	var hosts []string
	for _, host := range []string{"192.0.2.1:80", "192.0.2.2:80", "192.0.2.3:80"} {
		hosts = append(hosts, host, newRig(t).expand("127.0.0.1:$BACKEND"))
	}
	for line := range strings.Lines(strings.NewReplacer(append(hosts, "\\\n", "")...).Replace(string(page))) {
		command, isCommand := strings.CutPrefix(line, "$ ")
		needsServer := strings.HasPrefix(command, "edsctl serve") || strings.HasPrefix(command, "edsctl fetch")
		if isCommand && !needsServer {
			r.runIn(command)
		}
	}
	r.write("envoy.yaml", fileBootstrap()).wantServing()
	r.await("/clusters", hosts[1]+"::weight::3")
}

func TestCreateWritesWhatABootstrapLoads(t *testing.T) {
	r := newRig(t).write("envoy.yaml", fileBootstrap())
	r.runIn(r.expand("edsctl create web --endpoint 127.0.0.1:$BACKEND -o web.yaml"))
	r.wantServing()
}

func TestFixWrapsAnEDSFile(t *testing.T) {
	r := newRig(t).write("envoy.yaml", fileBootstrap()).write("web.yaml", rigAssignment)
	r.runIn("edsctl validate --fix web.yaml")
	r.wantServing()
}

func TestFixAddsTypesThatEnvoyAccepts(t *testing.T) {
	r := newRig(t).write("envoy.yaml", `
static_resources:
  listeners:
  - address: {socket_address: {address: 127.0.0.1, port_value: $ADMIN}}
    filter_chains: [{filters: [{name: envoy.filters.network.sni_cluster}, {name: envoy.filters.network.echo}]}]
    listener_filters:
    - name: envoy.filters.listener.proxy_protocol
    - name: envoy.filters.listener.original_dst
    - name: envoy.listener.tls_inspector
    - name: envoy.filters.listener.http_inspector
  - address: {socket_address: {address: 127.0.0.1, port_value: $LISTENER}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          route_config: {}
          http_filters: [{name: envoy.filters.http.grpc_web}, {name: envoy.cors}, {name: envoy.router, config: {}}]
`)
	r.runIn("edsctl validate --fix envoy.yaml")
	startEnvoy(t, filepath.Join(r.vars["DIR"], "envoy.yaml")).waitFor(t, "starting main dispatch loop")
}

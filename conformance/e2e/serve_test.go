//go:build e2e

package e2e

import (
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

var servedBootstrap = `
node: {id: served, cluster: served}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: $ADMIN}}}
dynamic_resources:
  cds_config: {ads: {}}
  ads_config: {api_type: $API, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}
static_resources:
  listeners:` + staticListener("$LISTENER") + `
  clusters:
  - name: xds
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        explicit_http_config: {http2_protocol_options: {}}
    load_assignment:
      cluster_name: xds
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $XDS}}}}]}]
`

const servedClusters = `resources:
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: web
    type: EDS
    eds_cluster_config: {eds_config: {ads: {}}}
` + syncChecks

// servedEnvoy is an Envoy under traffic that takes the clusters web and api from "edsctl serve".
type servedEnvoy struct {
	*rig
	server  *process
	hosts   syncHosts
	web     []string // the addresses in web.yaml
	traffic *steadyTraffic
}

// keepsLastHosts is in the server's log if a cluster is served without its assignment.
const keepsLastHosts = "keep their last hosts"

func TestServeTakesNothingAway(t *testing.T) {
	for _, api := range []string{"GRPC", "DELTA_GRPC"} {
		t.Run(api, func(t *testing.T) {
			t.Parallel()
			e := startServedEnvoy(t, api)
			e.runWithoutFailures([]serveEvent{
				{"restart with a broken assignment", func() { e.restartWithBroken("web.yaml", 2, keepsLastHosts) }},
				{"restart with a broken cluster", func() { e.restartWithBroken("cds.yaml", 3, "warning: served keeps") }},
				{"restart during a write", e.restartDuringWrite},
				{"slow write", e.writeSlowly},
				{"backup copy", e.copyFile},
				{"replace", e.replaceHost},
			})
			e.await("/stats", "cluster_manager.cluster_modified: 0\n").await("/stats", "cluster_manager.cluster_removed: 0\n")

			e.must(os.WriteFile(e.path("api.yaml"), []byte("cluster_name: api\n"), 0o600))
			e.await("/stats", "cluster.api.membership_total: 0\n")
			e.server.waitFor(t, "warning: api has no hosts")
		})
	}
}

func startServedEnvoy(t *testing.T, api string) *servedEnvoy {
	t.Helper()
	e := &servedEnvoy{hosts: startSyncHosts(t), rig: &rig{t: t, vars: map[string]string{"API": api, "DIR": t.TempDir()}}}
	for _, name := range []string{"ADMIN", "LISTENER", "XDS"} {
		e.vars[name] = strconv.Itoa(freePort(t))
	}
	e.web = slices.Sorted(maps.Keys(e.hosts))[:2]
	e.write("cds.yaml", servedClusters).write("web.yaml", assignmentText("web", 1, e.web...)).write("api.yaml", assignmentText("api", 1, e.web[0]))
	e.startServer()
	startEnvoy(t, writeFile(t, "envoy.yaml", e.expand(servedBootstrap))).waitFor(t, "starting main dispatch loop")
	e.await("/ready", "LIVE").await("/stats", "cluster.web.membership_healthy: 2\n")
	e.traffic = startTraffic(t, e.expand("http://127.0.0.1:$LISTENER/"))
	return e
}

// serveEvent is something that happens to the server or its files.
type serveEvent struct {
	name string
	run  func()
}

// runWithoutFailures checks after each event that no request has failed, and then stops the traffic.
func (e *servedEnvoy) runWithoutFailures(events []serveEvent) {
	e.t.Helper()
	for _, event := range events {
		event.run()
		e.traffic.await(e.t)
		if failed := e.traffic.failed.Load(); failed > 0 {
			e.t.Fatalf("%s: %d of %d requests failed", event.name, failed, e.traffic.sent.Load())
		}
	}
	e.traffic.stop()
	e.t.Logf("%d requests, none failed", e.traffic.sent.Load())
}

func assignmentText(name string, weight int, addresses ...string) string {
	var text strings.Builder
	text.WriteString("cluster_name: " + name + "\nendpoints:\n- lb_endpoints:\n")
	for _, address := range addresses {
		host, port, _ := net.SplitHostPort(address)
		fmt.Fprintf(&text, "  - endpoint: {address: {socket_address: {address: %s, port_value: %s}}}\n    load_balancing_weight: %d\n", host, port, weight)
	}
	return text.String()
}

func (e *servedEnvoy) path(name string) string { return filepath.Join(e.vars["DIR"], name) }

func (e *servedEnvoy) read(name string) string {
	data, err := os.ReadFile(e.path(name))
	e.must(err)
	return string(data)
}

func (e *servedEnvoy) startServer() {
	e.server = start(e.t, exec.Command(edsctlPath(e.t), "serve", e.vars["DIR"], "--listen", e.expand("127.0.0.1:$XDS")))
	e.server.waitFor(e.t, "serving ")
}

func (e *servedEnvoy) awaitWeight(cluster string, weight int) {
	e.await("/clusters", fmt.Sprintf("%s::%s::weight::%d\n", cluster, e.web[0], weight))
}

// restartWithBroken checks that another assignment is still updated while the file is broken, and then repairs it. logged is
// what the server says about the proxy meanwhile.
func (e *servedEnvoy) restartWithBroken(name string, weight int, logged string) {
	good := e.read(name)
	e.server.stop()
	e.write(name, good+"  - [\n")
	e.startServer()
	e.server.waitFor(e.t, logged)
	e.write("api.yaml", assignmentText("api", weight, e.web[0]))
	e.awaitWeight("api", weight)
	if name != "cds.yaml" { // the clusters are known, so a new one arrives too
		e.write("new.yaml", assignmentText("new", weight, e.web[0]))
		e.awaitWeight("new", weight)
	}
	e.traffic.await(e.t)
	e.write(name, good)
	e.server.waitFor(e.t, "no longer skipped")
}

// restartDuringWrite starts the server when api.yaml has only its header. That cluster has no health checks to keep its hosts.
func (e *servedEnvoy) restartDuringWrite() {
	const weight = 4
	e.server.stop()
	e.write("api.yaml", assignmentText("api", weight))
	e.startServer()
	e.server.waitFor(e.t, "keeps ClusterLoadAssignment api")
	e.await("/stats", "cluster.api.membership_total: 1\n")
	e.write("api.yaml", assignmentText("api", weight, e.web[0]))
	e.awaitWeight("api", weight)
}

// writeSlowly writes the header of web.yaml in place, and its hosts two seconds later.
func (e *servedEnvoy) writeSlowly() {
	const weight = 10
	header := assignmentText("web", weight)
	f, err := os.Create(e.path("web.yaml"))
	e.must(err)
	_, err = f.WriteString(header)
	e.must(err)
	time.Sleep(2 * time.Second)
	_, err = f.WriteString(strings.TrimPrefix(assignmentText("web", weight, e.web...), header))
	e.must(err)
	e.must(f.Close())
	e.awaitWeight("web", weight)
	// Envoy would hide an empty assignment, because it keeps the hosts that pass their health checks.
	if log := e.server.output(); !strings.Contains(log, "holding back web") || strings.Contains(log, "has no hosts") {
		e.t.Fatal("the header was not held back")
	}
}

func (e *servedEnvoy) copyFile() {
	e.write("web-old.yaml", e.read("web.yaml"))
	e.server.waitFor(e.t, "web-old.yaml")
	edsctl(e.t, "edit", e.path("web.yaml"), "set-weight", "all", "20").want(e.t, 0)
	e.awaitWeight("web", 20)
}

// replaceHost repeats the command until it reports the old host as removed, and then stops that host.
func (e *servedEnvoy) replaceHost() {
	old, next := e.web[1], slices.Sorted(maps.Keys(e.hosts))[2]
	for range 3 {
		updates := strings.Count(e.server.output(), "ACK ClusterLoadAssignment")
		report := edsctl(e.t, "edit", e.path("web.yaml"), "replace", old, next)
		report.want(e.t, 0)
		eventually(e.t, "the update", func() bool { return strings.Count(e.server.output(), "ACK ClusterLoadAssignment") > updates })
		eventually(e.t, "traffic on the new host", e.hosts.allUsed)
		e.traffic.await(e.t)
		if strings.Contains(report.stderr, old+": removed") {
			e.hosts[old].Close()
			return
		}
	}
	e.t.Fatal("the old host was not removed")
}

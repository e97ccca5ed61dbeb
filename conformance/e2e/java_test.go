//go:build e2e

package e2e

import (
	"fmt"
	"io"
	"os/exec"
	"strconv"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/everyday"
)

// startJavaControlPlane returns the server and its standard input, which takes the port of its endpoint.
func startJavaControlPlane(t *testing.T, port int) (*process, io.Writer) {
	t.Helper()
	cmd := exec.Command("java", "-XX:TieredStopAtLevel=1", "-cp", installed(t, ".conformance/peers/java")+"/*", "testdata/java/ControlPlane.java", strconv.Itoa(port))
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	return start(t, cmd), stdin
}

func TestJavaControlPlane(t *testing.T) {
	port := freePort(t)
	server, stdin := startJavaControlPlane(t, port)
	for i, transport := range []string{"sotw", "delta"} {
		args := func(args ...string) []string {
			return append(args, "--server", loopback(port), "--plaintext", "--node-id", "proxy", "--transport", transport, "--cluster-wait", "10s")
		}
		before, after := strconv.Itoa(8000+i), strconv.Itoa(9000+i)
		fmt.Fprintln(stdin, before)
		server.waitFor(t, "serving "+before)

		edsctl(t, args("fetch", "-o", "table")...).want(t, 0, "192.0.2.1:"+before)
		for _, service := range []string{"ads", "eds"} {
			edsctl(t, args("fetch", "web", "--with-clusters", "--service", service)...).want(t, 0, "type: EDS", before)
		}
		watch := start(t, exec.Command(edsctlPath(t), args("watch", "web")...))
		watch.waitFor(t, "1 endpoint")
		fmt.Fprintln(stdin, after)
		watch.waitFor(t, "+192.0.2.1:"+after)
	}
	edsctl(t, "validate", "xds://"+loopback(port), "--plaintext", "--node-id", "proxy").want(t, 0)
	firstAttempt(t, loopback(port), "xds://%s --plaintext --transport sotw", "192.0.2.1:9001", "--node-id", "proxy", "-v")
	edsctl(t, "fetch", loopback(port), "--timeout", "3s").want(t, 4, "accepted the stream, but sent nothing", `the node "edsctl"`, "--node-id")
	edsctl(t, "fetch", loopback(port)+"/wbe", "--node-id", "proxy").want(t, 4, `no assignment named "wbe"`, `did you mean "web"`)
	edsctl(t, "fetch", "wbe", "--server", loopback(port), "--plaintext", "--node-id", "proxy", "--transport", "delta", "--timeout", "2s").
		want(t, 4, `no assignment named "wbe"`)
}

func TestJavaControlPlaneGetsNoCause(t *testing.T) {
	r := newRig(t).configure("", "id: rig", "id: proxy", "  lds_config: {ads: {}, initial_fetch_timeout: 2s}\n", "")
	p := &plane{rig: r, port: freePort(t)}
	p.vars["XDS"] = strconv.Itoa(p.port)
	server, stdin := startJavaControlPlane(t, p.port)
	serve := func(step int) { _, _ = fmt.Fprintln(stdin, 8000+step) } // a server that has ended fails the comparisons
	serve(0)
	server.waitFor(t, "serving 8000")
	p.start().await("/clusters", "192.0.2.1:8000")
	everyday.Check(t, p.system("proxy"), runEveryday)

	watch := p.watch("--node-id", "proxy")
	watch.waitFor(t, `"event":"update"`)
	p.repeat(serve)
	for range 3 {
		p.why().want(t, 0, "no cause found")
		p.status().want(t, 0, "1 in sync")
	}
	wantNoFault(t, watch)
}

//go:build e2e

package e2e

import (
	"fmt"
	"os/exec"
	"strconv"
	"testing"
)

func TestJavaControlPlane(t *testing.T) {
	port := freePort(t)
	cmd := exec.Command("java", "-XX:TieredStopAtLevel=1", "-cp", installed(t, ".conformance/peers/java")+"/*", "testdata/java/ControlPlane.java", strconv.Itoa(port))
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	server := start(t, cmd)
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
	edsctl(t, "fetch", "wbe", "--server", loopback(port), "--plaintext", "--node-id", "proxy", "--transport", "delta", "--timeout", "2s").
		want(t, 4, `likely cause: the server has no assignment named "wbe"`)
}

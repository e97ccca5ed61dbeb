package cli

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// serveConnections returns the address of a server that closes each connection once handle has returned.
func serveConnections(t *testing.T, handle func(net.Conn)) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go func() {
				handle(conn)
				_ = conn.Close()
			}()
		}
	}()
	return listener.Addr().String()
}

func TestEveryCommandNamesUnreadStatistics(t *testing.T) {
	t.Parallel()
	admin := envoyWithStats(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	for command, want := range map[string]string{
		"validate --rule locality-weight-ignored=off": "but rejected updates would not show",
		"validate -o json":          `"the proxy's statistics"`,
		"fetch -o table":            "not checked: the proxy's statistics",
		"diff --gate harm " + admin: "not checked: the proxy's statistics",
		"simulate":                  "rejected updates",
		"watch --max-updates 1":     "rejected updates",
	} {
		screen, code := screenOf(t, append(strings.Fields(command), admin)...)
		if code != exit.OK || !strings.Contains(screen, want) || !strings.Contains(screen, "/stats") {
			t.Errorf("%s: exit code %d, want 0 and %q:\n%s", command, code, want, screen)
		}
	}
}

func TestSignInPageIsNotStatistics(t *testing.T) {
	t.Parallel()
	for _, page := range []string{"<html>Sign in</html>", "OK", ""} {
		admin := envoyWithStats(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, page) })
		expectRun(t, exit.OK, "not checked: the proxy's statistics", "validate", admin)
	}
}

func TestEnvoyWithoutServerInfoIsFound(t *testing.T) {
	t.Parallel()
	pages := http.NewServeMux()
	pages.Handle("/", shopResources(socketListener).asAdmin(t))
	pages.Handle("/server_info", http.NotFoundHandler())
	expectRun(t, exit.OK, "found an Envoy", "fetch", serveHandler(t, pages.ServeHTTP), "-v")
}

func TestWatchReachesAServerBehindAnHTTP2Front(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).atAddress(t, ordinaryADS)
	front := serveConnections(t, func(client net.Conn) {
		request := bufio.NewReader(client)
		if start, _ := request.Peek(3); string(start) != "PRI" {
			return
		}
		upstream, err := net.Dial("tcp", server)
		if err != nil {
			return
		}

		go func() { _, _ = io.Copy(client, upstream) }()
		_, _ = io.Copy(upstream, request)
		_ = upstream.Close()
	})

	expectRun(t, exit.OK, "2 endpoints", "watch", front, "--max-updates=1", "--plaintext")
	expectRun(t, exit.OK, "2 endpoints", "watch", front, "--max-updates=1")
}

func TestPortMayBeForwardedToNothing(t *testing.T) {
	t.Parallel()
	address := serveConnections(t, func(net.Conn) {})
	for _, command := range []string{"fetch ", "fetch --plaintext xds://", "validate admin://", "why ", "status "} {
		expectRun(t, exit.Failure, "port (is|may be) forwarded", strings.Fields(command+address)...)
	}
}

func TestBootstrapOfAnotherHostLeadsToItsOverrides(t *testing.T) {
	t.Parallel()
	bootstrap := func(credentials string) string {
		const format = `{"xds_servers": [{"server_uri": "127.0.0.1:1", "channel_creds": [%s]}], "node": {"id": "edsctl"}}`
		return "--bootstrap=" + saveIn(t, t.TempDir(), "grpc.json", fmt.Sprintf(format, credentials))
	}
	plain := bootstrap(`{"type": "insecure"}`)
	secure := bootstrap(`{"type": "tls", "config": {"ca_certificate_file": "/absent/ca.pem"}}`)
	server := shopResources(apiListener).atAddress(t, ordinaryADS)

	expectRun(t, exit.Failure, "xds://HOST:PORT", "fetch", plain)
	expectRun(t, exit.Failure, "xds://HOST:PORT", "fetch", plain, "shop:50051")
	expectRun(t, exit.Failure, "write xds://"+server, "fetch", plain, server)
	expectRun(t, exit.OK, "192.0.2.1", "fetch", plain, "xds://"+server)
	expectRun(t, exit.Failure, "--cacert", "fetch", secure)

	proxy := serveHandler(t, shopResources(socketListener).asAdmin(t))
	expectRun(t, exit.Failure, "xds://HOST:PORT", "status", proxy, "--against=xds://", plain)
	expectRun(t, exit.Failure, "--cacert", "status", proxy, "--against=xds://", secure)

	for _, typed := range [][]string{{"fetch", plain, "xds://127.0.0.1:2"}, {"fetch", secure, "--cacert=absent.pem"}} {
		if screen, code := screenOf(t, typed...); code != exit.Failure || strings.Contains(screen, "from the bootstrap") {
			t.Errorf("%q: exit code %d:\n%s", typed, code, screen)
		}
	}
}

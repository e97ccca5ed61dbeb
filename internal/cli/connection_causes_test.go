package cli

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/net/http2"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// serveFront starts a web server with TLS and HTTP/2, which passes REST requests to a control plane.
func serveFront(t *testing.T, onGRPC http.HandlerFunc) (source string) {
	t.Helper()
	rest := shopResources(socketListener).overREST(t, true)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor == 2 {
			onGRPC(w, r)
			return
		}
		rest.ServeHTTP(w, r)
	}))
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(server.Close)
	return "xds://" + server.Listener.Addr().String() + "/web"
}

func TestHTTPStatusInPlaceOfGRPC(t *testing.T) {
	t.Parallel()
	for status, continues := range map[int]bool{401: false, 403: false, 500: false, 502: false, 404: true, 405: true, 501: true} {
		source := serveFront(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) })
		if continues {
			expectRun(t, 0, "192.0.2.1", "fetch", source, "--insecure")
		} else {
			expectRun(t, exit.Failure, fmt.Sprint("answers gRPC with HTTP status ", status), "fetch", source, "--insecure")
		}
	}
}

func TestQuerySelectsREST(t *testing.T) {
	t.Parallel()
	source := serveFront(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	url := strings.NewReplacer("xds://", "https://", "/web", "/?key=canary").Replace(source)
	expectRun(t, 0, "192.0.2.1", "fetch", "--server", url, "--insecure")
}

func TestStreamHeldBeforeARESTServer(t *testing.T) {
	t.Parallel()
	source := serveFront(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	expectRun(t, 0, "192.0.2.1", "fetch", source, "--insecure", "--timeout=50s")
}

func TestQueryAndHostOverREST(t *testing.T) {
	t.Parallel()
	rest := shopResources(socketListener).overREST(t, true)
	url := "http://" + serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Host != "xds.example" || r.URL.RawQuery != "tenant=canary" {
			http.Error(w, "cannot serve "+r.RequestURI, http.StatusBadRequest)
			return
		}
		rest.ServeHTTP(w, r)
	})) + "/v3/discovery:endpoints?tenant=canary"

	for _, command := range []string{"fetch", "validate", "simulate"} {
		for host, want := range map[string]int{"xds.example": 0, "other.example": exit.Failure} {
			stdout, stderr, code := runMain(t, command, url, "-v", "-H", "Host: "+host)
			if code != want || strings.Contains(stdout+stderr, "canary") {
				t.Errorf("%s with %s: exit code %d, want %d and no query\n%s%s", command, host, code, want, stdout, stderr)
			}
		}
	}
	expectRun(t, exit.Usage, "differ only in their query", "diff", url, url+"2")

	base := strings.Replace(url, "v3/discovery:endpoints", "", 1)
	expectRun(t, 0, "192.0.2.1", "fetch", base, "-H", "Host: xds.example")
	expectRun(t, exit.Usage, "/v3/discovery:endpoints?...", "fetch", base, "--record", t.TempDir()+"/out.rec")
}

func TestLaterAddressOfTheControlPlane(t *testing.T) {
	t.Parallel()
	_, port, _ := net.SplitHostPort(shopResources(socketListener).atAddress(t, ordinaryADS))
	dir := t.TempDir()
	stopped := "lb_endpoints: [{endpoint: {address: {pipe: {path: '" + dir + "/none.sock'}}}}, "
	bootstrap := strings.NewReplacer("lb_endpoints: [", stopped, "PORT", port).Replace(bootstrapWith(""))
	expectRun(t, 0, "192.0.2.1", "fetch", "--bootstrap", saveIn(t, dir, "envoy.yaml", bootstrap))
}

func TestSilentPortIsNotBlamedOnTheNode(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()

	_, stderr, code := runMain(t, "fetch", "xds://"+listener.Addr().String(), "--insecure", "--timeout=2500ms")
	if code != exit.Failure || strings.Contains(stderr, "node") {
		t.Errorf("exit code %d:\n%s", code, stderr)
	}
}

func TestSilentPortInStatusAndWatch(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	for _, command := range []string{"status csds://", "watch --max-updates=1 xds://", "watch --max-updates=1 https://"} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			stdout, stderr, _ := runMain(t, strings.Fields(command+listener.Addr().String()+" --insecure --timeout=4s")...)
			if strings.Count(stdout+stderr, "does not respond to the TLS handshake") != 1 {
				t.Errorf("the cause must be named once:\n%s%s", stdout, stderr)
			}
		})
	}
}

// A gRPC server resets a connection in HTTP/1, which can end a forwarded port.
func TestIdleGRPCServerGetsNoRESTRequest(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	var sawHTTP2 atomic.Bool
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			serving.Go(func() {
				defer func() { _ = conn.Close() }()
				_ = http2.NewFramer(conn, nil).WriteSettings()
				switch got, _ := io.ReadAll(conn); {
				case strings.HasPrefix(string(got), http2.ClientPreface):
					sawHTTP2.Store(true)
				case strings.HasPrefix(string(got), "POST"):
					t.Errorf("the server got %q", got)
				}
			})
		}
	})

	runMain(t, "fetch", "xds://"+listener.Addr().String(), "--plaintext", "--timeout=3s")
	_ = listener.Close()
	serving.Wait()
	if !sawHTTP2.Load() {
		t.Error("the server saw no connection")
	}
}

func TestAddressWithoutAPort(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"127.0.0.1", "localhost/web", "[::1]"} {
		expectRun(t, exit.Usage, "the port is missing", "fetch", address)
	}
}

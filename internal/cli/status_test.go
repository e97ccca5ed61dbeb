package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// A proxy's URL keeps its path, and a proxy never receives the control plane's credentials.
func TestStatusRequest(t *testing.T) {
	t.Parallel()
	for want, flags := range map[string][]string{
		"/pods/a:9901/proxy/config_dump secret": nil,
		"/pods/a:9901/proxy/config_dump ":       {"--against", "xds://unix:unused.sock"},
	} {
		var got string
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			got = r.URL.Path + " " + r.Header.Get("x-token")
		}))
		env := console.Env{
			Stdout: io.Discard, Stderr: t.Output(), Getenv: func(string) string { return "" },
			UserConfigDir: func() (string, error) { return t.TempDir(), nil },
		}
		code := Main(t.Context(), env, append([]string{"status", server.URL + "/pods/a:9901/proxy/", "-H", "x-token: secret"}, flags...))
		server.Close()
		if got != want || code != exit.Failure {
			t.Errorf("with %q: request %q and exit code %d, want %q and %d", flags, got, code, want, exit.Failure)
		}
	}
}

func TestStatusAgainstABareAddress(t *testing.T) {
	t.Parallel()
	address := shopResources(socketListener).atAddress(t, ordinaryADS)
	proxy := saveIn(t, t.TempDir(), "config_dump.json", dumpOfNewEnvoy)

	want, _, _ := runMain(t, "status", proxy, "--against", "xds://"+address)
	if got, stderr, code := runMain(t, "status", proxy, "--against", address); got != want || code != 1 {
		t.Errorf("exit code %d, got\n%s%s\nwant\n%s", code, got, stderr, want)
	}

	envoy := serveHandler(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, dumpOfNewEnvoy) })
	expectRun(t, exit.Usage, "not a control plane", "status", proxy, "--against", envoy)
	expectRun(t, exit.Usage, "expected either", "status", proxy, "--against", address, "--against", proxy)
}

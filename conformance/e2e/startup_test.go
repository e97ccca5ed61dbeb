//go:build e2e

package e2e

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
	"github.com/edsctl/edsctl/internal/dev/startupcases"
)

// TestStartUp confirms the outcomes that the test of the same name in pkg/validate relies on.
func TestStartUp(t *testing.T) {
	suite, err := startupcases.Load()
	if err != nil {
		t.Fatal(err)
	}
	pipe := servePipe(t)
	for _, c := range suite.Cases {
		t.Run(c.Name, func(t *testing.T) {
			r := newRig(t)
			r.vars["PIPE"] = pipe
			envoy, err := envoyrun.Start(t.Context(), os.Getenv("EDSCTL_ENVOY"), t.TempDir(), writeFile(t, "envoy.yaml", suite.Bootstrap(c, r.vars)), "info")
			r.must(err)
			defer envoy.Stop()
			if c.Error != "" {
				if envoy.Pause(patience) || !strings.Contains(envoy.Log(), c.Error) {
					t.Errorf("Envoy did not stop with %q:\n%s", c.Error, envoy.Log())
				}
				return
			}
			r.must(envoy.WaitFor(patience, func() bool { return strings.Contains(envoy.Log(), "starting workers") }))
			port, err := strconv.Atoi(r.vars["LISTENER"])
			r.must(err)
			waitForPort(t, port)
			status := 0
			client := &http.Client{Timeout: 5 * time.Second}
			if resp, err := client.Get(r.expand("http://127.0.0.1:$LISTENER/")); err == nil {
				status = resp.StatusCode
				r.must(resp.Body.Close())
			}
			if status != c.Status {
				t.Errorf("got the status %d, want %d", status, c.Status)
			}
		})
	}
}

// servePipe starts a backend on a Unix socket, and returns its path.
func servePipe(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "web")
	lis, err := net.Listen("unix", path)
	if err != nil {
		t.Fatal(err)
	}

	backend := &httptest.Server{Listener: lis, Config: &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}}
	backend.Start()
	t.Cleanup(backend.Close)
	return path
}

package diagnose_test

import (
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
)

// TestEnvoyFollowsAdvice counts where the Envoy in EDSCTL_ENVOY sends requests once the advice has been applied.
func TestEnvoyFollowsAdvice(t *testing.T) {
	binary := os.Getenv("EDSCTL_ENVOY")
	if binary == "" {
		t.Skip("EDSCTL_ENVOY does not name an Envoy")
	}

	const requests, tolerance = 1000, 9 // in percentage points, which is five standard deviations
	for _, r := range remedies() {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			address := startEnvoy(t, binary, withBackends(t, r.input(r.after)["envoy.yaml"], r.hostFails))

			answers := map[string]int{}
			for range requests {
				body, err := getBody("http://" + address)
				must(t, err)
				answers[body]++
			}

			percent := 100 * float64(answers["2"]) / requests
			served := answers["1"] + answers["2"] + answers["3"] + answers["4"]
			if served < requests || math.Abs(percent-float64(r.percent)) > tolerance {
				t.Errorf("want %d%% for host 2, got %v", r.percent, answers)
			}
		})
	}
}

// withBackends replaces each host of a bootstrap with a local server that answers with the host's number.
func withBackends(t *testing.T, bootstrap string, secondFails bool) string {
	for n := 1; n <= 6; n++ {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if n == 2 && secondFails {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			_, _ = fmt.Fprint(w, n)
		}))
		t.Cleanup(server.Close)

		local := fmt.Sprint("127.0.0.1, port_value: ", server.Listener.Addr().(*net.TCPAddr).Port)
		bootstrap = strings.ReplaceAll(bootstrap, fmt.Sprintf("192.0.2.%d, port_value: 80", n), local)
	}
	return bootstrap
}

// startEnvoy moves the listener "in" to a free port, and returns its address.
func startEnvoy(t *testing.T, binary, bootstrap string) string {
	t.Helper()
	dir := t.TempDir()
	bootstrap = strings.Replace(bootstrap, "port_value: 80}", "port_value: 0}", 1)
	bootstrap += "admin: {address: {socket_address: {address: 127.0.0.1, port_value: 0}}}\n"
	must(t, os.WriteFile(filepath.Join(dir, "envoy.yaml"), []byte(bootstrap), 0o600))

	envoy, err := envoyrun.Start(t.Context(), binary, dir, "envoy.yaml", "error")
	must(t, err)
	t.Cleanup(envoy.Stop)

	isReady := func() bool {
		if envoy.Admin() == "" {
			return false
		}
		state, _ := getBody("http://" + envoy.Admin() + "/ready")
		return state == "LIVE"
	}
	if err := envoy.WaitFor(time.Minute, isReady); err != nil {
		t.Fatalf("%v:\n%s", err, envoy.Log())
	}

	listeners, err := getBody("http://" + envoy.Admin() + "/listeners")
	must(t, err)
	return strings.TrimPrefix(listeners, "in::")
}

func getBody(url string) (string, error) {
	request, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	request.Host = "shop"
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()

	body, err := io.ReadAll(response.Body)
	return strings.TrimSpace(string(body)), err
}

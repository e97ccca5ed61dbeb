package xds

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
)

// TestEnvoyAgreesOnPins gives the bootstraps of TestPins to the Envoy in EDSCTL_ENVOY.
func TestEnvoyAgreesOnPins(t *testing.T) {
	binary := os.Getenv("EDSCTL_ENVOY")
	if binary == "" {
		t.Skip("EDSCTL_ENVOY does not name an Envoy")
	}

	for settings, want := range pinCases() {
		t.Run(settings, func(t *testing.T) {
			s := startPinnedServer(t, time.Now().Add(time.Hour))
			bootstrap := s.bootstrap(validatedBy(settings), "")
			ofEnvoy := s.askAsEnvoy(t, binary, bootstrap)
			if got := s.ask(t, bootstrap, ""); got != ofEnvoy || got != want {
				t.Errorf("Envoy %s, and edsctl %s; want that each %s", ofEnvoy, got, want)
			}
		})
	}

	s := startPinnedServer(t, time.Now().Add(time.Hour))
	for bootstrap, want := range s.sniCases(t) {
		s.wasAsked.Store(false)
		if got := s.askAsEnvoy(t, binary, []byte(bootstrap)); got != want {
			t.Errorf("Envoy %s of\n%s", got, bootstrap)
		}
	}
}

// askAsEnvoy runs Envoy until it has opened a stream, or has logged that the verification failed.
func (s *pinnedServer) askAsEnvoy(t *testing.T, binary string, bootstrap []byte) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "envoy.yaml")
	if err := os.WriteFile(file, bootstrap, 0o600); err != nil {
		t.Fatal(err)
	}
	envoy, err := envoyrun.Start(t.Context(), binary, "", file, "warning", "--component-log-level", "connection:debug")
	if err != nil {
		t.Fatal(err)
	}
	defer envoy.Stop()

	hasDecided := func() bool { return s.wasAsked.Load() || strings.Contains(envoy.Log(), "CERTIFICATE_VERIFY_FAILED") }
	if err := envoy.WaitFor(time.Minute, hasDecided); err != nil {
		t.Fatal(err)
	}
	if s.wasAsked.Load() {
		return trusts
	}
	return distrusts
}

package drift

import (
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
)

// Envoy waits up to twice the refresh_delay between polls, and the window has to include three.
func TestAlternationWindow(t *testing.T) {
	t.Parallel()
	for delay, want := range map[time.Duration]time.Duration{time.Second: 6 * time.Second, 2 * time.Second: 12 * time.Second, 3 * time.Second: 0} {
		s := newSnapshot("a", nil)
		s.offer.isServer = true
		s.link.Polls = &admindump.Polls{Delay: delay}
		if got := s.alternationWindow(); got != want {
			t.Errorf("refresh_delay %s: got %s, want %s", delay, got, want)
		}
	}
}

func TestHostOfAllReplicasIsNotBlamed(t *testing.T) {
	t.Parallel()
	if got, want := onlyInOne("a b", "b c"), "only some assignments have a, c"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

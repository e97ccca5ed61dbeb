package drift

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/pkg/internal/read/admindump"
)

// polled is a reference that says what a REST server with the host 192.0.2.2 would.
type polled struct {
	Reference
	polls admindump.Polls
}

func (p polled) expect(ctx context.Context, s *snapshot) error {
	s.link.Polls = &p.polls
	s.offer.isServer = true
	s.offer.versions[clusterNamed("web")] = "2"
	return p.Reference.expect(ctx, s)
}

func TestProxyThatPolls(t *testing.T) {
	t.Parallel()
	old, current := holding("1", 1), holding("2", 2)
	quick := admindump.Polls{Delay: 10 * time.Millisecond, Timeout: 10 * time.Millisecond}
	patient := admindump.Polls{Delay: 2 * time.Second}
	for _, tt := range []struct {
		name       string
		polls      admindump.Polls
		readings   []fakeEnvoy
		want, text string
	}{
		{"up to date", quick, []fakeEnvoy{current}, "in_sync", ""},
		{"the next poll gets it", admindump.Polls{Delay: 10 * time.Second}, []fakeEnvoy{old, old, old, old, current}, "in_sync", ""},
		{"no poll does", quick, []fakeEnvoy{old}, "stale differs:web=no_push", "its polls"},
		{"rare polls", admindump.Polls{Delay: time.Minute}, []fakeEnvoy{old}, "stale differs:web=not_polled", "every 1m0s"},
		{"timeouts", admindump.Polls{Timeout: time.Millisecond, TimedOut: 3}, []fakeEnvoy{old}, "stale differs:web=polls_time_out", "request_timeout"},
		{"two replicas", patient, []fakeEnvoy{current, old, current}, "stale alternates:web=replicas_disagree", "192.0.2.1:80, 192.0.2.2:80"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			o := Options{Reference: polled{against(t, assignmentYAML("192.0.2.2")).Reference, tt.polls}, Settle: time.Millisecond}
			got, text := explanations(run(t, []Source{startEnvoy(t, "a", tt.readings...)}, o))
			if got != tt.want || !strings.Contains(text, tt.text) {
				t.Errorf("got %q with %q, want %q with %q", got, text, tt.want, tt.text)
			}
		})
	}
}

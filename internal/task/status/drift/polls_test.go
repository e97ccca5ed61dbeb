package drift

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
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

// The uptime stays the same, as it does between two flushes of the statistics.
func TestPollsThatHaveJustBegunToFail(t *testing.T) {
	t.Parallel()
	after := func(failures, lastSuccess, timeouts int) fakeEnvoy {
		f := web(hosts(1)...).withStats(fmt.Sprintf("server.uptime: 60\nlistener_manager.lds.update_success: 1\n"+
			"listener_manager.lds.update_failure: %d\nlistener_manager.lds.update_time: %d\ncluster.xds.upstream_rq_timeout: %d\n",
			failures, lastSuccess, timeouts))
		f.started = "1970-01-01T00:00:00Z"
		f.dynamic = `"lds_config": {"api_config_source": {"api_type": "REST", "cluster_names": ["xds"], "refresh_delay": "1s"}},`
		return f
	}
	for _, tt := range []struct {
		name     string
		readings []fakeEnvoy
		state    State
		code     Code
	}{
		{"none has failed", []fakeEnvoy{after(0, 61000, 0)}, InSync, CodeNotCompared},
		{"the next one fails", []fakeEnvoy{after(1, 61000, 0), after(2, 61000, 0)}, Disconnected, CodeDisconnected},
		{"the next one succeeds", []fakeEnvoy{after(1, 61000, 0), after(2, 62000, 0)}, InSync, CodeNotCompared},
		{"the server holds it", []fakeEnvoy{after(1, 61000, 1), after(2, 61000, 2)}, InSync, CodePollsFailed},
		{"there is no next one", []fakeEnvoy{after(1, 61000, 0)}, InSync, CodePollsFailed},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			p := run(t, []Source{startEnvoy(t, "a", tt.readings...)}, Options{Settle: time.Millisecond}).Proxies[0]
			if p.State != tt.state || p.Reasons[0].Code != tt.code {
				t.Errorf("got %s (%s), want %s because of %s", p.State, p.Reason, tt.state, tt.code)
			}
		})
	}
}

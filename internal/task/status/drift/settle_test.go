package drift

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
)

// referenceFunc is a Reference.
type referenceFunc func(*snapshot)

func (f referenceFunc) expect(_ context.Context, s *snapshot) error {
	f(s)
	return nil
}

// settled returns the verdict on a proxy that shows the given pages in turn, and how long that took.
func settled(t *testing.T, reference referenceFunc, readings ...envoyPages) (summary string, took time.Duration) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		source := &replay{}
		for _, pages := range readings {
			source.readings = append(source.readings, pages.snapshot(t))
		}
		o := Options{Reference: reference, Settle: DefaultSettle, Timeout: time.Minute}
		start := time.Now()
		s := o.settle(t.Context(), source, o.compare(t.Context(), source, nil), nil)[0]
		summary = summarize(s.verdict(new(problemSet).add(s), true))
		took = time.Since(start)
	})
	return summary, took
}

func TestSettle(t *testing.T) {
	t.Parallel()
	const interval = DefaultSettle / readingsPerSettle
	with := func(settings string) envoyPages {
		return healthyPages.edit(`"type": "EDS"`, `"type": "EDS", `+settings)
	}
	tls := func(sni string) string {
		return `"transport_socket": {"name": "tls", "typed_config": {
			"@type": "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext", "sni": "` + sni + `"}}`
	}
	const random = `"lb_policy": "RANDOM"`
	current := with(tls("a"))
	wrongPolicy := with(tls("a") + "," + random)
	disconnected := current.stat("control_plane.connected_state: 0")
	warming := current.edit("dynamic_active_clusters", "dynamic_warming_clusters", "web::added_via_api::true\n", "")
	served := newServedCluster(current.snapshot(t).clusters["web"].definition.Message)
	for _, tt := range []struct {
		name     string
		readings []envoyPages
		want     string
		took     time.Duration
	}{
		{"nothing is in doubt", []envoyPages{current}, "in_sync", 0},
		{"it reconnects at the third reading", []envoyPages{disconnected, disconnected, current}, "in_sync", 2 * interval},
		{"it stays disconnected", []envoyPages{disconnected, disconnected}, "disconnected disconnected", DefaultSettle},
		{"a cluster finishes warming", []envoyPages{warming, current}, "in_sync", interval},
		{"it keeps warming", []envoyPages{warming, warming}, "stale warming:web", DefaultSettle},
		{"a setting arrives", []envoyPages{wrongPolicy, current}, "in_sync", interval},
		{"it does not", []envoyPages{wrongPolicy, wrongPolicy}, "stale differs:web", DefaultSettle},
		{"only another setting arrives", []envoyPages{with(tls("b") + "," + random), wrongPolicy}, "stale differs:web", DefaultSettle},
		{"a setting whose value is not shown moves on", []envoyPages{with(tls("b")), with(tls("c"))}, "in_sync", interval},
		{"it stays", []envoyPages{with(tls("b")), with(tls("b"))}, "stale differs:web", DefaultSettle},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got, took := settled(t, func(s *snapshot) { s.served["web"] = served }, tt.readings...)
			if got != tt.want || took != tt.took {
				t.Errorf("got %q after %s, want %q after %s", got, took, tt.want, tt.took)
			}
		})
	}
}

func TestServerIsAskedAgain(t *testing.T) {
	t.Parallel()
	var updating []envoyPages
	for n := range 50 {
		updating = append(updating, healthyPages.edit(`"c1"`, fmt.Sprintf(`"c%d"`, n)))
	}
	for _, tt := range []struct {
		name       string
		hasCluster bool
		readings   []envoyPages
		want       string
		asked      int
	}{
		{"a lasting difference of a proxy that takes updates", false, updating, "stale differs:web", maxComparisons},
		{"the proxy takes no update", false, []envoyPages{healthyPages, healthyPages}, "stale differs:web", 1},
		{
			"nothing differs", true, []envoyPages{updating[0].stat("cluster.web.update_success: 0"), updating[1].stat("cluster.web.update_success: 0")},
			"stale not_received:web", 1,
		},
	} {
		asked := 0
		got, _ := settled(t, func(s *snapshot) {
			asked++
			s.offer.isServer = true
			s.surplus["web"] = !tt.hasCluster
			if tt.hasCluster {
				s.expected["web"] = s.clusters["web"].endpointSet
			}
		}, tt.readings...)
		if got != tt.want || asked != tt.asked {
			t.Errorf("%s: got %q after %d comparisons, want %q after %d", tt.name, got, asked, tt.want, tt.asked)
		}
	}
}

func TestWithoutSettleAProxyIsReadOnce(t *testing.T) {
	t.Parallel()
	proxy := startEnvoy(t, "a", web(hosts(1)...), web(hosts(2)...))
	checkReport(t, run(t, []Source{proxy}, against(t, assignmentYAML("192.0.2.2"))), "stale | web [a] 100% missing .2 extra .1")
}

func TestPollIsAwaitedForThirtySeconds(t *testing.T) {
	t.Parallel()
	for timeout, want := range map[time.Duration]time.Duration{10 * time.Second: 30 * time.Second, 11 * time.Second: DefaultSettle} {
		s := newSnapshot("a", nil)
		s.link.Polls = &admindump.Polls{Delay: 10 * time.Second, Timeout: timeout}
		if got := (&Options{Settle: DefaultSettle}).deadline(s).Sub(s.compared); got != want {
			t.Errorf("a poll every %s: waits %s, want %s", s.link.Polls.Period(), got, want)
		}
	}
}

func TestAnyDoubtKeepsAProxyPending(t *testing.T) {
	t.Parallel()
	kinds := []func(*doubts){
		func(x *doubts) { x.history = hostHistory{"web": nil} },
		func(x *doubts) { x.differences = make([]difference, 1) },
		func(x *doubts) { x.reasons = make([]reasonKey, 1) },
		func(x *doubts) { x.rejections = make([]reasonKey, 1) },
		func(x *doubts) { x.snapshot.offer.unansweredClusters = []string{"web"} },
	}
	for i, first := range kinds {
		for j, second := range kinds {
			x := &doubts{snapshot: newSnapshot("a", nil)}
			first(x)
			second(x)
			if x.isEmpty() {
				t.Errorf("the doubts %d and %d count as none", i, j)
			}
		}
	}
}

func TestRejectionWithoutACounterIsNotWatched(t *testing.T) {
	t.Parallel()
	s := healthyPages.edit(`"active_state"`, `"error_state": {"details": "bad"}, "active_state"`).snapshot(t)
	if x := newDoubts(s, nil); !x.isEmpty() {
		t.Errorf("got the doubts %+v", x)
	}
}

func TestClusterThatWasBeingRemovedNeedsNoAssignment(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name       string
		unanswered []string
		fails      bool
	}{
		{"it is gone", []string{"old"}, false},
		{"it is still there", []string{"old", "web"}, true},
		{"the comparison failed for another reason", nil, true},
	} {
		s := healthyPages.snapshot(t)
		s.err = errors.New("no answer")
		s.offer.unansweredClusters = tt.unanswered
		newDoubts(s, nil).compareWith(healthyPages.snapshot(t))
		if (s.err != nil) != tt.fails {
			t.Errorf("%s: got the error %v", tt.name, s.err)
		}
	}
}

func TestFiveMoreRejectionsAreALoop(t *testing.T) {
	t.Parallel()
	rejected := func(n int) *snapshot {
		return healthyPages.stat(fmt.Sprint("cluster.web.update_rejected: ", n)).snapshot(t)
	}
	for later, want := range map[int]string{14: "", 15: "(5 rejections in"} {
		s := rejected(10)
		newDoubts(s, nil).compareWith(rejected(later))
		if _, text := explanations(reportOf(s)); !strings.Contains(text, want) || want == "" && text != "" {
			t.Errorf("from 10 to %d: got %q, want %q", later, text, want)
		}
	}
}

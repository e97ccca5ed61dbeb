package diagnose_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

func TestObserverReadsTwice(t *testing.T) {
	t.Parallel()
	const window = 10 * time.Millisecond
	extending := diagnose.Observer{Window: window, Extend: true, Timeout: time.Minute}
	for name, tt := range map[string]struct {
		observer diagnose.Observer
		step     counters // added for each reading
		breaksAt int32
		readings int32
	}{
		"once":         {observer: diagnose.Observer{Timeout: time.Minute}, step: good, readings: 1},
		"exact":        {observer: diagnose.Observer{Window: window, Timeout: time.Minute}, step: good, readings: 2},
		"idle":         {observer: extending, readings: 2},
		"busy":         {observer: extending, step: good.times(20), readings: 2},
		"stops midway": {observer: extending, step: good, breaksAt: 2, readings: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var readings atomic.Int32
			admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/stats" && readings.Add(1) == tt.breaksAt {
					w.WriteHeader(http.StatusInternalServerError)
				}
				pages := quiet.plus(tt.step.times(int(readings.Load()))).saved(nil)
				_, _ = io.WriteString(w, pages[r.URL.Path[1:]+".txt"]) // the client reports a failure
			}))
			defer admin.Close()
			client := &source.Client{Dial: xds.Dial{Target: admin.Listener.Addr().String(), Plaintext: true}}
			got := tt.observer.Observe(t.Context(), map[string]*source.Client{"a": client})["a"]
			if readings.Load() != tt.readings || (got.Err() != nil) != (tt.breaksAt > 0) {
				t.Errorf("got %d readings and the error %v, want %d", readings.Load(), got.Err(), tt.readings)
			}
			if want := int(tt.readings) - 1; want > 0 && got.Err() == nil && got.Windows(window) < want {
				t.Errorf("the readings are %d windows apart, want %d", got.Windows(window), want)
			}
		})
	}
}

func TestLengthOfTheWindow(t *testing.T) {
	t.Parallel()
	none, busy := counters{}, good.times(100)
	each := func(step counters) func(int) counters { return step.times }
	// beside returns a busy cluster, and another that gets a request in every third window.
	beside := func(request counters) func(int) counters {
		return func(windows int) counters { return busy.times(windows).plus(request.ofOther().times(windows / 3)) }
	}
	for name, tt := range map[string]struct {
		earlier counters
		since   func(windows int) counters
		windows int
	}{
		"idle":                                   {good, each(none), 1},
		"busy":                                   {none, each(good.times(20)), 1},
		"busy after an outage":                   {erring.times(500), each(busy.plus(goodAtSecond)), 1},
		"busy and failing":                       {none, each(among(30, erring)), 1},
		"few":                                    {none, each(good.times(10)), 2},
		"very few":                               {none, each(good), 4},
		"waiting":                                {waiting, each(good.times(20)), 4},
		"streams":                                {streaming, each(good.times(20)), 1},
		"idle after failures":                    {good.times(200).plus(erring.times(2)), each(none), 10},
		"a quiet cluster fails":                  {erring.ofOther().times(12), beside(erring), 3},
		"it has recovered":                       {erring.ofOther().times(12), beside(goodAtSecond), 6},
		"it is no longer used":                   {erring.ofOther().times(12), each(busy), 10},
		"it has had a rare error":                {goodAtSecond.times(99).plus(erring).ofOther(), each(busy), 1},
		"a small host has only failed":           {erring.times(6), func(windows int) counters { return busy.times(windows).plus(erring.times(windows / 3)) }, 3},
		"a small host begins to fail":            {goodAtSecond.times(99), each(busy.plus(erring)), 3},
		"retries hide a dead host":               {retried.times(9), each(among(30, retried)), 1},
		"its host has gone":                      {goodAtSecond.times(999).plus(refused.times(5)).ofOther(), beside(refused), 6},
		"an outage beside a cluster that failed": {erring.ofOther().times(12), each(erring.times(30)), 1},
		"an outage with few requests":            {none, each(erring.times(5)), 1},
		"a cluster without a host":               {hostless.times(9).plus(count("web: membership_total=-2 membership_healthy=-2")), each(none), 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x, err := diagnose.Replay(func(windows int) map[string]string {
				return quiet.plus(tt.earlier, tt.since(windows)).saved(nil)
			})
			must(t, err)
			if got := x.Windows(2 * time.Second); got != tt.windows {
				t.Errorf("observed for %d windows, want %d", got, tt.windows)
			}
		})
	}
}

// The cluster "web" has an outage, and "other" is idle after failures.
func TestOnlyAnOutageInTheQuestionEndsTheWindow(t *testing.T) {
	t.Parallel()
	pagesAt := func(windows int) map[string]string {
		return quiet.plus(erring.ofOther().times(12), erring.times(30*windows)).saved(nil)
	}
	for name, tt := range map[string]struct {
		observer diagnose.Observer
		asked    []string
		windows  int
	}{
		"its name":      {asked: []string{"web"}, windows: 1},
		"another name":  {asked: []string{"other"}, windows: 10},
		"its route":     {observer: diagnose.Observer{Narrowed: true, Routed: []string{"web"}}, windows: 1},
		"another route": {observer: diagnose.Observer{Narrowed: true, Routed: []string{"other"}}, windows: 10},
		"some hosts":    {observer: diagnose.Observer{Narrowed: true}, windows: 10},
	} {
		x, err := tt.observer.Replay(pagesAt, tt.asked...)
		must(t, err)
		if got := x.Windows(2 * time.Second); got != tt.windows {
			t.Errorf("%s: observed for %d windows, want %d", name, got, tt.windows)
		}
	}
}

func TestAnOutageEndsTheWindowOfEveryProxy(t *testing.T) {
	t.Parallel()
	var idleReadings, failingReadings atomic.Int32
	serve := func(readings *atomic.Int32, step counters) *source.Client {
		admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/stats" {
				readings.Add(1)
			}
			pages := quiet.plus(erring.times(12), step.times(int(readings.Load()))).saved(nil)
			_, _ = io.WriteString(w, pages[r.URL.Path[1:]+".txt"]) // the client reports a failure
		}))
		t.Cleanup(admin.Close)
		return &source.Client{Dial: xds.Dial{Target: admin.Listener.Addr().String(), Plaintext: true}}
	}
	clients := map[string]*source.Client{"a": serve(&idleReadings, nil), "b": serve(&failingReadings, erring.times(30))}
	diagnose.Observer{Window: 10 * time.Millisecond, Extend: true, Timeout: time.Minute}.Observe(t.Context(), clients)
	if idleReadings.Load() != 2 || failingReadings.Load() != 2 {
		t.Errorf("got %d and %d readings, want 2 of each", idleReadings.Load(), failingReadings.Load())
	}
}

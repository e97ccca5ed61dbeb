package diagnose_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/task/diagnose"
	"github.com/edsctl/edsctl/pkg/xds"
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
		"idle":                         {good, each(none), 1},
		"busy":                         {none, each(good.times(20)), 1},
		"busy after an outage":         {erring.times(500), each(busy.plus(goodAtSecond)), 1},
		"busy and failing":             {none, each(among(30, erring)), 1},
		"few":                          {none, each(good.times(10)), 2},
		"very few":                     {none, each(good), 4},
		"waiting":                      {waiting, each(good.times(20)), 4},
		"streams":                      {streaming, each(good.times(20)), 1},
		"idle after failures":          {good.times(200).plus(erring.times(2)), each(none), 10},
		"a quiet cluster fails":        {erring.ofOther().times(12), beside(erring), 3},
		"it has recovered":             {erring.ofOther().times(12), beside(goodAtSecond), 6},
		"it is no longer used":         {erring.ofOther().times(12), each(busy), 10},
		"it has had a rare error":      {goodAtSecond.times(99).plus(erring).ofOther(), each(busy), 1},
		"a small host has only failed": {erring.times(6), func(windows int) counters { return busy.times(windows).plus(erring.times(windows / 3)) }, 3},
		"a small host begins to fail":  {goodAtSecond.times(99), each(busy.plus(erring)), 3},
		"retries hide a dead host":     {retried.times(9), each(among(30, retried)), 1},
		"its host has gone":            {goodAtSecond.times(999).plus(refused.times(5)).ofOther(), beside(refused), 6},
		"a cluster without a host":     {hostless.times(9).plus(count("web: membership_total=-2 membership_healthy=-2")), each(none), 1},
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

package monitor

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
)

func TestPollSparesASlowClient(t *testing.T) {
	for spares, want := range map[bool]int{true: 4, false: 20} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 59500*time.Millisecond)
			defer cancel()
			readings := 0
			read := func(context.Context) (*source.Snapshot, error) {
				readings++
				time.Sleep(2 * time.Second)
				return &source.Snapshot{}, nil
			}
			w := &Watcher{Checker: &Checker{}, Emit: func(Event) {}, SparesClient: spares}
			if err := w.Poll(ctx, read, time.Second, func(*xds.Event) {}); !errors.Is(err, context.DeadlineExceeded) || readings != want {
				t.Errorf("SparesClient %v: %d readings in a minute and %v, want %d", spares, readings, err, want)
			}
		})
	}
}

func TestPollReadsAgainBeforeTheDeadline(t *testing.T) {
	for timeout, want := range map[time.Duration]time.Duration{15 * time.Second: 11 * time.Second, 5 * time.Second: 2 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			start := time.Now()
			var readings []time.Duration
			read := func(context.Context) (*source.Snapshot, error) {
				readings = append(readings, time.Since(start))
				time.Sleep(2 * time.Second)
				return &source.Snapshot{}, nil
			}

			w := &Watcher{Checker: &Checker{}, Emit: func(Event) {}, SparesClient: true, MaxUpdates: 1}
			err := w.Poll(ctx, read, time.Second, func(*xds.Event) {})
			if !errors.Is(err, context.DeadlineExceeded) || len(readings) < 2 || readings[1] != want {
				t.Errorf("timeout %v: readings at %v and %v, want the second at %v", timeout, readings, err, want)
			}
		})
	}
}

func TestPaceOfAWatchWithAnEnd(t *testing.T) {
	const second = time.Second
	for name, tt := range map[string]struct {
		first, later, refreshDelay, duration time.Duration
		want                                 string
	}{
		"a quick client":       {0, 0, 0, 2500 * time.Millisecond, "[0s 1s 2s]"},
		"a distant client":     {3 * second, 3 * second, 0, 20 * second, "[0s slow 14s]"},
		"a long watch":         {second, second, 0, 25 * second, "[0s slow 10s 20s 23s]"},
		"a long refresh delay": {0, 0, time.Minute, 20 * second, "[0s 19.75s]"},
		"a hung reading":       {0, time.Hour, 0, 8 * second, "[0s 1s unanswered]"},
		"a reading just begun": {0, time.Hour, 0, 4 * second, "[0s 1s]"},
		"the usual slow pace":  {7 * second, 7 * second, second, 14 * second, "[0s 8s]"},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), tt.duration)
			defer cancel()

			var log []string
			start, takes := time.Now(), tt.first
			read := func(ctx context.Context) (*source.Snapshot, error) {
				log = append(log, time.Since(start).String())
				select {
				case <-time.After(takes):
				case <-ctx.Done():
				}
				takes = tt.later
				return &source.Snapshot{}, ctx.Err()
			}

			w := &Watcher{Checker: &Checker{}, Emit: func(Event) {}, SparesClient: tt.refreshDelay == 0}
			w.OnSlowPace = func(_, _ time.Duration) { log = append(log, "slow") }
			w.OnUnansweredEnd = func(time.Duration) { log = append(log, "unanswered") }
			err := w.Poll(ctx, read, max(tt.refreshDelay, second), func(*xds.Event) {})
			if got := fmt.Sprint(log); got != tt.want || !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%s: got %s and %v, want %s", name, got, err, tt.want)
			}
		})
	}
}

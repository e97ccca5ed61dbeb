package monitor

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/xds"
)

func TestPollSparesASlowClient(t *testing.T) {
	for spares, want := range map[bool]int{true: 3, false: 20} {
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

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

package drift

import (
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/live/source"
)

func TestFirstReadingIsNotRepeated(t *testing.T) {
	t.Parallel()
	var dumps atomic.Int32
	pages := map[string]string{"/config_dump": healthyPages.dump, "/clusters": "{}", "/stats": healthyPages.stats}
	live := startServer(t, "a", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/config_dump" {
			dumps.Add(1)
		}
		_, _ = io.WriteString(w, pages[r.URL.Path])
	})
	if _, err := live.Read(t.Context(), source.AsFile); err != nil {
		t.Fatal(err)
	}
	live.First = live.Reading()
	reference := assignments{"web": newTarget(asUpdate(healthyPages.snapshot(t).clusters["web"].assignment()))}
	report := run(t, []Source{live}, Options{Reference: reference, Settle: time.Second})
	if got := summarize(report.Proxies[0]); got != "in_sync" || dumps.Load() != 1 {
		t.Errorf("got %q after %d dumps, want in_sync after 1", got, dumps.Load())
	}
}

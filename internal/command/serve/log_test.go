package serve

import (
	"errors"
	"strings"
	"syscall"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/task/serve/reload"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/internal/task/serve/serveview"
)

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

// TestServeFullStandardOutput goes on without a log, and says so once.
func TestServeFullStandardOutput(t *testing.T) {
	t.Parallel()
	var stderr strings.Builder
	log := &serveLog{env: console.NewProcess(&console.Env{Stdout: fullDisk{}, Stderr: &stderr}), format: "ndjson"}
	log.state(serveview.ServeState{Change: reload.Change{Served: []string{"a"}}})
	log.event(server.Event{})
	if err := log.failed(); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("ends with %v", err)
	}
	if want := "note: cannot write the event log, but still serving: no space left on device\n"; stderr.String() != want {
		t.Errorf("says %q, want %q", stderr.String(), want)
	}
}

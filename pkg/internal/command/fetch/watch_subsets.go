package fetch

import (
	"io"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/task/monitor"
)

// subsetWarning says once that the shares of a watch leave out the requests that select a subset.
type subsetWarning struct {
	stderr         io.Writer
	waitsForShares bool // the condition of --until uses them
	isPrinted      bool
}

func (s *subsetWarning) checkEvent(ev monitor.Event) {
	if ev.Change == nil || !ev.Change.HasSubsets {
		return
	}
	if s.waitsForShares || ev.Change.Unavailable > 0 {
		s.print(ev.Name)
	}
}

// checkEnd covers a cluster that came after its assignment, and so caused no event.
func (s *subsetWarning) checkEnd(w *monitor.Watcher) {
	if !s.waitsForShares {
		return
	}
	if names := w.WithSubsets(); len(names) > 0 {
		s.print(names[0])
	}
}

func (s *subsetWarning) print(name string) {
	if s.isPrinted {
		return
	}
	s.isPrinted = true
	console.PrintLine(s.stderr, "warning: in a cluster with subsets, such as that of %q, only requests without a metadata match are simulated; "+
		"other requests may reach endpoints whose share is 0", name)
}

package fetch

import (
	"fmt"
	"io"
	"slices"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
)

// blindSpotWarnings says, once for each kind, that the figures of a watch leave something out. It refuses to wait for a
// share that leaves out the requests to subsets.
type blindSpotWarnings struct {
	stderr   io.Writer
	watcher  *monitor.Watcher
	relevant []monitor.BlindSpot // to the condition of --until
	printed  []monitor.BlindSpot
	refusal  error
}

// blindSpotsOf returns the blind spots that can make a condition hold too early.
func blindSpotsOf(condition string) []monitor.BlindSpot {
	switch {
	case condition == "":
	case assertion.UsesShares(condition):
		return []monitor.BlindSpot{monitor.Subsets, monitor.HealthChecks}
	case assertion.UsesHealth(condition):
		return []monitor.BlindSpot{monitor.HealthChecks}
	}
	return nil
}

func (b *blindSpotWarnings) checkEvent(ev monitor.Event) {
	if ev.Change == nil {
		return
	}
	if len(b.relevant) > 0 && b.watcher.Awaits(ev.Change.Assignment) {
		b.check(ev.Name)
	}
	if ev.Change.HasSubsets && ev.Change.Unavailable > 0 && b.refusal == nil { // the event shows that share
		b.print(monitor.Subsets, ev.Name)
	}
}

// checkEnd covers a cluster that came after its assignment, and so caused no event.
func (b *blindSpotWarnings) checkEnd() {
	for _, name := range b.watcher.Awaited() {
		b.check(name)
	}
}

func (b *blindSpotWarnings) check(name string) {
	for _, spot := range b.watcher.BlindSpots(name) {
		switch {
		case !slices.Contains(b.relevant, spot):
		case spot == monitor.Subsets:
			err := fmt.Errorf("--until: a cluster of %q has subsets, so the shares depend on the routes, which watch does not follow", name)
			b.refusal = exit.UsageError(hint.With(err, `wait for count or healthy instead, as in 'healthy("HOST") == 0', or name other clusters`))
		default:
			b.print(spot, name)
		}
	}
}

func (b *blindSpotWarnings) print(spot monitor.BlindSpot, name string) {
	if slices.Contains(b.printed, spot) {
		return
	}
	b.printed = append(b.printed, spot)

	switch spot {
	case monitor.Subsets:
		console.PrintFacts(b.stderr, fmt.Sprintf("warning: in a cluster with subsets, such as that of %q, only requests without a metadata match are simulated", name),
			"other requests may reach endpoints whose share is 0")
	case monitor.HealthChecks:
		console.PrintFacts(b.stderr, fmt.Sprintf("warning: a cluster of %q has health checks, whose results a control plane cannot see", name),
			"to wait for them, watch the proxy's admin port")
	}
}

package monitor

import (
	"context"
	"time"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
)

const (
	// slowPaceFactor is how many intervals a pause may last before the user is told.
	slowPaceFactor = 5
	// minLastReading is the least time that is left for the last reading, however quick the others were.
	minLastReading = 250 * time.Millisecond
	// minOverdue is how long any reading may take without suggesting that the client has stopped answering.
	minOverdue = 5 * time.Second
)

// pace decides when a client is read.
type pace struct {
	interval     time.Duration
	sparesClient bool
	onSlow       func(reading, pause time.Duration) // nil once it has been called

	previous    time.Duration // how long the latest complete reading took
	wasHastened bool          // the latest pause was cut short for a last reading
}

// pauseAfter returns how long to wait after a complete reading. Time on the network counts too, because a busy client looks
// like a distant one.
func (p *pace) pauseAfter(ctx context.Context, reading time.Duration) time.Duration {
	p.previous = reading
	pause := p.interval
	if p.sparesClient {
		pause = max(pause, source.PauseAfter(reading))
	}
	if pause > slowPaceFactor*p.interval && p.onSlow != nil {
		p.onSlow(reading, pause)
		p.onSlow = nil
	}

	last, hasLast := p.untilLastReading(ctx)
	p.wasHastened = hasLast && last < pause && pause > xds.DefaultRefreshDelay
	if p.wasHastened {
		return last
	}
	return pause
}

// untilLastReading returns when a reading must begin to end before the deadline, even if it takes twice as long as the previous
// one. It returns false if there is no deadline, or that reading has been made.
func (p *pace) untilLastReading(ctx context.Context) (time.Duration, bool) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return 0, false
	}

	spare := time.Until(deadline) - max(2*p.previous, minLastReading)
	return max(spare, 0), spare > 0 || !p.wasHastened
}

// isOverdue reports whether an unfinished reading has taken much longer than the client usually needs.
func (p *pace) isOverdue(reading time.Duration) bool {
	return reading > max(minOverdue, p.previous*3/2)
}

package console

import (
	"slices"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"

	"github.com/edsctl/edsctl/internal/live/source"
)

// Countdown shows on a terminal how much of a time limit has passed, until the result is called.
func (p *Progress) Countdown(limit time.Duration) (done func()) {
	start := time.Now()
	return p.keepDrawing(func() { p.Set(float64(time.Since(start)) / float64(limit)) })
}

// ShowElapsed shows a spinner on a terminal, until a fraction is set or the result is called.
func (p *Progress) ShowElapsed() (done func()) {
	return p.keepDrawing(func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.bar == nil && time.Now().After(p.next) {
			p.bar = progressbar.NewOptions(-1, progressbar.OptionSetWriter(p.w), progressbar.OptionSetDescription(p.activity),
				progressbar.OptionSetSpinnerChangeInterval(0))
			p.spinning = true
		}
		if p.spinning {
			_ = p.bar.Add(1)
		}
	})
}

// ReadingProgress is ShowElapsed for running proxies. A control plane says for itself what it is waiting for.
func ReadingProgress(env *Process, sources []*source.Source) (done func()) {
	has := func(kind source.Kind) bool {
		return slices.ContainsFunc(sources, func(s *source.Source) bool { return s.Kind == kind })
	}
	if !has(source.Running) || has(source.ControlPlane) {
		return func() {}
	}
	return NewProgress(env, "reading proxies").ShowElapsed()
}

func (p *Progress) keepDrawing(draw func()) (done func()) {
	if !p.Terminal {
		return func() {}
	}
	stop := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		for ticks := time.Tick(100 * time.Millisecond); ; {
			select {
			case <-ticks:
				draw()
			case <-stop:
				return
			}
		}
	})
	return func() {
		close(stop)
		wg.Wait()
		p.Finish()
	}
}

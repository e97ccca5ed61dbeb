package cli

import (
	"sync"
	"time"
)

// countdown shows on a terminal how much of a time limit has passed, until the result is called.
func (p *progress) countdown(limit time.Duration) (done func()) {
	if !p.terminal {
		return func() {}
	}
	start := time.Now()
	stop := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		for ticks := time.Tick(100 * time.Millisecond); ; {
			select {
			case <-ticks:
				p.set(float64(time.Since(start)) / float64(limit))
			case <-stop:
				return
			}
		}
	})
	return func() {
		close(stop)
		wg.Wait()
		p.finish()
	}
}

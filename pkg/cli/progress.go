package cli

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/schollz/progressbar/v3"
)

const (
	barDelay    = time.Second      // shorter runs show no bar
	logInterval = 15 * time.Second // between progress lines when stderr is not a terminal
	barSteps    = 1000
)

// progress reports on a long computation: as a bar on a terminal, and otherwise as an occasional line.
type progress struct {
	w        io.Writer
	terminal bool
	activity string

	mu   sync.Mutex
	next time.Time // nothing is written before this
	bar  *progressbar.ProgressBar
	// spinning is set while bar shows no fraction.
	spinning bool
}

func newProgress(env *process, activity string) *progress {
	p := &progress{w: env.rawStderr(), terminal: isTerminal(env.rawStderr()), activity: activity, next: time.Now().Add(logInterval)}
	if p.terminal {
		p.next = time.Now().Add(barDelay)
	}
	return p
}

// set reports the fraction of the work that is done. Write errors are ignored: progress is not part of the result.
func (p *progress) set(done float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case time.Now().Before(p.next) || done >= 1:
	case p.terminal:
		if p.bar == nil || p.spinning {
			p.spinning = false
			p.bar = progressbar.NewOptions(barSteps, progressbar.OptionSetWriter(p.w), progressbar.OptionSetDescription(p.activity),
				progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionSetPredictTime(false))
		}
		_ = p.bar.Set(int(done * barSteps))
	default:
		fmt.Fprintf(p.w, "%s: %.1f%% done\n", p.activity, 100*done)
		p.next = time.Now().Add(logInterval)
	}
}

// counter returns a function to call after each of total steps. It is safe for concurrent use.
func (p *progress) counter(total int) (step func()) {
	var done atomic.Int64
	return func() { p.set(float64(done.Add(1)) / float64(total)) }
}

// bytes returns a function to call with the number of bytes read so far. If size is 0, a terminal shows that number.
func (p *progress) bytes(size int64) (read func(int64)) {
	if size > 0 {
		return func(n int64) { p.set(float64(n) / float64(size)) }
	}
	return func(n int64) {
		p.mu.Lock()
		defer p.mu.Unlock()
		if !p.terminal || time.Now().Before(p.next) {
			return
		}
		if p.bar == nil {
			p.bar = progressbar.NewOptions(-1, progressbar.OptionSetWriter(p.w), progressbar.OptionSetDescription(p.activity),
				progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionShowBytes(true), progressbar.OptionShowCount(),
				progressbar.OptionSetSpinnerChangeInterval(0))
		}
		_ = p.bar.Set64(n)
	}
}

// finish removes the bar.
func (p *progress) finish() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bar != nil {
		_ = p.bar.Clear()
		p.bar = nil
		p.spinning = false
	}
}

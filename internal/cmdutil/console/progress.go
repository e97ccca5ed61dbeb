package console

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

// Progress reports on a long computation: as a bar on a terminal, and otherwise as an occasional line.
type Progress struct {
	w        io.Writer
	Terminal bool
	activity string

	mu   sync.Mutex
	next time.Time // nothing is written before this
	bar  *progressbar.ProgressBar
	// spinning is set while bar shows no fraction.
	spinning bool
}

func NewProgress(env *Process, activity string) *Progress {
	p := &Progress{w: env.RawStderr(), Terminal: IsTerminal(env.RawStderr()), activity: activity, next: time.Now().Add(logInterval)}
	if p.Terminal {
		p.next = time.Now().Add(barDelay)
	}
	return p
}

// Set reports the fraction of the work that is done. Write errors are ignored: progress is not part of the result.
func (p *Progress) Set(done float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case time.Now().Before(p.next) || done >= 1:
	case p.Terminal:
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

// Counter returns a function to call after each of total steps. It is safe for concurrent use.
func (p *Progress) Counter(total int) (step func()) {
	var done atomic.Int64
	return func() { p.Set(float64(done.Add(1)) / float64(total)) }
}

// Bytes returns a function to call with the number of bytes read so far. If size is 0, a terminal shows that number.
func (p *Progress) Bytes(size int64) (read func(int64)) {
	if size > 0 {
		return func(n int64) { p.Set(float64(n) / float64(size)) }
	}
	return func(n int64) {
		p.mu.Lock()
		defer p.mu.Unlock()
		if !p.Terminal || time.Now().Before(p.next) {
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

// Finish removes the bar.
func (p *Progress) Finish() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bar != nil {
		_ = p.bar.Clear()
		p.bar = nil
		p.spinning = false
	}
}

package source

import (
	"fmt"
	"sync"
	"time"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// fetchOutput lets one goroutine at a time write to the user, because timers write notes while events arrive.
type fetchOutput struct {
	server *Server
	mu     sync.Mutex
}

func (o *fetchOutput) send(onEvent handler, ev *xds.Event) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return onEvent(ev)
}

func (o *fetchOutput) warnOfSlowPoll(text string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.server.OnSlowPoll(text)
}

// warnOfWait says that a wait is probably in vain.
func (o *fetchOutput) warnOfWait(text string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch s := o.server; {
	case s.OnWait != nil:
		s.OnWait(text)
	case s.OnSilence != nil:
		s.OnSilence(text)
	}
}

// reportSilence says in due time what is being waited for, unless its result is called first.
func (f *fetch) reportSilence() (cancel func()) {
	s := f.server
	causes := s.causesOf(f.Tracker)
	done := make(chan struct{})
	timer := time.AfterFunc(silenceAfter, func() {
		defer close(done)
		names, _ := f.requests.pending()
		what, _ := f.awaited.Load().(string)
		if s.AwaitsClusters() {
			names = nil
			what = "clusters"
		}
		isAwaited := what != ""

		switch {
		case !s.WasAsked():
			f.output.warnOfWait("still waiting for a connection to " + s.Dial.Target)
		case !s.hasAnswered.Load() && !isAwaited:
			f.output.warnOfWait(s.silenceNote(causes))
		case s.OnSilence == nil, f.hasNotedName.Load():
		case len(names) > 0:
			s.OnSilence(fmt.Sprintf("still waiting for %s: %s", escape.Count(len(names), "assignment"), phrase.QuotedList(names, phrase.Few)))
		case isAwaited:
			s.OnSilence("still waiting for " + what)
		}
	})
	return func() {
		if !timer.Stop() {
			<-done
		}
	}
}

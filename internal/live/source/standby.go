package source

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
)

// standby is a request for assignments that may take the place of the request for clusters. It holds back its events until it
// is adopted, so that its first response is not lost and need not be requested again.
type standby struct {
	list     *subscription.List
	onEvent  handler
	onAnswer func() // called when the first assignments have come
	cancel   context.CancelFunc

	answered, adopted, done chan struct{}
	tracker                 *xds.Tracker // set when done is closed, like err
	err                     error
	hasResponse             atomic.Bool

	mu   sync.Mutex // guards held, and onEvent until adopted is closed
	held []*xds.Event
}

func startStandby(ctx context.Context, o xds.Options, ask asker, onEvent handler, onAnswer func()) *standby {
	b := &standby{
		list: o.Subscriptions, onEvent: onEvent, onAnswer: onAnswer,
		answered: make(chan struct{}), adopted: make(chan struct{}), done: make(chan struct{}),
	}
	ctx, b.cancel = context.WithCancel(ctx)
	go func() {
		defer close(b.done)
		defer b.cancel()
		b.tracker, b.err = ask(ctx, o, func(ev *xds.Event) error { return b.handle(ctx, ev) })
	}()
	return b
}

func (b *standby) handle(ctx context.Context, ev *xds.Event) error {
	if ev.Kind == xds.Received {
		b.hasResponse.Store(true)
	}

	switch isHeld, isAdopted := b.hold(ev); {
	case isHeld:
		return nil
	case isAdopted:
		return b.onEvent(ev)
	case ev.Kind == xds.Closed:
		return xds.Stop(closeError(ev))
	case len(ev.Resources) == 0 || b.isAnswered():
		return xds.Stop(nil)
	}
	close(b.answered)
	b.onAnswer()
	select {
	case <-b.adopted:
		return b.onEvent(ev)
	case <-ctx.Done():
		return xds.Stop(nil)
	}
}

// hold keeps an event for later, unless it is a response or the end of the stream.
func (b *standby) hold(ev *xds.Event) (isHeld, isAdopted bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	isAdopted = isClosed(b.adopted)
	isHeld = !isAdopted && ev.Kind != xds.Received && ev.Kind != xds.Closed
	if isHeld {
		b.held = append(b.held, ev)
	}
	return isHeld, isAdopted
}

// await waits until the request has ended, or ctx has.
func (b *standby) await(ctx context.Context, patience time.Duration) {
	select {
	case <-b.done:
	case <-ctx.Done():
	case <-time.After(patience):
	}
}

// awaitAnswer waits until the request is no longer pending, or ctx has ended.
func (b *standby) awaitAnswer(ctx context.Context) {
	select {
	case <-b.answered:
	case <-b.done:
	case <-ctx.Done():
	}
}

func (b *standby) isPending() bool { return !b.isAnswered() && !isClosed(b.done) }

func (b *standby) isAnswered() bool { return isClosed(b.answered) }

// isEmpty reports whether the server has answered without any assignment.
func (b *standby) isEmpty() bool {
	return isClosed(b.done) && b.err == nil && b.hasResponse.Load() && !b.isAnswered()
}

// failure returns the error with which the request has ended, unless it only ran out of time.
func (b *standby) failure() error {
	if !isClosed(b.done) || errors.Is(b.err, context.DeadlineExceeded) {
		return nil
	}
	return b.err
}

// adopt passes on the events so far, and all that follow.
func (b *standby) adopt() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, ev := range b.held {
		_ = b.onEvent(ev) // a failure to write recurs with the next event
	}
	close(b.adopted)
}

func (b *standby) stop() {
	b.cancel()
	<-b.done
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

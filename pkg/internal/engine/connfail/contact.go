package connfail

import (
	"context"
	"sync/atomic"
)

// Contact records how far the requests under a context have come, which tells the kinds of silence apart.
type Contact struct {
	HasSent    atomic.Bool // a connection has taken a request
	HasHeaders atomic.Bool // a gRPC server has begun or ended a response

	RefusesClusters atomic.Bool // the request for the clusters of named assignments has ended with an error
	AwaitsClusters  atomic.Bool // named assignments are held back, or not yet polled, until that request is answered
	IgnoresClusters atomic.Bool // that wait has expired

	// IsWithheld, if set, is called while a request for named assignments is unanswered. It blocks until it can report whether
	// the server has them and waits for a request for more. An answer cancels ctx.
	IsWithheld func(ctx context.Context, overADS bool) bool
}

type contactKey struct{}

// WithContact returns a context whose requests are recorded in c.
func WithContact(ctx context.Context, c *Contact) context.Context {
	return context.WithValue(ctx, contactKey{}, c)
}

// ContactOf returns the record of a context, or an unused one if it has none.
func ContactOf(ctx context.Context) *Contact {
	if c, ok := ctx.Value(contactKey{}).(*Contact); ok {
		return c
	}
	return &Contact{}
}

package connfail

import (
	"context"
	"sync/atomic"

	"google.golang.org/grpc/stats"
)

// Contact records how far the requests under a context have come, which tells the kinds of silence apart.
type Contact struct {
	HasSent    atomic.Bool // a connection has taken a request
	HasHeaders atomic.Bool // a gRPC server has begun or ended a response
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

// ContactRecorder is the stats.Handler that records gRPC calls in their context's Contact.
type ContactRecorder struct{}

func (ContactRecorder) HandleRPC(ctx context.Context, event stats.RPCStats) {
	switch event.(type) {
	case *stats.OutHeader:
		ContactOf(ctx).HasSent.Store(true)
	case *stats.InHeader, *stats.InTrailer:
		ContactOf(ctx).HasHeaders.Store(true)
	}
}

func (ContactRecorder) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (ContactRecorder) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (ContactRecorder) HandleConn(context.Context, stats.ConnStats)                       {}

package xds

import (
	"context"
	"net"
	"time"
)

// dialMargin lets a request time out before its dialer does, so that the error is always the same.
const dialMargin = time.Second

type dialDeadlineKey struct{}

// withDialDeadline passes the deadline of a request to dialByDeadline. net/http dials with only the values of its context.
func withDialDeadline(ctx context.Context) context.Context {
	deadline, ok := ctx.Deadline()
	if !ok {
		return ctx
	}
	return context.WithValue(ctx, dialDeadlineKey{}, deadline.Add(dialMargin))
}

// dialByDeadline divides the time among the addresses of a name. Without a deadline, one that drops packets would get all of it.
func dialByDeadline(ctx context.Context, network, address string) (net.Conn, error) {
	deadline, _ := ctx.Value(dialDeadlineKey{}).(time.Time)
	return (&net.Dialer{Deadline: deadline}).DialContext(ctx, network, address)
}

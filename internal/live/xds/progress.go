package xds

import (
	"cmp"
	"context"
	"net"
	"net/http/httptrace"
	"sync/atomic"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/stats"

	"github.com/edsctl/edsctl/internal/base/connfail"
)

// progress is how far a connection has come, to tell a server that does not take it from one that does not answer. nil
// keeps nothing.
type progress struct{ at atomic.Int32 }

// The stages of a connection.
const (
	dialing   int32 = iota
	connected       // to the transport: the handshake of TLS begins, if there is one
	secured         // by TLS, or not to be
	ready           // for requests
)

func (p *progress) reach(stage int32) {
	if p != nil {
		p.at.Store(stage)
	}
}

// unready says which answer is waited for on the way to a connection; nil: it is there.
func (p *progress) unready(method string) *StreamError {
	if p == nil {
		return nil
	}
	var stage string
	switch p.at.Load() {
	case dialing:
		stage = connfail.InDial
	case connected:
		stage = connfail.InHandshake
	case secured:
		stage = connfail.InPreface
	default:
		return nil
	}
	return &StreamError{Method: method, Code: codes.DeadlineExceeded, Text: stage + ": " + connfail.NoAnswer, unready: true}
}

// tracedCredentials tell how far gRPC has come.
type tracedCredentials struct {
	credentials.TransportCredentials
	progress   *progress
	serverName string // sent instead of the authority, if set
}

func (c tracedCredentials) ClientHandshake(ctx context.Context, authority string, conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	c.progress.reach(connected)
	keepAlive(conn)
	secure, info, err := c.TransportCredentials.ClientHandshake(ctx, cmp.Or(c.serverName, authority), conn)
	if err == nil {
		c.progress.reach(secured)
	}
	return secure, info, err
}

// keepAlive has a quiet connection probed every 15 seconds, as net/http does. gRPC leaves the period to the system, which waits
// two hours, and most servers refuse pings that are less than five minutes apart.
func keepAlive(conn net.Conn) {
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true}) // the pings remain if the system refuses
	}
}

func (c tracedCredentials) Clone() credentials.TransportCredentials {
	return tracedCredentials{c.TransportCredentials.Clone(), c.progress, c.serverName}
}

// traced is a context for one request of net/http, which tells how far it has come.
func (p *progress) traced(ctx context.Context, contact *connfail.Contact) context.Context {
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { p.reach(dialing) },
		ConnectDone: func(_, _ string, err error) {
			if err == nil {
				p.reach(connected)
			}
		},
		GotConn: func(httptrace.GotConnInfo) {
			p.reach(ready)
			contact.HasSent.Store(true)
		},
	})
}

// contactRecorder is the stats.Handler that records gRPC calls in a Contact.
type contactRecorder struct{ contact *connfail.Contact }

func (r contactRecorder) HandleRPC(_ context.Context, event stats.RPCStats) {
	switch event.(type) {
	case *stats.OutHeader:
		r.contact.HasSent.Store(true)
	case *stats.InHeader, *stats.InTrailer:
		r.contact.HasHeaders.Store(true)
	}
}

func (contactRecorder) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (contactRecorder) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (contactRecorder) HandleConn(context.Context, stats.ConnStats)                       {}

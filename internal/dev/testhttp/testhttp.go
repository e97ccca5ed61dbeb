// Package testhttp runs HTTP servers without a socket, as synctest requires.
package testhttp

import (
	"context"
	"net"
	"net/http"
	"sync"
	"testing"
)

// Serve runs a server until the test ends, and returns the function that connects to it.
func Serve(t *testing.T, handler http.Handler) func(context.Context) (net.Conn, error) {
	listener := &pipeListener{pending: make(chan net.Conn), closed: make(chan struct{})}
	server := &http.Server{Handler: handler}   //nolint:gosec // only the test can connect
	go func() { _ = server.Serve(listener) }() // Close ends it
	t.Cleanup(func() { _ = server.Close() })
	return listener.dial
}

// pipeListener connects through net.Pipe. A deadline of gRPC's bufconn can expire after it was cleared, which makes an HTTP server
// close the connection between two requests.
type pipeListener struct {
	pending chan net.Conn
	closed  chan struct{}
	closing sync.Once
}

func (l *pipeListener) dial(ctx context.Context) (net.Conn, error) {
	client, server := net.Pipe()
	select {
	case l.pending <- server:
		return client, nil
	case <-l.closed:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.pending:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error {
	l.closing.Do(func() { close(l.closed) })
	return nil
}

func (*pipeListener) Addr() net.Addr {
	return &net.UnixAddr{Net: "pipe", Name: "pipe"}
}

package xds

import (
	"context"
	"net"
	"sync"
)

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// requestFirst makes connections that are not read before something is written. If a server closes or greets at once, net/http
// otherwise races the request against that, and the same server gets several diagnoses.
func requestFirst(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}

		readable := make(chan struct{})
		allowReads := sync.OnceFunc(func() { close(readable) })
		return &requestFirstConn{Conn: conn, readable: readable, allowReads: allowReads}, nil
	}
}

type requestFirstConn struct {
	net.Conn
	readable   <-chan struct{}
	allowReads func()
}

func (c *requestFirstConn) Read(b []byte) (int, error) {
	<-c.readable
	return c.Conn.Read(b)
}

func (c *requestFirstConn) Write(b []byte) (int, error) {
	defer c.allowReads()
	return c.Conn.Write(b)
}

func (c *requestFirstConn) Close() error {
	defer c.allowReads()
	return c.Conn.Close()
}

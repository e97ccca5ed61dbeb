package kube

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"time"

	gorilla "github.com/gorilla/websocket"
	"k8s.io/client-go/transport/websocket"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
)

const (
	forwardProtocol = "portforward.k8s.io"
	// pingPeriod keeps load balancers in front of the API server from closing an idle watch.
	pingPeriod = 10 * time.Second
)

// forward connects to a port on a pod's loopback address. No local port is opened, so no other process can use the
// connection. ctx applies until forward returns.
func (c *Cluster) forward(ctx context.Context, p *pod, port int) (net.Conn, error) {
	tunnel, err := c.upgrade(ctx, c.url(resource{"v1", "pods"}, p.Metadata.Namespace, p.Metadata.Name, "portforward"))
	switch {
	case statusOf(err) == http.StatusNotFound:
		return nil, fmt.Errorf("the pod is gone: %w", err)
	case err != nil:
		return nil, fmt.Errorf("create pods/portforward: %w", err)
	}
	defer context.AfterFunc(ctx, func() { _ = tunnel.Close() })()
	conn, err := openStreams(tunnel, port)
	if err != nil {
		_ = tunnel.Close()
		return nil, fmt.Errorf("forward port %d: %w", port, err)
	}
	return conn, nil
}

// upgrade returns a connection that carries SPDY. Some gateways in front of an API server pass only WebSockets, so these
// are the fallback. They are not the first choice because they need the verb get in addition to create.
func (c *Cluster) upgrade(ctx context.Context, u *url.URL) (io.ReadWriteCloser, error) {
	header := http.Header{"Connection": {"Upgrade"}, "Upgrade": {spdy.HeaderSpdy31}, httpstream.HeaderProtocolVersion: {forwardProtocol}}
	resp, err := c.send(ctx, c.upgrades, http.MethodPost, u, header, http.StatusSwitchingProtocols)
	if err == nil {
		if tunnel, ok := resp.Body.(io.ReadWriteCloser); ok {
			return tunnel, nil
		}
		return nil, errors.Join(errors.New("the server did not switch protocols"), resp.Body.Close())
	}
	if status := statusOf(err); status != 0 && status != http.StatusNotFound && status != http.StatusUnauthorized {
		if conn, socketErr := c.dialWebSocket(ctx, *u); socketErr == nil {
			return &webSocket{Conn: conn}, nil
		}
	}
	return nil, err
}

func (c *Cluster) dialWebSocket(ctx context.Context, u url.URL) (*gorilla.Conn, error) {
	transport, holder, err := websocket.RoundTripperFor(c.config)
	if err != nil {
		return nil, err
	}
	req := &http.Request{Method: http.MethodGet, URL: &u, Header: http.Header{}}
	return websocket.Negotiate(transport, holder, req.WithContext(ctx), spdy.HeaderSpdy31+"+"+forwardProtocol)
}

// webSocket presents the messages of a WebSocket as a stream of bytes.
type webSocket struct {
	*gorilla.Conn
	unread []byte
}

func (w *webSocket) Read(p []byte) (n int, err error) {
	for len(w.unread) == 0 {
		_, w.unread, err = w.ReadMessage()
		if err != nil {
			return 0, err
		}
	}
	n = copy(p, w.unread)
	w.unread = w.unread[n:]
	return n, nil
}

func (w *webSocket) Write(p []byte) (int, error) {
	if err := w.WriteMessage(gorilla.BinaryMessage, p); err != nil {
		return 0, err
	}
	return len(p), nil
}

// openStreams starts the two streams of a forwarded connection: one for the kubelet's errors and one for the data.
func openStreams(tunnel io.ReadWriteCloser, port int) (net.Conn, error) {
	session, err := spdy.NewClientConnectionWithPings(streamConn{tunnel}, pingPeriod)
	if err != nil {
		return nil, err
	}
	open := func(kind string) (httpstream.Stream, error) {
		return session.CreateStream(http.Header{"Streamtype": {kind}, "Port": {strconv.Itoa(port)}, "Requestid": {"0"}})
	}
	failures, err := open("error")
	if err != nil {
		return nil, err
	}
	data, err := open("data")
	if err != nil {
		return nil, err
	}
	f := &forwarded{Stream: data, session: session, tunnel: tunnel, failure: sync.OnceValue(func() error {
		if message, _ := io.ReadAll(io.LimitReader(failures, 1<<12)); len(message) > 0 {
			return fmt.Errorf("forward port %d: %s", port, message)
		}
		return io.EOF
	})}
	go func() { _ = f.failure() }() // an unread stream would block the other
	return streamConn{f}, nil
}

// forwarded is the data stream of a forwarded connection.
type forwarded struct {
	httpstream.Stream
	session, tunnel io.Closer
	failure         func() error // waits for the end of the error stream
}

// Read reports the kubelet's error, such as a refused connection, in place of the end of the data.
func (f *forwarded) Read(p []byte) (int, error) {
	n, err := f.Stream.Read(p)
	if errors.Is(err, io.EOF) {
		err = f.failure()
	}
	return n, err
}

func (f *forwarded) Close() error {
	err := f.tunnel.Close() // first, so that a stalled connection cannot block the session's farewell
	_ = f.session.Close()
	return err
}

// streamConn is a net.Conn without addresses and deadlines. Its users close it when their context ends.
type streamConn struct{ io.ReadWriteCloser }

func (streamConn) LocalAddr() net.Addr              { return &net.TCPAddr{} }
func (streamConn) RemoteAddr() net.Addr             { return &net.TCPAddr{} }
func (streamConn) SetDeadline(time.Time) error      { return nil }
func (streamConn) SetReadDeadline(time.Time) error  { return nil }
func (streamConn) SetWriteDeadline(time.Time) error { return nil }

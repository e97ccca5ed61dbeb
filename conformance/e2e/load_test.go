//go:build e2e

package e2e

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// The behaviours of a backend.
var (
	healthy = respond(http.StatusOK)
	hanging = func(_ http.ResponseWriter, req *http.Request) { <-req.Context().Done() }
	closing = raw("")
)

func respond(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(fromBackend, "true")
		w.WriteHeader(status)
	}
}

// grpcStatus answers a gRPC call with headers only.
func grpcStatus(code string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("content-type", "application/grpc")
		w.Header().Set("grpc-status", code)
	}
}

// fromBackend marks the responses that are not refusals by Envoy.
const fromBackend = "x-answered"

// raw sends some bytes and closes the connection.
func raw(reply string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		_, _ = io.WriteString(conn, reply) // Envoy may have closed the connection
		_ = conn.Close()
	}
}

// oneIn fails every nth request.
func oneIn(n int64) http.HandlerFunc {
	var count atomic.Int64
	return func(w http.ResponseWriter, req *http.Request) {
		if count.Add(1)%n == 0 {
			w.WriteHeader(http.StatusInternalServerError)
		} else {
			healthy(w, req)
		}
	}
}

// backend sets a variable to the port of a server, and returns the function that changes its behaviour.
func (r *rig) backend(name string, behaviour http.HandlerFunc) (change func(http.HandlerFunc)) {
	var current atomic.Pointer[http.HandlerFunc]
	current.Store(&behaviour)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) { (*current.Load())(w, req) }))
	r.t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	r.vars[name] = portOf(server.Listener.Addr())
	return func(next http.HandlerFunc) { current.Store(&next) }
}

// dead sets $DEAD to a port that refuses connections, and that nothing else can take during the test.
func (r *rig) dead() *rig {
	r.t.Helper()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	r.must(err)
	r.t.Cleanup(func() { _ = syscall.Close(fd) })
	r.must(syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	address, err := syscall.Getsockname(fd)
	r.must(err)
	r.vars["DEAD"] = strconv.Itoa(address.(*syscall.SockaddrInet4).Port)
	return r
}

// clients send requests through the rig's listener, and count what they receive.
type clients struct {
	url          string
	grpc         bool
	http         *http.Client
	sent, failed atomic.Int64
}

// The clients send at most 200 requests a second.
const (
	clientCount = 4
	clientPause = 20 * time.Millisecond
)

func (r *rig) clients(timeout time.Duration, reconnect bool) *clients {
	transport := &http.Transport{MaxIdleConnsPerHost: clientCount, DisableKeepAlives: reconnect}
	r.t.Cleanup(transport.CloseIdleConnections)
	return &clients{url: r.expand("http://127.0.0.1:$LISTENER/"), http: &http.Client{Timeout: timeout, Transport: transport}}
}

// succeeds sends one request. It fails by a 5xx, a reset, a refusal by Envoy or the gRPC status UNAVAILABLE.
func (c *clients) succeeds(ctx context.Context) bool {
	// Go repeats a GET that fails on a connection which it has used before, and that would hide the failure.
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url, nil)
	if err != nil {
		return false
	}
	if c.grpc {
		req.Header.Set("content-type", "application/grpc")
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return false
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.Header.Get("grpc-status") == "14" {
		return false
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return err == nil && (resp.StatusCode < 400 || resp.StatusCode < 500 && resp.Header.Get(fromBackend) != "")
}

// burst sends some requests as fast as they are answered, and does not count them.
func (c *clients) burst(ctx context.Context, requests int) {
	var all sync.WaitGroup
	for range clientCount {
		all.Go(func() {
			for range requests / clientCount {
				c.succeeds(ctx)
			}
		})
	}
	all.Wait()
}

// run sends requests until stop is called.
func (c *clients) run(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	for range clientCount {
		all.Go(func() {
			for ok := c.succeeds(ctx); ctx.Err() == nil; ok = c.succeeds(ctx) {
				c.sent.Add(1)
				if !ok {
					c.failed.Add(1)
				}
				time.Sleep(clientPause)
			}
		})
	}
	return func() {
		cancel()
		all.Wait()
	}
}

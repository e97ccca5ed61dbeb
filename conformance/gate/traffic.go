package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
	"github.com/edsctl/edsctl/internal/dev/fieldchange"
)

const (
	// refusedToStart is the number of failures if Envoy exits instead of serving.
	refusedToStart = -1

	firstBackend, backendCount = 11, 8
	repeats                    = 8 // of each request
)

// backends are the servers behind the placeholder ports.
type backends struct {
	server *http.Server
	ports  map[uint32]uint32
}

func startBackends() (*backends, error) {
	b := &backends{ports: map[uint32]uint32{}, server: &http.Server{
		ReadHeaderTimeout: time.Minute,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/gone") { // it has to be rewritten
				w.WriteHeader(http.StatusNotFound)
			}
		}),
	}}
	for i := range uint32(backendCount) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			b.close()
			return nil, err
		}
		b.ports[firstBackend+i] = uint32(l.Addr().(*net.TCPAddr).Port)
		go func() { _ = b.server.Serve(l) }() // it ends with close
	}
	return b, nil
}

func (b *backends) close() { _ = b.server.Close() }

// countFailures starts an Envoy and returns how many requests it does not answer with status 200. Its listeners are Unix
// sockets, so that no other program can take their place.
func countFailures(ctx context.Context, envoy, name string, bootstrap proto.Message, b *backends) (int, error) {
	socketOf := func(port uint32) string { return fmt.Sprintf("%s.%d.sock", name, port) }
	bootstrap = proto.Clone(bootstrap)
	fieldchange.Visit(bootstrap, func(_ string, m protoreflect.Message) bool {
		if address, ok := m.Interface().(*corev3.Address); ok {
			if port := address.GetSocketAddress().GetPortValue(); port >= firstBackend {
				address.GetSocketAddress().PortSpecifier = &corev3.SocketAddress_PortValue{PortValue: b.ports[port]}
			} else {
				address.Address = &corev3.Address_Pipe{Pipe: &corev3.Pipe{Path: socketOf(port)}}
			}
		}
		return false
	})
	if err := writeBootstrap(name+".run.json", bootstrap); err != nil {
		return 0, err
	}
	const timeout = 3 * time.Minute
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	p, err := envoyrun.Start(ctx, envoy, "", name+".run.json", "info")
	if err != nil {
		return 0, err
	}
	defer p.Stop()
	started := func() bool { return strings.Contains(p.Log(), "starting workers") }
	if err := p.WaitFor(timeout, started); errors.Is(err, envoyrun.ErrNotReady) {
		return 0, err
	}
	if !started() {
		return refusedToStart, ctx.Err()
	}
	failures := 0
	for _, r := range []struct {
		listener          uint32
		host, path, extra string
	}{
		{1, "shop.example", "/health", ""}, {1, "shop.example", "/api/cart", "x-staff"}, {1, "shop.example", "/api/cart", ""},
		{1, "shop.example", "//gone/page", ""}, {1, "shop.example", "/v2/cart", ""}, {1, "www.shop.example", "/", ""},
		{1, "files.example", "/images/a.png", "x-user"}, {1, "files.example", "/docs/index", ""}, {2, "any.example", "/", ""},
	} {
		for i := range repeats {
			if err := send(ctx, socketOf(r.listener), "http://"+r.host+r.path, r.extra, i); err != nil {
				failures += repeats - i // do not wait for the same timeout again
				break
			}
		}
	}
	return failures, ctx.Err()
}

func send(ctx context.Context, socket, url, header string, i int) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	if header != "" {
		request.Header.Set(header, fmt.Sprint("user-", i))
	}
	transport := &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return dialWhenListening(ctx, socket)
	}}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	if err := response.Body.Close(); err != nil || response.StatusCode == http.StatusOK {
		return err
	}
	return errors.New(response.Status)
}

// dialWhenListening allows for the time between Envoy's last log line and its call of listen.
func dialWhenListening(ctx context.Context, socket string) (conn net.Conn, err error) {
	for range 20 {
		conn, err = new(net.Dialer).DialContext(ctx, "unix", socket)
		if err == nil {
			break
		}
		time.Sleep(50 * time.Millisecond)
	}
	return conn, err
}

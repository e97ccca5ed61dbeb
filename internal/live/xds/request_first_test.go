package xds

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// hastyServer is a connection whose other end has sent all it will send. A write takes longer than reading that.
type hastyServer struct {
	net.Conn
	sent     io.Reader
	isClosed atomic.Bool
}

func (s *hastyServer) Read(b []byte) (int, error) { return s.sent.Read(b) }

func (s *hastyServer) Write(b []byte) (int, error) {
	time.Sleep(20 * time.Millisecond)
	if s.isClosed.Load() {
		return 0, net.ErrClosed
	}
	return len(b), nil
}

func (s *hastyServer) Close() error {
	s.isClosed.Store(true)
	return nil
}

func TestServerThatActsBeforeTheRequestGivesOneError(t *testing.T) {
	t.Parallel()
	for sent, want := range map[string]string{
		"":                     ": EOF",
		"\x00\x00\x06\x04\x00": "malformed HTTP response",
	} {
		connect := func(context.Context) (net.Conn, error) { return &hastyServer{sent: strings.NewReader(sent)}, nil }
		client, base, err := (&Dial{Plaintext: true, Connect: connect}).httpClient(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, base, nil)
		if err != nil {
			t.Fatal(err)
		}

		response, err := client.Do(request)
		if err == nil {
			_ = response.Body.Close()
			t.Fatalf("%q was taken for a response", sent)
		}
		if !strings.Contains(err.Error(), want) {
			t.Errorf("after %q: %v, want %q", sent, err, want)
		}
	}
}

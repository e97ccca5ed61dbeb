package monitor

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/live/xds"
)

func TestEachReasonOfAnOutageIsReportedOnce(t *testing.T) {
	s := newSession(t)
	fail := func(status int, text string) {
		s.handle(&xds.Event{Kind: xds.Closed, Retry: time.Second, Err: &xds.StreamError{Code: codes.Unavailable, HTTP: status, Text: text}})
	}
	fail(0, "read tcp 127.0.0.1:50001: reset")
	fail(0, "x509: expired")
	fail(0, "read tcp 127.0.0.1:50002: reset")
	fail(0, "x509: expired")
	fail(502, "no body")
	fail(503, "no body")
	s.handle(&xds.Event{Kind: xds.Resumed})
	fail(0, "x509: expired")
	s.handle(&xds.Event{Kind: xds.Closed, Retry: -1, Err: &xds.StreamError{Code: codes.DeadlineExceeded}})

	var got []string
	for _, ev := range s.events {
		if ev.Kind == Disconnected {
			got = append(got, ev.Text)
		}
	}
	want := []string{
		"Unavailable: read tcp 127.0.0.1:50001: reset (reconnecting)",
		"Unavailable: x509: expired (reconnecting)",
		"HTTP status 502: no body (reconnecting)",
		"HTTP status 503: no body (reconnecting)",
		"Unavailable: x509: expired (reconnecting)",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestWarningOfPlaintext(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"why", "status"} {
		for args, want := range map[string]struct{ warns, sends bool }{
			"ADDRESS -H x-token:canary":             {warns: true, sends: true},
			"ADDRESS -H x-token:canary --plaintext": {sends: true},
			"admin://ADDRESS -H x-token:canary":     {sends: true},
			"http://ADDRESS -H x-token:canary":      {sends: true},
			"ADDRESS":                               {},
		} {
			var sent atomic.Bool
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				sent.Store(r.Header.Get("x-token") == "canary")
				w.WriteHeader(http.StatusNotFound)
			}))
			line := command + " " + strings.Replace(args, "ADDRESS", server.Listener.Addr().String(), 1)
			stdout, stderr, _ := runMain(t, strings.Fields(line)...)
			server.Close()
			if warns := strings.Contains(stderr, "warning:"); warns != want.warns || sent.Load() != want.sends || strings.Contains(stdout+stderr, "canary") {
				t.Errorf("%s: the header was sent: %v, want %+v; got:\n%s%s", line, sent.Load(), want, stdout, stderr)
			}
		}
	}
}

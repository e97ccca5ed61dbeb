package source

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/edsctl/edsctl/internal/live/xds"
)

func TestOutageDoesNotMakeAnEnvoyARESTServer(t *testing.T) {
	t.Parallel()
	var isDown atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case isDown.Load():
			http.NotFound(w, r)
		case r.URL.Path == "/config_dump":
			_, _ = io.WriteString(w, `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump"}]}`)
		default:
			_, _ = io.WriteString(w, "{}")
		}
	}))
	defer server.Close()

	ref := Ref{Arg: server.URL}
	dial := xds.Dial{Target: server.Listener.Addr().String(), Plaintext: true}
	known, unknown := &Client{Dial: dial}, &Client{Dial: dial}
	if _, err := known.Read(t.Context(), ForFetch); err != nil {
		t.Fatal(err)
	}

	isDown.Store(true)
	for client, want := range map[*Client]bool{known: false, unknown: true} {
		_, err := client.Read(t.Context(), ForFetch)
		if got := ref.MayBeRESTServer(client); got != want {
			t.Errorf("after %v, MayBeRESTServer = %t, want %t", err, got, want)
		}
	}
}

package source

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/live/xds"
)

func TestPagesAreFetchedOnce(t *testing.T) {
	pages := map[string]string{
		"/config_dump": `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "version_info": "7"}]}`,
		"/clusters":    `{"cluster_statuses": [{"name": "web"}]}`,
		"/stats":       "control_plane.connected_state: 0\n",
	}
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		_, _ = io.WriteString(w, pages[r.URL.Path])
	}))
	defer server.Close()
	c := &Client{Dial: xds.Dial{Target: server.Listener.Addr().String(), Plaintext: true}}
	if _, err := c.Read(t.Context(), AsFile); err != nil {
		t.Fatal(err)
	}
	if got := c.State(); got.CDSVersion != "7" || got.Find(admindump.Subject{}, admindump.Disconnected) == nil {
		t.Errorf("got the state %+v", got)
	}
	if n := requests.Load(); n != 3 {
		t.Errorf("got %d requests, want 3", n)
	}
}

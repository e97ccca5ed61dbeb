package drift

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	statusv3 "github.com/envoyproxy/go-control-plane/envoy/service/status/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/project/applied"
	"github.com/edsctl/edsctl/pkg/diag"
)

func TestBadReplies(t *testing.T) {
	t.Parallel()
	pages := web(hosts(1)...).pages("bad")
	reply := func(length, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			if length != "" {
				w.Header().Set("Content-Length", length)
			}
			_, _ = io.WriteString(w, body)
		}
	}
	tests := []struct {
		name, want string
		handler    http.HandlerFunc
	}{
		{"truncated JSON", "truncated", reply("", `{"key": "CANARY`)},
		{"truncated body", "truncated", reply("100", `{"key": "CANARY`)},
		{"oversized", "larger than", reply("2000000", "{")},
		{"HTML", "Envoy", reply("", "<html>CANARY")},
		{"other JSON", "Envoy", reply("", `{"key": "CANARY"}`)},
		{"empty", "Envoy", reply("", "")},
		{"not found", "404", http.NotFound},
		{"endless", "larger than", func(w http.ResponseWriter, _ *http.Request) {
			for err := error(nil); err == nil; {
				_, err = w.Write(make([]byte, 1<<16))
			}
		}},
	}
	good := startEnvoy(t, "good", web(hosts(1)...))
	for _, tt := range tests {
		for _, page := range []string{"/config_dump", "/clusters"} {
			t.Run(tt.name+page, func(t *testing.T) {
				bad := startServer(t, "bad", func(w http.ResponseWriter, r *http.Request) {
					if r.URL.Path == page {
						tt.handler(w, r)
					} else {
						reply("", pages[r.URL.Path])(w, r)
					}
				})
				report := run(t, []Source{bad, good}, Options{})
				checkReport(t, report, "unreachable in_sync")
				get, done := bad.Dial.OpenAdmin()
				defer done()
				_, _, fetchErr := applied.Read(bad.Dial.Target, func(page string) ([]byte, error) { return get(t.Context(), page) }, nil)
				for _, err := range []error{report.Proxies[0].Err, fetchErr} {
					if err == nil || !strings.Contains(err.Error(), tt.want) || strings.Contains(err.Error(), "CANARY") {
						t.Errorf("got the error %v, want one with %q and no secret", err, tt.want)
					}
				}
			})
		}
	}
}

func TestStalledReply(t *testing.T) {
	t.Parallel()
	stalled := startServer(t, "stalled", func(w http.ResponseWriter, r *http.Request) {
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	})
	if err := run(t, []Source{stalled}, Options{Timeout: 50 * time.Millisecond}).Proxies[0].Err; !errors.Is(err, ErrTimeout) {
		t.Errorf("got %v, want a timeout", err)
	}
}

func TestSavedProxies(t *testing.T) {
	t.Chdir(t.TempDir())
	checked := web(fakeHost{n: 1}, fakeHost{n: 2, flag: "failed_outlier_check"})
	checked.settings = `"outlier_detection": {},`
	healthy := web(hosts(1, 2)...)
	healthy.settings = checked.settings
	current, stale := healthy.pages("a"), web(hosts(1)...).with("static", hosts(9)...).pages("c")
	for name, content := range map[string]string{
		"a.dump.json": current["/config_dump"], "a.clusters.json": current["/clusters"],
		"b.json":             "\ufeff" + checked.pages("b")["/config_dump"],
		"c.json":             stale["/clusters"],
		"config_dump-d.json": current["/config_dump"], "stats-d": `{"stats": [{"name": "control_plane.connected_state", "value": 0}]}`,
		"e.json": "",
	} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	report := run(t, SavedProxies(t.Context(), []string{".", "b.json", "absent"}, input.Options{}), Options{})
	checkReport(t, report, "in_sync in_sync stale disconnected unreachable unreachable | web [c.json] 50% missing .2")
}

type recordedCSDS struct {
	statusv3.UnimplementedClientStatusDiscoveryServiceServer
	file string
}

func (r recordedCSDS) FetchClientStatus(context.Context, *statusv3.ClientStatusRequest) (*statusv3.ClientStatusResponse, error) {
	data, err := os.ReadFile("../../../../testdata/vectors/envoy-xds/grpc/" + r.file)
	reply := &statusv3.ClientStatusResponse{}
	return reply, errors.Join(err, protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(data, reply))
}

// TestCSDS replays what grpc-go reported before and after it rejected an update.
func TestCSDS(t *testing.T) {
	t.Parallel()
	var sources []Source
	for _, file := range []string{"lifecycle.csds-1.json", "lifecycle.csds-2.json"} {
		lis, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		server := grpc.NewServer()
		statusv3.RegisterClientStatusDiscoveryServiceServer(server, recordedCSDS{file: file})
		go func() { _ = server.Serve(lis) }()
		t.Cleanup(server.Stop)
		sources = append(sources, Live{Client: &source.Client{Name: file, Kind: diag.GRPC, Dial: xds.Dial{Target: lis.Addr().String(), Plaintext: true}}})
	}
	proxies := run(t, sources, Options{}).Proxies
	if proxies[0].State != InSync || proxies[1].State != Rejected || !strings.Contains(proxies[1].Reason, "priority 1 missing") {
		t.Errorf("got %+v and %+v", proxies[0], proxies[1])
	}
}

func TestRejectedResourceIsNotPrinted(t *testing.T) {
	t.Parallel()
	s := newSnapshot("client", nil)
	s.addClientResource(xds.ClientResource{TypeURL: envoyapi.AssignmentURL(envoyapi.V3), Name: "web", Status: "NACKED", Error: `zero weight: endpoint:{key:"CANARY"}`})
	if p := s.verdict(nil, false); p.State != Rejected || p.Reason != "rejected an update of web: zero weight: ..." {
		t.Errorf("got %+v", p)
	}
}

// FuzzAdminPages checks that a proxy which can be read never differs from itself.
func FuzzAdminPages(f *testing.F) {
	seed := web(fakeHost{n: 1, tag: "x"}, fakeHost{n: 2, flag: "pending_dynamic_removal"}).pages("a")
	f.Add(seed["/config_dump"], seed["/clusters"], seed["/stats"])
	f.Add("", "web::192.0.2.1:80::health_flags::healthy", `{"stats": [{"name": "cluster.web.update_rejected", "value": 1}]}`)
	f.Fuzz(func(t *testing.T, dump, clusters, stats string) {
		p := &admindump.Pages{Stats: []byte(stats)}
		_, _ = addPage(p, []byte(dump), false), addPage(p, []byte(clusters), false) // either may be enough
		a, b := newSnapshot("a", nil), newSnapshot("b", nil)
		if newDecoder(true).decode(a, p) != nil || newDecoder(true).decode(b, p) != nil {
			return
		}
		expectConsensus([]*snapshot{a, b})
		for name, changes := range new(problemSet).add(b) {
			for _, c := range changes {
				if c.Kind != PendingRemoval && c.Kind != Warming {
					t.Errorf("cluster %q: %+v", name, c)
				}
			}
		}
	})
}

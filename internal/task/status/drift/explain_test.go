package drift

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/eds"
)

// fixedADS answers each first request of a state-of-the-world stream.
type fixedADS struct {
	discoveryv3.UnimplementedAggregatedDiscoveryServiceServer
	version, identifier string
	clusters            []string
	// assignments has the address of each one's host. Each request for clusters moves on to the next map, up to the last.
	assignments []map[string]string
	adsMode     bool // it answers only requests for all its assignments
	silent      bool

	requests atomic.Int32
}

func (a *fixedADS) StreamAggregatedResources(stream discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesServer) error {
	for {
		req, err := stream.Recv()
		if err != nil {
			return err
		}
		messages, answers := a.resources(req)
		if !answers {
			continue
		}
		resp := &discoveryv3.DiscoveryResponse{
			TypeUrl: req.GetTypeUrl(), VersionInfo: a.version, Nonce: "n", ControlPlane: &corev3.ControlPlane{Identifier: a.identifier},
		}
		for _, m := range messages {
			packed, err := anypb.New(m)
			if err != nil {
				return err
			}
			resp.Resources = append(resp.Resources, packed)
		}
		if err := stream.Send(resp); err != nil {
			return err
		}
	}
}

func (a *fixedADS) resources(req *discoveryv3.DiscoveryRequest) (messages []proto.Message, answers bool) {
	if a.silent || req.GetResponseNonce() != "" {
		return nil, false
	}
	if req.GetTypeUrl() == xds.ClusterURL(xds.V3) {
		a.requests.Add(1)
		for _, name := range a.clusters {
			messages = append(messages, parseCluster(fmt.Sprintf(`{"name": %q, "type": "EDS", %s,
				"eds_cluster_config": {"eds_config": {"ads": {}, "resource_api_version": "V3", "initial_fetch_timeout": "2s"}}}`, name, clusterMetadata)))
		}
		return messages, true
	}
	for name, address := range a.assignments[min(int(a.requests.Load()), len(a.assignments))-1] {
		text := strings.Replace(assignmentYAML(address), "web", name, 1)
		switch asked := len(req.GetResourceNames()) == 0 || slices.Contains(req.GetResourceNames(), name); {
		case asked:
			messages = append(messages, eds.NewLoader(eds.Options{}).Load("a.yaml", []byte(text), true).Resources[0].Assignment)
		case a.adsMode:
			return nil, false
		}
	}
	return messages, true
}

func (a *fixedADS) start(t *testing.T) *ControlPlane {
	t.Helper()
	return &ControlPlane{Options: startADS(t, a)}
}

// serving returns a server with the cluster web, whose host is the next of 192.0.2.n at each comparison.
func serving(version string, numbers ...int) *fixedADS {
	a := &fixedADS{version: version, clusters: []string{"web"}}
	for _, n := range numbers {
		a.assignments = append(a.assignments, map[string]string{"web": fmt.Sprint("192.0.2.", n)})
	}
	return a
}

// holding returns a proxy that has the host 192.0.2.n in web under a version.
func holding(version string, n int) fakeEnvoy {
	return web(hosts(n)...).withStats(fmt.Sprintf("cluster.web.version_text: %q\n", version))
}

func (f fakeEnvoy) andStats(lines ...string) fakeEnvoy {
	return f.withStats(f.stats + strings.Join(lines, "\n") + "\n")
}

// explanations returns the state of the only proxy, followed by REASON:SUBJECT=EXPLANATION for each of its reasons.
func explanations(r *Report) (summary, messages string) {
	summary = string(r.Proxies[0].State)
	for _, reason := range r.Proxies[0].Reasons {
		summary += " " + string(reason.Code) + ":" + reason.Subject
		messages += reason.Detail
		if reason.Explanation != nil {
			summary += "=" + string(reason.Explanation.Code)
			messages += reason.Explanation.Message
		}
	}
	return summary, messages
}

func TestExplanations(t *testing.T) {
	t.Parallel()
	waiting := web().andStats("cluster.web.update_success: 0")
	rejectedBoth := holding("1", 1).with("db", hosts(5)...).andStats("cluster.web.update_rejected: 1", "cluster.db.update_rejected: 1")
	both := []string{"web", "db"}
	for _, tt := range []struct {
		name       string
		proxy      fakeEnvoy
		server     *fixedADS
		want, text string
	}{
		{"the same version", holding("1", 1), serving("1", 2), "stale differs:web=version_reused", `both have version "1"`},
		{"another version", holding("1", 1), serving("2", 2), "stale differs:web=no_push", `version "1" and the server "2"`},
		{"another version with the same content", holding("1", 1), serving("2", 1), "in_sync", ""},
		{"hidden version", web(hosts(1)...), serving("2", 2), "stale differs:web=no_push", "probably"},
		{
			"istiod", holding("1", 1), &fixedADS{version: "1", identifier: "istiod", clusters: both[:1], assignments: serving("", 2).assignments},
			"stale differs:web=no_push", "by design",
		},
		{
			"disconnected", holding("1", 1).andStats("control_plane.connected_state: 0"), serving("2", 2),
			"disconnected disconnected: differs:web=not_listening", "",
		},
		{"a new stream gets it", waiting, serving("2", 2), "stale not_received:web=request_ignored differs:web", "the name is right"},
		{
			"the stream keeps breaking", waiting.andStats("cluster.web.update_failure: 41"), serving("2", 2),
			"stale not_received:web=streams_broken differs:web", "update_failure is 41",
		},
		{"it broke earlier", holding("2", 2).andStats("cluster.web.update_failure: 41"), serving("2", 2), "in_sync", ""},
		{
			"another name", waiting, &fixedADS{clusters: both[:1], assignments: []map[string]string{{"wbe": "192.0.2.1"}}},
			"stale not_received:web=not_served", `no assignment named "web" to this node, but has "wbe"`,
		},
		{
			"ADS mode", holding("1", 1),
			&fixedADS{adsMode: true, clusters: both[:1], assignments: []map[string]string{{"web": "192.0.2.2", "old": "192.0.2.3"}}},
			"unknown comparison_failed:=withheld", `the server has "old"`,
		},
		{
			"one invalid assignment", rejectedBoth,
			&fixedADS{clusters: both, assignments: []map[string]string{{"web": "192.0.2.2", "db": "db.example"}}},
			"rejected rejected:db rejected:web=response_rejected differs:db differs:web", "[endpoint-not-ip]",
		},
		{
			"a valid update after a rejection", holding("1", 1).andStats("cluster.web.update_rejected: 1"), serving("2", 2),
			"stale differs:web=no_push", "has also rejected",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				got, text := explanations(run(t, withoutSocket(t, tt.proxy), Options{Reference: tt.server.start(t)}))
				if got != tt.want || !strings.Contains(text, tt.text) {
					t.Errorf("got %q with %q, want %q with %q", got, text, tt.want, tt.text)
				}
			})
		})
	}
}

func TestSilentServerIsExplained(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		proxy := fakeEnvoy{}.andStats("cluster_manager.cds.update_success: 0")
		got, text := explanations(run(t, withoutSocket(t, proxy), Options{Reference: (&fixedADS{silent: true}).start(t)}))
		if got != "stale not_received:CDS=unknown_node comparison_failed:=unknown_node" || !strings.Contains(text, `node id "a"`) {
			t.Errorf("got %q with %q", got, text)
		}
	})
}

func TestRemovalOverDelta(t *testing.T) {
	t.Parallel()
	cp, _ := startControlPlane(t, "192.0.2.1")
	got, _ := explanations(run(t, startFleet(t, web(hosts(1)...).with("old")), Options{Reference: cp}))
	if want := "stale differs:old=removal_not_sent"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProxyIsReadAgain(t *testing.T) {
	t.Parallel()
	rejected := func(n int) fakeEnvoy { return holding("1", 1).andStats(fmt.Sprint("cluster.web.update_rejected: ", n)) }
	var rolling []fakeEnvoy
	for n := range 100 {
		rolling = append(rolling, holding(fmt.Sprint(n), n+1))
	}
	for _, tt := range []struct {
		name     string
		readings []fakeEnvoy
		server   *fixedADS
		want     string
	}{
		{"the update arrives", []fakeEnvoy{holding("1", 1), holding("2", 2)}, serving("2", 2), "in_sync"},
		{"it does not", []fakeEnvoy{holding("1", 1)}, serving("2", 2), "stale differs:web=no_push"},
		{"the proxy has passed the server's first answer", []fakeEnvoy{holding("1", 1), holding("3", 3)}, serving("2", 2, 3), "in_sync"},
		{"and is then stuck", []fakeEnvoy{holding("1", 1), holding("3", 3)}, serving("2", 2, 4), "stale differs:web=no_push"},
		{"both keep changing", rolling, serving("2", 101, 102, 103), "in_sync"},
		{"new versions that lack the host", []fakeEnvoy{holding("1", 1), holding("2", 1)}, serving("2", 2), "stale differs:web=version_reused"},
		{"it reconnects", []fakeEnvoy{holding("1", 1).andStats("control_plane.connected_state: 0"), holding("1", 1)}, serving("1", 1), "in_sync"},
		{"an old rejection", []fakeEnvoy{rejected(1)}, serving("1", 1), "in_sync"},
		{"a new rejection", []fakeEnvoy{rejected(1), rejected(2)}, serving("1", 1), "rejected rejected:web"},
		{"a loop of rejections", []fakeEnvoy{rejected(1), rejected(50)}, serving("1", 1), "rejected rejected:web=rejection_loop"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			o := Options{Reference: tt.server.start(t), Settle: 50 * time.Millisecond}
			if got, _ := explanations(run(t, []Source{startEnvoy(t, "a", tt.readings...)}, o)); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestRemovedHostThatIsDraining(t *testing.T) {
	t.Parallel()
	removed := func(health string) []Source {
		return startFleet(t, web(fakeHost{n: 1}, fakeHost{n: 2, health: health, flag: "pending_dynamic_removal"}))
	}
	report := run(t, removed("DRAINING"), against(t, assignmentYAML("192.0.2.1")))
	checkReport(t, report, "in_sync")
	checkNotes(t, report, "they are draining: 192.0.2.2:80")
	if got, _ := explanations(run(t, removed(""), against(t, assignmentYAML("192.0.2.1")))); got != "stale pending_removal:web" {
		t.Errorf("got %q for a removed host that gets requests", got)
	}
}

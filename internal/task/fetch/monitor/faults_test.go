package monitor

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// session feeds a watcher with the events of one ADS stream, and keeps what it emits.
type session struct {
	t      *testing.T
	w      *Watcher
	now    time.Time
	sent   int
	stream int
	events []Event
	// These change the next responses.
	version, nonce string
	ack            xds.Ack
}

const (
	patientCluster = "name: web\ntype: EDS\neds_cluster_config: {eds_config: {ads: {}, initial_fetch_timeout: 0s}}\n"
	plainCluster   = "name: web\ntype: EDS\neds_cluster_config: {eds_config: {ads: {}}}\n"
	oneHost        = "cluster_name: web\nendpoints: {lb_endpoints: {endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}}\n"
	noHost         = "cluster_name: web"
	shortLived     = oneHost + "policy: {endpoint_stale_after: 2s}"
)

func newSession(t *testing.T) *session {
	s := &session{t: t, now: time.Unix(0, 0), ack: xds.ACK}
	s.w = &Watcher{Checker: &Checker{}, Emit: func(ev Event) { s.events = append(s.events, ev) }}
	return s
}

func (s *session) handle(ev *xds.Event) *session {
	if s.w.run == nil {
		_, _ = s.w.Handle(&xds.Event{Kind: xds.Opened, Time: s.now})
	}
	ev.Time, ev.Method = s.now, "/StreamAggregatedResources"
	ev.Stream = s.stream
	_, _ = s.w.Handle(ev)
	return s
}

func (s *session) wait(d time.Duration) *session {
	s.now = s.now.Add(d)
	return s.handle(&xds.Event{Kind: Tick})
}

func (s *session) respond(ev *xds.Event) *session {
	s.sent++
	ev.Kind, ev.Version, ev.Nonce = xds.Received, s.version, s.nonce
	if ev.Version == "" {
		ev.Version = fmt.Sprint(s.sent)
	}
	if ev.Nonce == "" {
		ev.Nonce = fmt.Sprint("n", s.sent)
	}
	for i := range ev.Resources {
		r := &ev.Resources[i]
		r.Version = ev.Version
		r.Any = &anypb.Any{Value: fmt.Append(nil, s.sent)} // the same content need not have the same bytes
		if ev.IsCDS() {
			r.Any = pack(s.t, ev.Clusters[i].Message)
		}
	}
	return s.handle(ev).handle(&xds.Event{Kind: xds.Sent, TypeURL: ev.TypeURL, Ack: s.ack})
}

func (s *session) cds(clusters ...string) *session {
	ev := &xds.Event{TypeURL: xds.ClusterURL(xds.V3)}
	for _, text := range clusters {
		m := decode(s.t, &clusterv3.Cluster{}, text)
		c := xds.Cluster{Name: m.GetName(), Message: m}
		if m.GetEdsClusterConfig() != nil {
			c.Service = c.Name
		}
		ev.Clusters, ev.Resources = append(ev.Clusters, c), append(ev.Resources, xds.Resource{Name: c.Name, Asked: true})
	}
	return s.respond(ev)
}

func (s *session) eds(text string) *session {
	m := decode(s.t, &endpointv3.ClusterLoadAssignment{}, text)
	r := &eds.Resource{Name: m.GetClusterName(), APIVersion: envoyapi.V3, Source: eds.FromSotW, Assignment: m, Original: m}
	return s.respond(&xds.Event{TypeURL: xds.AssignmentURL(xds.V3), Resources: []xds.Resource{{Name: r.Name, Asked: r.Name == "web", Assignment: r}}})
}

func (s *session) repeat(n int, gap time.Duration) *session {
	for range n {
		s.wait(gap).eds(oneHost)
	}
	return s
}

func (s *session) request(node string) *session {
	return s.handle(&xds.Event{Kind: xds.Sent, TypeURL: xds.ClusterURL(xds.V3), Request: &discoveryv3.DiscoveryRequest{Node: &corev3.Node{Id: node}}})
}

func (s *session) reconnect() *session {
	s.handle(&xds.Event{Kind: xds.Closed})
	s.stream++
	return s.handle(&xds.Event{Kind: xds.Opened})
}

func (s *session) ignore(typeURL string) *session {
	return s.handle(&xds.Event{Kind: xds.Note, Ignored: true, TypeURL: typeURL})
}

func TestFaults(t *testing.T) {
	t.Parallel()
	otherHost, otherName := strings.Replace(oneHost, "2.1", "2.2", 1), strings.Replace(oneHost, "web", "wbe", 1)
	alpn := func(list string) string {
		return plainCluster + `transport_socket: {name: tls, typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext,
  common_tls_context: {alpn_protocols: ` + list + "}}}"
	}
	thresholds := func(list string) string { return "name: db\ncircuit_breakers: {thresholds: " + list + "}" }
	const changed = patientCluster + "connect_timeout: 2s"
	for _, tt := range []struct {
		name string
		play func(*session)
		want string // CODE@TIME of each fault
		text string // a part of the last one
	}{
		{"loop", func(s *session) { s.version = "1"; s.cds(plainCluster).repeat(20, loopGap) }, "resend_loop@3s", "every ACK of EDS"},
		{"storm", func(s *session) { s.cds(plainCluster).repeat(40, 100*time.Millisecond) }, "resend_loop@3.1s", "new versions of EDS with the same content"},
		{"ten changes of listeners", func(s *session) { s.cds(plainCluster).repeat(11, 200*time.Millisecond) }, "", ""},
		{"changes of other assignments", func(s *session) { s.w.Names = []string{"web"}; s.repeat(40, 100*time.Millisecond) }, "", ""},
		{"one version for all types", func(s *session) {
			for range 20 {
				s.cds(plainCluster).eds(oneHost).cds(plainCluster).eds(otherHost)
			}
		}, "", ""},

		{"unknown node", func(s *session) { s.request("edge-2").wait(time.Hour) }, "no_response@5s", `not answered node "edge-2"`},
		{"slow server", func(s *session) { s.request("edge-1").wait(grace - 1).cds(plainCluster).wait(time.Hour) }, "", ""},
		{"no connection", func(s *session) { s.request("edge-1").reconnect().wait(time.Hour) }, "", ""},
		{"up to date after a reconnection", func(s *session) { s.cds(plainCluster).eds(oneHost).reconnect().request("edge-1").wait(time.Hour) }, "", ""},

		{"emptied after a reconnection", func(s *session) { s.cds(plainCluster).eds(oneHost).reconnect().eds(noHost) }, "emptied@0s", `emptied "web"`},
		{"no clusters after a reconnection", func(s *session) { s.cds(plainCluster).reconnect().cds() }, "emptied@0s", "all clusters"},
		{"emptied on the stream of a changed cluster", func(s *session) {
			s.stream = 1
			s.cds(plainCluster).eds(oneHost).cds(plainCluster + "connect_timeout: 2s")
			s.stream = 2
			s.eds(noHost)
		}, "", ""},
		{"no clusters in a poll after a search", func(s *session) {
			s.w.Transport = xds.REST
			s.cds(plainCluster)
			s.stream++
			s.cds()
		}, "", ""},
		{"scaled to zero", func(s *session) { s.cds(plainCluster).eds(oneHost).reconnect().eds(oneHost).eds(noHost) }, "", ""},

		{"loop of NACKs", func(s *session) { s.ack = xds.NACK; s.cds(plainCluster).repeat(6, 0) }, "resend_loop@0s", "every NACK"},
		{"a few repeats", func(s *session) { s.cds(plainCluster).repeat(5, 0).eds(otherHost).repeat(5, 0) }, "", ""},
		{"periodic refresh", func(s *session) { s.cds(plainCluster).repeat(20, loopGap+1) }, "", ""},
		{"polls", func(s *session) { s.ack = xds.NoAck; s.cds(plainCluster).repeat(20, 0) }, "", ""},
		{"clusters removed one by one", func(s *session) {
			for all := []string{"name: a", "name: b", "name: c", "name: d", "name: e", "name: f", "name: g"}; len(all) > 0; all = all[1:] {
				s.cds(all...)
			}
		}, "", ""},

		{"version", func(s *session) { s.version = "7"; s.cds(plainCluster).eds(oneHost).eds(otherHost).eds(oneHost) }, "version_reused@0s", `"web" but reused the EDS version "7"`},
		{"older version", func(s *session) { s.cds(plainCluster).eds(oneHost).eds(otherHost).version = "2"; s.eds(otherHost) }, "version_reused@0s", ""},
		{"rollback", func(s *session) { s.cds(plainCluster).eds(oneHost).eds(otherHost).version = "2"; s.eds(oneHost) }, "", ""},
		{"nonce", func(s *session) {
			s.nonce = "x"
			s.cds(plainCluster).eds(oneHost).eds(oneHost).wait(1e9).eds(otherHost)
		}, "nonce_reused@1s", `EDS nonce "x"`},

		{"order in an extension", func(s *session) { s.cds(alpn("[a, b]")).cds(alpn("[b, a]")).cds(alpn("[a, b]")) }, "reordered@0s", `transport_socket of cluster "web"`},
		{"order of messages", func(s *session) {
			s.cds(thresholds("[{priority: HIGH}, {}]")).cds(thresholds("[{}, {priority: HIGH}]"))
		}, "reordered@0s", "circuit_breakers"},
		{"order and content", func(s *session) { s.cds(alpn("[a, b]")).cds(alpn("[c, a]")) }, "", ""},
		{"order of clusters", func(s *session) { s.cds(plainCluster, "name: db").cds("name: db", plainCluster) }, "", ""},

		{"warming", func(s *session) { s.cds(patientCluster).eds(oneHost).wait(1e9).cds(changed).wait(time.Hour) }, "warming@6s", "keeps the old settings"},
		{"warming at the end", func(s *session) { s.cds(patientCluster).wait(lastGrace) }, "warming@1s", "the new cluster"},
		{"the end comes too soon", func(s *session) { s.cds(patientCluster).wait(lastGrace - 1) }, "", ""},
		{"warmed", func(s *session) {
			s.cds(patientCluster).wait(grace - 1).eds(oneHost).cds(patientCluster).wait(time.Hour)
		}, "", ""},
		{"removed while warming", func(s *session) { s.cds(patientCluster).cds().wait(time.Hour) }, "", ""},
		{"warming with a timeout", func(s *session) { s.cds(plainCluster).wait(time.Hour) }, "", ""},
		{"warming by name", func(s *session) {
			s.w.Names = []string{"web"}
			s.eds(oneHost).cds(patientCluster).wait(time.Minute).cds(changed).wait(time.Hour)
		}, "warming@1m5s", "keeps the old settings"},

		{"expiry", func(s *session) { s.cds(plainCluster).eds(shortLived).wait(1e9).eds(shortLived).wait(time.Hour) }, "stale_after@3s", "endpoint_stale_after of 2s"},
		{"not yet expired", func(s *session) { s.cds(plainCluster).eds(shortLived).wait(2e9 - 1) }, "", ""},
		{"limit lifted", func(s *session) { s.cds(plainCluster).eds(shortLived).eds(oneHost).wait(time.Hour) }, "", ""},
		{"cluster removed", func(s *session) { s.cds(plainCluster).eds(shortLived).cds().wait(time.Hour) }, "", ""},
		{"gRPC", func(s *session) {
			s.w.Checker.Client = diag.GRPC
			s.cds(patientCluster).eds(shortLived).cds(changed).wait(time.Hour)
		}, "", ""},

		{"name", func(s *session) { s.cds(plainCluster).eds(otherName).wait(time.Hour) }, "wrong_name@5s", `for "web": the server sent "wbe"`},
		{"further names", func(s *session) { s.cds(plainCluster).eds(otherName).eds(oneHost).wait(time.Hour) }, "", ""},
		{"type", func(s *session) { s.cds(plainCluster).ignore(xds.AssignmentURL(xds.V2)).wait(2e9) }, "wrong_type@2s", "envoy.api.v2"},
		{"type of clusters", func(s *session) { s.ignore("").wait(time.Hour) }, "wrong_type@5s", "no clusters have arrived"},
		{"assignment before its cluster", func(s *session) { s.cds().ignore(xds.AssignmentURL(xds.V3)).cds(plainCluster).wait(time.Hour) }, "", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newSession(t)
			tt.play(s)
			s.w.Finish()
			var got []string
			text := ""
			for _, ev := range s.events {
				if ev.Code != "" {
					got, text = append(got, fmt.Sprint(ev.Code, "@", ev.Time.Sub(time.Unix(0, 0)))), ev.Text
				}
			}
			if strings.Join(got, " ") != tt.want || !strings.Contains(text, tt.text) {
				t.Errorf("got %q with the text %q; want %q with %q", got, text, tt.want, tt.text)
			}
		})
	}
}

func TestRemovedClustersAreNamed(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ names, want []string }{{nil, []string{"db", "web"}}, {[]string{"web"}, []string{"web"}}} {
		s := newSession(t)
		s.w.Names = tt.names
		s.cds(plainCluster, "name: db", "name: kept").eds(oneHost).cds("name: kept").cds("name: kept")
		var got []string
		for _, ev := range s.events {
			if ev.Kind == Removed {
				got = append(got, ev.Name)
			}
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("watching %v: got %v, want %v", tt.names, got, tt.want)
		}
	}
}

func TestAssignmentAfterExpiryIsAChange(t *testing.T) {
	t.Parallel()
	s := newSession(t).cds(plainCluster).eds(shortLived).wait(time.Minute).eds(shortLived)
	if last := s.events[len(s.events)-1]; last.Kind != Updated || len(last.Change.Changes) != 1 || last.Change.Moved != 1 {
		t.Errorf("got %+v, want one added endpoint that moves all traffic", last)
	}
}

func TestFollowRunsTimers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSession(t)
		s.now = time.Now()
		s.cds(plainCluster).eds(shortLived)
		var ticks []time.Duration
		idle := func(func(*xds.Event) error) error {
			time.Sleep(time.Minute)
			return context.DeadlineExceeded
		}
		err := s.w.Follow(idle, func(ev *xds.Event) error {
			ticks = append(ticks, ev.Time.Sub(s.now))
			return nil
		})
		if err != context.DeadlineExceeded || fmt.Sprint(ticks) != "[2s]" || s.events[len(s.events)-1].Kind != Expired {
			t.Errorf("got the error %v, ticks at %v and the events %+v", err, ticks, s.events)
		}
	})
}

package monitor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/live/xds"
)

func (s *session) timeOut() *session {
	return s.handle(&xds.Event{Kind: xds.Stalled, Names: []string{"web"}})
}

// story lists the kinds of the events, with the number of clusters or endpoints.
func (s *session) story() string {
	var words []string
	for _, ev := range s.events[1:] {
		switch {
		case ev.Kind == ClustersChanged:
			words = append(words, fmt.Sprint("clusters ", ev.Clusters))
		case ev.Rejected:
			words = append(words, "rejected")
		case ev.First:
			words = append(words, fmt.Sprint("first ", ev.Change.Endpoints))
		default:
			words = append(words, string(ev.Kind))
		}
	}
	return strings.Join(words, ", ")
}

func TestHostsBelongToTheirCluster(t *testing.T) {
	t.Parallel()
	const change = "connect_timeout: 2s"
	ownStream := strings.Replace(plainCluster, "ads: {}", "api_config_source: {api_type: GRPC, grpc_services: {envoy_grpc: {cluster_name: xds}}}", 1)
	invalid := strings.Replace(oneHost, "80", "70000", 1)

	for name, test := range map[string]struct {
		play func(*session)
		want string
	}{
		"a timeout with ADS": {
			func(s *session) { s.cds(plainCluster).eds(oneHost).cds(plainCluster + change).timeOut().eds(oneHost) },
			"clusters 1, first 1, clusters 1, stalled, update", // which shows the new setting
		},
		"a timeout without ADS": {
			func(s *session) { s.cds(ownStream).eds(oneHost).cds(ownStream + change).timeOut().eds(oneHost) },
			"clusters 1, first 1, clusters 1, stalled, first 1",
		},
		"the cache fills an empty cluster": {
			func(s *session) {
				s.cds(plainCluster).eds(oneHost).cds(plainCluster + change).eds(invalid).cds(plainCluster).timeOut()
			},
			"clusters 1, first 1, clusters 1, rejected, stalled, clusters 1, stalled, first 1",
		},
		"a rejected new cluster": {
			func(s *session) { s.cds(plainCluster).cds(plainCluster, "{name: db, lb_policy: CLUSTER_PROVIDED}") },
			"clusters 1, clusters 1",
		},
		"a named cluster is back": {
			func(s *session) {
				s.w.Names = []string{"web"}
				s.cds(plainCluster).eds(oneHost).cds().cds(plainCluster).eds(oneHost)
			},
			"first 1, removed, clusters 1, first 1",
		},
		"one of two streams lags": {
			func(s *session) {
				s.cds(ownStream)
				for _, sent := range []struct{ stream, version int }{{1, 1}, {2, 1}, {1, 2}, {1, 3}, {2, 2}, {2, 3}} {
					s.stream, s.version = sent.stream, fmt.Sprint(sent.version)
					s.eds(strings.Replace(oneHost, "80", s.version, 1))
				}
			},
			"clusters 1, first 1, update, update",
		},
	} {
		s := newSession(t)
		test.play(s)
		if got := s.story(); got != test.want {
			t.Errorf("%s:\n got: %s\nwant: %s", name, got, test.want)
		}
	}
}

func TestUntilIsUnmetBeforeTheSourceIsReached(t *testing.T) {
	t.Parallel()
	w := &Watcher{Until: []*assertion.Assertion{{}}}
	if w.Unmet() == nil {
		t.Error("the condition holds without any assignment")
	}
}

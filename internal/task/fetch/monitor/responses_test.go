package monitor

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// sent is the content of a response. The first resource decides its type, and one without a body is removed.
type sent []*discoveryv3.Resource

func pack(t *testing.T, m proto.Message) *anypb.Any {
	t.Helper()
	packed, err := anypb.New(m)
	if err != nil {
		t.Fatal(err)
	}
	return packed
}

func (s sent) message(transport xds.Transport, version string) proto.Message {
	typeURL := xds.AssignmentURL(xds.V3)
	if body := s[0].GetResource(); body != nil {
		typeURL = body.GetTypeUrl()
	}

	whole := &discoveryv3.DiscoveryResponse{TypeUrl: typeURL, VersionInfo: version, Nonce: version}
	delta := &discoveryv3.DeltaDiscoveryResponse{TypeUrl: typeURL, SystemVersionInfo: version, Nonce: version}
	for _, r := range s {
		if r.GetResource() == nil {
			delta.RemovedResources = append(delta.RemovedResources, r.GetName())
			continue
		}
		whole.Resources = append(whole.Resources, r.GetResource())
		delta.Resources = append(delta.Resources, &discoveryv3.Resource{Name: r.GetName(), Version: version, Resource: r.GetResource()})
	}
	if transport == xds.Delta {
		return delta
	}
	return whole
}

// recording numbers the versions of the responses from 1.
func recording(t *testing.T, transport xds.Transport, responses []sent) *bytes.Buffer {
	t.Helper()
	lines := []any{xds.RecordHeader{Recording: "1", Transport: transport, Service: xds.ServiceADS, Resource: xds.V3}}
	for i, r := range responses {
		body := pack(t, r.message(transport, fmt.Sprint(i+1))).GetValue()
		lines = append(lines, map[string]any{"event": xds.Received, "method": "/StreamAggregatedResources", "delta": transport == xds.Delta, "message": body})
	}

	var out bytes.Buffer
	for _, line := range lines {
		if err := json.NewEncoder(&out).Encode(line); err != nil {
			t.Fatal(err)
		}
	}
	return &out
}

// brief returns an event's name, version, verdict, moved share and errors.
func brief(ev Event) string {
	words := []string{ev.Name, ev.Version}
	if ev.Kind != Updated {
		words[0] = string(ev.Kind)
	}
	if ev.Rejected {
		words = append(words, "rejected")
	}
	if ev.InDoubt {
		words = append(words, "unknown")
	}
	if ev.Change != nil && ev.Change.Moved > 0 {
		words = append(words, fmt.Sprint(ev.Change.Moved))
	}
	if ev.Report != nil {
		for _, f := range ev.Report.Findings {
			if f.Severity == diag.Error {
				words = append(words, f.Resource+":"+f.Rule)
			}
		}
	}
	return strings.Join(words, " ")
}

func TestWatchJudgesWholeResponses(t *testing.T) {
	cluster := func(name, source, more string) *discoveryv3.Resource {
		text := fmt.Sprintf("name: %s\ntype: EDS\neds_cluster_config: {eds_config: %s}\n%s", name, source, more)
		return &discoveryv3.Resource{Name: name, Resource: pack(t, decode(t, &clusterv3.Cluster{}, text))}
	}
	hosts := func(name string, weight int, addresses ...string) *discoveryv3.Resource {
		text := "cluster_name: " + name + "\nendpoints:\n- locality: {zone: a}\n  load_balancing_weight: 1\n  lb_endpoints:\n"
		for _, address := range addresses {
			text += fmt.Sprintf("  - {load_balancing_weight: %d, endpoint: {address: {socket_address: {address: %s, port_value: 80}}}}\n", weight, address)
		}
		return &discoveryv3.Resource{Name: name, Resource: pack(t, decode(t, &endpointv3.ClusterLoadAssignment{}, text))}
	}

	const ads, ownStream = "{ads: {}}", "{api_config_source: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}}"
	var (
		apiCluster, webCluster = cluster("api", ads, ""), cluster("web", ads, "")
		changedAPI             = cluster("api", ads, "connect_timeout: 2s")
		noTimeout              = cluster("web", ads, "connect_timeout: 0s")
		api, grownAPI          = hosts("api", 1, "192.0.2.1"), hosts("api", 1, "192.0.2.1", "192.0.2.2")
		web                    = hosts("web", 1, "192.0.2.3", "192.0.2.4")
		noWeight, hostName     = hosts("web", 0, "192.0.2.3"), hosts("web", 1, "example.com")
		garbage                = &discoveryv3.Resource{Name: "web", Resource: &anypb.Any{TypeUrl: xds.AssignmentURL(xds.V3), Value: []byte{0xff}}}
	)
	started := func(more ...sent) []sent { return append([]sent{{apiCluster, webCluster}, {api, web}}, more...) }
	const start = "clusters 1, api 2, web 2, "

	tests := map[string]struct {
		transport xds.Transport
		responses []sent
		want      string // "done" is where every assignment has two endpoints
	}{
		"an early error": {xds.SotW, started(sent{grownAPI, noWeight}, sent{grownAPI, web}),
			start + "api 3 rejected, web 3 rejected web:endpoint-weight-zero, NACK, api 4 0.5, web 4, done"},
		"an unchanged sibling": {xds.SotW, started(sent{api, noWeight}, sent{api, web}),
			start + "web 3 rejected web:endpoint-weight-zero, NACK, web 4"},
		"a later error": {xds.SotW, started(sent{grownAPI, hostName}, sent{grownAPI, web}),
			start + "api 3 unknown, web 3 rejected web:endpoint-not-ip, NACK, api 4 0.5, web 4, done"},
		"a doubt about a state that held": {xds.SotW, []sent{{apiCluster, webCluster}, {grownAPI}, {api, hostName}, {web}},
			"clusters 1, api 2, api 3 unknown, web 3 rejected web:endpoint-not-ip, NACK, web 4"},
		"a stream of its own": {xds.SotW, []sent{{apiCluster, cluster("web", ownStream, "")}, {api, noWeight}},
			"clusters 1, api 2, web 2 rejected web:endpoint-weight-zero, NACK"},
		"an unrequested early error": {xds.SotW, []sent{{apiCluster}, {grownAPI, noWeight}},
			"clusters 1, api 2 rejected web:endpoint-weight-zero, NACK"},
		"an unrequested later error":    {xds.SotW, []sent{{apiCluster}, {grownAPI, hostName}}, "clusters 1, api 2, done"},
		"an unrequested error in delta": {xds.Delta, []sent{{apiCluster}, {grownAPI, noWeight}}, "clusters 1, api 2, done"},
		"undecodable bytes": {xds.Delta, started(sent{grownAPI, garbage}),
			start + "api 3 rejected, web 3 rejected web:resource-not-unpackable, NACK"},
		"a repeated name in delta": {xds.Delta, started(sent{grownAPI, web, web}),
			start + "api 3 rejected, web 3 rejected web:resource-duplicate-name, NACK"},
		"a changed cluster with an invalid sibling": {xds.SotW, started(sent{changedAPI, webCluster}, sent{api, noWeight}, sent{api, web}),
			start + "clusters 3, api 4 rejected, stalled 4, web 4 rejected web:endpoint-weight-zero, NACK, api 5 1, web 5"},
		"a changed cluster outside the rejected response": {xds.SotW, []sent{{apiCluster, webCluster}, {grownAPI}, {changedAPI, webCluster}, {noWeight}, {web}, {grownAPI}},
			"clusters 1, api 2, clusters 3, web 4 rejected web:endpoint-weight-zero, stalled 4, NACK, web 5, api 6 1, done"},
		"a changed cluster that has had its assignment": {xds.SotW, started(sent{changedAPI, webCluster}, sent{api}, sent{api, noWeight}),
			start + "clusters 3, api 4, web 5 rejected web:endpoint-weight-zero, NACK"},
		"a changed cluster whose assignment is removed": {xds.Delta, started(sent{changedAPI}, sent{{Name: "api"}}, sent{api}),
			start + "clusters 3, removed 4, stalled 4, api 5 1"},
		"a return after a removal": {xds.Delta, started(sent{{Name: "api"}}, sent{grownAPI}), start + "removed 3, api 4 0.5, done"},
		"rejected clusters leave the old ones": {xds.SotW, started(sent{apiCluster, noTimeout}, sent{api, web}, sent{apiCluster, webCluster}),
			start + "clusters 3 rejected web:cluster-constraint, NACK, clusters 5"},
		"the first clusters are rejected": {xds.SotW, []sent{{apiCluster, noTimeout}, {grownAPI}, {apiCluster}},
			"clusters 1 rejected web:cluster-constraint, NACK, api 2 rejected web:cluster-constraint, clusters 3, api 2, done"},
		"a later error in a cluster": {xds.SotW, []sent{{apiCluster, cluster("web", ads, "lb_policy: CLUSTER_PROVIDED")}, {api}},
			"clusters 1 rejected web:lb-policy-cluster-provided, api 2"},
		"a repeated cluster in delta": {xds.Delta, started(sent{webCluster, webCluster}), start + "clusters 3 rejected web:resource-duplicate-name, NACK"},
		"another type among clusters": {xds.SotW, started(sent{apiCluster, web}), start + "clusters 3 rejected web:any-type-mismatch, NACK"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			until, err := assertion.Compile([]string{"size(endpoints) == 2"})
			if err != nil {
				t.Fatal(err)
			}

			var got []string
			w := &Watcher{Checker: &Checker{}, Until: until, Emit: func(ev Event) { got = append(got, brief(ev)) }}
			err = xds.ReadRecording(recording(t, test.transport, test.responses), func(xds.RecordHeader) error { return nil }, func(ev *xds.Event) error {
				done, nack := w.Handle(ev)
				if nack != nil {
					got = append(got, "NACK")
				}
				if done {
					got = append(got, "done")
				}
				return nil
			})
			if err != nil || !slices.Equal(got, strings.Split(test.want, ", ")) {
				t.Errorf("error %v\n got: %s\nwant: %s", err, strings.Join(got, ", "), test.want)
			}
		})
	}
}

func TestOnlyAnAcceptedChangeOfAClusterStalls(t *testing.T) {
	cluster := func(timeout string) sent {
		text := "name: web\ntype: EDS\neds_cluster_config: {eds_config: {ads: {}}}\nconnect_timeout: " + timeout
		return sent{{Name: "web", Resource: pack(t, decode(t, &clusterv3.Cluster{}, text))}}
	}
	assignment := sent{{Name: "web", Resource: pack(t, &endpointv3.ClusterLoadAssignment{ClusterName: "web"})}}

	for timeouts, want := range map[string]bool{"2s": true, "0s": false, "0s 1s": false, "0s 2s": true} {
		responses := []sent{cluster("1s"), assignment}
		for timeout := range strings.FieldsSeq(timeouts) {
			responses = append(responses, cluster(timeout))
		}

		var last Event
		w := &Watcher{Checker: &Checker{}, Emit: func(ev Event) { last = ev }}
		handle := func(ev *xds.Event) error {
			_, _ = w.Handle(ev)
			return nil
		}
		if err := xds.ReadRecording(recording(t, xds.SotW, responses), func(xds.RecordHeader) error { return nil }, handle); err != nil {
			t.Fatal(err)
		}

		err := handle(&xds.Event{Kind: xds.Stalled, Names: []string{"web"}})
		if got := last.Kind == Stalled; err != nil || got != want {
			t.Errorf("after the timeouts %s: stalled = %t, want %t; error %v", timeouts, got, want, err)
		}
	}
}

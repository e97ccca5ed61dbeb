package server

import (
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
)

func TestDeclaredClusterHasEverythingButItsAssignment(t *testing.T) {
	t.Parallel()
	declared := map[string]*clusterv3.Cluster{
		"lost":  {Name: "other"},
		"a":     {Name: "ignored"}, // it has an assignment
		"taken": {Name: "a"},
	}
	types := must(build([]Assignment{assignment("a", "127.0.0.1")}, declared))
	for url, second := range map[string]string{clusterURL: "other", listenerURL: "lost", routeURL: "lost"} {
		if names := types[url].names(); len(names) != 2 || names[1] != second {
			t.Errorf("%s: %q", url, names)
		}
	}
	if names := types[assignmentURL].names(); len(names) != 1 {
		t.Errorf("assignments: %q", names)
	}
}

// A client must hear nothing about the assignment: neither its removal, nor the version that went with the last clusters.
func TestDeclaredClusterKeepsItsLastHosts(t *testing.T) {
	t.Parallel()
	s, list, client := startWithGaps(t, Gaps{})
	stream := must(client.DeltaAggregatedResources(t.Context()))
	exchange := func(request *discoveryv3.DeltaDiscoveryRequest, resources int) (ack *discoveryv3.DeltaDiscoveryRequest) {
		t.Helper()
		if err := stream.Send(request); err != nil {
			t.Fatal(err)
		}
		got := must(stream.Recv())
		if len(got.GetResources()) != resources || len(got.GetRemovedResources()) > 0 {
			t.Fatalf("got %v, want %d resources", got, resources)
		}
		return &discoveryv3.DeltaDiscoveryRequest{TypeUrl: got.GetTypeUrl(), ResponseNonce: got.GetNonce()}
	}
	set := func(gaps Gaps, list ...Assignment) {
		t.Helper()
		if err := s.SetPartial(list, gaps); err != nil {
			t.Fatal(err)
		}
	}
	exchange(&discoveryv3.DeltaDiscoveryRequest{TypeUrl: clusterURL}, 2)
	ack := exchange(&discoveryv3.DeltaDiscoveryRequest{TypeUrl: assignmentURL, ResourceNamesSubscribe: []string{"a", "own"}}, 2)
	set(Gaps{}, assignment("a", "127.0.0.3"), list[1])
	ack = exchange(ack, 1)
	set(Gaps{Readable: map[string]*clusterv3.Cluster{"a": list[0].ServedCluster()}}, assignment("own", "127.0.0.4"))
	ack = exchange(ack, 1)
	set(Gaps{}, list[0], assignment("own", "127.0.0.4"))
	exchange(ack, 1)
}

func TestDeclaredClusterGoesOnlyToClientsThatHaveIt(t *testing.T) {
	t.Parallel()
	declared := map[string]*clusterv3.Cluster{"lost": {Name: "lost"}, "unused": {Name: "unused"}}
	s, list, client := startWithGaps(t, Gaps{Readable: declared})
	withoutThem := must(build(list, nil))[clusterURL].version
	for _, tt := range []struct {
		name, version string
		assignments   []string
		want          int
	}{
		{name: "new client", want: 2},
		{name: "had neither", version: withoutThem, want: 2},
		{name: "had one", version: "old", assignments: []string{"a", "lost"}, want: 3},
		{name: "may have both", version: "old", want: 4},
	} {
		stream := must(client.StreamAggregatedResources(t.Context()))
		ask := func(request *discoveryv3.DiscoveryRequest) int {
			if err := stream.Send(request); err != nil {
				t.Fatal(err)
			}
			return len(must(stream.Recv()).GetResources())
		}
		if tt.assignments != nil {
			ask(&discoveryv3.DiscoveryRequest{TypeUrl: assignmentURL, ResourceNames: tt.assignments})
		}
		if got := ask(&discoveryv3.DiscoveryRequest{TypeUrl: clusterURL, VersionInfo: tt.version}); got != tt.want {
			t.Errorf("%s: got %d clusters, want %d", tt.name, got, tt.want)
		}
	}

	delta := must(client.DeltaAggregatedResources(t.Context()))
	if err := delta.Send(&discoveryv3.DeltaDiscoveryRequest{TypeUrl: clusterURL, InitialResourceVersions: map[string]string{"lost": "old"}}); err != nil {
		t.Fatal(err)
	}
	if got := must(delta.Recv()); len(got.GetResources()) != 3 || len(got.GetRemovedResources()) > 0 {
		t.Errorf("over delta, got %v", got)
	}

	polled := must(must(s.store.Fetch(t.Context(), &discoveryv3.DiscoveryRequest{TypeUrl: clusterURL})).GetDiscoveryResponse())
	if len(polled.GetResources()) != 2 || polled.GetVersionInfo() != withoutThem {
		t.Errorf("a first poll got %v", polled)
	}
}

package server

import (
	"slices"
	"testing"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// startWithGaps serves the assignments "a" and "own".
func startWithGaps(t *testing.T, gaps Gaps) (*running, []Assignment, discoveryv3.AggregatedDiscoveryServiceClient) {
	t.Helper()
	list := []Assignment{assignment("a", "127.0.0.1"), assignment("own", "127.0.0.2")}
	s := start(t, Options{})
	if err := s.SetPartial(list, gaps); err != nil {
		t.Fatal(err)
	}
	conn := must(grpc.NewClient(s.addr, grpc.WithTransportCredentials(insecure.NewCredentials())))
	t.Cleanup(func() { _ = conn.Close() })
	return s, list, discoveryv3.NewAggregatedDiscoveryServiceClient(conn)
}

// TestGapsOverSotW asks for a type and then for assignments, so the first response shows whether that type is withheld.
func TestGapsOverSotW(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, url, version string
		names, assignments []string
		standIns           []string
		withheld           bool
	}{
		{name: "new client", url: clusterURL, assignments: []string{"a", "lost"}},
		{name: "a cluster would go", url: clusterURL, version: "old", assignments: []string{"a", "lost"}, withheld: true},
		{name: "nothing would go", url: clusterURL, version: "old", assignments: []string{"a"}},
		{name: "had nothing", url: clusterURL, version: emptyVersion(), assignments: []string{"a", "lost"}},
		{name: "a cluster would be reset", url: clusterURL, version: "old", assignments: []string{"a"}, standIns: []string{"a"}, withheld: true},
		{name: "nothing would be reset", url: clusterURL, version: "old", assignments: []string{"own"}, standIns: []string{"a"}},
		{name: "a listener would go", url: listenerURL, version: "old", names: []string{"lost"}, assignments: []string{"a"}, withheld: true},
		{name: "another listener", url: listenerURL, version: "old", names: []string{"a"}, assignments: []string{"a"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s, list, client := startWithGaps(t, Gaps{Files: []string{"lost.yaml"}, Clusters: tt.standIns})
			stream := must(client.StreamAggregatedResources(t.Context()))
			for _, request := range []*discoveryv3.DiscoveryRequest{
				{TypeUrl: tt.url, VersionInfo: tt.version, ResourceNames: tt.names}, {TypeUrl: assignmentURL, ResourceNames: tt.assignments},
			} {
				if err := stream.Send(request); err != nil {
					t.Fatal(err)
				}
			}
			if first := must(stream.Recv()).GetTypeUrl(); (first != tt.url) != tt.withheld {
				t.Fatalf("the first response is of type %s", first)
			}
			if err := s.Set(list); err != nil {
				t.Fatal(err)
			}
			want := assignmentURL
			if tt.withheld {
				want = tt.url
			}
			if second := must(stream.Recv()).GetTypeUrl(); second != want {
				t.Errorf("the second response is of type %s", second)
			}
		})
	}
}

func TestGapsOverDelta(t *testing.T) {
	t.Parallel()
	s, list, client := startWithGaps(t, Gaps{Files: []string{"lost.yaml"}, Clusters: []string{"a"}})
	stream := must(client.DeltaAggregatedResources(t.Context()))
	exchange := func(request *discoveryv3.DeltaDiscoveryRequest, sent string, removed ...string) (nonce string) {
		t.Helper()
		request.TypeUrl = clusterURL
		if err := stream.Send(request); err != nil {
			t.Fatal(err)
		}
		got := must(stream.Recv())
		if len(got.GetResources()) != 1 || got.GetResources()[0].GetName() != sent || !slices.Equal(got.GetRemovedResources(), removed) {
			t.Fatalf("got %v, want %s and the removal of %q", got, sent, removed)
		}
		return got.GetNonce()
	}
	nonce := exchange(&discoveryv3.DeltaDiscoveryRequest{InitialResourceVersions: map[string]string{"a": "old", "own": "old", "lost": "old"}}, "own")
	if err := s.Set(list); err != nil {
		t.Fatal(err)
	}
	exchange(&discoveryv3.DeltaDiscoveryRequest{ResponseNonce: nonce}, "a", "lost")
}

// TestRestoredClusters has a client come back with the clusters "a" and "lost" to a server that lacks "lost" and has added "own".
func TestRestoredClusters(t *testing.T) {
	t.Parallel()
	lost := assignment("lost", "127.0.0.3")
	gaps := Gaps{Files: []string{"lost.yaml"}}
	s, list, client := startWithGaps(t, gaps)
	stream := must(client.StreamAggregatedResources(t.Context()))
	version := func(list ...Assignment) string { return must(build(list, nil))[clusterURL].version }
	send := func(request *discoveryv3.DiscoveryRequest) {
		t.Helper()
		if err := stream.Send(request); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(want ...Assignment) {
		t.Helper()
		got := must(stream.Recv())
		for got.GetTypeUrl() != clusterURL {
			got = must(stream.Recv())
		}
		if got.GetVersionInfo() != version(want...) || len(got.GetResources()) != len(want) {
			t.Fatalf("got %v, want %d clusters", got, len(want))
		}
		send(&discoveryv3.DiscoveryRequest{TypeUrl: clusterURL, VersionInfo: got.GetVersionInfo(), ResponseNonce: got.GetNonce()})
	}
	send(&discoveryv3.DiscoveryRequest{TypeUrl: clusterURL, VersionInfo: version(list[0], lost)})
	send(&discoveryv3.DiscoveryRequest{TypeUrl: assignmentURL, VersionInfo: "old", ResourceNames: []string{"a", "lost"}})
	expect(list[0], list[1], lost)
	if err := s.SetPartial(list[:1], gaps); err != nil {
		t.Fatal(err)
	}
	expect(list[0], lost)
	if err := s.Set(list[:1]); err != nil {
		t.Fatal(err)
	}
	expect(list[0])
}

func TestStandInAssignments(t *testing.T) {
	t.Parallel()
	s, list, client := startWithGaps(t, Gaps{Files: []string{"a.yaml"}, Assignments: []string{"a"}})
	names := []string{"a", "own"}
	expect := func(stream discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesClient, version, nonce string, want int) string {
		t.Helper()
		request := &discoveryv3.DiscoveryRequest{TypeUrl: assignmentURL, VersionInfo: version, ResponseNonce: nonce, ResourceNames: names}
		if err := stream.Send(request); err != nil {
			t.Fatal(err)
		}
		got := must(stream.Recv())
		if len(got.GetResources()) != want {
			t.Fatalf("version %q: got %d assignments, want %d", version, len(got.GetResources()), want)
		}
		return got.GetNonce()
	}
	expect(must(client.StreamAggregatedResources(t.Context())), "", "", 2)
	returning := must(client.StreamAggregatedResources(t.Context()))
	nonce := expect(returning, "old", "", 1)
	poll := &discoveryv3.DiscoveryRequest{TypeUrl: assignmentURL, VersionInfo: "old", ResourceNames: names}
	if _, err := s.store.Fetch(t.Context(), poll); err == nil {
		t.Error("a polling client gets the stand-in")
	}
	if err := s.Set(list); err != nil {
		t.Fatal(err)
	}
	expect(returning, "old", nonce, 2)
	if _, err := s.store.Fetch(t.Context(), poll); err != nil {
		t.Error(err)
	}
}

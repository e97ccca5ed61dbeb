package xds

import (
	"testing"

	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"
)

func TestFirstResponse(t *testing.T) {
	t.Parallel()
	o := testOptions(serveCache(t, snapshotCache(t, false)))
	for want, names := range map[int][]string{3: nil, 1: {"b"}} {
		response, err := FirstResponse(t.Context(), o, resource.ClusterType, names)
		if err != nil || len(response.GetResources()) != want {
			t.Errorf("names %q: got %d clusters and error %v, want %d", names, len(response.GetResources()), err, want)
		}
	}
}

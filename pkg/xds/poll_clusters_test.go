package xds

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"
)

// The validator refers to a cluster by its position among those that have a body.
func TestPollListsOnlyClustersWithBodies(t *testing.T) {
	t.Parallel()
	const response = `{"version_info": "1", "resources": [
		{"@type": "type.googleapis.com/envoy.service.discovery.v3.Resource", "name": "empty"},
		{"@type": %q, "name": "web"}]}`
	o := testOptions(serveHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, response, ClusterURL(V3))
	})))
	o.Transport = REST
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	var names []string
	err := Watch(ctx, o, nil, func(ev *Event) error {
		if ev.Kind != Received {
			return nil
		}
		for _, c := range ev.Clusters {
			names = append(names, c.Name)
		}
		return Stop(nil)
	})
	if err != nil || !slices.Equal(names, []string{"web"}) {
		t.Errorf("got the clusters %q and the error %v, want only web", names, err)
	}
}

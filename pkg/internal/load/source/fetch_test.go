package source

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/xds"
)

func TestSilenceIsReportedAfterTwoSeconds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		causes := make(chan string, 2)
		s := &Server{Options: xds.Options{Node: &corev3.Node{Id: "edge"}}, OnSilence: func(cause string) { causes <- cause }}
		for _, silence := range []time.Duration{1900 * time.Millisecond, 2100 * time.Millisecond} {
			heard := (&fetch{server: s, requests: newRequests()}).reportSilence()
			time.Sleep(silence)
			heard()
		}
		if len(causes) != 1 || !strings.Contains(<-causes, `node id "edge"`) {
			t.Error("want one report, which names the node id")
		}
	})
}

func TestReplyAppliesResponses(t *testing.T) {
	t.Parallel()
	sent := func(name string) xds.Resource { return xds.Resource{Name: name, Any: &anypb.Any{}} }
	for name, tt := range map[string]struct {
		kind served.Type
		next xds.Event
		want []string
	}{
		"listeners are replaced": {served.Listeners, xds.Event{Resources: []xds.Resource{sent("c")}}, []string{"c"}},
		"routes accumulate":      {served.Routes, xds.Event{Resources: []xds.Resource{sent("c"), sent("a")}}, []string{"a", "b", "c"}},
		"a heartbeat keeps one":  {served.Clusters, xds.Event{Resources: []xds.Resource{{Name: "a"}}}, []string{"a"}},
		"duplicates stay":        {served.Clusters, xds.Event{Resources: []xds.Resource{sent("a"), sent("a")}}, []string{"a", "a"}},
		"delta removes":          {served.Clusters, xds.Event{Message: &discoveryv3.DeltaDiscoveryResponse{}, Removed: []string{"a"}}, []string{"b"}},
	} {
		var r reply
		r.add(tt.kind, &xds.Event{Resources: []xds.Resource{sent("a"), sent("b")}})
		r.add(tt.kind, &tt.next)
		if got := served.Names(r.resources); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

package source

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

func TestWithholdingCheck(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		listed      []string
		answerAfter time.Duration
		lists       int
		isWithheld  bool
	}{
		"prompt answer":      {[]string{"cart", "search"}, 900 * time.Millisecond, 0, false},
		"slow for any names": {[]string{"cart", "search"}, 9100 * time.Millisecond, 1, false},
		"no answer":          {[]string{"cart", "search"}, time.Hour, 1, true},
		"no other name":      {[]string{"cart"}, time.Hour, 1, false},
		"only other names":   {[]string{"search"}, time.Hour, 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lists := 0
				list := func() []string {
					lists++
					return tt.listed
				}
				answers := func([]string) bool {
					time.Sleep(8 * time.Second)
					return true
				}

				ctx, cancel := context.WithTimeout(t.Context(), tt.answerAfter)
				defer cancel()
				if got := areWithheld(ctx, []string{"cart"}, list, answers); got != tt.isWithheld || lists != tt.lists {
					t.Errorf("got %t after %d lists, want %t after %d", got, lists, tt.isWithheld, tt.lists)
				}
			})
		})
	}
}

func TestRejectedClusterReplacesGuessesAboutSilence(t *testing.T) {
	t.Parallel()
	const maglev = `name: "search" type: EDS eds_cluster_config {eds_config {ads {}}} lb_policy: MAGLEV maglev_lb_config {table_size {value: SIZE}}`
	for size, want := range map[string]string{"10": `rejects the cluster "search"`, "11": delivery.TryDelta} {
		cluster := &clusterv3.Cluster{}
		if err := prototext.Unmarshal([]byte(strings.Replace(maglev, "SIZE", size, 1)), cluster); err != nil {
			t.Fatal(err)
		}
		body, err := anypb.New(cluster)
		if err != nil {
			t.Fatal(err)
		}

		s := &Server{Proxy: NewProxy(nil, nil)}
		s.latestCDS.Store(&xds.Event{TypeURL: string(served.Clusters), Resources: []xds.Resource{{Name: "search", Any: body}}})
		s.withheldFor.Store(&[]string{"search"})
		advice := s.silenceHints([]delivery.Cause{{Kind: delivery.WantsAllNames}}, delivery.Asker{})
		if len(advice) != 1 || !strings.Contains(advice[0], want) {
			t.Errorf("table size %s: got %q, want %q", size, advice, want)
		}
	}
}

func TestSharedListing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		lists := 0
		shared := shareListing(func(context.Context, bool, time.Duration) []string {
			lists++
			time.Sleep(time.Minute)
			return []string{"cart"}
		})
		go shared.get(t.Context(), true, untilCancelled)
		synctest.Wait()

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if got := shared.get(ctx, true, untilCancelled); len(got) > 0 {
			t.Errorf("got %q, so the wait outlasted its context", got)
		}
		if got := shared.get(t.Context(), true, untilCancelled); len(got) != 1 || lists != 1 {
			t.Errorf("got %q after %d requests, want cart after one", got, lists)
		}
	})
}

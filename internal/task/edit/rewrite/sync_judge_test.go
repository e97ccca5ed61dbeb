package rewrite

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestSyncReportsTheWorstSubset(t *testing.T) {
	hosts := strings.ReplaceAll("1,V=x 2,V=x 3,V=x 4,V=x 5,V=y 6,V=y 7,V=y 8,V=y", "V", "metadata.envoy.lb.v")
	for _, tt := range []struct {
		list, subset string
		allowance    float64
	}{
		{"@1 @5 @6", "v=x", 4}, {"@1 @2 @5", "v=y", 4}, {"@1 @5", "v=x", 4}, {"@1", "v=y", 0}, {"@5", "v=x", 0},
	} {
		_, _, err := runSync(t, fileOf(t, hosts, plainCluster+withSubsets), tt.list, 1.5)
		r, ok := errors.AsType[*RefusedError](err)
		if !ok || r.Allowance != tt.allowance || !r.AssumesSubset || !strings.HasSuffix(r.Reason, tt.subset) {
			t.Errorf("%s: got %#v (%v), want %s with allowance %v", tt.list, r, err, tt.subset, tt.allowance)
		}
	}
}

func TestSyncJudgesChangesToExistingHosts(t *testing.T) {
	checkRuns(t, 2, []repeatedSync{
		{"weight", "1 2 3", "", "ip,weight @1,90 @2,2 @3,2", "refused", "10.0.0.1 gets"},
		{"priority", "1 2 3 4,priority=1", "", "ip,priority @1,0 @2,1 @3,1 @4,1", "refused", "3.0 times"},
		{"the user's drain", "1 2,health=draining", checkedCluster, "@1", "1 2- | 1", "leaving, and already DRAINING"},
	})
}

func TestSyncWarnings(t *testing.T) {
	const labelled = "1,metadata.envoy.lb.v=x 2,metadata.envoy.lb.v=x"
	for _, tt := range []struct{ hosts, cluster, list, want string }{
		{"1,weight=4 2,weight=4 3,weight=2", "", "@1 @2 @3 @4", ""},
		{"1,weight=5 2,weight=5 3,weight=2", "", "@1 @2 @3 @4", "range from 2 to 5"},
		{"1,metadata.own.id=x", "", "@1 @2", ""},
		{labelled, "", "@1 @2 @3", "new hosts lack"},
		{labelled, plainCluster + withSubsets, "ip,status @1,passing @2,critical", ""},
	} {
		s, _, err := syncText(t, fileOf(t, tt.hosts, tt.cluster), tt.list, 2)
		warnings := grouping.Where(s.Remarks, func(r Remark) bool { return r.IsWarning })
		if err != nil || (len(warnings) == 0) != (tt.want == "") || !strings.Contains(fmt.Sprint(warnings), tt.want) {
			t.Errorf("%s: got %v, %v; want %q", tt.hosts, warnings, err, tt.want)
		}
	}
}

func TestSyncOmitsTheDefaultWeight(t *testing.T) {
	if text, _, err := runSync(t, oneEndpoint, "@1 @2", 2); err != nil || strings.Contains(text, "weight") {
		t.Errorf("got %v and\n%s", err, text)
	}
}

func TestOnlyATemporaryFallbackDivertsRequests(t *testing.T) {
	matched := &simulate.Result{Subset: &simulate.Subset{Kind: "match"}}
	fallback := &simulate.Result{Subset: &simulate.Subset{Kind: "any"}}
	for final, want := range map[*simulate.Result]bool{matched: true, fallback: false} {
		v := rehearsedView{before: matched, final: func() *simulate.Result { return final }}
		if got := v.diverts(fallback); got != want {
			t.Errorf("final state %s: got %t", final.Subset.Kind, got)
		}
	}
}

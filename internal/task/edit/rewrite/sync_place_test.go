package rewrite

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/base/hint"
)

func TestSyncNamesTheMissingColumn(t *testing.T) {
	for column, hosts := range map[string]string{
		"zone":     "1,region=x,zone=a 2,region=y,zone=b 3,region=z,zone=a",
		"region":   "1,region=x 2,region=y",
		"sub_zone": "1,sub_zone=x 2,sub_zone=y",
		"priority": "1 2,priority=1",
	} {
		_, _, err := runSync(t, fileOf(t, hosts, ""), "@9", 2)
		if got := hint.Of(err); !slices.Contains(got, "give the list a "+column+" column") {
			t.Errorf("%s: got %v with hints %q", column, err, got)
		}
	}
}

func TestSyncPlacesHosts(t *testing.T) {
	checkRuns(t, 2, []repeatedSync{
		{"weight of the same priority", "1,zone=a,locality_weight=2 2,zone=a,priority=1,locality_weight=3 3,zone=b,priority=1,locality_weight=4", "",
			"ip,zone,priority @1,a,0 @2,a,1 @3,b,1 @4,c,0", "1@a 2@a 3@b 4@c", ""},
		{"a new region has no zone", "1,region=x,zone=a", "", "ip,region @1,y", "1", ""},
		{"a move keeps the priority", "1,zone=a 2,zone=b,priority=1", "", "ip,zone @1,b @2,b", "2@b 1@b", `b, priority 0\)`},
		{"conflicting locality weights", "1 2", "", "ip,locality_weight @1,2 @2,3", "refused", "an earlier host gave it 2"},
	})
}

package gate

import (
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

func TestChangeIsHiddenOnlyIfAReasonDescribesIt(t *testing.T) {
	t.Parallel()
	added := diff.Change{Kind: diff.Added, Address: "b.example:80"}
	removed := diff.Change{Kind: diff.Removed, Address: "a.example:80"}
	health := diff.Change{Kind: diff.Health, Address: "c.example:80"}
	file := diff.Change{Kind: result.KindFile}
	rerouted := diff.Change{Kind: diff.Route, Field: "rerouted"}
	clusterRemoved := diff.Change{Kind: result.KindClusterRemoved}
	for _, c := range []struct {
		name    string
		reason  string
		changes []diff.Change // the test asks about the first
		want    bool
	}{
		{"new DNS name", result.ReasonDNSName, []diff.Change{added, removed}, true},
		{"old DNS name", result.ReasonDNSName, []diff.Change{removed, added}, true},
		{"DNS name among other changes", result.ReasonDNSName, []diff.Change{added, removed, health}, false},
		{"health beside a DNS name", result.ReasonDNSName, []diff.Change{health, added}, false},
		{"whole file", result.ReasonRejected, []diff.Change{file}, true},
		{"file with other changes", result.ReasonRejected, []diff.Change{file, added}, false},
		{"rerouting with a shift", result.ReasonShift, []diff.Change{rerouted}, true},
		{"rerouting of a blocked path", result.ReasonUnblocked, []diff.Change{rerouted}, true},
		{"rerouting with an unrelated reason", result.ReasonLoad, []diff.Change{rerouted}, false},
		{"removed cluster", result.ReasonRemoved, []diff.Change{clusterRemoved}, true},
		{"removed host", result.ReasonRemoved, []diff.Change{removed}, false},
		{"removal with an unrelated reason", result.ReasonShift, []diff.Change{clusterRemoved}, false},
	} {
		got := describes(result.New("", "", "", c.changes...), &result.Reason{Kind: c.reason}, &c.changes[0])
		if got != c.want {
			t.Errorf("%s: described is %t, want %t", c.name, got, c.want)
		}
	}
}

package impact

import (
	"slices"
	"strconv"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func TestReplacementsWithoutTraffic(t *testing.T) {
	t.Parallel()
	const heavy = " load_balancing_weight: 100"
	beside := func(hosts ...string) fileSet { return webOf("", append(hosts, "1"+heavy, "2"+heavy)...) }
	subsets := func(host string) fileSet { return bySubsets("", "1"+version("a"), "2"+version("b"), host) }
	standby := func(first, second string) fileSet {
		return withEDS(to("/", "cluster: web"), "", group("", "1", first), group("priority: 1", second))
	}
	var many []string
	for i := range 20 {
		many = append(many, strconv.Itoa(10+i))
	}
	for _, c := range []struct {
		name          string
		before, after fileSet
		review        bool
	}{
		{"weight forgotten", beside("3" + heavy), beside("4"), true},
		{"old host drained", beside("3" + heavy), beside("3"+heavy+","+drained, "4"), true},
		{"one of two forgotten", beside("3"+heavy, "4"+heavy), beside("5"+heavy, "6"), true},
		{"label forgotten", subsets("3" + version("a")), subsets("4"), true},
		{"label kept", subsets("3" + version("a")), subsets("4" + version("a")), false},
		{"new host in another subset", subsets("3" + version("a")), subsets("4" + version("b")), false},
		{"a fifth of the weight", beside("3" + heavy), beside("4 load_balancing_weight: 20"), false},
		{"small host only added", beside(), beside("4"), false},
		{"small host beside a replacement", beside("3" + heavy), beside("4"+heavy, "5"), false},
		{"small host replaced", beside("3"), beside("4"), false},
		{"new host not yet healthy", beside("3" + heavy), beside("4" + unhealthy), false},
		{"standby replaced too", standby("2", "3"), standby("4", "5"), false},
		{"many for one", webOf("", "1"), webOf("", many...), false},
	} {
		reasons := result.WithRelated(gate.Judge(compareFiles(t, c.before, c.after), gate.Policy{Mode: gate.Harm, MaxLoad: new(2.0)}).Reasons)
		if slices.ContainsFunc(reasons, func(r result.Reason) bool { return r.Kind == result.ReasonReplacement }) != c.review {
			t.Errorf("%s: a review of the replacement is wanted: %t; got %+v", c.name, c.review, reasons)
		}
	}
}

package impact

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/task/impact/result"
)

func TestWaivedShiftIsNamed(t *testing.T) {
	t.Parallel()
	idle := withBlueWeight(", weight: 0", "")
	four := webOf("", "1", "2", "3", "4")
	for _, c := range []struct {
		name          string
		before, after fileSet
		limit         float64
		want          string
	}{
		{"all replaced", four, webOf("", "5", "6", "7", "8"), 0.1, "100% of web"},
		{"one replaced", four, webOf("", "1", "2", "3", "5"), 0.1, "25% of web"},
		{"exactly the limit", four, webOf("", "1", "2", "3", "5"), 0.25, ""},
		{"added", webOf("", "1"), four, 0.1, "75% of web"},
		{"replaced on a ring", webOf(ringHash, "1"), webOf(ringHash, "2"), 0.1, "100% of web"},
		{"drained", four, webOf("", "1", "2", "3", "4"+drained), 0.3, ""},
		{"above the limit anyway", four, webOf("", "5"), 0.1, ""},
		{"rejected", four, webOf("", "5", "6", "7", "8 load_balancing_weight: 0"), 0.1, ""},
		{"idle", blueGreen(idle, "1"), blueGreen(idle, "2"), 0.1, ""},
		{
			"the largest first",
			apiAndWeb([]string{"1", "2"}, []string{"3"}), apiAndWeb([]string{"1", "5"}, []string{"6"}), 0.1, "100% of web, 50% of api",
		},
	} {
		unchecked, notes := compareFiles(t, c.before, c.after).UncheckedShifts(c.limit)
		var want []string
		if c.want != "" {
			want = []string{"--max-shift for the traffic that goes to new hosts (" + c.want + ")"}
		}
		if !slices.Equal(unchecked, want) {
			t.Errorf("%s: got %q, want %q", c.name, unchecked, want)
		}
		if len(notes) != len(want) || !strings.Contains(strings.Join(notes.Format(nil), ""), c.want) {
			t.Errorf("%s: got the notes %q, want %q in one", c.name, notes.Format(nil), c.want)
		}
	}
}

func TestWaivedLoadIsNamed(t *testing.T) {
	t.Parallel()
	idle := withBlueWeight(", weight: 0", "")
	for _, c := range []struct {
		name          string
		before, after fileSet
		want, codes   string
	}{
		{"idle, which has a note already", blueGreen(idle, "1", "2"), blueGreen(idle, "1"), "--max-load for blue", ""},
		{"first hosts", webOf(""), webOf("", "1"), "--max-load for web", "load-unchecked"},
		{"emptied, which fails", webOf("", "1"), webOf(""), "", ""},
		{"replaced", webOf("", "1"), webOf("", "2"), "", ""},
	} {
		unchecked, notes := compareFiles(t, c.before, c.after).UncheckedLoads()
		codes := grouping.Map(notes, func(n diag.Note) string { return n.Code })
		if strings.Join(unchecked, "") != c.want || strings.Join(codes, " ") != c.codes {
			t.Errorf("%s: got %q with the notes %q, want %q with %q", c.name, unchecked, codes, c.want, c.codes)
		}
	}
}

// These are the examples in the comments of Result.Shift.
func TestFormulasOfShift(t *testing.T) {
	t.Parallel()
	hashed := func(hosts ...string) fileSet {
		return withEDS(to("/", "cluster: web"+hashKey), "lb_policy: MAGLEV", group(zoneA, hosts...))
	}
	two, four := webOf("", "1", "2"), webOf("", "1", "2", "3", "4")
	for _, c := range []struct {
		name          string
		before, after fileSet
		want          result.Shift
	}{
		{"replaced", four, webOf("", "1", "2", "3", "5"), result.Shift{ToNewHosts: 0.25}},
		{"drained", four, webOf("", "1", "2", "3", "4"+drained), result.Shift{Share: 0.25}},
		{"drained for a successor", four, webOf("", "1", "2", "3", "4"+drained, "5"), result.Shift{ToNewHosts: 0.25}},
		{"added under a hash", hashed("1", "2", "3", "4"), hashed("1", "2", "3", "4", "5"), result.Shift{Share: 0.2, BeyondLoads: 0.2, ToNewHosts: 0.2}},
		{"reweighted and added", two, webOf("", "1 load_balancing_weight: 3", "2", "3"), result.Shift{Share: 0.25, ToNewHosts: 0.2}},
		{"added", two, webOf("", "1", "2", "3"), result.Shift{ToNewHosts: 0.33}},
		{"added with twice the weight", two, webOf("", "1", "2", "3 load_balancing_weight: 2"), result.Shift{Share: 0.5, ToNewHosts: 0.5}},
		{"first hosts", webOf(""), two, result.Shift{ToNewHosts: 1}},
	} {
		report := compareFiles(t, c.before, c.after)
		r := report.Results[slices.IndexFunc(report.Results, func(r *result.Result) bool { return r.Name == "web" })]
		got := r.Shift(&r.Traffic[0])
		if max(math.Abs(got.Share-c.want.Share), math.Abs(got.BeyondLoads-c.want.BeyondLoads), math.Abs(got.ToNewHosts-c.want.ToNewHosts)) > 0.01 {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

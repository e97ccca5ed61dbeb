package impact

import (
	"math"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func TestShift(t *testing.T) {
	t.Parallel()
	hashed := func(settings string, hosts ...string) fileSet {
		return withEDS(to("/", "cluster: web"+hashKey), settings, group(zoneA, hosts...))
	}
	const maglev = "lb_policy: MAGLEV"
	two, four := webOf("", "1", "2"), webOf("", "1", "2", "3", "4")
	for _, c := range []struct {
		name          string
		before, after fileSet
		want          result.Shift
	}{
		{"replaced", four, webOf("", "1", "2", "3", "5"), result.Shift{Share: 0.25}},
		{"all replaced", two, webOf("", "3", "4"), result.Shift{Share: 1}},
		{"drained", four, webOf("", "1", "2", "3", "4"+drained), result.Shift{Share: 0.25}},
		{"added", two, webOf("", "1", "2", "3"), result.Shift{Share: 0.33}},
		{"reweighted and added", two, webOf("", "1 load_balancing_weight: 3", "2", "3"), result.Shift{Share: 0.3}},
		{"added under a hash", hashed(maglev, "1", "2", "3", "4"), hashed(maglev, "1", "2", "3", "4", "5"), result.Shift{Share: 0.2}},
		{"another hash", hashed(maglev, "1", "2"), hashed(ringHash, "1", "2"), result.Shift{Share: 0.5, Redirected: 0.5}},
		{"first hosts", webOf(""), two, result.Shift{}},
	} {
		report := compareFiles(t, c.before, c.after)
		r := report.Results[slices.IndexFunc(report.Results, func(r *result.Result) bool { return r.Name == "web" })]
		got := r.Shift(&r.Traffic[0])
		if max(math.Abs(got.Share-c.want.Share), math.Abs(got.Redirected-c.want.Redirected)) > 0.02 {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestShiftsWithoutAnyLimit(t *testing.T) {
	t.Parallel()
	four := webOf("", "1", "2", "3", "4")
	for _, c := range []verdictCase{
		{"added", four, webOf("", "1", "2", "3", "4", "5"), "pass 20%"},
		{"replaced", four, webOf("", "1", "2", "3", "5"), "pass 25%"},
		{"removed", four, webOf("", "1", "2", "3"), "review shift 25%"},
		{"replaced by fewer", four, webOf("", "5", "6"), "review shift 100%"},
	} {
		if got := summarized(gate.Judge(compareFiles(t, c.before, c.after), gate.Policy{Mode: gate.Strict})); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

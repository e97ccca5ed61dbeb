package scenario

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestViolations(t *testing.T) {
	t.Parallel()
	const overloaded, tooMany = "an endpoint exceeds the capacity of ", "% of requests fail"
	busy := twoZones(simulate.Options{RPS: 900})
	for _, tt := range []struct {
		name    string
		plan    Plan
		subject Subject
		want    []string // the message and its details
	}{
		{"exactly at the capacity", Plan{Capacity: 180}, busy, nil},
		{"above the capacity", Plan{Capacity: 179}, busy, []string{overloaded + "179 requests/s", "as simulated, 192.0.2.4:80 gets 180/s"}},
		{"above the capacity after a failure", Plan{Capacity: 250, Failures: Zone}, busy, []string{overloaded + "250 requests/s", "if zone eu/b fails, 192.0.2.1:80 gets 300/s"}},
		{"exactly at the limit", Plan{MaxFailed: new(0.6), Failures: Zone}, busy, nil},
		{"above the limit after a failure", Plan{MaxFailed: new(0.3), Failures: Zone}, busy, []string{
			"more than 30" + tooMany, "if zone eu/a fails, 60" + tooMany, "if zone eu/b fails and is not reported, 40" + tooMany,
		}},
	} {
		violations := runPlan(t, tt.plan, tt.subject).Violations
		var got []string
		for _, v := range violations {
			got = append(append(got, v.Message), v.Details...)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q; want %q", tt.name, got, tt.want)
		}
	}
}

func TestJudgedByMaxFailed(t *testing.T) {
	t.Parallel()
	down, err := simulate.ParseUnreachable("zone=a")
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name                 string
		limit                float64
		changes              []simulate.Change
		exceeds, asSimulated bool
	}{
		{"within the limit", 0.6, nil, false, false},
		{"after a failure", 0.3, nil, true, false},
		{"as simulated", 0.3, []simulate.Change{down}, true, true},
	} {
		out := runPlan(t, Plan{MaxFailed: &tt.limit, Failures: Zone}, twoZones(simulate.Options{Changes: tt.changes}))
		c := out.Context(InputNotes{}).Results[0]
		if c.ExceedsMaxFailed != tt.exceeds || c.ExceedsAsSimulated != tt.asSimulated || (out.Failure != "") != tt.exceeds {
			t.Errorf("%s: exceeds %t, as simulated %t, failure %q", tt.name, c.ExceedsMaxFailed, c.ExceedsAsSimulated, out.Failure)
		}
	}
}

func TestFalseAssertion(t *testing.T) {
	t.Parallel()
	assertions, err := assertion.Compile([]string{"dropped == 0.0", "unavailable > 0.0"})
	if err != nil {
		t.Fatal(err)
	}
	got := runPlan(t, Plan{Assertions: assertions}, twoZones(simulate.Options{})).Violations
	if len(got) != 1 || got[0].String() != "web (Envoy): assertion is false: unavailable > 0.0" {
		t.Errorf("got %v", got)
	}
}

func TestFirstFew(t *testing.T) {
	t.Parallel()
	for lines, want := range map[string]string{"a b c d e": "a b c d e", "a b c d e f g": "a b c d e and 2 more"} {
		if got := strings.Join(firstFew(strings.Fields(lines)), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

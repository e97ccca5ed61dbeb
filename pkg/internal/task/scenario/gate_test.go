package scenario

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/simulate/assertion"
)

func TestViolations(t *testing.T) {
	t.Parallel()
	const overloaded, tooMany = "a host exceeds the capacity of ", "% of requests fail"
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
		violations, err := runPlan(t, tt.plan, tt.subject).Violations(nil)
		var got []string
		for _, v := range violations {
			got = append(append(got, v.Message), v.Details...)
		}
		if !slices.Equal(got, tt.want) || err != nil {
			t.Errorf("%s: got %q, %v; want %q", tt.name, got, err, tt.want)
		}
	}
}

func TestFalseAssertion(t *testing.T) {
	t.Parallel()
	assertions, err := assertion.Compile([]string{"dropped == 0.0", "unavailable > 0.0"})
	if err != nil {
		t.Fatal(err)
	}
	got, err := runPlan(t, Plan{}, twoZones(simulate.Options{})).Violations(assertions)
	if err != nil || len(got) != 1 || got[0].String() != "web (envoy): assertion is false: unavailable > 0.0" {
		t.Errorf("got %v, %v", got, err)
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

package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestFailuresOfEachDomain(t *testing.T) {
	t.Parallel()
	tiers := subjectWith(simulate.Options{}, locality("locality: {region: eu}", 1, 2), locality("priority: 1", 3))
	for _, tt := range []struct {
		domain  Domain
		subject Subject
		want    []string // name, failed endpoints, percent to dead hosts, percent to the hottest survivor
	}{
		// Without zone a, fewer than half of the hosts are healthy, so Envoy panics.
		{Zone, twoZones(simulate.Options{}), []string{"zone eu/a 3 60 20", "zone eu/b 2 0 33"}},
		{Region, twoZones(simulate.Options{}), []string{"region eu 5 100 0"}},
		{Endpoint, twoZones(simulate.Options{}), []string{"192.0.2.4:80 1 0 25"}},
		{Zone, tiers, []string{"zone eu/(unset) 2 0 100", "zone (unset) 1 0 50"}},
		{Priority, tiers, []string{"priority 0 2 0 100", "priority 1 1 0 50"}},
	} {
		var got []string
		for _, f := range runPlan(t, Plan{Failures: tt.domain}, tt.subject).Results[0].Failures {
			if f.Hottest == nil {
				f.Hottest = &simulate.HostLoad{}
			}
			got = append(got, fmt.Sprintf("%s %d %.0f %.0f", f.Name, f.Failed, 100*f.ToDead, 100*f.Hottest.Share))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.domain, got, tt.want)
		}
	}
}

func TestWorstFirst(t *testing.T) {
	t.Parallel()
	hottest := func(share float64) *simulate.HostLoad { return &simulate.HostLoad{Share: share} }
	ranked := []simulate.Failure{
		{Name: "lost and to dead", Lost: 0.2, ToDead: 0.2},
		{Name: "lost", Lost: 0.3, Hottest: hottest(0.1)},
		{Name: "hottest survivor", Hottest: hottest(0.5)},
		{Name: "unreported", Hottest: hottest(0.4), FailUnreported: 0.2},
		{Name: "less if unreported", Hottest: hottest(0.4 + 1e-12), FailUnreported: 0.1},
		{Name: "no survivor", FailUnreported: 0.3},
	}
	for i, worse := range ranked {
		for _, better := range ranked[i+1:] {
			if worstFirst(worse, better) >= 0 || worstFirst(better, worse) <= 0 {
				t.Errorf("%q does not come before %q", worse.Name, better.Name)
			}
		}
	}
}

func TestHottest(t *testing.T) {
	t.Parallel()
	r := &simulate.Result{
		RPS: 100, Priorities: []simulate.Priority{{Share: 1}, {Priority: 1}},
		Endpoints: []simulate.Endpoint{
			{Address: "single", Share: 0.25},
			{Address: "twice", Share: 0.125}, {Address: "twice", Share: 0.125 + 1e-12},
			{Address: "idle", Class: simulate.ClassHealthy}, {Address: "also idle", Class: simulate.ClassHealthy},
			{Address: "draining", Health: "DRAINING"},
			{Address: "standby", Class: simulate.ClassHealthy, Priority: 1},
			{Address: "dead", Health: "TIMEOUT", Share: 0.5},
		},
	}
	// The first of two equal hosts wins, and the mean is over single, twice and the idle ones.
	h := Hottest(r)
	if got, want := fmt.Sprintf("%s %g %g %.3f", h.Address, h.Share, h.Rate, h.RelativeToMean), "single 0.25 25 2.000"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLoadsIncludeRetriesOnlyIfEndpointsAreUnreachable(t *testing.T) {
	t.Parallel()
	for want, outcome := range map[float64]*simulate.Outcome{0.5: {}, 0.75: {Detection: []simulate.Detection{{Unreachable: 1}}}} {
		if got := Hottest(&simulate.Result{Outcome: outcome, Endpoints: []simulate.Endpoint{{Share: 0.5, Attempts: 0.75}}}).Share; got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestFailureAnalysisStatesItsAssumption(t *testing.T) {
	t.Parallel()
	for want, s := range map[bool]Subject{true: twoZones(simulate.Options{}), false: subjectWith(simulate.Options{})} {
		notes := runPlan(t, Plan{Failures: Zone}, s).Results[0].Notes
		has := func(code string) bool {
			return slices.ContainsFunc(notes, func(n diag.Note) bool { return n.Code == code })
		}
		if has("failures") != want || has("unmonitored") {
			t.Errorf("with endpoints = %t: got the notes %v", want, notes)
		}
	}
}

func TestEndpointsAreGroupedOnlyIfThePolicyCannotTellThemApart(t *testing.T) {
	t.Parallel()
	a, b := locality("locality: {zone: a}, load_balancing_weight: 1", 1, 2), locality("locality: {zone: b}, load_balancing_weight: 1", 3, 4)
	standby := locality("priority: 1", 5, 6)
	for i, tt := range []struct {
		subject Subject
		rows    int
	}{
		{subjectWith(simulate.Options{}, a, b), 1},
		{subjectWith(simulate.Options{LocalityWeighted: new(true)}, a, b), 2},
		{subjectWith(simulate.Options{Policy: "ring_hash"}, a), 2},
		{subjectWith(simulate.Options{Policy: "random"}, a), 1},
		{subjectWith(simulate.Options{Policy: "random"}, a, standby), 4},
		{subjectWith(simulate.Options{}, a, standby), 2},
	} {
		if got := runPlan(t, Plan{Failures: Endpoint}, tt.subject).Results[0].Failures; len(got) != tt.rows {
			t.Errorf("case %d: got %d rows, want %d", i, len(got), tt.rows)
		}
	}
}

func TestNotesOnFailures(t *testing.T) {
	t.Parallel()
	const callers, advice = "callers in a failed", "add --max-failed"
	alone, fleet := &simulate.Result{Failures: []simulate.Failure{{FailUnreported: 0.1}}}, &simulate.Result{Fleet: &simulate.Fleet{}, Failures: []simulate.Failure{{}}}
	for i, tt := range []struct {
		plan   Plan
		result *simulate.Result
		want   string // the note after the one that is always there
	}{
		{Plan{Failures: Zone}, alone, ""},
		{Plan{Failures: Zone}, fleet, callers},
		{Plan{Failures: Region}, fleet, callers},
		{Plan{Failures: Endpoint, Capacity: 1}, fleet, ""},
		{Plan{Failures: Zone, Capacity: 1}, alone, advice},
		{Plan{Failures: Zone, Capacity: 1, MaxFailed: new(0.0)}, alone, ""},
	} {
		if got := tt.plan.failureNotes(tt.result)[1:]; (len(got) == 0) != (tt.want == "") || !strings.Contains(fmt.Sprint(got), tt.want) {
			t.Errorf("case %d: got the notes %v, want %q", i, got, tt.want)
		}
	}
}

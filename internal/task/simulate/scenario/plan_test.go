package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// locality returns a group of the hosts 192.0.2.N:80.
func locality(fields string, hosts ...int) string {
	var list string
	for _, n := range hosts {
		list += fmt.Sprintf("{endpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 80}}}}, ", n)
	}
	return fmt.Sprintf("{%s, lb_endpoints: [%s]}", fields, list)
}

func subjectWith(o simulate.Options, localities ...string) Subject {
	text := "cluster_name: web\nendpoints: [" + strings.Join(localities, ", ") + "]"
	return FromResource(eds.NewLoader(eds.Options{}).Load("web.yaml", []byte(text), true).Resources[0], diag.Envoy, &o)
}

// twoZones has two hosts in zone b and three in zone a.
func twoZones(o simulate.Options) Subject {
	return subjectWith(o, locality("locality: {region: eu, zone: b}", 4, 5), locality("locality: {region: eu, zone: a}", 1, 2, 3))
}

// returning is a subject whose every simulation gives a copy of one result.
func returning(r simulate.Result) Subject {
	return Subject{Options: &simulate.Options{}, Simulate: func(*simulate.Options) (*simulate.Result, error) { return new(r), nil }}
}

func failing(t *testing.T, text string) simulate.Options {
	t.Helper()
	change, err := simulate.ParseFail(text)
	if err != nil {
		t.Fatal(err)
	}
	return simulate.Options{Changes: []simulate.Change{change}}
}

func selecting(t *testing.T, text string) *selector.Selector {
	t.Helper()
	s, err := selector.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return &s
}

func runPlan(t *testing.T, p Plan, subjects ...Subject) *Outcome {
	t.Helper()
	out, err := p.Run(t.Context(), subjects)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestCompareLeavesOutTheWhatIfs(t *testing.T) {
	t.Parallel()
	out := runPlan(t, Plan{Compare: true}, twoZones(failing(t, "zone=b")))
	if before, after := out.Before[0].Endpoints[0].Share, out.Results[0].Endpoints[0].Share; before != 0.2 || after != 0 {
		t.Errorf("a failed host has %v before and %v after, want 0.2 and 0", before, after)
	}
	for i, o := range []simulate.Options{
		failing(t, "zone=b"), {Policy: "random"}, {PanicThreshold: new(0.0)}, {OverprovisioningFactor: new(uint32(100))}, {LocalityWeighted: new(false)},
	} {
		if !HasWhatIfs(&o) || HasWhatIfs(withoutWhatIfs(&o)) {
			t.Errorf("case %d: HasWhatIfs is %t, and %t after their removal", i, HasWhatIfs(&o), HasWhatIfs(withoutWhatIfs(&o)))
		}
	}
}

func TestPlanErrors(t *testing.T) {
	t.Parallel()
	inZoneC := func(o simulate.Options) Subject { return subjectWith(o, locality("locality: {zone: c}", 1)) }
	failC, sweepC := failing(t, "zone=c"), Plan{Sweep: selecting(t, "zone=c")}
	plain, limit := twoZones(simulate.Options{}), Plan{MaxFailed: new(0.1)}
	untraced := returning(simulate.Result{Verdict: diag.Accept, Untraced: 1})
	unused, rejected := returning(simulate.Result{Verdict: diag.NotApplicable}), returning(simulate.Result{Verdict: diag.Rejected})
	for _, tt := range []struct {
		name     string
		plan     Plan
		subjects []Subject
		want     string // empty for no error
	}{
		{"a what-if selects nothing", Plan{}, []Subject{twoZones(failC), twoZones(failC), unused}, "zone=c"},
		{"a what-if selects something in one subject", Plan{}, []Subject{twoZones(failC), inZoneC(failC)}, ""},
		{"a sweep selects nothing", sweepC, []Subject{plain, unused}, "zone=c"},
		{"a sweep selects something in one subject", sweepC, []Subject{plain, inZoneC(simulate.Options{})}, ""},
		{"a sweep may select something in a rejected subject", sweepC, []Subject{plain, rejected}, ""},
		{"nothing is traced", Plan{}, []Subject{untraced}, ""},
		{"capacity of nothing", Plan{Capacity: 1}, []Subject{untraced}, "--capacity: no request"},
		{"capacity of one subject", Plan{Capacity: 1}, []Subject{untraced, plain}, ""},
		{"capacity of a rejected subject", Plan{Capacity: 1}, []Subject{rejected}, ""},
		{"limit on nothing", limit, []Subject{untraced, unused}, "--max-failed: no request"},
		{"limit on one subject", limit, []Subject{untraced, plain}, "--max-failed: no request of"},
		{"limit beside a subject that the client does not use", limit, []Subject{unused, plain}, ""},
	} {
		if _, err := tt.plan.Run(t.Context(), tt.subjects); (err == nil) != (tt.want == "") || !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%s: got the error %v, want %q", tt.name, err, tt.want)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := new(Plan).Run(ctx, []Subject{plain}); !errors.Is(err, context.Canceled) {
		t.Errorf("got the error %v after a cancellation", err)
	}
}

func TestSweep(t *testing.T) {
	t.Parallel()
	out := runPlan(t, Plan{Sweep: selecting(t, "zone=a")}, twoZones(simulate.Options{}), returning(simulate.Result{Verdict: diag.Rejected}))
	if len(out.Results) != 2 || len(out.NotSwept) != 1 || len(out.Sweeps) != 1 || out.Sweeps[0].Selected != 3 || len(out.Sweeps[0].Points) != 4 {
		t.Errorf("got %+v", out)
	}
}

func TestProgress(t *testing.T) {
	t.Parallel()
	plain, sampled := twoZones(simulate.Options{}), twoZones(simulate.Options{Requests: 10})
	for _, tt := range []struct {
		plan     Plan
		subjects []Subject
		want     []float64
	}{
		{Plan{Failures: Zone}, []Subject{plain, plain}, []float64{0.25, 0.5, 0.75, 1}},
		{Plan{Compare: true}, []Subject{sampled}, []float64{0.5, 1}},
	} {
		var got []float64
		tt.plan.Progress = func(done float64) { got = append(got, done) }
		if runPlan(t, tt.plan, tt.subjects...); !slices.Equal(slices.Compact(got), tt.want) {
			t.Errorf("got %v, want %v", got, tt.want)
		}
	}
	var got []float64
	runPlan(t, Plan{Sweep: selecting(t, "zone=a"), Progress: func(done float64) { got = append(got, done) }}, plain)
	if len(got) < 3 || !slices.IsSorted(got) || got[len(got)-2] >= 1 || got[len(got)-1] != 1 {
		t.Errorf("sweep: got %v, want a rise that reaches 1 at the end", got)
	}
}

func TestNotesOnTheLimitsOfAGate(t *testing.T) {
	t.Parallel()
	result := func(mode string, untraced float64, fleet *simulate.Fleet) Subject {
		r := simulate.Result{Verdict: diag.Accept, Untraced: untraced, Fleet: fleet, Endpoints: []simulate.Endpoint{{Share: 1 - untraced}}}
		r.ZoneAware.Mode = mode
		return returning(r)
	}
	capacity, limit := Plan{Capacity: 1}, Plan{MaxFailed: new(0.1)}
	for i, tt := range []struct {
		plan    Plan
		subject Subject
		want    string
	}{
		{capacity, result("off", 0, nil), ""},
		{capacity, result("direct", 0, nil), "one-zone"},
		{capacity, result("residual", 0, nil), "one-zone"},
		{capacity, result("direct", 0, &simulate.Fleet{}), ""},
		{capacity, result("off", 0.5, nil), "capacity"},
		{limit, result("off", 0.5, nil), "max-failed"},
		{limit, result("off", 0, nil), ""},
		{Plan{}, result("direct", 0.5, nil), ""},
	} {
		var codes []string
		for _, n := range runPlan(t, tt.plan, tt.subject).Results[0].Notes {
			codes = append(codes, n.Code)
		}
		if got := strings.Join(codes, " "); got != tt.want {
			t.Errorf("case %d: got the notes %q, want %q", i, got, tt.want)
		}
	}
}

func TestRuntimeKeyMatters(t *testing.T) {
	t.Parallel()
	const threshold = "upstream.healthy_panic_threshold"
	o := failing(t, "zone=a")
	o.Runtime = map[string]string{threshold: "0", "other": "1"}
	subjects := []Subject{twoZones(o)}
	out := runPlan(t, Plan{}, subjects...)
	for key, want := range map[string]bool{threshold: true, "other": false} {
		if got, err := out.RuntimeKeyMatters(subjects, key); got != want || err != nil {
			t.Errorf("%s: got %t, %v", key, got, err)
		}
	}
}

func TestValidateOnce(t *testing.T) {
	t.Parallel()
	var checked []string
	o := ValidateOnce(&simulate.Options{Judge: func(r *eds.Resource, _ ...diag.Client) (verdicts coverage.Decisions) {
		checked = append(checked, r.Name)
		return verdicts
	}})
	for _, name := range []string{"a", "b", "a"} {
		o.Judge(&eds.Resource{Name: name})
	}
	if !slices.Equal(checked, []string{"a", "b"}) {
		t.Errorf("checked %q", checked)
	}
}

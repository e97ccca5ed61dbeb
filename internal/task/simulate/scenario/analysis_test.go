package scenario

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// zoneYAML is a locality with a host 10.0.0.N for each number.
func zoneYAML(zone, fields string, hosts ...int) (text string) {
	for _, n := range hosts {
		text += fmt.Sprintf("{endpoint: {address: {socket_address: {address: 10.0.%d.%d, port_value: 80}}}},", n/256, n%256)
	}
	return fmt.Sprintf("{locality: {region: r, zone: %s}, lb_endpoints: [%s], %s},", zone, text, fields)
}

func clusterYAML(name, fields string, zones ...string) string {
	return fmt.Sprintf("{name: %s, load_assignment: {cluster_name: %[1]s, endpoints: [%s]}, %s},", name, strings.Join(zones, ""), fields)
}

// clusterSubject is the first cluster of a bootstrap.
func clusterSubject(t *testing.T, o *simulate.Options, clusters ...string) Subject {
	t.Helper()
	r := eds.NewLoader(eds.Options{}).Load("envoy.yaml", []byte("static_resources: {clusters: ["+strings.Join(clusters, "")+"]}"), true).Resources[0]
	if r.Unreadable {
		t.Fatal(r.Problems, r.Around)
	}
	return FromResource(r, diag.Envoy, o)
}

type clusterSet map[string]*eds.Resource

func (s clusterSet) Assignment(name string) *eds.Resource { return s[name] }
func (s clusterSet) Complete() bool                       { return false }

func routeSubject(t *testing.T, o *simulate.Options, split simulate.Split, clusters ...string) Subject {
	t.Helper()
	s := clusterSubject(t, o, clusters...)
	split.Route, o.Clusters = &simulate.Route{}, clusterSet(s.Bootstrap().Assignments)
	s.Simulate = func(o *simulate.Options) (*simulate.Result, error) { return simulate.FromSplit(&split, diag.Envoy, o) }
	return s
}

func parsed(t *testing.T, parse func(string) (simulate.Change, error), text string) []simulate.Change {
	t.Helper()
	change, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return []simulate.Change{change}
}

// nudge keeps rounding errors from deciding how a number is rounded.
func nudge(x float64) float64 { return x * (1 + 1e-9) }

func describeFailures(r *simulate.Result) (rows []string) {
	for _, f := range r.Failures {
		row := fmt.Sprintf("%s%v: %d failed, %.3g lost, %.3g to dead, %.3g untraced, %.3g or %.3g fail, %d overloaded", f.Name, f.Equivalent, f.Failed, nudge(f.Lost), nudge(f.ToDead), nudge(f.Untraced), nudge(f.FailReported), nudge(f.FailUnreported), f.Overloaded)
		if h := f.Hottest; h != nil {
			row += fmt.Sprintf(", %s %.3g %.4g %.3g", h.Address, nudge(h.Share), nudge(h.Rate), nudge(h.RelativeToMean))
		}
		rows = append(rows, row)
	}
	return rows
}

func describeViolations(out *Outcome) (lines []string) {
	for _, v := range out.Violations {
		lines = append(append(lines, v.String()), v.Details...)
	}
	return lines
}

func expectLines(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func noteCodes(r *simulate.Result) (codes []string) {
	for _, n := range r.Notes {
		codes = append(codes, n.Code)
	}
	return codes
}

const checked = "health_checks: [{interval: 1s}]"

func threeZones(fields string) string {
	return clusterYAML("web", fields, zoneYAML("a", "", 1), zoneYAML("b", "", 2, 3), zoneYAML("c", "", 4, 5, 6, 7))
}

func TestFailuresAreRanked(t *testing.T) {
	var progress []float64
	plan := Plan{Failures: Zone, Capacity: 100, Progress: func(done float64) { progress = append(progress, math.Round(100*done)) }}
	out := runPlan(t, plan, clusterSubject(t, &simulate.Options{RPS: 600}, threeZones("")))
	expectLines(t, describeFailures(out.Results[0]),
		"zone r/c[]: 4 failed, 0 lost, 0.571 to dead, 0 untraced, 0.571 or 0.571 fail, 0 overloaded, 10.0.0.1:80 0.143 85.71 1",
		"zone r/b[]: 2 failed, 0 lost, 0 to dead, 0 untraced, 0 or 0.286 fail, 5 overloaded, 10.0.0.1:80 0.2 120 1",
		"zone r/a[]: 1 failed, 0 lost, 0 to dead, 0 untraced, 0 or 0.143 fail, 0 overloaded, 10.0.0.2:80 0.167 100 1")
	expectLines(t, describeViolations(out), "web (Envoy): an endpoint exceeds the capacity of 100 requests/s", "if zone r/b fails, 10.0.0.1:80 gets 120/s")
	expectLines(t, noteCodes(out.Results[0]), "unmonitored", "outcome", "failures", "capacity")
	if want := []float64{33, 67, 100}; !slices.Equal(progress, want) {
		t.Errorf("got progress %v, want %v", progress, want)
	}
}

func TestMaxFailed(t *testing.T) {
	gate := func(limit float64, domain Domain, fields string, changes ...simulate.Change) []string {
		return describeViolations(runPlan(t, Plan{Failures: domain, MaxFailed: &limit}, clusterSubject(t, &simulate.Options{Changes: changes}, threeZones(fields))))
	}
	expectLines(t, gate(0.2, Zone, ""), "web (Envoy): more than 20% of requests fail",
		"if zone r/c fails, 57.14% of requests fail", "if zone r/b fails and is not reported, 28.57% of requests fail")
	expectLines(t, gate(0, Zone, checked), "web (Envoy): more than 0% of requests fail", "if zone r/c fails, 57.14% of requests fail")
	expectLines(t, gate(4.0/7, Zone, ""))
	expectLines(t, gate(0, "", ""))
	half := parsed(t, simulate.ParseFail, "zone=c=50%")
	expectLines(t, gate(0, "", "", half...), "web (Envoy): more than 0% of requests fail", "if the simulated failure is not reported, 28.57% of requests fail")
	expectLines(t, gate(0, "", checked, half...))
	expectLines(t, gate(0.1, "", "", parsed(t, simulate.ParseUnreachable, "zone=a")...), "web (Envoy): more than 10% of requests fail", "as simulated, 14.29% of requests fail")
}

func TestCapacityCountsRetries(t *testing.T) {
	const manyRetries = "circuit_breakers: {thresholds: [{max_retries: 1024}]}" // the default of 3 would refuse some
	split := simulate.Split{Targets: []simulate.Target{{Cluster: "web", Share: 1, Retry: simulate.RetryPolicy{Retries: 1}}}}
	o := &simulate.Options{RPS: 490, Changes: parsed(t, simulate.ParseUnreachable, "zone=c")}
	out := runPlan(t, Plan{Capacity: 100}, routeSubject(t, o, split, threeZones(manyRetries)))
	expectLines(t, describeViolations(out)[1:], "as simulated, 10.0.0.1:80 gets 110/s")
	if n := out.Results[0].Capacity.Overloaded; n != 3 {
		t.Errorf("got %d overloaded hosts, want 3", n)
	}
}

func TestMeanLeavesOutStandbyHosts(t *testing.T) {
	o := &simulate.Options{RPS: 10, NodeLocality: &corev3.Locality{Region: "r", Zone: "a"}}
	s := clusterSubject(t, o, clusterYAML("web", "", zoneYAML("a", "", 1, 2, 3), zoneYAML("b", "", 4, 5, 6), zoneYAML("c", "priority: 1", 7)))
	o.LocalCluster = s.Resource.Assignment
	r := runPlan(t, Plan{Capacity: 10}, s).Results[0]
	if h := Hottest(r); h.Address != "10.0.0.1:80" || math.Abs(h.RelativeToMean-2) > 1e-9 {
		t.Errorf("got %+v, want twice the mean of priority 0", h)
	}
	expectLines(t, noteCodes(r), "one-zone")
	expectLines(t, noteCodes(runPlan(t, Plan{}, s).Results[0]))
	expectLines(t, describeFailures(runPlan(t, Plan{Failures: Priority}, s).Results[0]),
		"priority 0[]: 6 failed, 0 lost, 0 to dead, 0 untraced, 0 or 1 fail, 0 overloaded, 10.0.0.7:80 1 10 1",
		"priority 1[]: 1 failed, 0 lost, 0 to dead, 0 untraced, 0 or 0 fail, 0 overloaded, 10.0.0.1:80 0.333 3.333 2")
}

// compareWithFullRuns checks the shortcuts of an analysis against one that simulates the whole subject for each fault.
func compareWithFullRuns(t *testing.T, p *Plan, s Subject) (saved float64) {
	t.Helper()
	var rows [2][]string
	for i := range rows {
		base, err := s.Simulate(s.Options)
		if err != nil {
			t.Fatal(err)
		}
		a := p.newAnalysis(s, base)
		if i == 1 {
			shortened := a.cost()
			a.partition, a.faults = nil, p.Failures.faults(base)
			saved = a.cost() - shortened
		}
		if err := a.run(t.Context(), func(float64) {}); err != nil {
			t.Fatal(err)
		}
		rows[i] = describeFailures(base)
	}
	expectLines(t, rows[0], rows[1]...)
	return saved
}

func TestPartsOfARouteAddUp(t *testing.T) {
	t.Parallel()
	saved := 0.0
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 1))
		split := simulate.Split{Unavailable: 0.1, LocalReply: 0.1, Untraced: 0.05, Targets: []simulate.Target{{Cluster: "unknown", Share: 0.05}}}
		var clusters []string
		for i, share := range []float64{0.313, 0.071, 0.2053, 0.1107} {
			name, hosts := fmt.Sprint("c", i), rng.Perm(25)
			fields := []string{"", checked, "common_lb_config: {healthy_panic_threshold: {value: 0}}"}[rng.IntN(3)]
			clusters = append(clusters, clusterYAML(name, fields, zoneYAML("a", "", hosts[:1+rng.IntN(2)]...), zoneYAML("b", "priority: 1", hosts[2:2+rng.IntN(2)]...)))
			split.Targets = append(split.Targets, simulate.Target{Cluster: name, Share: share, Retry: simulate.RetryPolicy{Retries: i % 2}})
		}
		o := &simulate.Options{RPS: 100, Changes: parsed(t, simulate.ParseFail, fmt.Sprint("all=", seed%3))}
		saved += compareWithFullRuns(t, &Plan{Failures: []Domain{Endpoint, Priority}[seed%2], Capacity: 12}, routeSubject(t, o, split, clusters...))
	}
	if saved < 500 {
		t.Errorf("the parts saved only %v endpoints", saved)
	}
}

func TestSymmetricZonesShareAResult(t *testing.T) {
	t.Parallel()
	saved := 0.0
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 2))
		var zones, peers []string
		for z := range 12 {
			name, hosts := fmt.Sprint("z", z), []int{10 * z, 10*z + 1, 10*z + 2}
			zones = append(zones, zoneYAML(name, fmt.Sprint("load_balancing_weight: ", 1+rng.IntN(6)/5), hosts[:2+rng.IntN(6)/5]...))
			peers = append(peers, zoneYAML(name, "", hosts[:1+2*(rng.IntN(4)/3)]...))
		}
		o := &simulate.Options{RPS: 100, LocalityWeighted: new(seed%3 == 0)}
		if seed%3 == 1 {
			o.NodeLocality = &corev3.Locality{Region: "r", Zone: fmt.Sprint("z", rng.IntN(12))}
			o.LocalCluster = clusterSubject(t, nil, clusterYAML("peers", "", peers...)).Resource.Assignment
		}
		saved += compareWithFullRuns(t, &Plan{Failures: []Domain{Zone, Endpoint}[seed%2], Capacity: 4}, clusterSubject(t, o, clusterYAML("web", checked, zones...)))
	}
	if saved < 2000 {
		t.Errorf("symmetry saved only %v endpoints", saved)
	}
}

func TestLimits(t *testing.T) {
	if err := errors.Join(checkRouteRows(1, maxRouteRows+1), checkRouteRows(2, maxRouteRows)); err != nil {
		t.Error(err)
	}
	rows := make([]simulate.Endpoint, maxRouteRows/1000)
	route := Subject{Options: &simulate.Options{}, Simulate: func(*simulate.Options) (*simulate.Result, error) {
		return &simulate.Result{Route: &simulate.Route{}, Endpoints: rows}, nil
	}}
	if _, err := new(Plan).Run(t.Context(), slices.Repeat([]Subject{route}, 2000)); !errors.Is(err, lb.ErrLimit) || !strings.Contains(err.Error(), "first 1001 routes") {
		t.Errorf("got error %v for too many routes", err)
	}
	hosts := make([]int, 1000)
	for i := range hosts {
		hosts[i] = i
	}
	large := clusterSubject(t, &simulate.Options{}, clusterYAML("web", "lb_policy: RING_HASH", zoneYAML("a", "", hosts...)))
	if _, err := (&Plan{Failures: Endpoint}).Run(t.Context(), slices.Repeat([]Subject{large}, 2)); !errors.Is(err, lb.ErrLimit) || !strings.Contains(err.Error(), " 2000000 ") {
		t.Errorf("got error %v for too many failures", err)
	}
}

func TestTablesAreRefusedBeforeTheyAreBuilt(t *testing.T) {
	subject := func(policy string, hosts int) Subject {
		numbers := make([]int, hosts)
		for i := range numbers {
			numbers[i] = i
		}
		return clusterSubject(t, &simulate.Options{Budget: &simulate.Budget{}}, clusterYAML("web", policy, zoneYAML("a", "", numbers...)))
	}

	ring := subject("lb_policy: RING_HASH, ring_hash_lb_config: {minimum_ring_size: 8388608}", 2)
	ring.Simulate = func(*simulate.Options) (*simulate.Result, error) { return nil, errors.New("a ring was built") }
	if _, err := new(Plan).Run(t.Context(), slices.Repeat([]Subject{ring}, 6)); !errors.Is(err, lb.ErrLimit) || IsMistake(err) {
		t.Errorf("got error %v for six of the largest rings", err)
	}

	_, err := (&Plan{Failures: Endpoint}).Run(t.Context(), []Subject{subject("lb_policy: MAGLEV", 800)})
	if want := fmt.Sprint(" ", 800*lb.DefaultTableSize, " "); !errors.Is(err, lb.ErrLimit) || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v for the ordinary tables of 800 failures, which count once", err)
	}

	_, err = (&Plan{Failures: Endpoint}).Run(t.Context(), []Subject{subject("lb_policy: MAGLEV, maglev_lb_config: {table_size: 250007}", 100)})
	if want := fmt.Sprint(" ", (1+100*2)*250007, " "); !errors.Is(err, lb.ErrLimit) || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v for the large tables of 100 failures, which count twice", err)
	}
}

func TestRebaseKeepsTheRunAndTheCaller(t *testing.T) {
	current := simulate.Options{Outcome: true, Policy: "random", RPS: 5, EnvoyVersion: 30, MetadataMatch: map[string]any{"v": 1}}
	caller := simulate.Options{Policy: "maglev", EnvoyVersion: 35, NodeLocality: &corev3.Locality{Zone: "a"}, Clusters: clusterSet{}}
	want := simulate.Options{Outcome: true, Policy: "random", RPS: 5, EnvoyVersion: 35, NodeLocality: caller.NodeLocality, Clusters: clusterSet{}}
	if got := Rebase(&current, &caller); !reflect.DeepEqual(*got, want) {
		t.Errorf("got %+v, want %+v", *got, want)
	}
}

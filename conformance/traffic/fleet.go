package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// fleetZones are the zones of the endpoints. The second octet of an address is the index of its zone.
var fleetZones = []string{"a", "b", "c", "d"}

// fleetBatch is several services and their callers. One Envoy runs for each caller zone.
type fleetBatch struct {
	name     string
	proxies  []int // number of callers, by index in fleetZones
	services []*scenario
	// ownPriorities gives each zone its own assignment with the local endpoints first, as Istio does.
	ownPriorities bool
}

// runFleets compares simulate --fleet with the summed traffic of real Envoys.
func runFleets(ctx context.Context, o options) ([]outcome, error) {
	const batchSize = 5
	g := &generator{rng: rand.New(rand.NewPCG(o.seed, 0)), port: o.port}
	var all []outcome
	for n := 0; n*batchSize < o.size; n++ {
		f := &fleetBatch{name: fmt.Sprint("fleet-", n), ownPriorities: n%4 == 1}
		for range 2 + g.rng.IntN(3) {
			f.proxies = append(f.proxies, 1+g.rng.IntN(6))
		}
		for i := range min(batchSize, o.size-n*batchSize) {
			if s := g.fleetService(fmt.Sprintf("%s-%d", f.name, i)); strings.Contains(s.name, o.only) {
				f.services = append(f.services, s)
			}
		}
		if len(f.services) == 0 {
			continue
		}
		outcomes, err := f.drive(ctx, o)
		if err != nil {
			return all, fmt.Errorf("%s: %w", f.name, err)
		}
		all = append(all, outcomes...)
	}
	return all, nil
}

// fleetService is a zone-aware cluster whose endpoints are spread unevenly over some of the zones.
func (g *generator) fleetService(name string) *scenario {
	var groups []any
	for _, z := range g.rng.Perm(len(fleetZones))[:2+g.rng.IntN(3)] {
		var endpoints []any
		for i := range 1 + g.rng.IntN(6) {
			e := endpoint(fmt.Sprintf("127.%d.1.%d", z, i+1), g.port)
			e["load_balancing_weight"] = pick(g, 1, 1, 2)
			if g.chance(20) {
				e["health_status"] = pick(g, "UNHEALTHY", "UNHEALTHY", "DEGRADED", "DRAINING")
			}
			endpoints = append(endpoints, e)
		}
		groups = append(groups, tree{"locality": tree{"zone": fleetZones[z]}, "priority": pick(g, 0, 0, 0, 0, 0, 1), "lb_endpoints": endpoints})
	}
	return &scenario{
		name: name, static: g.chance(50), assignment: tree{"endpoints": groups},
		cluster: tree{"lb_policy": pick(g, "ROUND_ROBIN", "RANDOM"), "common_lb_config": tree{"zone_aware_lb_config": g.zoneAware()}},
	}
}

// proxy returns the configuration of the callers in one zone.
func (f *fleetBatch) proxy(zone string, port int) *batch {
	var local []any
	for z, count := range f.proxies {
		var endpoints []any
		for i := range count {
			endpoints = append(endpoints, endpoint(fmt.Sprintf("127.%d.2.%d", z, i+1), port))
		}
		local = append(local, tree{"locality": tree{"zone": fleetZones[z]}, "lb_endpoints": endpoints})
	}
	b := &batch{locality: tree{"zone": zone}, local: tree{"endpoints": local}}
	for _, s := range f.services {
		if f.ownPriorities {
			s = preferringZone(*s, zone)
		}
		b.scenarios = append(b.scenarios, s)
	}
	return b
}

func preferringZone(s scenario, zone string) *scenario {
	var near, far []any
	for _, g := range s.assignment["endpoints"].([]any) {
		group := maps.Clone(g.(tree))
		if group["locality"].(tree)["zone"] == zone {
			group["priority"], near = 0, append(near, group)
		} else {
			group["priority"], far = 1, append(far, group)
		}
	}
	s.assignment = tree{"endpoints": append(near, far...)}
	return &s
}

// fleetTally counts the requests to one service in the three ways that a fleet's result predicts.
type fleetTally struct {
	requests                        int
	endpoints, zonePairs, crossings map[string]int
}

func (t *fleetTally) count(from int, got string) {
	pair, crossing := got, "other"
	if octets := strings.Split(got, "."); len(octets) == 4 {
		to, _ := strconv.Atoi(octets[1]) // written by fleetService
		if pair = fleetZones[from] + " to " + fleetZones[to]; from != to {
			crossing = "cross-zone"
		}
	}
	t.requests++
	t.endpoints[got]++
	t.zonePairs[pair]++
	t.crossings[crossing]++
}

// outcome compares the zone matrix or the cross-zone fraction if one of them disagrees, and otherwise the endpoints.
func (t *fleetTally) outcome(s *scenario, r *simulate.Result) outcome {
	matrix := &simulate.Result{Dropped: r.Dropped, Unavailable: r.Unavailable}
	for _, flow := range r.Fleet.Matrix {
		matrix.Endpoints = append(matrix.Endpoints, simulate.Endpoint{Address: flow.From.Zone + " to " + flow.To.Zone, Share: flow.Share})
	}
	crossings := &simulate.Result{Endpoints: []simulate.Endpoint{{Address: "cross-zone", Share: r.Fleet.CrossZone}, {Address: "other", Share: 1 - r.Fleet.CrossZone}}}
	for _, out := range []outcome{
		{scenario: s, expected: matrix, requests: t.requests, counts: t.zonePairs},
		{scenario: s, expected: crossings, requests: t.requests, counts: t.crossings},
	} {
		if _, ok := out.judge(); !ok {
			return out
		}
	}
	return outcome{scenario: s, expected: r, requests: t.requests, counts: t.endpoints}
}

func (f *fleetBatch) drive(ctx context.Context, o options) ([]outcome, error) {
	tallies := make([]fleetTally, len(f.services))
	for i := range tallies {
		tallies[i] = fleetTally{endpoints: map[string]int{}, zonePairs: map[string]int{}, crossings: map[string]int{}}
	}
	var bootstraps []string
	for z := range f.proxies {
		dir, err := filepath.Abs(filepath.Join(o.dir, f.name, fleetZones[z]))
		if err != nil {
			return nil, err
		}
		if err := f.callFrom(ctx, o, z, dir, tallies); err != nil {
			return nil, err
		}
		if z == 0 || f.ownPriorities { // otherwise one proxy's bootstrap describes the whole fleet
			bootstraps = append(bootstraps, filepath.Join(dir, "envoy.json"))
		}
	}
	outcomes := make([]outcome, len(f.services))
	for i, s := range f.services {
		r, err := predictFleet(ctx, o, "c"+strconv.Itoa(i), bootstraps)
		if err != nil {
			return nil, err
		}
		outcomes[i] = tallies[i].outcome(s, r)
	}
	return outcomes, nil
}

// callFrom runs the Envoy of one zone and sends that zone's part of the requests to every service.
func (f *fleetBatch) callFrom(ctx context.Context, o options, zone int, dir string, tallies []fleetTally) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	address, stop, err := f.proxy(fleetZones[zone], o.port).start(ctx, o.envoy, dir)
	if err != nil {
		return err
	}
	defer stop()
	total := 0
	for _, count := range f.proxies {
		total += count
	}
	for i := range tallies {
		count := func(_ int, got string) { tallies[i].count(zone, got) }
		if err := send(address, max(o.requests/total, 1)*f.proxies[zone], 1, "/"+strconv.Itoa(i), strconv.Itoa, count); err != nil {
			return err
		}
	}
	return nil
}

// predictFleet runs the command on the same files that the Envoys read.
func predictFleet(ctx context.Context, o options, cluster string, bootstraps []string) (*simulate.Result, error) {
	var stdout, stderr bytes.Buffer
	env := console.Env{
		Stdout: &stdout, Stderr: &stderr,
		Getenv: func(string) string { return "" }, UserConfigDir: func() (string, error) { return o.dir, nil },
	}
	args := append([]string{"simulate", "--fleet", "-o", "json", "--name", cluster, "--envoy-version", fmt.Sprint("1.", o.minor)}, bootstraps...)
	if code := cli.Main(ctx, env, args); code != 0 {
		return nil, fmt.Errorf("edsctl %s: exit code %d\n%s%s", strings.Join(args, " "), code, &stderr, &stdout)
	}
	var doc struct{ Results []*simulate.Result }
	if err := json.Unmarshal(stdout.Bytes(), &doc); err != nil {
		return nil, err
	}
	if len(doc.Results) != 1 || doc.Results[0].Fleet == nil {
		return nil, fmt.Errorf("%s: want one fleet, got %s", cluster, &stdout)
	}
	return doc.Results[0], nil
}

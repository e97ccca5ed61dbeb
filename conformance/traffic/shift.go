package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"strings"

	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

// shiftCase is a scenario after edit shift has changed its weights.
type shiftCase struct {
	*scenario
	selected []string // addresses
	share    float64
}

// runShifts runs edit shift on random clusters and checks that Envoy sends the selection the share that was asked for.
func runShifts(ctx context.Context, o options) ([]outcome, error) {
	g := &generator{rng: rand.New(rand.NewPCG(o.seed, 17)), port: o.port}
	b := &batch{name: "shift", port: o.port, minor: o.minor}
	var cases []shiftCase
	for i := range o.size {
		c, selection := g.shiftCase(i)
		if !strings.Contains(c.name, o.only) {
			continue
		}
		if err := c.edit(ctx, selection); err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
		cases, b.scenarios = append(cases, c), append(b.scenarios, c.scenario)
	}
	if len(cases) == 0 {
		return nil, nil
	}
	outcomes, err := b.drive(ctx, o)
	for i, out := range outcomes {
		err = errors.Join(err, cases[i].check(out))
	}
	return outcomes, err
}

// shiftCase makes a cluster in which weights can move traffic, and a selector for a zone or for a canary in each zone.
func (g *generator) shiftCase(n int) (c shiftCase, selection string) {
	policy := []string{"ROUND_ROBIN", "RING_HASH", "ROUND_ROBIN", "MAGLEV", "ROUND_ROBIN"}[n%5]
	c.scenario = &scenario{name: fmt.Sprint("shift-", n), static: true, cluster: tree{"lb_policy": policy}, hash: policy != "ROUND_ROBIN"}
	c.share = pick(g, 0.01, 0.05, 0.1, 0.25, 0.5, 0.8)
	if n%2 == 0 {
		c.cluster["common_lb_config"] = tree{"locality_weighted_lb_config": tree{}}
	}
	selection = pick(g, "zone=a", "hostname=canary")
	var groups []any
	for i, zone := range []string{"a", "b", "c"} {
		var endpoints []any
		for j := range 2 + g.rng.IntN(4) {
			ip := fmt.Sprintf("127.1.%d.%d", i, j+1)
			e := endpoint(ip, g.port)
			e["load_balancing_weight"] = 1 + g.rng.IntN(4)
			// The port differs in each run. If it shaped the ring, a share could be out of reach in some runs of one seed.
			e["metadata"] = tree{"filter_metadata": tree{"envoy.lb": tree{"hash_key": ip}}}
			if j == 0 {
				e["endpoint"].(tree)["hostname"] = "canary"
			} else if j == 2 && g.chance(50) {
				e["health_status"] = "UNHEALTHY"
			}
			if selection == "zone="+zone || selection == "hostname=canary" && j == 0 {
				c.selected = append(c.selected, fmt.Sprint(ip, ":", g.port))
			}
			endpoints = append(endpoints, e)
		}
		groups = append(groups, tree{"locality": tree{"zone": zone}, "load_balancing_weight": 1 + g.rng.IntN(5), "lb_endpoints": endpoints})
	}
	c.assignment = tree{"cluster_name": c.name, "endpoints": groups}
	return c, selection
}

// edit replaces the scenario's assignment by the output of the command.
func (c shiftCase) edit(ctx context.Context, selection string) error {
	cluster := maps.Clone(c.cluster)
	cluster["name"], cluster["load_assignment"] = c.name, c.assignment
	text, err := json.Marshal(cluster)
	if err != nil {
		return err
	}
	var stdout, stderr bytes.Buffer
	env := console.Env{
		Stdin: bytes.NewReader(text), Stdout: &stdout, Stderr: &stderr,
		Getenv: func(string) string { return "" }, UserConfigDir: func() (string, error) { return "", os.ErrNotExist },
	}
	if code := cli.Main(ctx, env, []string{"edit", "-", "shift", selection, fmt.Sprintf("%g%%", 100*c.share)}); code != 0 {
		return fmt.Errorf("exit code %d: %s", code, &stderr)
	}
	var edited struct {
		Assignment tree `json:"load_assignment"`
	}
	err = json.Unmarshal(stdout.Bytes(), &edited)
	c.assignment = edited.Assignment
	return err
}

// check compares Envoy's traffic with the requested share, independently of edsctl's prediction.
func (c shiftCase) check(out outcome) error {
	count := 0
	for _, address := range c.selected {
		count += out.counts[address]
	}
	requests := float64(out.requests)
	tolerance := 0.001 + 10/requests // round robin can stop in the middle of a cycle
	if c.hash {
		tolerance = 0.005 + 5*math.Sqrt(c.share*(1-c.share)/requests)
	}
	if got := float64(count) / requests; math.Abs(got-c.share) > tolerance {
		return fmt.Errorf("%s: the selection got %.4f of the requests, want %.4f", c.name, got, c.share)
	}
	return nil
}

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// fieldScenario is a working bootstrap in which one field or filter was set. The field comes from the API's descriptors,
// so the suite also covers what edsctl does not model.
type fieldScenario struct {
	name      string
	field     string // or the filter's name
	bootstrap tree
	tcp       bool
}

// runFields requires each result to agree with Envoy or to have a note that names the field.
func runFields(ctx context.Context, o options) (all []outcome, err error) {
	port, err := closedPort()
	if err != nil {
		return nil, err
	}
	scenarios, err := fieldScenarios(&generator{rng: rand.New(rand.NewPCG(o.seed, 9)), port: o.port}, port)
	if err != nil {
		return nil, err
	}
	scenarios = slices.DeleteFunc(scenarios, func(s fieldScenario) bool { return !strings.Contains(s.name, o.only) })
	var agree, noted, refused int
	for _, s := range scenarios[:min(o.size, len(scenarios))] {
		outcomes, err := s.run(ctx, o, port)
		all = append(all, outcomes...)
		switch {
		case errors.Is(err, errEnvoyEnded):
			refused++
		case err != nil:
			return all, fmt.Errorf("%s: %w", s.name, err)
		case !slices.ContainsFunc(outcomes, func(out outcome) bool { return !out.agrees() }):
			agree++
		case !slices.ContainsFunc(outcomes, func(out outcome) bool { return !out.agrees() && !out.noted }):
			noted++
		}
	}
	fmt.Printf("traffic: fields: %d bootstraps agree, %d differ with a note that names the field; Envoy refused %d more\n", agree, noted, refused)
	return all, nil
}

func (out *outcome) agrees() bool {
	_, ok := out.judge()
	return ok
}

func (s *fieldScenario) run(ctx context.Context, o options, port int) ([]outcome, error) {
	dir, err := filepath.Abs(filepath.Join(o.dir, "fields", s.name))
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	_, stop, err := startEnvoy(ctx, o.envoy, dir, s.bootstrap)
	if err != nil {
		return nil, err
	}
	defer stop()
	probes := fieldProbes()
	if s.tcp {
		probes = probes[:1]
	}
	var outcomes []outcome
	for _, p := range probes {
		expected, err := p.predict(ctx, o, filepath.Join(dir, "envoy.json"), "envoy")
		if err != nil {
			return outcomes, err
		}
		out := outcome{scenario: &scenario{name: fmt.Sprintf("%s %q", s.name, p)}, expected: expected, counts: map[string]int{}, requests: o.requests / 50}
		if hasOneOutcome(expected) || expected.Untraced == 1 {
			out.requests = min(out.requests, 5)
		}
		out.noted = namesField(expected, s.field)
		if err := p.send(fmt.Sprint("127.3.0.1:", port), s.tcp, &out); err != nil {
			out.counts[err.Error()]++
		}
		outcomes = append(outcomes, out)
	}
	return outcomes, nil
}

// namesField reports whether a note has the field as a whole word.
func namesField(r *simulate.Result, field string) bool {
	return slices.Contains(strings.FieldsFunc(strings.Join(r.Notes, " "), func(c rune) bool { return strings.ContainsRune(" ,;:()", c) }), field)
}

// fieldProbes returns two requests for the main route, and one for each route that detects a change to the request.
func fieldProbes() []probe {
	get := func(host, path string, headers ...string) probe {
		return probe{scheme: "http", method: "GET", host: host, path: path, headers: headers}
	}
	return []probe{
		get("a.test", "/"),
		get("a.test", "/api?x-a=1", "x-a: b", "cookie: x-a=1"),
		get("a.test", "//web/../detect;p"),
		get("a.test", "/detect%2F"),
		get("b.test.:80", "/detect"),
		get("a.test", "/x", "x_u: 1"),
		get("a.test", "/x", "x-envoy-downstream-service-cluster: caller"),
		get("a.test", "/x", "x-envoy-max-retries: 1", "x-forwarded-for: 10.0.0.1"),
		get("a.test", "/x", "x-forwarded-proto: https"),
		get("a.test", "/x", "connection: upgrade", "upgrade: websocket"),
	}
}

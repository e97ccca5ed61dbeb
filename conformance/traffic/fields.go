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
	"sync"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// fieldScenario is a working bootstrap in which one field or filter was set. The field comes from the API's descriptors,
// so the suite also covers what edsctl does not model.
type fieldScenario struct {
	name      string
	fields    []string // the field and those inside its value, or the filter's name
	bootstrap tree
	probes    []probe
	tcp       bool
}

// fieldWorkers is the number of Envoys at a time. Each scenario spends most of its time waiting for one request.
const fieldWorkers = 6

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
	scenarios = slices.DeleteFunc(scenarios, func(s fieldScenario) bool {
		return !slices.ContainsFunc(strings.Split(o.only, ","), func(part string) bool { return strings.Contains(s.name, part) })
	})
	scenarios = scenarios[:min(o.size, len(scenarios))]
	results, errs := make([][]outcome, len(scenarios)), make([]error, len(scenarios))
	var wg sync.WaitGroup
	for worker := range fieldWorkers {
		wg.Go(func() {
			for i := worker; i < len(scenarios); i += fieldWorkers {
				results[i], errs[i] = scenarios[i].run(ctx, o, fmt.Sprint("127.3.0.", worker+1), port)
			}
		})
	}
	wg.Wait()
	var agree, noted, refused int
	var failures []error
	for i, s := range scenarios {
		outcomes, err := results[i], errs[i]
		all = append(all, outcomes...)
		switch {
		case errors.Is(err, envoyrun.ErrExited):
			refused++
		case err != nil:
			failures = append(failures, fmt.Errorf("%s: %w", s.name, err))
		case !slices.ContainsFunc(outcomes, func(out outcome) bool { return !out.agrees() }):
			agree++
		case !slices.ContainsFunc(outcomes, func(out outcome) bool { return !out.agrees() && !out.noted }):
			noted++
		}
	}
	fmt.Printf("traffic: fields: %d bootstraps agree, %d differ with a note that names the field; Envoy refused %d more\n", agree, noted, refused)
	return all, errors.Join(failures...)
}

func (out *outcome) agrees() bool {
	_, ok := out.judge()
	return ok
}

func (s *fieldScenario) run(ctx context.Context, o options, address string, port int) ([]outcome, error) {
	at(s.bootstrap, atListener+" address socket_address")["address"] = address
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
	var outcomes []outcome
	for _, p := range s.probes {
		expected, err := p.predict(ctx, o, filepath.Join(dir, "envoy.json"), "envoy")
		if err != nil {
			return outcomes, err
		}
		out := outcome{scenario: &scenario{name: fmt.Sprintf("%s %q", s.name, p)}, expected: expected, counts: map[string]int{}, requests: o.requests / 100}
		if hasOneOutcome(expected) || expected.Untraced == 1 {
			out.requests = min(out.requests, 5)
		}
		out.noted = namesField(expected, s.fields)
		if err := p.send(fmt.Sprint(address, ":", port), s.tcp, &out); err != nil {
			out.counts[err.Error()]++
		}
		outcomes = append(outcomes, out)
	}
	return outcomes, nil
}

// namesField reports whether a note has one of the fields as a whole word.
func namesField(r *simulate.Result, fields []string) bool {
	words := strings.FieldsFunc(strings.Join(r.Notes.Format(nil), " "), func(c rune) bool { return strings.ContainsRune(" ,;:()", c) })
	return slices.ContainsFunc(fields, func(field string) bool { return slices.Contains(words, field) })
}

// fieldProbes returns the requests that a change at a path can affect: two for the main route, and one for each route that
// detects a change to the request.
func fieldProbes(path string) []probe {
	get := func(host, path string, headers ...string) probe {
		return probe{scheme: "http", method: "GET", host: host, path: path, headers: headers}
	}
	main := []probe{get("a.test", "/"), get("a.test", "/api?x-a=1", "x-a: b", "cookie: x-a=1")}
	if strings.HasPrefix(path, atCluster) || strings.HasPrefix(path, atRoute) {
		return main
	}
	return append(main,
		get("a.test", "//web/../detect;p"),
		get("a.test", "/detect%2F"),
		get("b.test.:80", "/detect"),
		get("a.test", "/x", "x_u: 1"),
		get("a.test", "/x", "x-envoy-downstream-service-cluster: caller"),
		get("a.test", "/x", "x-envoy-max-retries: 1", "x-forwarded-for: 10.0.0.1"),
		get("a.test", "/x", "x-forwarded-proto: https"),
		get("a.test", "/x", "connection: upgrade", "upgrade: websocket"),
	)
}

package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// suite is one kind of scenario.
type suite struct {
	name       string
	size       int // default number of random scenarios, passed to run as options.size
	needsEnvoy bool
	run        func(context.Context, options) ([]outcome, error)
}

var suites = []suite{
	{name: "clusters", size: 200, needsEnvoy: true, run: runClusters},
	{name: "deployments", size: 250, needsEnvoy: true, run: runDeployments},
	{name: "fleets", size: 20, needsEnvoy: true, run: runFleets},
	{name: "grpc", size: 60, run: runGRPC},
	{name: "routes", size: 120, needsEnvoy: true, run: runRoutes},
	{name: "listeners", size: 150, needsEnvoy: true, run: runListeners},
	{name: "fields", size: 2000, needsEnvoy: true, run: runFields}, // all of them
	{name: "aggregates", size: 100, needsEnvoy: true, run: runAggregates},
	{name: "outcomes", size: 80, needsEnvoy: true, run: runOutcomes},
	{name: "grpc-routes", size: 30, run: runGRPCRoutes},
	{name: "grpc-aggregates", size: 50, run: runGRPCAggregates},
	{name: "shift", size: 20, needsEnvoy: true, run: runShifts},
	{name: "busy", size: 35, needsEnvoy: true, run: runBusy},
}

// selectSuites returns the suites that -suites names, or all that can run.
func selectSuites(o options) ([]suite, error) {
	if o.suites == "" {
		return slices.DeleteFunc(slices.Clone(suites), func(s suite) bool { return s.needsEnvoy && o.envoy == "" }), nil
	}
	var names []string
	for _, s := range suites {
		names = append(names, s.name)
	}
	var selected []suite
	for item := range strings.SplitSeq(o.suites, ",") {
		name, size, sized := strings.Cut(item, "=")
		i := slices.Index(names, name)
		if i < 0 {
			return nil, fmt.Errorf("-suites: unknown suite %q; available suites: %s", name, strings.Join(names, ", "))
		}
		s := suites[i]
		if s.needsEnvoy && o.envoy == "" {
			return nil, fmt.Errorf("suite %s needs -envoy", name)
		}
		if sized {
			var err error
			if s.size, err = strconv.Atoi(size); err != nil || s.size < 0 {
				return nil, fmt.Errorf("-suites: %q is not a number of scenarios", size)
			}
		}
		selected = append(selected, s)
	}
	return selected, nil
}

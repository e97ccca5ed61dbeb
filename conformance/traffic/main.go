// Command traffic sends real requests through a real Envoy and compares where they go with what edsctl predicts: written
// scenarios for what is rare, seeded random ones for the rest. A chi-square test judges each scenario; hash policies are
// judged key by key.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"

	"github.com/edsctl/edsctl/conformance/release"
)

type options struct {
	envoy    string
	version  string
	minor    int // of version
	dir      string
	seed     uint64
	hashes   int // random ones with a hash policy
	requests int
	keys     int
	only     string
	verbose  bool

	grpcRequests int

	suites string // NAME[=SIZE],...
	size   int    // number of random scenarios in the running suite
	port   int    // where the HTTP backends listen, on every loopback address
}

func main() {
	var o options
	flag.StringVar(&o.envoy, "envoy", "", "the Envoy binary; without it only grpc-go is asked")
	flag.StringVar(&o.version, "version", release.Envoy(), "release that the Envoy binary is")
	flag.StringVar(&o.dir, "dir", ".conformance/traffic", "folder for bootstraps and assignments")
	flag.Uint64Var(&o.seed, "seed", 1, "of the random scenarios")
	flag.IntVar(&o.hashes, "hashes", 20, "number of random scenarios with a hash policy")
	flag.IntVar(&o.requests, "requests", 20_000, "requests of a scenario")
	flag.IntVar(&o.keys, "keys", 5_000, "keys of a scenario with a hash policy")
	flag.IntVar(&o.grpcRequests, "grpc-requests", 4_000, "RPCs of a scenario for grpc-go")
	flag.StringVar(&o.only, "only", "", "run the scenarios whose name has this in it; the fields suite takes a list with commas")
	flag.BoolVar(&o.verbose, "v", false, "print every scenario")
	flag.StringVar(&o.suites, "suites", "", "suites to run, as NAME[=SCENARIOS],... (default: all)")
	flag.Parse()
	if o.envoy != "" {
		var err error
		if o.envoy, err = filepath.Abs(o.envoy); err != nil { // it runs in folders of its own
			fmt.Fprintln(os.Stderr, "traffic:", err)
			os.Exit(3)
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	failed, err := run(ctx, o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "traffic:", err)
		os.Exit(3)
	}
	if failed > 0 {
		os.Exit(1)
	}
}

// run runs the selected suites and prints a summary of each.
func run(ctx context.Context, o options) (failed int, err error) {
	selected, err := selectSuites(o)
	if err != nil {
		return 0, err
	}
	minor, err := release.Modelled(o.version)
	if err != nil {
		return 0, fmt.Errorf("-version: %w", err)
	}
	o.minor = minor
	if err := os.MkdirAll(o.dir, 0o700); err != nil {
		return 0, err
	}
	back, err := listenBackends()
	if err != nil {
		return 0, err
	}
	defer back.close()
	o.port = back.port
	for _, s := range selected {
		o.size = s.size
		outcomes, err := s.run(ctx, o)
		failed += report(s.name, outcomes, o.verbose)
		if err != nil {
			return failed, fmt.Errorf("%s: %w", s.name, err)
		}
	}
	return failed, nil
}

// report judges the outcomes of a suite and returns how many disagree with the prediction.
func report(suite string, outcomes []outcome, verbose bool) (failed int) {
	requests := 0
	for i := range outcomes {
		requests += outcomes[i].requests
		verdict, ok := outcomes[i].judge()
		if !ok && outcomes[i].noted {
			verdict, ok = "differs, with a note that names the field", true
		}
		if !ok {
			failed++
		}
		if !ok || verbose {
			fmt.Printf("%s: %s\n", outcomes[i].scenario.name, verdict)
		}
	}
	fmt.Printf("traffic: %s: %d scenarios, %d requests, %d disagree\n", suite, len(outcomes), requests, failed)
	return failed
}

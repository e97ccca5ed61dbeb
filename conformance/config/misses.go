package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
)

// missesFile lists the default mutations that Envoy rejects and edsctl accepts.
const missesFile = "conformance/config/misses.txt"

// maxMissedShare limits the misses of other inputs, which cannot be listed in advance.
const maxMissedShare = 0.1

// checkMisses returns an error if edsctl misses other rejections than it is known to.
func checkMisses(misses []testCase, caught int) error {
	if !usesDefaultInputs() {
		if rejected := caught + len(misses); float64(len(misses)) > maxMissedShare*float64(rejected) {
			return fmt.Errorf("edsctl misses %d of %d rejections, more than %g%%", len(misses), rejected, 100*maxMissedShare)
		}
		return nil
	}
	var found []string
	for _, c := range misses {
		found = append(found, fmt.Sprintf("%q\n", c.name))
	}
	slices.Sort(found)
	if *update {
		return os.WriteFile(missesFile, []byte(strings.Join(found, "")), 0o600)
	}
	data, err := os.ReadFile(missesFile)
	if err != nil {
		return err
	}
	known := slices.Collect(strings.Lines(string(data)))
	var errs []error
	for _, line := range found {
		if !slices.Contains(known, line) {
			errs = append(errs, fmt.Errorf("new miss: %s", strings.TrimSpace(line)))
		}
	}
	for _, line := range known {
		if !slices.Contains(found, line) {
			errs = append(errs, fmt.Errorf("no longer missed, so run with -update: %s", strings.TrimSpace(line)))
		}
	}
	return errors.Join(errs...)
}

func usesDefaultInputs() bool {
	changed := func(name string) bool {
		f := flag.Lookup(name)
		return f.Value.String() != f.DefValue
	}
	return flag.NArg() == 0 && !slices.ContainsFunc([]string{"version", "seed", "mutations", "only"}, changed)
}

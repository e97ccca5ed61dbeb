// Command config compares edsctl with envoy --mode validate on bootstraps that are mutated outside their clusters, or on
// the bootstraps named as arguments. It fails if edsctl rejects one that Envoy accepts, or misses a rejection that
// misses.txt does not list. Misses are counted by cause.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/conformance/release"
	"github.com/edsctl/edsctl/internal/dev/envoyrun"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

type testCase struct {
	name, path string
	data       []byte
	// envoy and edsctl are the reasons for rejecting the bootstrap; empty if it is accepted.
	envoy, edsctl string
}

var (
	envoy   = flag.String("envoy", "envoy", "Envoy binary")
	version = flag.String("version", release.Envoy(), "release of that binary")
	dir     = flag.String("dir", ".conformance/config", "folder for the mutated bootstraps")
	seed    = flag.Uint64("seed", 1, "seed of the mutations")
	count   = flag.Int("mutations", 1100, "number of random mutations")
	only    = flag.String("only", "", "run only the mutations whose description contains this text")
	workers = flag.Int("workers", runtime.GOMAXPROCS(0), "Envoy processes at a time")
	update  = flag.Bool("update", false, "rewrite "+missesFile)
	verbose = flag.Bool("v", false, "print every miss")
)

func main() {
	flag.Parse()
	if err := run(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, "config:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	minor, err := release.Modelled(*version)
	if err != nil {
		return fmt.Errorf("-version: %w", err)
	}
	binary, err := exec.LookPath(*envoy)
	if err != nil {
		return err
	}
	if binary, err = filepath.Abs(binary); err != nil {
		return err
	}
	cases, err := loadCases()
	if err != nil {
		return err
	}
	loader := eds.NewLoader(eds.Options{Shape: eds.ShapeBootstrap, EnvoyVersion: minor})
	errs := make([]error, max(*workers, 1))
	var group sync.WaitGroup
	for worker := range errs {
		group.Go(func() {
			for i := worker; i < len(cases) && errs[worker] == nil; i += len(errs) {
				c := &cases[i]
				c.edsctl = rejection(validate.RunFile(loader.Load(c.path, c.data, true), validate.Options{EnvoyVersion: minor}))
				c.envoy, errs[worker] = envoyRejection(ctx, binary, c.path)
			}
		})
	}
	group.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if len(cases) > 0 && cases[0].name == "unchanged" && cases[0].envoy != "" {
		return fmt.Errorf("the unchanged bootstrap is rejected: %s", cases[0].envoy)
	}
	return report(cases)
}

// loadCases reads the files named as arguments, or else writes the mutations.
func loadCases() ([]testCase, error) {
	var cases []testCase
	for _, path := range flag.Args() {
		data, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		cases = append(cases, testCase{path: path, data: data})
	}
	if err := os.MkdirAll(*dir, 0o700); err != nil || len(cases) > 0 {
		return cases, err
	}
	all, err := mutations(*seed, *count)
	if err != nil {
		return nil, err
	}
	for i, c := range all {
		if !strings.Contains(c.name, *only) {
			continue
		}
		c.path = filepath.Join(*dir, fmt.Sprintf("%04d%s", i, []string{".json", ".yaml"}[i%2])) // Envoy has a reader for each
		if err := os.WriteFile(c.path, c.data, 0o600); err != nil {
			return nil, err
		}
		cases = append(cases, c)
	}
	return cases, nil
}

func rejection(report validate.Report) string {
	for _, r := range report.Resources {
		if v := r.Verdicts[diag.Envoy]; v.Kind == diag.Rejected || v.Kind == diag.Crashes {
			return v.Rule + ": " + v.Message
		}
	}
	return ""
}

// envoyRejection runs Envoy in the scratch folder, where it may create the log files that a bootstrap names.
func envoyRejection(ctx context.Context, binary, path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	v, err := envoyrun.Validate(ctx, binary, *dir, path, "critical")
	switch {
	case err != nil || v.Verdict == envoyrun.Accept:
		return "", err
	case v.Verdict == envoyrun.Crash:
		return "crash", nil
	}
	return cmp.Or(strings.Join(strings.Fields(v.Reason), " "), "no reason given"), nil
}

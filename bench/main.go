// Command bench measures edsctl against the least that could do the same work, and prints one table with ratios and the
// bars that they must meet. It builds what it runs and generates what it reads. Linux only: the memory of a process is
// read from the kernel in its units.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

type options struct {
	runs      int
	envoy     string
	dir       string
	printOnly bool
	only      *regexp.Regexp // of the names of rows; nil: all
}

// wants tells whether a row is to be measured.
func (o options) wants(name string) bool { return o.only == nil || o.only.MatchString(name) }

// begins tells on standard error what is measured, because a row can take minutes.
func (o options) begins(name string) { fmt.Fprintln(os.Stderr, "bench:", name) }

func main() {
	var o options
	flag.IntVar(&o.runs, "runs", 5, "runs of each command; the least counts, and a row that misses its bar gets three times as many")
	flag.StringVar(&o.envoy, "envoy", findEnvoy(), "the Envoy binary to compare with; none: that row is skipped")
	flag.StringVar(&o.dir, "dir", ".bench", "folder for the inputs and the programs")
	flag.BoolVar(&o.printOnly, "print-only", false, "exit with 0 also when a bar is missed")
	only := flag.String("only", "", "regular expression: the rows to measure; empty: all")
	flag.Parse()
	if *only != "" {
		var err error
		if o.only, err = regexp.Compile(*only); err != nil {
			fmt.Fprintln(os.Stderr, "bench: -only:", err)
			os.Exit(2)
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	missed, err := run(ctx, o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(3)
	}
	if missed > 0 && !o.printOnly {
		fmt.Fprintf(os.Stderr, "bench: %d bars missed\n", missed)
		os.Exit(1)
	}
}

// findEnvoy looks where make conformance puts Envoy, then in PATH. It avoids the Python launcher, whose start would be timed.
func findEnvoy() string {
	if found, _ := filepath.Glob(".conformance/*/lib/python*/site-packages/envoy/_bin/envoy"); len(found) > 0 {
		return found[len(found)-1]
	}
	path, _ := exec.LookPath("envoy")
	return path
}

func run(ctx context.Context, o options) (missed int, err error) {
	if err := os.MkdirAll(o.dir, 0o700); err != nil {
		return 0, err
	}
	programs, err := build(ctx, o.dir)
	if err != nil {
		return 0, err
	}
	fmt.Fprintln(os.Stderr, "bench: generating the inputs")
	in, err := inputsIn(ctx, programs.generate, o.dir)
	if err != nil {
		return 0, fmt.Errorf("generate the inputs: %w", err)
	}
	mesh, err := meshRows(ctx, o, programs)
	if err != nil {
		return 0, err
	}
	why, err := whyRows(o, programs)
	if err != nil {
		return 0, err
	}
	logs, err := logRows(o, programs)
	if err != nil {
		return 0, err
	}
	sync, err := syncRows(ctx, o, programs)
	if err != nil {
		return 0, err
	}
	values, err := valuesRows(ctx, o, programs)
	if err != nil {
		return 0, err
	}
	repository, err := repositoryRows(ctx, o, programs)
	if err != nil {
		return 0, err
	}
	manifests, err := manifestsRows(ctx, o, programs)
	if err != nil {
		return 0, err
	}
	site, err := siteRows(ctx, o, programs)
	if err != nil {
		return 0, err
	}
	declared, err := environmentRows(ctx, o, programs)
	if err != nil {
		return 0, err
	}
	w := os.Stdout
	fmt.Fprintf(w, rowFormat, "EDSCTL", "BASELINE", "RATIO", "BAR", "RESULT", "WHAT")
	for _, r := range slices.Concat(rows(o, programs, in), trafficRows(o, programs), mesh, why, logs, sync, values, repository, manifests, site, declared) {
		if !o.wants(r.name) {
			continue
		}
		if r.baseline == nil {
			r.skip(w)
			continue
		}
		more, err := measureWithRepeat(w, o, r.name, func(w io.Writer, o options) (int, error) { return r.measure(ctx, w, o.runs) })
		if err != nil {
			return 0, err
		}
		missed += more
	}
	for _, measure := range []func() (int, error){
		func() (int, error) { return footprint(ctx, w, o, programs) },
		func() (int, error) { return growth(ctx, w, o, programs) },
		func() (int, error) { return library(w, o, in) },
		func() (int, error) { return live(ctx, w, o, programs) },
		func() (int, error) { return million(ctx, w, o, programs) },
		func() (int, error) { return largeLog(ctx, w, o, programs) },
	} {
		more, err := measure()
		if err != nil {
			return missed, err
		}
		missed += more
	}
	return missed, nil
}

// editCopyScript takes edsctl, a file, the name of its copy, and the edit to make in that copy.
const editCopyScript = `cp "$1" "$2" && shift && exec "$0" edit "$@"`

// row is one comparison. A ratio is edsctl's least over the baseline's.
type row struct {
	name             string
	edsctl, baseline command
	bar, memoryBar   float64 // the largest ratios that pass; no memoryBar: memory is not looked at
	knownMiss        float64 // the largest ratio that passes while bar is out of reach; performance.md has the cause
	maxMB            float64 // the peak memory that passes; 0 for any
	byCPU            bool    // bar applies to CPU time, so that work on a second core counts too
}

func rows(o options, p programs, in inputs) []row {
	var envoy command
	if o.envoy != "" {
		envoy = command{o.envoy, "--mode", "validate", "--log-level", "error", "-c", in.bootstrap}
	}
	validate := func(path string) command { return command{p.edsctl, "validate", "--color", "never", path} }
	// Each run starts from a fresh copy, because a second shift would find nothing to change.
	shift := func(flags ...string) command {
		return append(command{"sh", "-c", editCopyScript, p.edsctl, in.yaml, in.shifted, "shift", "zone=zone-7", "2%"}, flags...)
	}
	return []row{
		{name: "100,000 endpoints in YAML, against yaml/v4's Node", edsctl: validate(in.yaml), baseline: command{p.baseline, "yaml", in.yaml}, bar: 0.6, memoryBar: 1.6},
		{name: "100,000 endpoints in JSON, against protojson", edsctl: validate(in.json), baseline: command{p.baseline, "json", in.json}, bar: 1.3},
		{name: "100,000 endpoints in a bootstrap, against envoy --mode validate", edsctl: validate(in.bootstrap), baseline: envoy, bar: 0.5},
		{name: "10,000 files of 1 to 4 KB, against reading and parsing them", edsctl: validate(in.files), baseline: command{p.baseline, "files", in.files}, bar: 1.6},
		{name: "20,000 clusters in separate files, against 2,000", edsctl: validate(filepath.Join(o.dir, "deployment-20000")), baseline: validate(filepath.Join(o.dir, "deployment-2000")), bar: 12, memoryBar: 12},
		{name: "simulate of 100,000 endpoints, against validate", edsctl: command{p.edsctl, "simulate", in.yaml}, baseline: validate(in.yaml), bar: 1.6, knownMiss: 2.1, byCPU: true},
		{name: "edit of one endpoint in 100,000, against parsing the file twice", edsctl: command{p.edsctl, "edit", in.edited, "scale-weights", "address=10.0.200.7", "2"}, baseline: command{p.baseline, "yaml-twice", in.yaml}, bar: 1.3},
		{name: "edit shift by locality weights in 100,000 endpoints, against validate", edsctl: shift("--locality-weighted"), baseline: validate(in.yaml), bar: 4, byCPU: true},
		{name: "edit shift that rewrites 100,000 weights, against validate", edsctl: shift(), baseline: validate(in.yaml), bar: 11.6},
	}
}

func (r row) measure(ctx context.Context, w io.Writer, runs int) (missed int, err error) {
	a, b, err := compare(ctx, runs, r.edsctl, r.baseline)
	if err != nil {
		return 0, err
	}
	if r.byCPU {
		missed = r.print(w, ", CPU time", a.cpu, b.cpu, "%.4g s", r.bar)
	} else {
		missed = r.print(w, "", a.seconds, b.seconds, "%.4g s", r.bar)
	}
	if r.memoryBar > 0 {
		missed += r.print(w, ", peak memory", a.bytes/(1<<20), b.bytes/(1<<20), "%.0f MiB", r.memoryBar)
	}
	if r.maxMB > 0 {
		missed += r.print(w, ", peak memory against a limit", a.bytes/1e6, r.maxMB, "%.0f MB", 1)
	}
	return missed, nil
}

// rowFormat has fixed widths and the name last, so that each row can be printed as soon as it is measured.
const rowFormat = "%12s %12s %7s %5v  %-7s  %s\n"

func (r row) print(w io.Writer, suffix string, a, b float64, unit string, bar float64) (missed int) {
	verdict := "ok"
	switch ratio := a / b; {
	case ratio > max(bar, r.knownMiss):
		verdict, missed = "MISSED", 1
	case ratio > bar:
		verdict = "known"
	}
	fmt.Fprintf(w, rowFormat, fmt.Sprintf(unit, a), fmt.Sprintf(unit, b), fmt.Sprintf("%.2f", a/b), bar, verdict, r.name+suffix)
	return missed
}

// inputs are the paths of what is measured.
type inputs struct{ yaml, json, bootstrap, files, edited, shifted string }

func inputsIn(ctx context.Context, generate, dir string) (inputs, error) {
	in := inputs{
		yaml: apart(dir, "large.yaml"), json: apart(dir, "large.json"), bootstrap: apart(dir, "bootstrap.yaml"), files: filepath.Join(dir, "many", "files"),
		edited:  apart(dir, "edited.yaml"), // a copy of yaml: each run of edit writes it
		shifted: apart(dir, "shifted.yaml"),
	}
	if _, err := (command{generate, dir}).run(ctx); err != nil {
		return in, err
	}

	for _, path := range []string{in.yaml, in.json, in.bootstrap, in.edited, in.shifted} {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return in, err
		}
	}
	for _, path := range []string{in.yaml, in.json, in.bootstrap} {
		if err := os.Rename(filepath.Join(dir, filepath.Base(path)), path); err != nil {
			return in, err
		}
	}

	// As a work tree of their own, the files are not searched together with the inputs of other rows.
	tree := filepath.Dir(in.files)
	err := errors.Join(os.RemoveAll(tree), os.Mkdir(tree, 0o700), os.Rename(filepath.Join(dir, "files"), in.files), commitTree(ctx, tree, nil))
	if err != nil {
		return in, err
	}

	for _, n := range []int{2000, 20000} {
		if err := writeDeployment(filepath.Join(dir, fmt.Sprint("deployment-", n)), n); err != nil {
			return in, err
		}
	}
	return in, copyFile(in.edited, in.yaml, 0o600)
}

// apart gives a large input a directory of its own, because edsctl searches the files beside and above each input.
func apart(dir, name string) string {
	return filepath.Join(dir, strings.ReplaceAll(name, ".", "-"), name)
}

func copyFile(to, from string, mode os.FileMode) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, data, mode)
}

// programs are the paths of what is run.
type programs struct{ edsctl, baseline, generate string }

func build(ctx context.Context, dir string) (programs, error) {
	p := programs{filepath.Join(dir, "edsctl"), filepath.Join(dir, "baseline"), filepath.Join(dir, "generate")}
	for path, pkg := range map[string]string{
		p.edsctl: "./cmd/edsctl", p.baseline: "./bench/baseline", p.generate: "./bench/generate",
	} {
		if err := buildAsReleased(ctx, pkg, path); err != nil {
			return p, err
		}
	}
	return p, nil
}

// buildAsReleased compiles the program in a directory with the settings of .goreleaser.yaml.
func buildAsReleased(ctx context.Context, dir, output string) error {
	output, err := filepath.Abs(output)
	if err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, "bench: compiling", dir)
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-gcflags=all=-dwarf=false", "-tags=grpcnotrace", "-ldflags=-s -w", "-o", output)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", dir, err, out)
	}
	return nil
}

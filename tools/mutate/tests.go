package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// test is one run of a test binary that passes without a mutation.
type test struct {
	binary, dir, pattern string
	duration             time.Duration
	affectedBy           map[int]bool // the mutants that change a value during the run
	lastKill             atomic.Pointer[mutant]
}

// runPrefix starts the name of the directory that tells one run of a test which mutant is enabled.
const runPrefix = "run-"

// packageTests returns a run for each test of a package.
func (p project) packageTests(ctx context.Context, dir string) ([]*test, error) {
	binary, err := p.build(ctx, dir)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(binary); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	names, err := exec.CommandContext(ctx, binary, "-test.list", "^(Test|Fuzz|Example)").Output()
	if err != nil {
		return nil, fmt.Errorf("%s: listing the tests: %w", dir, err)
	}
	var patterns []string
	for name := range strings.FieldsSeq(string(names)) {
		patterns = append(patterns, "^"+name+"$")
	}
	return p.trace(ctx, binary, dir, patterns)
}

// scriptTests returns a run for each script.
func (p project) scriptTests(ctx context.Context) ([]*test, error) {
	const dir = "cmd/edsctl"
	if *maxScripts == 0 {
		return nil, nil
	}
	files, err := filepath.Glob(filepath.Join(p.root, "testdata", "script", "*.txtar"))
	if err != nil {
		return nil, err
	}
	var patterns []string
	for _, file := range files {
		patterns = append(patterns, "^TestScripts$/^"+strings.TrimSuffix(filepath.Base(file), ".txtar")+"$")
	}
	binary, err := p.build(ctx, dir)
	if err != nil {
		return nil, err
	}
	return p.trace(ctx, binary, dir, patterns)
}

// build returns the path of a package's test binary, which does not exist if the package has no tests.
func (p project) build(ctx context.Context, dir string) (string, error) {
	binary := filepath.Join(p.work, filepath.Base(dir)+".test")
	return binary, p.command(ctx, nil, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", p.overlayFile(), "-o", binary, "./"+dir)
}

// trace runs each pattern without a mutation, and returns the quickest first.
func (p project) trace(ctx context.Context, binary, dir string, patterns []string) ([]*test, error) {
	tests := make([]*test, len(patterns))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(*parallel)
	for i, pattern := range patterns {
		tests[i] = &test{binary: binary, dir: filepath.Join(p.root, dir), pattern: pattern, affectedBy: map[int]bool{}}
		group.Go(func() error { return p.traceTest(ctx, tests[i]) })
	}
	if err := group.Wait(); err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	slices.SortFunc(tests, func(a, b *test) int { return cmp.Compare(a.duration, b.duration) })
	return tests, nil
}

func (p project) traceTest(ctx context.Context, t *test) error {
	runDir, err := p.newRunDir(0)
	if err != nil {
		return err
	}
	start := time.Now()
	if out, err := t.run(ctx, runDir, 10*time.Minute); err != nil {
		return fmt.Errorf("%s fails without a mutation: %w\n%s", t.pattern, err, out)
	}
	t.duration = time.Since(start)
	trace, err := os.ReadFile(filepath.Join(runDir, "trace"))
	if err != nil {
		return err
	}
	for field := range strings.FieldsSeq(string(trace)) {
		id, err := strconv.Atoi(field)
		if err != nil {
			return err
		}
		t.affectedBy[id] = true
	}
	return nil
}

// newRunDir returns a directory that enables a mutant, or tracing if id is 0.
func (p project) newRunDir(id int) (string, error) {
	dir, err := os.MkdirTemp(p.work, runPrefix)
	if err != nil {
		return "", err
	}
	return dir, errors.Join(
		os.WriteFile(filepath.Join(dir, "enabled"), []byte(strconv.Itoa(id)), 0o600),
		os.WriteFile(filepath.Join(dir, "trace"), nil, 0o600),
	)
}

// affectedTests returns up to limit tests that could notice a mutant.
func affectedTests(tests []*test, m *mutant, limit int) []*test {
	affected := slices.DeleteFunc(slices.Clone(tests), func(t *test) bool { return !t.affectedBy[m.id] })
	slices.SortStableFunc(affected, byPromise(m))
	return affected[:min(limit, len(affected))]
}

// byPromise puts the tests first that have killed a mutant in the same file, beginning with the nearest.
func byPromise(m *mutant) func(a, b *test) int {
	nearness := func(t *test) int {
		last := t.lastKill.Load()
		if last == nil || last.file != m.file {
			return 0
		}
		return last.id // mutants are tried in the order of their positions
	}
	return func(a, b *test) int { return cmp.Compare(nearness(b), nearness(a)) }
}

// kills reports whether one of the tests fails, or does not end, with a mutant.
func (p project) kills(ctx context.Context, tests []*test, m *mutant) (bool, error) {
	runDir, err := p.newRunDir(m.id)
	if err != nil {
		return false, err
	}
	for _, t := range tests {
		_, err := t.run(ctx, runDir, 15*time.Second+5*t.duration)
		if _, failed := errors.AsType[*exec.ExitError](err); failed {
			t.lastKill.Store(m)
			return true, ctx.Err()
		} else if err != nil {
			return false, err
		}
	}
	return false, nil
}

func (t *test) run(ctx context.Context, runDir string, timeout time.Duration) ([]byte, error) {
	cmd := exec.CommandContext(ctx, t.binary, "-test.run", t.pattern, "-test.failfast", "-test.timeout", timeout.String())
	cmd.Dir = t.dir
	cmd.Env = append(cmd.Environ(), "PATH="+os.Getenv("PATH")+string(os.PathListSeparator)+runDir)
	cmd.WaitDelay = time.Second
	return cmd.CombinedOutput()
}

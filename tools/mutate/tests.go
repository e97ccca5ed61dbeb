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
	"time"
)

// test is one run of a test binary that passes without a mutation.
type test struct {
	binary, dir, pattern string
	duration             time.Duration
	affectedBy           map[int]bool // the mutants that change a value during the run
}

func (p project) enabledFile() string { return filepath.Join(p.work, "enabled") }
func (p project) traceFile() string   { return filepath.Join(p.work, "trace") }

// packageTest returns the run of all tests of a package, or nothing if it has none.
func (p project) packageTest(ctx context.Context, dir string) ([]test, error) {
	return p.prepare(ctx, dir, []string{"."})
}

// scriptTests returns a run for each script, the quickest first.
func (p project) scriptTests(ctx context.Context) ([]test, error) {
	files, err := filepath.Glob(filepath.Join(p.root, "testdata", "script", "*.txtar"))
	if err != nil {
		return nil, err
	}
	var patterns []string
	for _, file := range files {
		patterns = append(patterns, "^TestScripts$/^"+strings.TrimSuffix(filepath.Base(file), ".txtar")+"$")
	}
	tests, err := p.prepare(ctx, "cmd/edsctl", patterns)
	slices.SortFunc(tests, func(a, b test) int { return cmp.Compare(a.duration, b.duration) })
	return tests, err
}

// prepare builds a package's test binary and runs each pattern without a mutation.
func (p project) prepare(ctx context.Context, dir string, patterns []string) ([]test, error) {
	binary := filepath.Join(p.work, filepath.Base(dir)+".test")
	if err := p.command(ctx, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", p.overlayFile(), "-o", binary, "./"+dir); err != nil {
		return nil, err
	}
	if _, err := os.Stat(binary); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var tests []test
	for _, pattern := range patterns {
		t := test{binary: binary, dir: filepath.Join(p.root, dir), pattern: pattern, affectedBy: map[int]bool{}}
		if err := errors.Join(p.enable(0), os.WriteFile(p.traceFile(), nil, 0o600)); err != nil {
			return nil, err
		}
		start := time.Now()
		if out, err := t.run(ctx, 10*time.Minute); err != nil {
			return nil, fmt.Errorf("%s: %s fails without a mutation: %w\n%s", dir, pattern, err, out)
		}
		t.duration = time.Since(start)
		trace, err := os.ReadFile(p.traceFile())
		if err != nil {
			return nil, err
		}
		for field := range strings.FieldsSeq(string(trace)) {
			id, err := strconv.Atoi(field)
			if err != nil {
				return nil, err
			}
			t.affectedBy[id] = true
		}
		tests = append(tests, t)
	}
	return tests, nil
}

func (p project) enable(id int) error {
	return os.WriteFile(p.enabledFile(), []byte(strconv.Itoa(id)), 0o600)
}

// affectedTests returns up to limit tests that could notice a mutant.
func affectedTests(tests []test, m *mutant, limit int) []test {
	affected := slices.DeleteFunc(slices.Clone(tests), func(t test) bool { return !t.affectedBy[m.id] })
	return affected[:min(limit, len(affected))]
}

// kills reports whether one of the tests fails, or does not end, with a mutant.
func (p project) kills(ctx context.Context, tests []test, m *mutant) (bool, error) {
	if err := p.enable(m.id); err != nil {
		return false, err
	}
	for _, t := range tests {
		_, err := t.run(ctx, 15*time.Second+5*t.duration)
		if _, failed := errors.AsType[*exec.ExitError](err); failed {
			return true, ctx.Err()
		} else if err != nil {
			return false, err
		}
	}
	return false, nil
}

func (t test) run(ctx context.Context, timeout time.Duration) ([]byte, error) {
	cmd := exec.CommandContext(ctx, t.binary, "-test.run", t.pattern, "-test.failfast", "-test.timeout", timeout.String())
	cmd.Dir = t.dir
	cmd.WaitDelay = time.Second
	return cmd.CombinedOutput()
}

package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// The default mutation types of gremlins that need to be told apart.
const (
	boundary        = "CONDITIONALS_BOUNDARY"
	negation        = "CONDITIONALS_NEGATION"
	invertNegatives = "INVERT_NEGATIVES"
)

// mutant is a change to one operator. The exported fields are those of gremlins' report.
type mutant struct {
	Type         string
	Line, Column int

	id      int
	file    string // relative to the root
	invalid bool   // it would not compile, like the subtraction of strings
}

// findMutants asks gremlins for the mutants of one package.
func (p project) findMutants(ctx context.Context, dir string) ([]*mutant, error) {
	path := filepath.Join(p.work, "mutants.json")
	env, err := p.withoutTests(ctx, dir)
	if err != nil {
		return nil, err
	}
	args := append(strings.Fields(*gremlins), "unleash", "--dry-run", "--output", path, "./"+dir)
	if err := p.command(ctx, env, args...); err != nil {
		return nil, err
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var report struct {
		Files []struct {
			Name      string `json:"file_name"`
			Mutations []*mutant
		}
	}
	if err := json.Unmarshal(data, &report); err != nil {
		return nil, fmt.Errorf("reading the report of gremlins: %w", err)
	}
	var mutants []*mutant
	for _, file := range report.Files {
		for _, m := range file.Mutations {
			// Inverting a negative is also reported as an arithmetic change, and subdirectories are other packages.
			if m.Type != invertNegatives && filepath.Dir(file.Name) == "." {
				m.file = filepath.Join(dir, file.Name)
				mutants = append(mutants, m)
			}
		}
	}
	slices.SortFunc(mutants, func(a, b *mutant) int {
		return cmp.Or(cmp.Compare(a.file, b.file), a.Line-b.Line, a.Column-b.Column, cmp.Compare(a.Type, b.Type))
	})
	return mutants, os.Remove(path)
}

// withoutTests returns an environment in which a package has no test files. Even in a dry run, gremlins would link and run
// the tests to measure their coverage, which is not needed here.
func (p project) withoutTests(ctx context.Context, dir string) ([]string, error) {
	files, err := filepath.Glob(filepath.Join(p.root, dir, "*_test.go"))
	if err != nil {
		return nil, err
	}
	removed := map[string]string{}
	for _, file := range files {
		removed[file] = ""
	}
	flags, err := exec.CommandContext(ctx, "go", "env", "GOFLAGS").Output()
	if err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	return []string{fmt.Sprintf("GOFLAGS=%s '-overlay=%s'", bytes.TrimSpace(flags), p.overlayFile())}, p.saveOverlay(removed)
}

// command runs a program in the root, with additions to the environment, and returns its output in the error if it fails.
func (p project) command(ctx context.Context, env []string, args ...string) error {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir = p.root
	cmd.Env = append(cmd.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return nil
}

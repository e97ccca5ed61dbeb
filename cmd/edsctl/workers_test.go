//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/dev/testworker"
)

// Run runs the tests with a PATH whose edsctl reuses running processes. In a full run, each command gets a process of its own.
func (m withWorkers) Run() int {
	if _, err := exec.LookPath("go"); err != nil || testsample.Full() { // .ci/test-unprivileged may have no access to go
		return m.tests.Run()
	}

	dir, err := os.MkdirTemp("", "workers")
	if err != nil {
		log.Print(err)
		return 1
	}
	defer func() { _ = os.RemoveAll(dir) }() // no result depends on it

	var workers sync.WaitGroup
	defer workers.Wait()
	ctx, stop := context.WithCancel(context.Background())
	defer stop()

	if err := startWorkers(ctx, dir, &workers); err != nil {
		log.Print(err)
		return 1
	}
	return m.tests.Run()
}

// startWorkers starts a worker for each core, and puts their client first on PATH.
func startWorkers(ctx context.Context, dir string, workers *sync.WaitGroup) error {
	build := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", filepath.Join(dir, "edsctl"), workerClient)
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("building the client: %w\n%s", err, out)
	}

	program, err := exec.LookPath("edsctl")
	if err = errors.Join(err, os.Symlink(filepath.Dir(program), filepath.Join(dir, "real"))); err != nil {
		return err
	}

	for i := range runtime.GOMAXPROCS(0) {
		worker := exec.CommandContext(ctx, program, filepath.Join(dir, fmt.Sprint(i, ".socket")))
		worker.Args[0] = workerName
		worker.Env = []string{} // each run brings its own
		if err := worker.Start(); err != nil {
			return err
		}
		workers.Go(func() { _ = worker.Wait() }) // the end of the context kills it
	}
	return os.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

func workerMain() {
	err := testworker.Serve(os.Args[1], runWithFlagCheck)
	fmt.Fprintln(os.Stderr, "test worker:", err)
	os.Exit(1)
}

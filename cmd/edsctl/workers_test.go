//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testcache"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/dev/testworker"
)

// pathWithWorkers returns a PATH whose edsctl reuses running processes. In a full run, each command gets a process of its own.
func pathWithWorkers(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("go"); err != nil || testsample.Full() { // .ci/test-unprivileged may have no access to go
		return os.Getenv("PATH")
	}
	dir, err := os.MkdirTemp("", "workers") // the path of t.TempDir can be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	const client = "../../internal/dev/testworker/client"
	testcache.DependOn(t, client)
	build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", filepath.Join(dir, "edsctl"), client)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building the client: %v\n%s", err, out)
	}
	self, err := os.Executable()
	if err = errors.Join(err, os.Symlink(edsctlOnPath(t), filepath.Join(dir, "real"))); err != nil {
		t.Fatal(err)
	}
	for i := range runtime.GOMAXPROCS(0) {
		worker := exec.CommandContext(t.Context(), self, filepath.Join(dir, fmt.Sprint(i, ".socket")))
		worker.Args[0] = workerName
		worker.Env = []string{} // each run brings its own
		if err := worker.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = worker.Wait() }) // the end of the test's context kills it
	}
	return dir + string(os.PathListSeparator) + os.Getenv("PATH")
}

func workerMain() {
	err := testworker.Serve(os.Args[1], runWithFlagCheck)
	fmt.Fprintln(os.Stderr, "test worker:", err)
	os.Exit(1)
}

//go:build !windows

package cli

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// fifo makes a named pipe.
func fifo(t *testing.T) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(name, 0o600); err != nil {
		t.Skip(err)
	}
	return name
}

// TestFlagFiles names pipes to which nobody writes and devices without an end: each run ends with an error that names the
// file, in time.
func TestFlagFiles(t *testing.T) {
	t.Parallel()
	addr, stop := serveStream(t, play([]step{{`^eds`, sotw(xds.AssignmentURL(xds.V3), "1", "1", withEndpoints("a", 1, 1))}}))
	t.Cleanup(stop)
	pipe, unread := fifo(t), fifo(t) // of which the first is read
	zero, none := "/dev/zero", filepath.Join(t.TempDir(), "none")
	other := filepath.Join(t.TempDir(), "eds.yaml")
	if err := os.WriteFile(other, []byte("cluster_name: a\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	fetch := func(more ...string) []string {
		return append([]string{"fetch", "a", "--service", "eds", "--server", addr}, more...)
	}
	tests := []struct {
		args []string
		want string
	}{
		{[]string{"fetch", "a", "--bootstrap", pipe}, "read the bootstrap: " + pipe + ": timed out waiting for input"},
		{[]string{"fetch", "a", "--bootstrap", none}, "read the bootstrap: " + none + ": no such file or directory"},
		{fetch("--plaintext", "--bearer-token-file", pipe), "read the bearer token: " + pipe + ": timed out waiting for input"},
		{fetch("--plaintext", "--bearer-token-file", zero, "--timeout", "30s"), "read the bearer token: " + zero + ": more than 1048576 bytes"},
		{fetch("--plaintext", "--bearer-token-file", pipe, "--transport", "rest"), "read the bearer token: " + pipe + ": timed out waiting for input"},
		{fetch("--plaintext", "--bearer-token-file", pipe, "--transport", "unary"), "read the bearer token: " + pipe + ": timed out waiting for input"},
		{fetch("--cacert", pipe), "read the CA certificate: " + pipe + ": timed out waiting for input"},
		{fetch("--cacert", zero, "--transport", "rest", "--timeout", "30s"), "read the CA certificate: " + zero + ": more than 1048576 bytes"},
		{fetch("--cert", pipe, "--key", zero), "read the client certificate: " + pipe + ": timed out waiting for input"},
		{fetch("--plaintext", "--record", unread), "open the recording " + unread + ": the pipe has no reader"},
		{fetch("--plaintext", "--record", other), other + ": the file exists and is not an edsctl recording\nhint: give --record a new file"},
		{[]string{"watch", "a", "--server", addr, "--plaintext", "--record", other}, other + ": the file exists and is not an edsctl recording"},
		{[]string{"replay", none}, "edsctl: " + none + ": no such file or directory"},
		{[]string{"replay", other}, "edsctl: " + other + ": line 1: not an edsctl recording"},
		{[]string{"serve", other, "--cert", zero, "--key", zero}, "read the server's certificate: " + zero + ": more than 1048576 bytes"},
		{[]string{"serve", other, "--cert", none, "--key", zero}, "read the server's certificate: " + none + ": no such file or directory"},
	}
	for _, tt := range tests {
		t.Run(strings.Join(tt.args, " "), func(t *testing.T) {
			t.Parallel()
			if slices.Contains(tt.args, pipe) {
				expectAtTimeout(t, 200*time.Millisecond, exit.Failure, regexp.QuoteMeta(tt.want), tt.args...)
				return
			}
			if _, stderr, code := runMain(t, tt.args...); code != exit.Failure || !strings.Contains(stderr, tt.want) {
				t.Errorf("exit code %d, want %d, and %q:\n%s", code, exit.Failure, tt.want, stderr)
			}
		})
	}
	if data, err := os.ReadFile(other); err != nil || string(data) != "cluster_name: a\n" {
		t.Errorf("the file that is no recording now holds %q, %v", data, err)
	}
}

// This test is not parallel: under the race detector, reading 256 MB stalls every other test for seconds.
func TestReplayOfEndlessFile(t *testing.T) {
	const want = "edsctl: /dev/zero: more than 268435456 bytes"
	if _, stderr, code := runMain(t, "replay", "/dev/zero"); code != exit.Failure || !strings.Contains(stderr, want) {
		t.Errorf("exit code %d, want %d, and %q:\n%s", code, exit.Failure, want, stderr)
	}
}

// TestFlagFilesOnce reads a pipe as often as asked, as with --bearer-token-file <(command) and a second stream.
func TestFlagFilesOnce(t *testing.T) {
	t.Parallel()
	pipe, files := fifo(t), flagset.NewFlagFiles(10)
	wrote := make(chan error, 1)
	go func() { wrote <- os.WriteFile(pipe, []byte("token"), 0) }()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	for range 2 {
		if data, err := files.Read(ctx, pipe); err != nil || string(data) != "token" {
			t.Errorf("reads %q, %v", data, err)
		}
	}
	if err := <-wrote; err != nil {
		t.Error(err)
	}
}

package cli

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
)

// recordingOf fetches a good assignment, a, and a bad one, bad, and returns the recording and the server.
func recordingOf(t *testing.T) (file, addr string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "x.rec")
	addr, stop := serveStream(t, play([]step{{`^eds`, sotw(xds.AssignmentURL(xds.V3), "1", "1", withEndpoints("a", 1, 1), withHost("bad", "host.example"))}}))
	defer stop()
	if _, stderr, code := runMain(t, "fetch", "a", "bad", "--server", addr, "--plaintext", "--service", "eds", shortWait, "--record", file); code != exit.Findings {
		t.Fatalf("fetch ends with %d: %s", code, stderr)
	}
	return file, addr
}

func TestReplayNames(t *testing.T) {
	t.Parallel()
	file, addr := recordingOf(t)
	tests := []struct {
		args []string
		code int
		want string // part of standard error
	}{
		{nil, exit.Findings, addr + `: error: "host.example" is not a valid IP address`},
		{[]string{"--name", "bad"}, exit.Findings, `in "bad" endpoints[0]`},
		{[]string{"--name", "a"}, 0, "Checked 1 assignment: no problems found."},
		{[]string{"--name", "bat"}, exit.Failure, "edsctl: replay: \"bat\" is not in the recording\nhint: did you mean 'bad'?\n"},
		{[]string{"--name", "a", "--name", "nothing"}, exit.Failure, "edsctl: replay: \"nothing\" is not in the recording\nhint: available names: a, bad\n"},
		{[]string{"--at", "2020-01-01T00:00:00Z"}, exit.Failure, "edsctl: replay: no assignment had arrived by 2020-01-01T00:00:00Z: the recording begins at "},
	}
	for _, tt := range tests {
		for _, format := range append(eventview.WatchFormats(), "yaml") {
			args := append([]string{"replay", file, "-o", format}, tt.args...)
			if _, stderr, code := runMain(t, args...); code != tt.code || !strings.Contains(stderr, tt.want) {
				t.Errorf("%q: exit code %d, want %d, and %q:\n%s", args, code, tt.code, tt.want, stderr)
			}
		}
	}
}

// full is a standard output to which nothing can be written.
type full struct{}

func (full) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

// TestFullStandardOutput fails where the product cannot be written, in every format.
func TestFullStandardOutput(t *testing.T) {
	t.Parallel()
	file, _ := recordingOf(t)
	addr, stop := serveStream(t, play([]step{{`^eds`, sotw(xds.AssignmentURL(xds.V3), "1", "1", withEndpoints("a", 1, 1))}}))
	defer stop()
	live := []string{"a", "--server", addr, "--plaintext", "--service", "eds", shortWait}
	tests := []struct {
		args    []string
		formats []string
	}{
		{[]string{"replay", file}, append(eventview.WatchFormats(), "yaml", "json", "textpb", "pb")},
		{append([]string{"fetch"}, live...), eventview.AssignmentFormats()},
		{append([]string{"watch"}, live...), eventview.WatchFormats()},
	}
	for _, tt := range tests {
		for _, format := range tt.formats {
			var stderr strings.Builder
			env := console.Env{
				Stdin: strings.NewReader(""), Stdout: full{}, Stderr: &stderr, Getenv: func(string) string { return "" },
				UserConfigDir: func() (string, error) { return "", errors.New("none") },
			}
			code := Main(context.WithoutCancel(t.Context()), env, append(tt.args, "-o", format))
			if code != exit.Failure || !strings.Contains(stderr.String(), "no space left on device") {
				t.Errorf("%s -o %s: exit code %d, want %d: %s", tt.args[0], format, code, exit.Failure, stderr.String())
			}
		}
	}
}

// TestWatchHasNoThreshold: no finding changes the exit code of a watch.
func TestWatchHasNoThreshold(t *testing.T) {
	t.Parallel()
	if _, stderr, code := runMain(t, "watch", "a", "--server", "127.0.0.1:1", "--fail-on", "info"); code != exit.Usage || !strings.Contains(stderr, "--fail-on: unknown flag") {
		t.Errorf("exit code %d: %s", code, stderr)
	}
	if stdout, _, _ := runMain(t, "__complete", "watch", "--fail"); strings.Contains(stdout, "--fail-on") {
		t.Errorf("completes to\n%s", stdout)
	}
}

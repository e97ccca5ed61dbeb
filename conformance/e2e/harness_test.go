//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
)

// patience bounds every wait. It is generous because a JVM starts slowly on a busy machine.
const patience = 2 * time.Minute

// installed returns the absolute path of a file that "make e2e" creates, given relative to the repository.
func installed(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("..", "..", name))
	if err == nil {
		_, err = os.Stat(path)
	}
	if err != nil {
		t.Fatalf("%v: run make e2e", err)
	}
	return path
}

func edsctlPath(t *testing.T) string {
	t.Helper()
	return installed(t, "bin/edsctl")
}

// startEnvoy runs Envoy with a bootstrap file until the test ends.
func startEnvoy(t *testing.T, bootstrap string, flags ...string) *process {
	t.Helper()
	path := os.Getenv("EDSCTL_ENVOY")
	if path == "" {
		t.Fatal("EDSCTL_ENVOY is not set: run make e2e")
	}
	// The test's context ends before its cleanups, which may still need Envoy.
	return start(t, envoyrun.Command(context.WithoutCancel(t.Context()), path, append([]string{"-c", bootstrap}, flags...)...))
}

// result is the outcome of one edsctl command.
type result struct {
	stdout, stderr string
	code           int
}

// edsctl runs one command to its end.
func edsctl(t *testing.T, args ...string) result {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, edsctlPath(t), args...)
	cmd.Stdout, cmd.Stderr, cmd.Env = &stdout, &stderr, cleanEnv(t)
	var exit *exec.ExitError
	if err := cmd.Run(); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return result{stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}
}

// want checks the exit code, and that each text occurs in standard output or standard error.
func (r result) want(t *testing.T, code int, texts ...string) {
	t.Helper()
	output := r.stdout + r.stderr
	if r.code != code {
		t.Errorf("exit code %d, want %d:\n%s", r.code, code, output)
	}
	for _, text := range texts {
		if !strings.Contains(output, text) {
			t.Errorf("output lacks %q:\n%s", text, output)
		}
	}
}

// wantSoundBootstrap checks that --bootstrap reads a file without a warning. That comes before the connection, so no server is needed.
func wantSoundBootstrap(t *testing.T, path string) {
	t.Helper()
	r := edsctl(t, "fetch", "--bootstrap", path, "--server", "unix:absent.sock")
	if strings.Contains(r.stderr, "warning:") || strings.Contains(r.stderr, path+":") {
		t.Errorf("edsctl blames the bootstrap:\n%s", r.stderr)
	}
}

// cleanEnv keeps the user's proxies, credentials and settings away from the processes under test.
func cleanEnv(t *testing.T) []string {
	return []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}
}

// process is a program that runs in the background.
type process struct {
	cmd *exec.Cmd
	log string
}

// start runs cmd until the test ends, with cmd.Env added to a clean environment. A failed test shows its output.
func start(t *testing.T, cmd *exec.Cmd) *process {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout, cmd.Stderr, cmd.Env = log, log, append(cleanEnv(t), cmd.Env...)
	if err := errors.Join(cmd.Start(), log.Close()); err != nil {
		t.Fatal(err)
	}
	p := &process{cmd, log.Name()}
	t.Cleanup(func() {
		p.stop()
		if t.Failed() {
			output := p.output()
			t.Logf("%s:\n%s", cmd, output[max(0, len(output)-3000):])
		}
	})
	return p
}

// stop ends the process. It may be called more than once.
func (p *process) stop() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
}

// output returns what the process has printed so far.
func (p *process) output() string {
	data, _ := os.ReadFile(p.log)
	return string(data)
}

// waitFor waits until the process has printed text.
func (p *process) waitFor(t *testing.T, text string) {
	t.Helper()
	eventually(t, strconv.Quote(text), func() bool { return strings.Contains(p.output(), text) })
}

// eventually waits until holds returns true.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !holds(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// portsTaken counts the ports that freePort has considered.
var portsTaken atomic.Int32

// freePort returns a port that no other test gets. It is below the range from which the system assigns ports, so that
// nothing else takes it while a broken proxy leaves it unbound.
func freePort(t *testing.T) int {
	t.Helper()
	const first, last = 24000, 32000
	for {
		port := first + int(portsTaken.Add(1))
		if port > last {
			t.Fatalf("no free port between %d and %d", first, last)
		}
		if l, err := net.Listen("tcp", loopback(port)); err == nil {
			_ = l.Close()
			return port
		}
	}
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// waitForPort waits until a loopback port accepts connections.
func waitForPort(t *testing.T, port int) {
	t.Helper()
	eventually(t, loopback(port), func() bool {
		conn, err := net.Dial("tcp", loopback(port))
		return err == nil && conn.Close() == nil
	})
}

// writeFile writes a file into a new temporary directory and returns its path.
func writeFile(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

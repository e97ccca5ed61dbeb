// Package envoyrun starts the real Envoy for tests and conformance programs.
package envoyrun

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// Command returns the command for an Envoy that can run beside others. It has one worker unless args say otherwise.
func Command(ctx context.Context, binary string, args ...string) *exec.Cmd {
	if !slices.Contains(args, "--concurrency") {
		args = append([]string{"--concurrency", "1"}, args...)
	}
	return exec.CommandContext(ctx, binary, append([]string{"--disable-hot-restart"}, args...)...)
}

// The errors of WaitFor.
var (
	ErrExited   = errors.New("envoy ended")
	ErrNotReady = errors.New("envoy is not ready")
)

// Process is an Envoy that runs in the background.
type Process struct {
	cmd       *exec.Cmd
	bootstrap string // as seen from this process
	log       logBuffer
	exited    chan struct{}
}

// Start runs Envoy in the folder dir with a bootstrap file, whose path is absolute or relative to dir. The caller must call Stop.
func Start(ctx context.Context, binary, dir, bootstrap, logLevel string, args ...string) (*Process, error) {
	p := &Process{bootstrap: bootstrap, exited: make(chan struct{})}
	if !filepath.IsAbs(bootstrap) {
		p.bootstrap = filepath.Join(dir, bootstrap)
	}
	if err := os.RemoveAll(p.bootstrap + adminSuffix); err != nil {
		return nil, err
	}
	args = append([]string{"--log-level", logLevel, "--admin-address-path", bootstrap + adminSuffix, "-c", bootstrap}, args...)
	p.cmd = Command(ctx, binary, args...)
	p.cmd.Dir = dir
	p.cmd.Stdout = &p.log
	p.cmd.Stderr = &p.log
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		_ = p.cmd.Wait() // how it ended is in the log
		close(p.exited)
	}()
	return p, nil
}

// Admin returns HOST:PORT of the admin interface, or "" while there is none.
func (p *Process) Admin() string {
	address, _ := AdminOf(p.bootstrap) // Envoy writes the file once it listens
	return address
}

// adminSuffix names the file beside the bootstrap to which Envoy writes its admin address.
const adminSuffix = ".admin"

// AdminOf returns HOST:PORT of the admin interface of the Envoy that Start ran with a bootstrap file.
func AdminOf(bootstrap string) (string, error) {
	address, err := os.ReadFile(bootstrap + adminSuffix)
	return strings.TrimSpace(string(address)), err
}

// WaitFor polls until ready returns true. The error is ErrExited or ErrNotReady, with the log.
func (p *Process) WaitFor(timeout time.Duration, ready func() bool) error {
	for deadline := time.Now().Add(timeout); !ready(); {
		if time.Now().After(deadline) {
			return fmt.Errorf("%w:\n%s", ErrNotReady, p.Log())
		}
		if !p.Pause(10 * time.Millisecond) {
			return fmt.Errorf("%w:\n%s", ErrExited, p.Log())
		}
	}
	return nil
}

// Pause waits for a time. It returns false as soon as the process has ended.
func (p *Process) Pause(d time.Duration) bool {
	select {
	case <-p.exited:
		return false
	case <-time.After(d):
		return true
	}
}

// Alive reports whether the process still runs.
func (p *Process) Alive() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// Wait waits until the process has ended and its log is complete.
func (p *Process) Wait() { <-p.exited }

// Stop ends the process. It may be called more than once.
func (p *Process) Stop() {
	_ = p.cmd.Process.Kill() // it may have ended
	p.Wait()
}

// Log returns what Envoy has printed so far.
func (p *Process) Log() string {
	p.log.mu.Lock()
	defer p.log.mu.Unlock()
	return p.log.text.String()
}

type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder // its String does not copy, so polling a long log is cheap
}

func (b *logBuffer) Write(data []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(data)
}

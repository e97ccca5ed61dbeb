//go:build e2e

package e2e

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// TestGuideReplacesAHost needs only Envoy and curl, so make conformance runs it too.
func TestGuideReplacesAHost(t *testing.T) {
	for name, cluster := range map[string]string{"without health checks": "", "with health checks": syncChecks} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old, other, next := startSlowMachine(t), startSlowMachine(t), startSlowMachine(t)
			list := writeFile(t, "hosts.csv", "address,zone\n"+old.address()+",a\n"+other.address()+",a\n")
			r, file := startSyncedEnvoy(t, list, syncBootstrap+cluster)
			var clients []*steadyTraffic
			for range 16 {
				clients = append(clients, startTraffic(t, r.expand("http://127.0.0.1:$LISTENER/")))
				time.Sleep(200 * time.Millisecond) // so that their requests do not all end together
			}
			eventually(t, "requests on the old host", func() bool { return old.requests.Load() > 0 })

			next.isStarting.Store(true)
			time.AfterFunc(machineStartup, func() { next.isStarting.Store(false) })
			output := runScript(t, filepath.Dir(file), manualScript(t, "docs/guide/authoring.md", "Replace a host on a running Envoy", map[string]string{
				"192.0.2.1:8080": old.address(), "192.0.2.7:8080": next.address(), "127.0.0.1:9901/backend": r.admin() + "/web",
				"sleep 30": "sleep 6", "stop-host": "echo stopping",
			}))
			if !strings.HasSuffix(output, "stopping "+old.address()+"\n") || strings.Contains(output, "warning: --until") {
				t.Fatalf("want no warning about a condition, and the old host stopped last:\n%s", output)
			}
			old.CloseClientConnections() // Close alone would let running requests finish
			old.Close()
			before := next.requests.Load()
			eventually(t, "more requests on the new host", func() bool { return next.requests.Load() > before+8 })

			var stopping sync.WaitGroup
			for _, client := range clients {
				stopping.Go(client.stop)
			}
			stopping.Wait()

			var sent, failed int64
			for _, client := range clients {
				sent += client.sent.Load()
				failed += client.failed.Load()
			}
			t.Logf("%d requests, %d failed, %d on the new host", sent, failed, next.requests.Load())
			if failed > 0 {
				t.Error("requests failed")
			}
		})
	}
}

// Without the script's trap, bash would take the exit code of the interrupted watch for a success.
func TestGuideStopsAtCtrlC(t *testing.T) {
	t.Parallel()
	old, next := startSlowMachine(t), startSlowMachine(t)
	r, file := startSyncedEnvoy(t, writeFile(t, "hosts.csv", "address,zone\n"+old.address()+",a\n"), syncBootstrap)
	script := manualScript(t, "docs/guide/authoring.md", "Replace a host on a running Envoy", map[string]string{
		"192.0.2.1:8080": old.address(), "192.0.2.7:8080": next.address(), "127.0.0.1:9901/backend": r.admin() + "/web -o ndjson",
		"') > 0": "') > 1", // the first wait never ends
	})

	cmd := exec.CommandContext(t.Context(), "bash", "-c", script)
	cmd.Dir = filepath.Dir(file)
	cmd.Env = []string{"PATH=" + filepath.Dir(edsctlPath(t)) + ":" + os.Getenv("PATH")}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	// A background job ignores SIGINT. Unless it is handled here, bash inherits that and cannot trap it.
	_, restore := signal.NotifyContext(t.Context(), os.Interrupt)
	rollout := start(t, cmd)
	restore()
	t.Cleanup(func() { _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }) // with the command that it is running

	rollout.waitFor(t, `"event":"update"`)
	if err := syscall.Kill(-cmd.Process.Pid, syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 130 {
		t.Errorf("the script ended with %v, want exit code 130", err)
	}

	if hosts, err := os.ReadFile(file); err != nil || strings.Contains(string(hosts), "DRAINING") {
		t.Errorf("want no drained host (%v):\n%s", err, hosts)
	}
}

// startSlowMachine starts a backend that is slow enough to be always in the middle of a request.
func startSlowMachine(t *testing.T) *machine {
	t.Helper()
	m := &machine{}
	m.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if m.isStarting.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		} else if r.URL.Path != "/ready" {
			m.requests.Add(1)
			time.Sleep(3 * time.Second)
		}
	}))
	t.Cleanup(m.Close)
	return m
}

// runScript runs a shell script that must succeed, and returns its output.
func runScript(t *testing.T, dir, script string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()

	cmd := exec.CommandContext(ctx, "sh", "-c", script)
	cmd.Dir = dir
	cmd.Env = append(cleanEnv(t), "PATH="+filepath.Dir(edsctlPath(t))+":"+os.Getenv("PATH"))
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v:\n%s", err, output)
	}
	return string(output)
}

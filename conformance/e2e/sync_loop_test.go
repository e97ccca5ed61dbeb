//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// loopCase has lists as in syncCase. The new machines take from 2 to 12 seconds to start.
type loopCase struct {
	name, old, next   string
	starting, leaving []int
}

func TestGuideLoopUnderTraffic(t *testing.T) {
	for _, c := range []loopCase{
		{"2 to 7", "@1 @2", "@1 @2 @3 @4 @5 @6 @7", []int{3, 4, 5, 6, 7}, nil},
		{"1 to 3", "@1", "@1 @2 @3", []int{2, 3}, nil},
		{"3 replaced by 4", "@1 @2 @3", "@4 @5 @6 @7", []int{4, 5, 6, 7}, []int{1, 2, 3}},
	} {
		for _, ignore := range []bool{false, true} {
			setting := "ignore_new_hosts_until_first_hc: " + strconv.FormatBool(ignore)
			t.Run(c.name+" with "+setting, func(t *testing.T) {
				t.Parallel()
				c.run(t, "    common_lb_config: {"+setting+"}\n")
			})
		}
	}
}

func (c loopCase) run(t *testing.T, cluster string) {
	machines := startMachines(t)
	r, file := startSyncedEnvoy(t, machines.list(t, c.old), syncBootstrap+syncChecks+cluster)
	traffic := startTraffic(t, r.expand("http://127.0.0.1:$LISTENER/"))
	traffic.await(t)
	machines.setReady(c.starting, false)
	for i, n := range c.starting {
		startup := 2*time.Second + 10*time.Second*time.Duration(i)/time.Duration(len(c.starting)-1)
		time.AfterFunc(startup, func() { machines[n].isStarting.Store(false) })
	}
	loop := startGuideLoop(t, map[string]string{
		"list-hosts": "cat '" + machines.list(t, c.next) + "'", "/etc/envoy/eds/web.yaml": "'" + file + "'",
		"127.0.0.1:9901": r.admin(), "sleep 30": "sleep 0.5",
	})
	loop.waitFor(t, "waiting for "+machines[c.starting[len(c.starting)-1]].address())
	for _, n := range c.leaving {
		loop.waitFor(t, machines[n].address()+": removed")
		machines[n].Close()
	}
	for _, n := range c.starting {
		eventually(t, "requests on each new host", func() bool { return machines[n].requests.Load() > 10 })
	}
	eventually(t, "the end of a round", func() bool {
		checked, _ := os.ReadFile(filepath.Join(loop.cmd.Dir, "checked.txt"))
		return len(checked) > 0
	})
	traffic.await(t)
	traffic.stop()
	t.Logf("%d requests, %d failed", traffic.sent.Load(), traffic.failed.Load())
	if traffic.failed.Load() > 0 {
		t.Error("requests failed")
	}
}

// manualScript returns the script under a heading of the manual, with the test's own values in place of some of its text.
func manualScript(t *testing.T, file, heading string, values map[string]string) string {
	t.Helper()
	page, err := os.ReadFile(installed(t, file))
	block := regexp.MustCompile("(?s)## " + heading + ".*?```sh\n(.*?)```").FindSubmatch(page)
	if block == nil {
		t.Fatalf("the manual has no script under %q (%v)", heading, err)
	}
	script := string(block[1])
	for text, value := range values {
		if !strings.Contains(script, text) {
			t.Fatalf("the manual's script lacks %q", text)
		}
		script = strings.ReplaceAll(script, text, value)
	}
	return script
}

func startGuideLoop(t *testing.T, values map[string]string) *process {
	t.Helper()
	script := manualScript(t, "docs/reference/editing.md", "Leave sync running", values)
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
	cmd.Dir = t.TempDir()
	cmd.Env = []string{"PATH=" + filepath.Dir(edsctlPath(t)) + ":" + os.Getenv("PATH")}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	loop := start(t, cmd)
	t.Cleanup(func() { _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }) // with the command that it is running
	return loop
}

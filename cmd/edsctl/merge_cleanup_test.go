//go:build unix

package main

import (
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"
)

func TestMergeLeavesNoTemporaryFiles(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	const branchBehindMain = `git init -q -b main . && git config user.name t && git config user.email t@example.com &&
		"$0" create web 192.0.2.1:80 >web.yaml && git add . && git commit -qm base && git branch change &&
		git commit -q --allow-empty -m ahead && git checkout -q change && "$0" create web 192.0.2.2:80 >web.yaml`
	program, repository := filepath.Join(edsctlOnPath(t), "edsctl"), t.TempDir()
	setup := exec.CommandContext(t.Context(), "sh", "-c", branchBehindMain, program)
	setup.Dir = repository
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	for name, c := range map[string]struct {
		flags []string
		code  int
	}{
		"a closed pipe": {code: 3},
		"a hangup":      {flags: []string{"--render", `x=sh -c 'kill -HUP $PPID; exec sleep 10'`}, code: 130},
	} {
		if name == "a hangup" && signal.Ignored(syscall.SIGHUP) {
			t.Log("skipped the hangup, because edsctl inherits that it is ignored, as under nohup")
			continue
		}

		reader, writer, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		_ = reader.Close()

		temp := t.TempDir()
		cmd := exec.CommandContext(t.Context(), program, append([]string{"diff", "--base", "main"}, c.flags...)...)
		cmd.Dir, cmd.Env, cmd.Stdout = repository, append(os.Environ(), "TMPDIR="+temp), writer
		_ = cmd.Run() // the exit code says it
		_ = writer.Close()

		left, err := os.ReadDir(temp)
		if code := cmd.ProcessState.ExitCode(); code != c.code || err != nil || len(left) > 0 {
			t.Errorf("%s: exit code %d, want %d; left behind %v, %v", name, code, c.code, left, err)
		}
	}
}

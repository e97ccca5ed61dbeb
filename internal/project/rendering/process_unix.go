//go:build !windows

package rendering

import (
	"os/exec"
	"syscall"
)

// endWithChildren makes the end of a command's context kill the processes that it started too. In a session of its own, a
// program that wants to prompt on the terminal fails instead of waiting.
func endWithChildren(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}

package rendering

import "os/exec"

// endWithChildren does nothing, because Windows sends Ctrl+C to all processes of the console.
func endWithChildren(*exec.Cmd) {}

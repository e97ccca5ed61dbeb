package cli

import (
	"errors"
	"io"
	"maps"
	"strings"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

const (
	waitVariable = "EDSCTL_CLUSTER_WAIT"
	// shortWait is for a server that never sends its clusters or listeners.
	shortWait = "--cluster-wait=10ms"
)

// testEnv has only the given variables and a long wait, which keeps a busy machine from being taken for a silent server.
func testEnv(stdout, stderr io.Writer, variables map[string]string) console.Env {
	all := map[string]string{waitVariable: "10s"}
	maps.Copy(all, variables)
	return console.Env{
		Stdin: strings.NewReader(""), Stdout: stdout, Stderr: stderr, Getenv: func(name string) string { return all[name] },
		UserConfigDir: func() (string, error) { return "", errors.New("none") },
	}
}

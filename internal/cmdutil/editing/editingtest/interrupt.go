package editingtest

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// CheckInterrupted ends the context of a run that has read its file: nothing is written or printed, and the exit code is that
// of an interrupt.
func CheckInterrupted(t *testing.T, write func(context.Context, *console.Process, *editing.OpenFile) error) {
	t.Helper()
	const text = "cluster_name: a\nendpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}, health_status: healthy}]}]\n"
	path := filepath.Join(t.TempDir(), "a.yaml")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}

	var stdout, stderr bytes.Buffer
	env := console.NewProcess(&console.Env{Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }, UserConfigDir: func() (string, error) { return "", os.ErrNotExist }})
	ws, err := workspace.Open(t.Context(), workspace.Config{})
	if err != nil {
		t.Fatal(err)
	}
	files, err := ws.FindAll(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	opened, err := editing.Open(t.Context(), env, ws, files[0], false)
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if code := exit.CodeOf(write(ctx, env, opened)); code != exit.Interrupted {
		t.Errorf("exit code %d", code)
	}
	if data, err := os.ReadFile(path); err != nil || string(data) != text {
		t.Errorf("%v, the file holds %q", err, data)
	}
	if stdout.Len() > 0 || stderr.Len() > 0 {
		t.Errorf("stdout %q, stderr %q", stdout.String(), stderr.String())
	}
}

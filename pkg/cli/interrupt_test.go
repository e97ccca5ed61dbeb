package cli

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/edsctl/edsctl/pkg/author"
)

// TestInterruptedWrites ends the context of runs that have read their files: nothing is written or printed, and the exit
// code is that of an interrupt.
func TestInterruptedWrites(t *testing.T) {
	t.Parallel()
	const text = "cluster_name: a\nendpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}, health_status: healthy}]}]\n"
	for name, write := range map[string]func(ctx context.Context, t *editedFile) error{
		"edit": func(ctx context.Context, t *editedFile) error {
			e, err := t.Edit(t.Resources, author.Rename("b"))
			return errors.Join(err, writeEdits(ctx, &editRequest{flags: &verbOptions{}}, []*plannedEdit{{Edited: e, file: editTarget{editedFile: t}}}))
		},
		"edit, difference": func(ctx context.Context, t *editedFile) error { return t.write(ctx, []byte("x"), true) },
		"fix": func(ctx context.Context, t *editedFile) error {
			_, err := t.fix(ctx, false)
			return err
		},
		"format": func(ctx context.Context, t *editedFile) error {
			_, err := t.format(ctx, &formatOptions{write: true})
			return err
		},
		"format, printed": func(ctx context.Context, t *editedFile) error {
			_, err := t.format(ctx, &formatOptions{})
			return err
		},
		"output file":     func(ctx context.Context, t *editedFile) error { return writeWhole(ctx, t.env, t.Name, []byte("x")) },
		"standard output": func(ctx context.Context, t *editedFile) error { return writeWhole(ctx, t.env, "", []byte("x")) },
	} {
		path := filepath.Join(t.TempDir(), "a.yaml")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		var stdout, stderr bytes.Buffer
		env := &Env{Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }, UserConfigDir: func() (string, error) { return "", os.ErrNotExist }}
		cmd := findSub(NewRoot(env), "edit")
		cmd.SetContext(t.Context())
		ws, err := new(sourceOptions).openWorkspace(cmd, env)
		if err != nil {
			t.Fatal(err)
		}
		files, err := ws.FindAll(t.Context(), path)
		if err != nil {
			t.Fatal(err)
		}
		opened, err := readEdited(t.Context(), env, ws, files[0], false)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if code := exitCodeOf(write(ctx, opened)); code != exitInterrupted {
			t.Errorf("%s: exit code %d", name, code)
		}
		if data, err := os.ReadFile(path); err != nil || string(data) != text {
			t.Errorf("%s: %v, the file holds %q", name, err, data)
		}
		if stdout.Len() > 0 || stderr.Len() > 0 {
			t.Errorf("%s: stdout %q, stderr %q", name, stdout.String(), stderr.String())
		}
	}
}

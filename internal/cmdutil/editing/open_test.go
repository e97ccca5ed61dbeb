package editing

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/files/atomicfile"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

// An edit that waits for a.yaml must not hold b.yaml, for which the holder of a.yaml may be about to ask.
func TestOpenLocksInOrderOfPaths(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	a, b := filepath.Join(dir, "a.yaml"), filepath.Join(dir, "b.yaml")
	for _, name := range []string{a, b} {
		if err := os.WriteFile(name, []byte("cluster_name: web\nendpoints: []\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	ws, err := workspace.Open(t.Context(), workspace.Config{})
	if err != nil {
		t.Fatal(err)
	}
	scope, err := FindScope(t.Context(), ws, []string{a, b})
	if err != nil {
		t.Fatal(err)
	}
	unlockA, err := atomicfile.Lock(t.Context(), a, nil)
	if err != nil {
		t.Fatal(err)
	}

	onWait := writerFunc(func(note []byte) (int, error) {
		defer unlockA()
		noWait, cancel := context.WithCancel(t.Context())
		cancel()
		if unlockB, err := atomicfile.Lock(noWait, b, nil); err != nil {
			t.Errorf("b.yaml is locked while the edit says %q", note)
		} else {
			unlockB()
		}
		return len(note), nil
	})
	env := console.NewProcess(&console.Env{Stderr: onWait, Getenv: func(string) string { return "" }})
	r := &Request{Env: env, Flags: &VerbOptions{}, Scope: scope}

	files, err := r.open(t.Context(), []*input.File{scope.Inputs[1], scope.Inputs[0]}, true)
	if err != nil {
		t.Fatal(err)
	}
	defer files.unlock()
	if files[0].Name != scope.Inputs[1].Name {
		t.Errorf("the first file is %s, although it was given last", files[0].Name)
	}
}

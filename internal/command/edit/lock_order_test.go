package edit_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/files/atomicfile"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

// An edit that waits for a.yaml must not hold b.yaml, for which the holder of a.yaml may be about to ask.
func TestOpenLocksInOrderOfPaths(t *testing.T) {
	t.Parallel()
	const host = "{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}"
	dir := t.TempDir()
	a, b := filepath.Join(dir, "a.yaml"), filepath.Join(dir, "b.yaml")
	for _, name := range []string{a, b} {
		if err := os.WriteFile(name, []byte("cluster_name: "+filepath.Base(name)+"\nendpoints: [{lb_endpoints: ["+host+"]}]\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	ws, err := workspace.Open(t.Context(), workspace.Config{})
	if err != nil {
		t.Fatal(err)
	}
	scope, err := editing.FindScope(t.Context(), ws, []string{a, b})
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
	r := &editing.Request{Env: env, Flags: &editing.VerbOptions{}, Scope: scope, Caller: &whatif.CallerFlags{}, Simulation: &simulate.Options{}}
	cmd := &cobra.Command{}
	r.Flags.Bind(cmd)
	if err := cmd.Flags().Set("all", "true"); err != nil {
		t.Fatal(err)
	}

	slices.Reverse(scope.Inputs)
	slices.Reverse(scope.Loaded)
	var edited []string
	err = r.Run(t.Context(), []string{"set-weight", "192.0.2.1", "2"}, func(edits []*editing.Planned) error {
		for _, e := range edits {
			edited = append(edited, filepath.Base(e.Target.Name))
		}
		return nil
	})
	if want := []string{"b.yaml", "a.yaml"}; err != nil || !slices.Equal(edited, want) {
		t.Errorf("edited %q with the error %v, want the given order %q", edited, err, want)
	}
}

package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// TestServeNothing ends at the start where no assignment is found, or none can be served and no change is waited for.
func TestServeNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write := func(name, content string) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	empty, comment, other := write("empty.yaml", ""), write("comment.yaml", "# nothing\n"), write("other.yaml", "foo: bar\n")
	refused := write("refused.yaml", "cluster_name: a\nendpoints: [{priority: 200}]\n")
	tests := []struct {
		args []string
		want string
	}{
		{[]string{empty}, "edsctl: serve: no assignment found in \"" + empty + "\"\nedsctl: " + empty + ": Envoy would reject it: the document is empty [yaml-document]\n"},
		{[]string{comment, other}, "serve: no assignment found in \"" + comment + "\", \"" + other + "\"\n"},
		{[]string{dir + "/o*"}, "serve: no assignment found in \"" + dir + "/o*\"\n"},
		{[]string{"-"}, "serve: no assignment found in \"-\"\n"},
		{[]string{refused, "--no-watch"}, "serve: nothing in \"" + refused + "\" can be served, and no file is watched\nedsctl: a: Envoy would reject it: "},
	}
	for _, tt := range tests {
		args := append([]string{"serve", "--listen", "127.0.0.1:0"}, tt.args...)
		if stdout, stderr, code := runMain(t, args...); code != exit.Failure || stdout != "" || !strings.Contains(stderr, tt.want) {
			t.Errorf("%q: exit code %d, want %d and %q:\n%s%s", tt.args, code, exit.Failure, tt.want, stdout, stderr)
		}
	}
}

// fullDisk calls its function for each write, which then fails.
type fullDisk func()

func (onWrite fullDisk) Write([]byte) (int, error) {
	onWrite()
	return 0, syscall.ENOSPC
}

// TestServeFullStandardOutput goes on without a log, and says so once.
func TestServeFullStandardOutput(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	dir := t.TempDir()
	file := saveIn(t, dir, "eds.yaml", "cluster_name: a\n")
	writes := 0
	stdout := fullDisk(func() {
		if writes++; writes == 1 {
			saveIn(t, dir, "eds.yaml", "cluster_name: b\n") // for a second event
		} else {
			cancel()
		}
	})

	var stderr strings.Builder
	root := NewRoot(new(testEnv(stdout, &stderr, nil)))
	root.SetArgs([]string{"serve", file, "--listen", "127.0.0.1:0", "-o", "ndjson"})
	if err := root.ExecuteContext(ctx); !errors.Is(err, syscall.ENOSPC) || writes < 2 {
		t.Errorf("ends with %v after %d writes", err, writes)
	}
	if want := "note: cannot write the event log, but still serving: no space left on device\n"; stderr.String() != want {
		t.Errorf("says %q, want %q", stderr.String(), want)
	}
}

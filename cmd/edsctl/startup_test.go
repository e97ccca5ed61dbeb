package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestInitializationStaysSmall guards the time of short runs, most of which passes before main. The usual cause of a failure is a
// package variable that needs lazy.Regexp or sync.OnceValue, or a new dependency.
func TestInitializationStaysSmall(t *testing.T) {
	t.Parallel()
	const (
		module   = "github.com/edsctl/edsctl/"
		ownLimit = 220_000   // bytes; about 1.5 times today's
		limit    = 6_000_000 // with the libraries; about 1.2 times today's
	)
	cmd := exec.CommandContext(t.Context(), filepath.Join(edsctlOnPath(t), "edsctl"), "version")
	cmd.Env = []string{"GODEBUG=inittrace=1,gctrace=1"}
	trace, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, trace)
	}

	var own, all int
	var ownLines strings.Builder
	for line := range strings.Lines(string(trace)) {
		if strings.HasPrefix(line, "gc ") {
			t.Errorf("the collector ran before it was tuned: %s", line)
		}

		var name string
		var start, duration float64
		var bytes int
		_, err := fmt.Sscanf(line, "init %s @%f ms, %f ms clock, %d bytes", &name, &start, &duration, &bytes)
		isForTests := name == module+"cmd/edsctl" || strings.HasPrefix(name, module+"internal/dev/")
		if err != nil || isForTests {
			continue
		}

		all += bytes
		if strings.HasPrefix(name, module) {
			own += bytes
			ownLines.WriteString(line)
		}
	}

	t.Logf("initialization allocates %d bytes, and %d in edsctl's own packages", all, own)
	if own == 0 || own > ownLimit {
		t.Errorf("edsctl's own packages allocate %d bytes, want 1 to %d:\n%s", own, ownLimit, &ownLines)
	}
	if all > limit {
		t.Errorf("all packages allocate %d bytes, want at most %d", all, limit)
	}
}

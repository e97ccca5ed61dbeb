package cli

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"
)

// runUntil runs a command until it ends, or until its output has matched a pattern for some time. It returns both streams.
func runUntil(t *testing.T, pattern string, linger time.Duration, args ...string) (output string, code int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	interrupt := sync.OnceFunc(func() { time.AfterFunc(linger, cancel) })
	out := &awaitedOutput{pattern: regexp.MustCompile("(?s)" + pattern), onMatch: interrupt}
	code = Main(ctx, testEnv(out, out, nil), args)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		t.Errorf("%q neither ended nor printed %q", args, pattern)
	}
	return out.text.String(), code
}

// expectAtTimeout is expectRun for a command that only --timeout ends. A stall can use up the short timeout before the server
// has been heard, so the command then gets a long one.
func expectAtTimeout(t *testing.T, short time.Duration, code int, pattern string, args ...string) {
	t.Helper()
	within := func(timeout time.Duration) []string { return append(slices.Clone(args), "--timeout="+timeout.String()) }

	if screen, got := screenOf(t, within(short)...); got != code || !matchesUnwrapped(pattern, screen) {
		t.Logf("exit code %d after %s:\n%s", got, short, screen)
		expectRun(t, code, pattern, within(short+5*time.Second)...)
	}
}

var slowAnswerNote = regexp.MustCompile(`(?m)^note: .*(no answer yet|still waiting for).*\n`)

// withoutSlowAnswerNotes removes the notes that depend on the speed of the machine.
func withoutSlowAnswerNotes(output string) string { return slowAnswerNote.ReplaceAllString(output, "") }

package cli

import (
	"context"
	"errors"
	"regexp"
	"strings"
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
	code = Main(ctx, Env{
		Stdin: strings.NewReader(""), Stdout: out, Stderr: out, Getenv: func(string) string { return "" },
		UserConfigDir: func() (string, error) { return "", errors.New("none") },
	}, args)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		t.Errorf("%q neither ended nor printed %q", args, pattern)
	}
	return out.text.String(), code
}

var slowAnswerNote = regexp.MustCompile(`(?m)^note: .*(no answer yet|still waiting for).*\n`)

// withoutSlowAnswerNotes removes the notes that depend on the speed of the machine.
func withoutSlowAnswerNotes(output string) string { return slowAnswerNote.ReplaceAllString(output, "") }

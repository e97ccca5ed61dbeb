package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

func TestExitCode(t *testing.T) {
	failure := errors.New("a.yaml: permission denied")
	tests := []struct {
		name string
		err  error
		want int
	}{
		{"nothing", nil, 0},
		{"findings", exit.FindingsError(), 1},
		{"usage", exit.Usagef("validate: no path given"), 2},
		{"hinted usage", fmt.Errorf("x: %w", hint.With(exit.Usagef("y"), "z")), 2},
		{"failure", failure, 3},
		{"unanswered", exit.UnansweredError(nil), 4},
		{"interrupted", fmt.Errorf("read: %w", context.Canceled), 130},
		{"3 before 1", errors.Join(exit.FindingsError(), nil, failure), 3},
		{"4 before 1", errors.Join(exit.FindingsError(), exit.UnansweredError(failure)), 4},
		{"3 before 4", errors.Join(exit.UnansweredError(nil), errors.Join(exit.FindingsError(), failure)), 3},
		{"joined nothing", errors.Join(nil, nil), 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := exit.CodeOf(tt.err); got != tt.want {
				t.Errorf("exit code %d, want %d", got, tt.want)
			}
		})
	}
}

func TestPrintError(t *testing.T) {
	var b strings.Builder
	exit.PrintError(&b, errors.Join(
		exit.FindingsError(), exit.UnansweredError(nil), context.Canceled,
		hint.With(errors.New("a: b"), "c", "d"), exit.UsageError(hint.With(errors.New("e: f"), "g")), exit.UnansweredError(errors.New("h: i")),
	))
	want := "edsctl: a: b\nhint: c\nhint: d\nedsctl: e: f\nhint: g\nedsctl: h: i\n"
	if diff := cmp.Diff(want, b.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

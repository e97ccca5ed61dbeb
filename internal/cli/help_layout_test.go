package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

func TestHelpFitsTheTerminal(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	root := NewRoot(&console.Env{Stdout: &out})
	for _, cmd := range append(root.Commands(), root) {
		out.Reset()
		if err := cmd.Help(); err != nil || out.Len() == 0 {
			t.Fatalf("%s has no help: %v", cmd.Name(), err)
		}
		for line := range strings.SplitSeq(out.String(), "\n") {
			if len([]rune(line)) > helpWidth {
				t.Errorf("%s: line is too long: %s", cmd.Name(), line)
			}
		}
	}
}

func TestExamplesBreakOutsideQuotes(t *testing.T) {
	t.Parallel()
	const first, second = `  edsctl simulate envoy.yaml --assert 'share("zone=a") <= 0.5'`, `--assert 'dropped == 0.0'`
	if got, want := wrapExamples(first+" "+second), first+" \\\n    "+second; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestHeadingFollowsTheMeaningOfAFlag(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ command, flag, heading string }{
		{"diff", "gate", "Gate flags"},
		{"diff", "max-load", "Gate flags"},
		{"diff", "base", "Flags"},
		{"edit", "locality-weighted", "Flags"},
		{"edit", "max-load", "Flags"},
		{"edit", "service", "Flags"},
		{"create", "overprovisioning-factor", "Flags"},
		{"simulate", "overprovisioning-factor", "What-if flags"},
		{"simulate", "failures", "Capacity flags"},
	} {
		section := regexp.MustCompile(`(?m)^` + tt.heading + `:\n(.+\n)* {6}--` + tt.flag + ` `)
		if !section.MatchString(helpOf(t, tt.command)) {
			t.Errorf("%s --%s is not under %q", tt.command, tt.flag, tt.heading)
		}
	}
}

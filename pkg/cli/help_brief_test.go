package cli

import (
	"strings"
	"testing"
)

func TestBriefHelpFitsOneScreen(t *testing.T) {
	t.Parallel()
	root := NewRoot(&Env{})
	for _, cmd := range append(root.Commands(), root) {
		if !cmd.Runnable() {
			continue
		}
		help := briefHelp(cmd)
		if n := strings.Count(help, "\n"); n > screenHeight {
			t.Errorf("%s -h has %d lines", cmd.Name(), n)
		}
		for line := range strings.SplitSeq(help, "\n") {
			if len([]rune(line)) > helpWidth {
				t.Errorf("%s: line is too long: %s", cmd.Name(), line)
			}
		}
		if first, _, _ := strings.Cut(wrapExamples(cmd.Example), "\n"); !strings.Contains(help, first) {
			t.Errorf("%s -h lacks its first example:\n%s", cmd.Name(), help)
		}
		if cmd.HasParent() && cmd.HasAvailableLocalFlags() && everydayFlags[cmd.Name()] == "" {
			t.Errorf("%s has no everyday flags", cmd.Name())
		}
	}
}

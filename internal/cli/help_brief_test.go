package cli

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
)

func TestBriefHelpFitsOneScreen(t *testing.T) {
	t.Parallel()
	root := NewRoot(&console.Env{})
	for _, cmd := range append(root.Commands(), root) {
		if !cmd.Runnable() {
			continue
		}
		help := briefHelp(cmd)
		height := screenHeight
		if cmd == root || cmd.Name() == "edit" {
			height = heightWithList
		}
		if n := strings.Count(help, "\n"); n > height {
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
		if cmd.HasParent() && cmd.HasAvailableLocalFlags() && everydayFlags(cmd.Name()) == nil {
			t.Errorf("%s has no everyday flags", cmd.Name())
		}
	}
}

func TestBriefFlagsMatchTheRealOnes(t *testing.T) {
	t.Parallel()
	for _, cmd := range NewRoot(&console.Env{}).Commands() {
		for _, brief := range everydayFlags(cmd.Name()) {
			name, _, takesValue := strings.Cut(brief.usage, " ")
			switch f := cmd.Flags().Lookup(name); {
			case f == nil:
				t.Errorf("%s has no --%s", cmd.Name(), name)
			case takesValue != (f.NoOptDefVal == ""):
				t.Errorf("%s -h is wrong about the value of --%s", cmd.Name(), name)
			case strings.Contains(brief.description, "VALUES") && len(f.Annotations[flagset.ValuesAnnotation]) == 0:
				t.Errorf("%s --%s declares no values", cmd.Name(), name)
			}
		}
	}
}

func TestBriefHelpListsCommandsAndVerbs(t *testing.T) {
	t.Parallel()
	root := NewRoot(&console.Env{})
	help := briefHelp(root)
	for _, cmd := range root.Commands() {
		if cmd.IsAvailableCommand() && !strings.Contains(help, "  "+cmd.Short+"\n") {
			t.Errorf("-h does not describe %s", cmd.Name())
		}
	}
	for _, name := range []string{"validate", "simulate", "fetch", "edit"} {
		if !strings.Contains(help, "\n  edsctl "+name+" ") {
			t.Errorf("-h has no example of %s", name)
		}
	}
	help = briefHelp(findSub(root, "edit"))
	for _, v := range editing.Verbs() {
		if !strings.Contains(help, "  "+v.Name+" ") {
			t.Errorf("edit -h lacks %s", v.Name)
		}
	}
}

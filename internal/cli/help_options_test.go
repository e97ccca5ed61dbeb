package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

func helpOf(t *testing.T, topic ...string) string {
	t.Helper()
	var out strings.Builder
	cmd, _, err := NewRoot(&console.Env{Stdout: &out}).Find(topic)
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Help(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestEveryFlagIsDescribed(t *testing.T) {
	t.Parallel()
	options := helpOf(t, optionsTopic)
	for _, cmd := range NewRoot(&console.Env{}).Commands() {
		help := helpOf(t, cmd.Name())
		if strings.Contains(help, "edsctl help options") {
			help += options
		}
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && !strings.Contains(help, flagHelp(f)) {
				t.Errorf("the help of %s does not lead to its --%s", cmd.Name(), f.Name)
			}
		})
	}
}

func TestHelpIsShort(t *testing.T) {
	t.Parallel()
	for command, limit := range map[string]int{"simulate": 170, "validate": 110} {
		if lines := strings.Count(helpOf(t, command), "\n"); lines > limit {
			t.Errorf("%s --help has %d lines, want at most %d", command, lines, limit)
		}
	}
}

func TestMainCommandsComeFirst(t *testing.T) {
	t.Parallel()
	row := regexp.MustCompile(`(?m)^  [a-z]+  `)
	for _, help := range []string{helpOf(t), briefHelp(NewRoot(&console.Env{}))} {
		first := strings.Fields(strings.Join(row.FindAllString(help, 3), ""))
		if got := strings.Join(first, " "); got != "validate simulate fetch" {
			t.Errorf("the first commands are %s:\n%s", got, help)
		}
	}
}

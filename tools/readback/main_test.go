package main

import (
	"slices"
	"strings"
	"testing"
)

func TestPlantedCases(t *testing.T) {
	problems, err := check("testdata/planted", "# a comment\ncli.readError: the text is git's\ncli.useData: an old reason\n")
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		`pkg/cli/cli.go:11: cli.search reads edsctl's own text: strings.HasPrefix(n.Text, "defaults")`,
		`pkg/cli/cli.go:13: cli.compare reads edsctl's own text: a.Text == b.Text`,
		`pkg/cli/cli.go:15: cli.match reads edsctl's own text: pattern.MatchString(n.Text)`,
		`pkg/cli/cli.go:22: cli.subject reads edsctl's own text: strings.Cut(s, ": ")`,
		`pkg/cli/cli.go:28: cli.callback reads edsctl's own text: strings.HasSuffix(s, "web")`,
		`exceptions.txt: cli.useData no longer needs an exception`,
	}
	if !slices.Equal(problems, want) {
		t.Errorf("got:\n%s\nwant:\n%s", strings.Join(problems, "\n"), strings.Join(want, "\n"))
	}
}

func TestExceptionNeedsReason(t *testing.T) {
	_, err := parseExceptions("cli.search: the text is git's\ncli.compare\n")
	if err == nil || err.Error() != "exceptions.txt:2: cli.compare has no reason" {
		t.Errorf("got the error %v", err)
	}
}

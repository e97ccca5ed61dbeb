package cli

import (
	"regexp"
	"slices"
	"strings"

	"example.com/planted/pkg/diag"
)

func search(n diag.Note) bool { return strings.HasPrefix(n.Text, "defaults") }

func compare(a, b diag.Note) bool { return a.Text == b.Text }

func match(n diag.Note, pattern *regexp.Regexp) bool { return pattern.MatchString(n.Text) }

func readError(err error) bool { return strings.Contains(err.Error(), "timed out") }

func passOn(n diag.Note) string { return subject(strings.ToLower(n.Text)) }

func subject(s string) string {
	before, _, _ := strings.Cut(s, ": ")
	return before
}

func callback(n diag.Note) bool {
	lines := []string{n.Text}
	return slices.ContainsFunc(lines, func(s string) bool { return strings.HasSuffix(s, "web") })
}

func useData(n diag.Note) bool { return n.Code == "assumed" && strings.HasPrefix(n.Name, "outbound|") }

func layOut(n diag.Note) []string {
	if n.Text == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(n.Text, "."), "\n")
}

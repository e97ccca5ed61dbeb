package phrase

import (
	"slices"
	"testing"
)

func TestWholeTextIsNotDivided(t *testing.T) {
	for text, want := range map[string]string{
		"no such field": "rejected: no such field",
		"unexpected character: 'a'; expected '{'": `rejected: "unexpected character: 'a'; expected '{'"`,
		`a"; (b`: `rejected: "a\"; (b"`,
	} {
		answer, further := Facts("rejected: " + Whole(text) + "; read the log")
		if answer != want || !slices.Equal(further, []string{"read the log"}) {
			t.Errorf("%s: got %q and %q", text, answer, further)
		}
	}
}

func TestFacts(t *testing.T) {
	for message, want := range map[string][]string{
		"":                                     {""},
		"it fails; the host's log; see --help": {"it fails", "the host's log", "see --help"},
		"ignored (a (b); c); use d":            {"ignored (a (b); c)", "use d"},
		`header "a\"; b" is set; remove it`:    {`header "a\"; b" is set`, "remove it"},
		"not read; run 'make; cat out'":        {"not read", "run 'make; cat out'"},
		"expected (; found the end":            {"expected (; found the end"},
	} {
		answer, further := Facts(message)
		if got := append([]string{answer}, further...); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", message, got, want)
		}
	}
}

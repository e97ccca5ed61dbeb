package layout

import (
	"fmt"
	"strings"
	"testing"
)

func TestShortlistKeepsEveryKind(t *testing.T) {
	shown, rest := Shortlist(strings.Fields("a1 a2 a3 a4 b1 a5 c1"), 4, func(s string) byte { return s[0] })
	if got, want := fmt.Sprint(shown, rest), "[a1 a2 b1 c1] [a3 a4 a5]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

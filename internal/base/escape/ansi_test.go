package escape

import "testing"

func TestStripANSI(t *testing.T) {
	for text, want := range map[string]string{
		"é[0m": "é[0m", "\x1b[1;31mred\x1b(B\x1b[m": "red", "a\x1b[2Kb": "ab", "\x1b]0;title\a$": "$", "cut\x1b[": "cut\x1b[",
	} {
		if got := StripANSI(text); got != want {
			t.Errorf("StripANSI(%q) = %q, want %q", text, got, want)
		}
	}
}

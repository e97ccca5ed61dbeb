package textwrap

import (
	"slices"
	"testing"
)

func TestWidth(t *testing.T) {
	for text, want := range map[string]int{"": 0, "web": 3, "\x1b[1;31mmain\x1b[0m x": 6, "東京": 4, "e\u0301 ±1": 4} {
		if got := Width(text); got != want {
			t.Errorf("Width(%q) = %d, want %d", text, got, want)
		}
	}
}

func TestLines(t *testing.T) {
	for text, want := range map[string][]string{
		"a  b\nc":                        {"a  b", "c"},
		"one two three four":             {"one two", "three", "four"},
		"at backend.example.com:80 or b": {"at", "backend.example.com:80", "or b"},
		"\x1b[31mone\x1b[0m two three":   {"\x1b[31mone\x1b[0m two", "three"},
		"東京 大阪":                          {"東京", "大阪"},
	} {
		if got := Lines(text, 7); !slices.Equal(got, want) {
			t.Errorf("Lines(%q, 7) = %q, want %q", text, got, want)
		}
	}
}

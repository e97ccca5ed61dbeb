package skim

import (
	"slices"
	"testing"
)

func TestTopKeys(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		"# a\nb: 1\nc:\n- d: 2\n  e: 3\n---\nf: 4\n": {"b", "c", "f"},
		` {"b": {"c": 1}, "a": [2]}`:                 {"a", "b"},
		"- a: 1\n":                                   nil,
		"  a: 1\n":                                   nil,
		"a: 1\n---\n- b: 2\n":                        nil,
		"\"a\": 1\n":                                 nil,
		"<<: {a: 1}\n":                               nil,
		"{a: 1}":                                     nil,
		"[1]":                                        nil,
	} {
		keys, ok := TopKeys([]byte(text))
		if ok != (want != nil) || !slices.Equal(slices.Sorted(slices.Values(keys)), want) {
			t.Errorf("TopKeys(%q) = %q, %t; want %q", text, keys, ok, want)
		}
	}
}

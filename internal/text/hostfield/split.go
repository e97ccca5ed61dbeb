package hostfield

import (
	"encoding/json"
	"strings"
)

// Split cuts FIELD=VALUE pairs at each comma outside a JSON value, if startsField holds for the pair before it and the text after it.
// Spaces around such a comma belong to neither pair.
func Split(text string, startsField func(part, rest string) bool) (parts []string) {
	for at := endOfJSON(text); at < len(text); {
		if text[at] != ',' || !startsField(text[:at], text[at+1:]) {
			at++
			continue
		}
		parts = append(parts, strings.TrimRight(text[:at], " "))
		text = strings.TrimLeft(text[at+1:], " ")
		at = endOfJSON(text)
	}
	return append(parts, text)
}

// SplitAll is Split at every comma outside a JSON value.
func SplitAll(text string) []string { return Split(text, func(_, _ string) bool { return true }) }

// NameOf returns the FIELD of a text that starts with FIELD= or FIELD:=, or else "".
func NameOf(text string) string {
	end := strings.IndexAny(text, "=,")
	if end < 0 || text[end] == ',' {
		return ""
	}
	return strings.TrimSuffix(text[:end], ":")
}

// endOfJSON returns the length of the FIELD:=JSON at the start of a text, or 0. A malformed value takes the whole text.
func endOfJSON(text string) int {
	value, isJSON := strings.CutPrefix(text, NameOf(text)+":=")
	if !isJSON {
		return 0
	}

	decoder := json.NewDecoder(strings.NewReader(value))
	if decoder.Decode(new(json.RawMessage)) != nil {
		return len(text)
	}
	return len(text) - len(value) + int(decoder.InputOffset())
}

package skim

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
)

// TopKeys returns the keys at the top level of a JSON object, or of YAML mappings in block style. ok is false for any other text.
func TopKeys(text []byte) (keys []string, ok bool) {
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		var object map[string]json.RawMessage
		err := json.Unmarshal(text, &object)
		return slices.Collect(maps.Keys(object)), err == nil
	}

	isInMapping := false
	for line := range bytes.Lines(text) {
		content := bytes.TrimSpace(line)
		switch {
		case len(content) == 0, content[0] == '#':
		case line[0] == ' ', bytes.HasPrefix(line, []byte("- ")):
			if !isInMapping {
				return nil, false
			}
		case string(content) == "---":
			isInMapping = false
		default:
			key, _, hasColon := bytes.Cut(line, []byte(":"))
			if !hasColon || bytes.ContainsFunc(key, isNoKeyCharacter) {
				return nil, false
			}
			keys, isInMapping = append(keys, string(key)), true
		}
	}
	return keys, true
}

func isNoKeyCharacter(c rune) bool {
	isLetter := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
	return !isLetter && (c < '0' || c > '9') && c != '_' && c != '-'
}

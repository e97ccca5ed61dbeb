package redact

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
)

// Pairs returns labels as KEY=VALUE in the order of their keys, written so that Prose finds all of a secret among them.
func Pairs(labels map[string]any) (pairs []string) {
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		value := labels[key]
		if isCompoundSecret(key, value) {
			quoted, _ := json.Marshal(value) // labels come from a Struct, which always has a JSON form
			value = string(quoted)
		}
		pairs = append(pairs, fmt.Sprint(key, "=", value))
	}
	return pairs
}

// isCompoundSecret reports whether a value is secret by its key, and only quotes can show where it ends.
func isCompoundSecret(key string, value any) bool {
	text, _ := value.(string)
	_, isList := value.([]any)
	return (isList || strings.ContainsFunc(text, isSeparator)) && isSecret(fold(key))
}

func isSeparator(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_.", r)
}

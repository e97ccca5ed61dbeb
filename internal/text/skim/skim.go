// Package skim answers questions about a text without parsing it. The workspace uses it to choose the files that are worth parsing,
// and for templates, which cannot be parsed.
package skim

import (
	"bytes"
	"index/suffixarray"
	"path"
	"slices"
	"strings"
)

// IsSeparator reports whether a character ends a word in YAML or JSON.
func IsSeparator(c rune) bool { return c <= ' ' || strings.ContainsRune(`"',{}[]\`, c) }

// ContainsAny reports whether a text has one of some strings, of which there can be thousands.
func ContainsAny(text []byte, parts ...string) bool {
	if len(parts) < 100 {
		return slices.ContainsFunc(parts, func(part string) bool { return bytes.Contains(text, []byte(part)) })
	}
	index := suffixarray.New(text)
	return slices.ContainsFunc(parts, func(part string) bool { return len(index.Lookup([]byte(part), 1)) > 0 })
}

// MayReference reports whether a file may have a config source that names another file.
func MayReference(name string, text []byte) bool {
	if path.Ext(name) == ".pb" {
		return true
	}
	return ContainsAny(text, "path") && ContainsAny(text, "ds_config", "dsConfig", "_source", "onfigSource")
}

// ContainsWord reports whether a text has a word between separators.
func ContainsWord(text []byte, word string) bool {
	for start := 0; word != ""; start++ {
		i := bytes.Index(text[start:], []byte(word))
		if i < 0 {
			return false
		}

		start += i
		end := start + len(word)
		startsWord := start == 0 || IsSeparator(rune(text[start-1]))
		endsWord := end == len(text) || IsSeparator(rune(text[end]))
		if startsWord && endsWord {
			return true
		}
	}
	return false
}

// HasConfigSource reports whether a file may get resources from another file or from a server.
func HasConfigSource(name string, text []byte) bool {
	return path.Ext(name) == ".pb" || ContainsAny(text, "ds_config", "dsConfig", "_source", "onfigSource", "eds_cluster_config", "edsClusterConfig")
}

// HasAnyWord is ContainsWord for some words, of which there can be thousands.
func HasAnyWord(text []byte, words map[string]bool) bool {
	const few = 16
	if len(words) > few {
		for word := range bytes.FieldsFuncSeq(text, IsSeparator) {
			if words[string(word)] {
				return true
			}
		}
		return false
	}

	for word := range words {
		if ContainsWord(text, word) {
			return true
		}
	}
	return false
}

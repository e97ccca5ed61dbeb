package k8s

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Difference is a value that two versions of an object do not share. The node of a version that lacks it is invalid.
type Difference struct {
	Path     diag.Path // in the new version, unless that lacks the value
	Old, New document.Node
}

// Compare returns the innermost differences between two values. Formatting and the order of keys do not count.
func Compare(before, after document.Node) []Difference { return compare(nil, before, after) }

func compare(path diag.Path, before, after document.Node) []Difference {
	switch {
	case encode(before) == encode(after):
		return nil
	case before.Kind() == document.Sequence && after.Kind() == document.Sequence:
		return compareItems(path, Items(before), Items(after))
	case isMappingOrAbsent(before) && isMappingOrAbsent(after):
		if found := compareFields(path, before, after); len(found) > 0 {
			return found
		}
		if before.IsValid() == after.IsValid() { // they differ only in keys that are null
			return nil
		}
	}
	return []Difference{{path, before, after}}
}

func isMappingOrAbsent(n document.Node) bool { return !n.IsValid() || n.Kind() == document.Mapping }

func compareFields(path diag.Path, before, after document.Node) (found []Difference) {
	keys := map[string]bool{}
	for _, f := range slices.Concat(Fields(before), Fields(after)) {
		keys[f.Key.Text()] = true
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		inner := path.Field(key)
		if strings.ContainsAny(key, "./") { // a label or an annotation
			inner = path.Key(key)
		}
		found = append(found, compare(inner, Child(before, key), Child(after, key))...)
	}
	return found
}

// compareItems skips the equal items at both ends, so that one inserted item does not show as a change of all that follow.
func compareItems(path diag.Path, before, after []document.Node) (found []Difference) {
	for len(before) > 0 && len(after) > 0 && encode(before[len(before)-1]) == encode(after[len(after)-1]) {
		before = before[:len(before)-1]
		after = after[:len(after)-1]
	}
	for i := range max(len(before), len(after)) {
		switch {
		case i >= len(before):
			found = append(found, Difference{Path: path.Index(i), New: after[i]})
		case i >= len(after):
			found = append(found, Difference{Path: path.Index(i), Old: before[i]})
		default:
			found = append(found, compare(path.Index(i), before[i], after[i])...)
		}
	}
	return found
}

func encode(n document.Node) string {
	data, _ := json.Marshal(Value(n)) // Value returns nothing that JSON cannot hold
	return string(data)
}

// PathTo returns the path from a node to a key or value below it, or nil.
func PathTo(from, to document.Node) diag.Path {
	for _, f := range Fields(from) {
		if f.Key == to || f.Value == to {
			return diag.Path{}.Field(f.Key.Text())
		}
		if rest := PathTo(f.Value, to); rest != nil {
			return append(diag.Path{}.Field(f.Key.Text()), rest...)
		}
	}
	for i, item := range Items(from) {
		if rest := PathTo(item, to); item == to || rest != nil {
			return append(diag.Path{}.Index(i), rest...)
		}
	}
	return nil
}

// Merge merges two results of Value, mappings key by key. Any other value replaces the one below it.
func Merge(below, above any) any {
	base, baseIsMapping := below.(map[string]any)
	more, moreIsMapping := above.(map[string]any)
	if !baseIsMapping || !moreIsMapping {
		return above
	}
	for key, value := range more {
		base[key] = Merge(base[key], value)
	}
	return base
}

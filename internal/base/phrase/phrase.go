// Package phrase writes lists, percentages and localities for people, so that every command words them alike.
package phrase

import (
	"fmt"
	"slices"
	"strings"
)

// The usual limits of List.
const (
	Few  = 3  // examples within a sentence
	Many = 10 // names that the reader may have to choose from
)

// List joins at most limit items and counts the rest: "a, b and 3 more".
func List(items []string, limit int) string {
	if len(items) <= limit {
		return strings.Join(items, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:limit], ", "), len(items)-limit)
}

// Names sorts the names that a message offers and abbreviates a long list.
func Names(names []string) string {
	return List(slices.Compact(slices.Sorted(slices.Values(names))), Many)
}

// QuotedList is like List but quotes each item.
func QuotedList(items []string, limit int) string {
	quoted := make([]string, len(items))
	for i, item := range items[:min(len(items), limit)] {
		quoted[i] = fmt.Sprintf("%q", item)
	}
	return List(quoted, limit)
}

// Series joins items with commas, and the last two with a conjunction such as " and ".
func Series(items []string, conjunction string) string {
	if len(items) < 2 {
		return strings.Join(items, "")
	}
	last := len(items) - 1
	return strings.Join(items[:last], ", ") + conjunction + items[last]
}

// And returns "a, b and c".
func And(items []string) string { return Series(items, " and ") }

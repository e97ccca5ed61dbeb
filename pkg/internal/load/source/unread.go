package source

import (
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
)

// codeNotRead is for resources that a control plane did not supply, so that the result does not cover them.
const codeNotRead = "not-read"

// Notes names what was not read from the source with the given name, in one note for each reason.
func (s *Snapshot) Notes(name string, except ...served.Type) (notes diag.Notes) {
	byReason := map[string][]string{}
	for _, t := range s.unreadInScope(except) {
		byReason[s.Unread[t]] = append(byReason[s.Unread[t]], s.unreadNoun(t))
	}
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		notes = append(notes, diag.Note{Code: codeNotRead, File: name, Text: strings.Join(byReason[why], " and ") + " were not read: " + why})
	}
	return notes
}

// UnreadTypes names the types that a result does not cover, such as "listeners".
func (s *Snapshot) UnreadTypes(except ...served.Type) []string {
	return grouping.Map(s.unreadInScope(except), s.unreadNoun)
}

// IsLate reports whether a type is unread because the wait for it has expired.
func (s *Snapshot) IsLate(t served.Type) bool { return s.Unread[t] == waitExpired }

// unreadInScope returns the unread types that the result needs. Even assignments alone would be judged by their clusters.
func (s *Snapshot) unreadInScope(except []served.Type) (types []served.Type) {
	for _, t := range slices.Sorted(maps.Keys(s.Unread)) {
		isInScope := !s.Loading.AssignmentsOnly || t == served.Clusters && s.IsLate(t)
		if isInScope && !slices.Contains(except, t) {
			types = append(types, t)
		}
	}
	return types
}

func (s *Snapshot) unreadNoun(t served.Type) string {
	hasSomeAssignments := t == served.Assignments && len(s.Assignments) > 0
	hasSomeRoutes := t == served.Routes && s.Served != nil && len(s.Served.Routes) > 0
	if hasSomeAssignments || hasSomeRoutes {
		return "some " + t.Noun() + "s"
	}
	return t.Noun() + "s"
}

package source

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

// codeNotRead is for resources that a control plane did not supply, so that the result does not cover them.
const codeNotRead = "not-read"

// Notes names what was not read from the source with the given name, in one note for each reason.
func (s *Snapshot) Notes(name string, except ...served.Type) (notes diag.Notes) {
	byReason := map[string][]served.Type{}
	for _, t := range s.unreadInScope(except) {
		byReason[s.Unread[t]] = append(byReason[s.Unread[t]], t)
	}

	hasBootstrap := s.proxy != nil && s.proxy.config != nil
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		types := byReason[why]
		text := strings.Join(grouping.Map(types, s.unreadNoun), " and ") + " were not read: " + why
		if slices.Contains(types, served.Clusters) && s.IsLate(served.Clusters) && !hasBootstrap {
			text += "; if the clusters are static, pass --bootstrap"
		}
		isRoutine := slices.Contains(types, served.Clusters) && s.hasReportedRefusal()
		notes = append(notes, diag.Note{Code: codeNotRead, File: name, Text: text, Routine: isRoutine})
	}
	if s.StatsError != nil {
		notes = append(notes, statsNote(name, s.StatsError))
	}
	return notes
}

func statsNote(name string, err error) diag.Note {
	cause := "could not be read"
	if failed, ok := errors.AsType[*xds.StreamError](err); ok && failed.Code == codes.DeadlineExceeded {
		cause = "took too long"
	}

	const skipped = "rejected updates and the connection to the control plane were not checked, because /stats "
	return diag.Note{Code: admindump.StatsUnread, File: name, Text: skipped + cause}
}

// UnreadTypes names what the source did not supply, such as "listeners".
func (s *Snapshot) UnreadTypes(except ...served.Type) []string {
	if s.StatsError != nil {
		return []string{coverage.Statistics}
	}
	if s.hidesRejections() {
		return []string{coverage.HiddenRejections}
	}
	return grouping.Map(s.unreadInScope(except), s.unreadNoun)
}

// hidesRejections reports whether an Envoy keeps no count of rejected updates. If names were given, only their assignments matter.
func (s *Snapshot) hidesRejections() bool {
	if s.State == nil || len(s.Subjects) == 0 {
		return s.State.HidesAnyRejections()
	}
	return slices.ContainsFunc(s.Assignments, func(h Held) bool { return s.State.HidesRejections(h.ClusterName()) })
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

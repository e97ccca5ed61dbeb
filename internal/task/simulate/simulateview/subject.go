package simulateview

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// subject is a cluster or a route, with an answer for each client.
type subject []*answer

// subjectsOf puts together the clients of each cluster or route.
func subjectsOf(answers []*answer) (subjects []subject) {
	for _, a := range answers {
		if last := len(subjects) - 1; last >= 0 && subjects[last].lacks(a) {
			subjects[last] = append(subjects[last], a)
		} else {
			subjects = append(subjects, subject{a})
		}
	}

	for _, s := range subjects {
		if s.dependsOnClient() {
			for _, a := range s {
				a.claim.kind = min(a.claim.kind, dependsOnClient)
			}
		}
		s.answerKey()
	}
	return subjects
}

// lacks reports whether an answer is that of the subject's second client.
func (s subject) lacks(a *answer) bool {
	first := s[0]
	isSameSubject := first.Name == a.Name && first.File == a.File && first.Line == a.Line
	return len(s) == 1 && isSameSubject && first.Client != a.Client
}

func (s subject) dependsOnClient() bool {
	if len(s) == 1 || slices.ContainsFunc(s, func(a *answer) bool { return a.refusal != nil }) {
		return false
	}
	return !s[0].SameShares(s[1].Result)
}

// leader returns the client with the earlier claim, or else the larger figure.
func (s subject) leader() *answer {
	return slices.MinFunc(s, func(a, b *answer) int { return a.clientRank().compare(b.clientRank()) })
}

func (s subject) withShares() subject {
	kept, _ := layout.Partition(s, func(a *answer) bool { return hasShares(a.Result) })
	return kept
}

// rankedWorstFirst sorts subjects by their claims. Among equal ones, those with few healthy endpoints or a very busy one come first.
func rankedWorstFirst(subjects []subject) []subject {
	type entry struct {
		subject
		own, shares rank // they differ after a refusal
		slack       float64
	}
	entries := grouping.Map(subjects, func(s subject) entry {
		lead := s.leader()
		own := slices.MinFunc(grouping.Map(s, (*answer).clusterRank), rank.compare)
		return entry{s, own, lead.claimRank(), *healthyCell(lead.Result).Value / hotness(lead.Result)}
	})

	slices.SortStableFunc(entries, func(a, b entry) int {
		return cmp.Or(a.own.compare(b.own), a.shares.compare(b.shares), cmp.Compare(a.slack, b.slack))
	})
	return grouping.Map(entries, func(e entry) subject { return e.subject })
}

// isAffected reports whether a report must show the subject: the what-ifs, if any, change it, or something is wrong with it.
func (s subject) isAffected() bool {
	return slices.ContainsFunc(s, func(a *answer) bool { return !a.isUnchanged() || a.clusterRank().kind <= failUntilMarked })
}

func (s subject) isSelected() bool { return hasShares(s[0].Result) && !s[0].context.IsUnselected }

func (s subject) hasEditedAssignment() bool { return s[0].context.HasEditedAssignment }

// isSplit reports whether the requests have more than one place to go.
func (s subject) isSplit() bool {
	return slices.ContainsFunc(s, func(a *answer) bool { return len(a.Endpoints) > 1 || len(a.Clusters) > 1 })
}

// asksForDetails reports whether the subject has something that only its own section shows.
func (s subject) asksForDetails() bool {
	return slices.ContainsFunc(s, func(a *answer) bool { return len(a.Steps)+len(a.Keys) > 0 || a.Sample != nil })
}

// place names the file, the clients, their policies, and what stands in for the cluster.
func (s subject) place() string {
	first := s[0]
	clients := phrase.And(grouping.Map(s, func(a *answer) string { return report.ClientTitle(a.Client) }))
	if first.question.AsDocumented || oldapi.WasFollowed(first.Notes) {
		clients = report.DocumentedTitle(clients)
	}

	policies := distinct(grouping.Map(s, func(a *answer) string { return a.Policy }))
	parts := []string{filePlace(first.Result), environmentsOf(first.Environments), clients, phrase.And(policies), first.question.Weighting}
	if lacksCluster(first.Result) {
		parts = append(parts, "no --cluster")
	}
	return layout.JoinNonEmpty(", ", parts...)
}

func lacksCluster(r *simulate.Result) bool {
	return r.Cluster == nil && r.Route == nil && len(r.Clusters) == 0
}

// noun is "cluster" or "route".
func (s subject) noun() string {
	if s[0].Route != nil {
		return "route"
	}
	return "cluster"
}

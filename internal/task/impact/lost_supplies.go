package impact

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/engine/diff"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/internal/task/impact/match"
	"github.com/edsctl/edsctl/internal/task/impact/result"
	"github.com/edsctl/edsctl/internal/task/impact/side"
)

// This file fails a change after which a declared environment lacks routes or hosts that it had, and still asks for. It does not
// matter whether they were removed, renamed or moved. A file that is loaded by path has reasons of its own.

// lostSupply is a route configuration or an assignment of the old side that an environment no longer gets.
type lostSupply struct {
	servedResource
	at          side.Place
	environment string
}

type servedResource struct {
	name, file string
	removal    diff.Kind
}

func failLostSupplies(c *match.Comparison) {
	for _, same := range grouping.By(lostSupplies(c), func(l lostSupply) servedResource { return l.servedResource }) {
		lost := same[0]
		environments := grouping.Distinct(grouping.Map(same, func(l lostSupply) string { return l.environment }))
		stillInUse := ", but it is still in use in " + phrase.List(environments, phrase.Few)
		subject := result.TheSubject
		if lost.removal == diff.RouteRemoved {
			subject = "route configuration " + subject
		}

		removals := grouping.Where(c.Report.Results, lost.isRemovedBy)
		for _, r := range removals {
			r.Reasons = slices.DeleteFunc(r.Reasons, func(guess result.Reason) bool { return guess.Kind == result.ReasonRemoved })
			r.Fail(result.ReasonRemoved, r.Changes[0], "%s is removed%s", subject, stillInUse)
		}

		seesEnvironments := c.BothWhole() && c.ComparesAll() && !c.HasStalePaths
		if len(removals) == 0 && seesEnvironments && !mayBeRendered(c, lost.name) {
			change := c.Located(diff.Change{Kind: lost.removal, Old: lost.name, Effect: diff.Computed}, lost.at, side.Place{})
			r := result.New(lost.name, lost.file, "", change)
			r.Fail(result.ReasonRemoved, change, "%s is no longer deployed%s", subject, stillInUse)
			c.Add(r)
		}
	}
}

func (s servedResource) isRemovedBy(r *result.Result) bool {
	return r.Name == s.name && r.OldFile == s.file && len(r.Changes) > 0 && r.Changes[0].Kind == s.removal
}

// lostSupplies leaves out the resources that another part of the comparison has.
func lostSupplies(c *match.Comparison) (lost []lostSupply) {
	was, now := suppliesOf(c.Old), suppliesOf(c.New)
	byName := func(a, b deployment.Need) int {
		return cmp.Or(cmp.Compare(a.Routes, b.Routes), cmp.Compare(a.Cluster, b.Cluster))
	}
	for _, need := range slices.SortedFunc(maps.Keys(now), byName) {
		unmet := grouping.Where(now[need], func(s deployment.Supply) bool { return !s.IsMet })
		isStarved := grouping.Set(unmet, func(s deployment.Supply) string { return s.Environment })

		for _, s := range was[need] {
			switch {
			case !isStarved[s.Environment]:
			case s.Hosts != nil:
				lost = append(lost, lostSupply{servedResource{s.Hosts.Name, s.Hosts.File, diff.AssignmentRemoved}, side.AssignmentPlace(s.Hosts), s.Environment})
			case s.Routes.Message != nil:
				lost = append(lost, lostSupply{servedResource{need.Routes, s.Routes.File, diff.RouteRemoved}, c.Old.Places[s.Routes.Message], s.Environment})
			}
		}
	}
	return grouping.Where(lost, func(l lostSupply) bool { return c.Old.Contents[l.file] != nil })
}

func suppliesOf(s *side.Index) map[deployment.Need][]deployment.Supply {
	for _, f := range s.Files {
		if f.Deployments != nil && len(f.Deployments.Links().Supplies) > 0 {
			return f.Deployments.Links().Supplies
		}
	}
	return nil
}

// mayBeRendered reports whether the change adds or edits a template that has a name.
func mayBeRendered(c *match.Comparison, name string) bool {
	return slices.ContainsFunc(c.Files.Changed, func(p result.FilePair) bool {
		isEdited := p.New != nil && (p.Old == nil || !side.SameText(p.Old, p.New))
		return isEdited && p.New.Unevaluated() && skim.ContainsWord(p.New.Data, name)
	})
}

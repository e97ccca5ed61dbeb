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
// matter whether they were removed, renamed or moved.

// supplier is a route configuration or an assignment of the old side, with the kind of change that removes it.
type supplier struct {
	name, file string
	removal    diff.Kind
}

// lostSupply is a supplier that an environment no longer gets.
type lostSupply struct {
	deployment.Supply
	supplier supplier
	at       side.Place
}

func failLostSupplies(c *match.Comparison) {
	reported := map[supplier][]*result.Result{}
	for _, r := range c.Report.Results {
		if len(r.Changes) > 0 {
			key := supplier{r.Name, r.OldFile, r.Changes[0].Kind}
			reported[key] = append(reported[key], r)
		}
	}

	seesEnvironments := c.BothWhole() && c.ComparesAll() && !c.HasStalePaths
	for _, same := range grouping.By(lostSupplies(c), func(l lostSupply) supplier { return l.supplier }) {
		lost, removals := same[0], reported[same[0].supplier]
		environments := grouping.Distinct(grouping.Map(same, func(l lostSupply) string { return l.Environment }))

		for _, r := range removals {
			// A removal without a reason may only be a change of the path, which has reasons of its own.
			if !lost.IsLoaded || slices.ContainsFunc(r.Reasons, isRemoval) {
				lost.supplier.fail(r, "is removed", environments)
			}
		}

		if len(removals) == 0 && seesEnvironments && !lost.IsLoaded && !lost.supplier.mayBeRendered(c) {
			change := c.Located(diff.Change{Kind: lost.supplier.removal, Old: lost.Name, Effect: diff.Computed}, lost.at, side.Place{})
			r := result.New(lost.Name, lost.supplier.file, "", change)
			lost.supplier.fail(r, "is no longer deployed", environments)
			c.Add(r)
		}
	}
}

func isRemoval(r result.Reason) bool { return r.Kind == result.ReasonRemoved }

// fail replaces what the comparison has concluded about a removal without the settings.
func (s supplier) fail(r *result.Result, fate string, environments []string) {
	subject := result.TheSubject
	if s.removal == diff.RouteRemoved {
		subject = "route configuration " + subject
	}

	r.Reasons = slices.DeleteFunc(r.Reasons, isRemoval)
	r.Fail(result.ReasonRemoved, r.Changes[0], "%s %s, but it is still in use in %s", subject, fate, phrase.List(environments, phrase.Few))
}

// mayBeRendered reports whether the change turns the supplier's file into a template, or writes one that has its name.
func (s supplier) mayBeRendered(c *match.Comparison) bool {
	return slices.ContainsFunc(c.Files.Changed, func(p result.FilePair) bool {
		if p.New == nil || !p.New.Unevaluated() || p.Old != nil && side.SameText(p.Old, p.New) {
			return false
		}
		return side.FileName(p.Old) == s.file || skim.ContainsWord(p.New.Data, s.name)
	})
}

// lostSupplies leaves out the resources that another part of the comparison has.
func lostSupplies(c *match.Comparison) (lost []lostSupply) {
	was, now := c.Old.Links().Supplies, c.New.Links().Supplies
	byName := func(a, b deployment.Need) int {
		return cmp.Or(cmp.Compare(a.Routes, b.Routes), cmp.Compare(a.Cluster, b.Cluster))
	}

	for _, need := range slices.SortedFunc(maps.Keys(now), byName) {
		wasUnmet, isUnmet := unmetAmong(was[need]), unmetAmong(now[need])
		for _, s := range was[need] {
			switch asked := requestOf(s); {
			case wasUnmet[asked] || !isUnmet[asked]:
			case s.Hosts != nil:
				lost = append(lost, lostSupply{s, supplier{s.Name, s.Hosts.File, diff.AssignmentRemoved}, side.AssignmentPlace(s.Hosts)})
			default:
				lost = append(lost, lostSupply{s, supplier{s.Name, s.Routes.File, diff.RouteRemoved}, c.Old.Places[s.Routes.Message]})
			}
		}
	}
	return grouping.Where(lost, func(l lostSupply) bool { return c.Old.Contents[l.supplier.file] != nil })
}

// supplyRequest tells apart the namesake clusters of an environment that ask for different assignments.
type supplyRequest struct{ environment, name string }

func requestOf(s deployment.Supply) supplyRequest { return supplyRequest{s.Environment, s.Name} }

func unmetAmong(supplies []deployment.Supply) map[supplyRequest]bool {
	return grouping.Set(grouping.Where(supplies, func(s deployment.Supply) bool { return !s.IsMet }), requestOf)
}

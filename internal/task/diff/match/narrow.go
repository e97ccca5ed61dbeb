package match

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// comparedAssignments leaves out the assignments that were not asked for, and those that the other side cannot have.
// A client that rejects one of these, and accepted it before, fails the gate even if the file had other errors already.
func comparedAssignments(before, after side.Side, name string) (was, now []workspace.Assignment, notes diag.Notes) {
	was, now = selectedAssignments(before, after, name), selectedAssignments(after, before, name)

	now = dropOrphans(after, now, was)
	was, notes = dropStatic(was, now, before.IsServed(), after.IsServed())
	now, more := dropStatic(now, was, after.IsServed(), before.IsServed())
	return was, now, append(notes, more...)
}

// dropOrphans leaves out the assignments that a server still has although it has stopped sending their clusters, because no
// proxy uses them.
func dropOrphans(after side.Side, now, was []workspace.Assignment) []workspace.Assignment {
	hasAllClusters := after.Live.Scheme == source.XDS && len(after.Files) == 1 && after.Files[0].AllClusters
	if !hasAllClusters {
		return now
	}

	cameWithCDS := map[string]bool{}
	for _, a := range was {
		if a.Cluster != nil && !isStaticIn(a.Surroundings(), a) {
			cameWithCDS[a.Name] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(now), func(a workspace.Assignment) bool { return a.Cluster == nil && cameWithCDS[a.Name] })
}

// looksUpClusters reports whether a side is a live source that was given names, so that its clusters are only context.
func looksUpClusters(s side.Side) bool { return s.Live.Scheme != source.Admin && len(s.Live.Names) > 0 }

// dropLookedUpCluster drops such a cluster if it balances like that of the other version, so that differences such as the
// cluster type are not reported.
func (c *Comparison) dropLookedUpCluster(p diff.Pair) {
	switch {
	case p.Old == nil || p.Old.Cluster == nil:
	case p.New == nil || p.New.Cluster == nil:
	case looksUpClusters(c.Old.Side) && source.BalanceAlike(side.ClusterOf(p.Old), side.ClusterOf(p.New)):
		p.Old.Cluster = nil
	case looksUpClusters(c.New.Side) && source.BalanceAlike(side.ClusterOf(p.Old), side.ClusterOf(p.New)):
		p.New.Cluster = nil
	}
}

// dropStatic leaves out the clusters without EDS of a proxy or server that the other side cannot have: all of them if it holds
// only EDS assignments, and those of the bootstrap if it is a server. The notes say what was left out, or might have been.
func dropStatic(s, other []workspace.Assignment, isServed, otherIsServed bool) (kept []workspace.Assignment, notes diag.Notes) {
	names, onlyEDS := map[string]bool{}, true
	for _, a := range other {
		names[a.Name] = true
		isWholeConfig := isServed && a.Deployment.Complete() && len(a.Deployment.Listeners()) > 0
		if a.Reported() || side.LacksEDS(a.Resource) || isWholeConfig {
			onlyEDS = false
		}
	}
	if !onlyEDS && !otherIsServed {
		return s, nil
	}

	var static, untyped []string
	onlyOtherIsServed := otherIsServed && !isServed
	for _, a := range s {
		switch {
		case names[a.Name]:
		case onlyOtherIsServed && side.LacksEDS(a.Resource) && isSavedStatic(a, other):
			static = append(static, a.Name)
			continue
		case !a.Reported() && !isServed:
		case otherIsServed && a.Surroundings() != nil && !isStaticIn(a.Surroundings(), a), otherIsServed && isServed:
		case side.LacksEDS(a.Resource):
			static = append(static, a.Name)
			continue
		case a.Cluster == nil && !isServed:
			untyped = append(untyped, a.Name)
		}
		kept = append(kept, a)
	}
	if len(kept) == 0 || len(other) == 0 { // then these clusters are what was asked about
		return s, nil
	}

	if len(static) > 0 {
		reason := "they do not use EDS and the other version has only EDS assignments"
		if !onlyEDS {
			reason = "they come from the bootstrap and not from the server"
		}
		notes = append(notes, skippedClusters(reason, static))
	}
	if len(untyped) > 0 && len(s)+len(other) > 2 { // single assignments are paired whatever their names
		text := "only the proxy has these, but they may be static clusters, because the input does not show their type: " + phrase.List(untyped, phrase.Many)
		notes = append(notes, diag.Note{Code: result.CodeNotCompared, Text: text})
	}
	return kept, notes
}

package match

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// pairAssignments matches the assignments of the sides. A version without a cluster or a bootstrap is given that of the other,
// which decides what errors it has.
func (c *Comparison) pairAssignments() (updates []*Update) {
	before, after, notes := comparedAssignments(c.Old.Side, c.New.Side, c.Name)
	c.Report.Notes = append(c.Report.Notes, notes...)
	before, after = c.withoutUnreached(before, c.Old, c.New), c.withoutUnreached(after, c.New, c.Old)
	before, after = withoutUnasked(c.New, before), withoutUnasked(c.Old, after)

	for _, a := range slices.Concat(before, after) { // a use that is skipped has the same text as one that is compared
		if a.ContextFile() != "" {
			c.Compared[oldapi.Written(a.Resource).Assignment] = true
		}
	}

	groups := map[*eds.Resource]useGroup{}
	firstUses := func(all []useGroup) (first []workspace.Assignment) {
		for _, g := range all {
			groups[g[0].Resource] = g
			first = append(first, *g[0])
		}
		return first
	}
	was, now := c.groupUses(c.Old, c.New, before, after), c.groupUses(c.New, c.Old, after, before)
	for _, pair := range c.matchAssignments(firstUses(was), firstUses(now)) {
		if pair.New == nil && (c.ClusterOutlivesProxy(pair.Old) || c.LeavesWithService(pair.Old.Name)) {
			c.Compared.recordAssignment(c.Old, pair.Old, nil)
			continue
		}
		updates = append(updates, c.pairUses(groups[pair.Old], groups[pair.New])...)
	}

	for _, u := range updates {
		c.dropLookedUpCluster(u.Pair)
		c.Compared.recordAssignment(c.Old, u.Old, u.New)
		c.Compared.recordAssignment(c.New, u.New, u.Old)
		u.OtherDifferences = c.remainingDifferences(u.Pair)
		u.AbandonedBy = c.abandonedLoader(u.OldUse, u.NewUse)
		u.IgnoresDrops = !c.BothWhole() && u.staysBehindTCP() // ShareContext may forget a proxy
		source.AlignClusters(u.Old, u.New)
		workspace.ShareContext(u.OldUse, u.NewUse, c.Profile)
		lendCluster(u.Pair, c.Profile)
		u.views = viewsOf(u.Pair)
		u.groundwork = groundworkFor(u)
	}
	return updates
}

// matchAssignments pairs assignments by their names and files, and by the clusters that use them.
func (c *Comparison) matchAssignments(before, after []workspace.Assignment) []diff.Pair {
	resource := func(a workspace.Assignment) *eds.Resource { return a.Resource }
	matched := ByKeys(grouping.Map(before, resource), grouping.Map(after, resource), keyAgainst(c.Old, after), keyAgainst(c.New, before))
	pairs := grouping.Map(matched, func(p pairing.Pair[eds.Resource]) diff.Pair { return diff.Pair(p) })

	bothDefine := slices.ContainsFunc(before, workspace.Assignment.HasOwnCluster) && slices.ContainsFunc(after, workspace.Assignment.HasOwnCluster)
	if c.BothWhole() || bothDefine && len(c.Proxies) > 1 {
		pairs = c.followClusters(pairs, c.usesIn(c.Old, before), c.usesIn(c.New, after))
	}
	return slices.DeleteFunc(c.joinRenamed(pairs), c.isHiddenByTemplate)
}

// keyAgainst returns the key of diff.Match, with a path that includes the ConfigMap. Against mere EDS files, the assignments of
// a proxy go by the paths that it loads.
// A lone west.yaml or west/eds.yaml thus goes with the copy in the directory west.
func keyAgainst(s *side.Index, others []workspace.Assignment) func(*eds.Resource) pairing.Key {
	byLoadedPath := !s.Whole && !slices.ContainsFunc(others, workspace.Assignment.HasOwnCluster)
	return func(r *eds.Resource) pairing.Key {
		key := pairing.Key{Name: r.Name, Owner: side.ClusterOf(r).GetName(), File: s.PathOf(r)}
		if byLoadedPath {
			key.File = cmp.Or(endpointSourceOf(s, r).path, key.File)
		}
		return key
	}
}

// isHiddenByTemplate reports whether an assignment only seems to be added or removed, because the other version of its file is
// a template that was not evaluated. That file gets a review.
func (c *Comparison) isHiddenByTemplate(p diff.Pair) bool {
	switch {
	case p.New == nil:
		return c.New.IsUnevaluated(c.Files.NewNames[p.Old.File])
	case p.Old == nil:
		return c.Old.IsUnevaluated(c.Files.OldNames[p.New.File])
	}
	return false
}

// joinRenamed pairs a removed and an added assignment if they belong to clusters of one name in versions of one file.
func (c *Comparison) joinRenamed(pairs []diff.Pair) []diff.Pair {
	keyOf := func(s *side.Index, r *eds.Resource) [2]string {
		if c.HasServedSide() {
			return [2]string{r.Cluster.Message.GetName()}
		}
		return [2]string{r.Cluster.Message.GetName(), s.PairedName(r.Cluster.File)}
	}
	added := map[[2]string]*diff.Pair{}
	for i, p := range pairs {
		if p.Old == nil && p.New.Cluster != nil && !p.New.Cluster.FromFlag {
			added[keyOf(c.New, p.New)] = &pairs[i]
		}
	}
	return slices.DeleteFunc(pairs, func(p diff.Pair) bool { // the removed ones come last, so the pointers stay valid
		if p.New != nil || p.Old.Cluster == nil {
			return false
		}
		successor := added[keyOf(c.Old, p.Old)]
		if successor == nil || successor.Old != nil {
			return false
		}
		successor.Old = p.Old
		return true
	})
}

// lendCluster gives a side without a cluster that of the other side: a bootstrap compared with an EDS file, or a running
// Envoy with a management server. Both are balanced alike then, and only the change moves traffic.
func lendCluster(pair diff.Pair, p workspace.Profile) {
	switch {
	case pair.Old == nil || pair.New == nil:
	case pair.Old.Cluster == nil && pair.New.Cluster != nil:
		workspace.AttachCluster(pair.Old, pair.New, p)
	case pair.New.Cluster == nil && pair.Old.Cluster != nil:
		workspace.AttachCluster(pair.New, pair.Old, p)
	}
}

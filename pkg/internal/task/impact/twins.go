package impact

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
)

// linkTwins tells the results of one assignment under several clusters or proxies of each other.
func linkTwins(updates []*update) {
	shared := slices.DeleteFunc(slices.Clone(updates), func(u *update) bool { return u.Old == nil || u.New == nil || lacksEDS(u.New) })
	for _, same := range grouping.By(shared, func(u *update) [2]string { return [2]string{u.New.Name, u.New.File} }) {
		if len(same) == 1 {
			continue
		}

		twins := grouping.Map(same, func(u *update) *Result { return u.result })
		for _, u := range same {
			u.result.twins = twins
			u.result.cluster = cmp.Or(clusterOf(u.New).GetName(), u.Old.ClusterName())
		}
	}
}

// Title returns the name of the result, with its cluster if the assignment is compared under another one too.
func (r *Result) Title() string {
	if slices.ContainsFunc(r.twins, func(twin *Result) bool { return twin.cluster != r.cluster }) {
		return r.Name + clusterSuffix(r.cluster)
	}
	return r.Name
}

func clusterSuffix(name string) string { return " (cluster " + name + ")" }

// isSharedByTwins reports whether the result's assignment has a reason under every other cluster too.
func (r *Result) isSharedByTwins(reason Reason, reasons map[*Result][]Reason) bool {
	isSame := func(other Reason) bool { return other.Message == reason.Message }
	return !slices.ContainsFunc(r.twins, func(twin *Result) bool {
		return twin.cluster != r.cluster && !slices.ContainsFunc(reasons[twin], isSame)
	})
}

// inCluster names the cluster in the message of a reason. Its approval keeps the name of the assignment.
func (r Reason) inCluster(name string) Reason {
	before, after, hasSubject := strings.Cut(r.Message, theSubject)
	if hasSubject {
		before += theSubject
	}
	r.Message = before + clusterSuffix(name) + after
	return r
}

// sharedChange identifies a change of an assignment under any of its clusters.
type sharedChange struct {
	name, file, callers      string
	kind                     diff.Kind
	subject, field, was, now string
}

// ChangeOwners has the one result for which each change counts, if several clusters share its assignment.
type ChangeOwners map[sharedChange]*diff.Result

// Claim reports whether a change counts for a result, which it does unless another has claimed it.
func (o ChangeOwners) Claim(r *diff.Result, c *diff.Change) bool {
	isOfAssignment := c.Address != "" || c.Locality != nil || c.Kind == diff.Policy
	if !isOfAssignment {
		return true
	}

	key := sharedChange{r.Name, r.NewFile, strings.Join(r.Callers, " "), c.Kind, cmp.Or(c.Address, c.NewPath, c.OldPath), c.Field, c.Old, c.New}
	o[key] = cmp.Or(o[key], r)
	return o[key] == r
}

package clusters

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
)

// updatedInPlace reports whether a running Envoy applies the new assignment to the hosts that it has. Any change to the
// cluster itself makes it build a new cluster instead, which takes over once its hosts have been checked.
func updatedInPlace(r *result.Result, p diff.Pair) bool {
	changesCluster := slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Cluster })
	return !side.LacksEDS(p.Old) && !side.LacksEDS(p.New) && !changesCluster
}

// reviewUpdate asks for one review for each way in which a running Envoy does not do what the new version says.
func reviewUpdate(r *result.Result, u *hostload.Update) {
	reviewLeftovers(r, u)

	for _, review := range []struct{ rule, kind, check string }{
		{
			lint.DropAloneRule, result.ReasonDropAlone,
			"an endpoint changes in the same update; 'edsctl edit FILE scale-weights all 2' does that without moving traffic",
		},
		{result.ReasonBlindSpot, result.ReasonBlindSpot, "it can wait until Envoy restarts; to apply it now, change the cluster too"},
	} {
		findings := slices.DeleteFunc(slices.Clone(r.Findings), func(f diag.Finding) bool { return f.Rule != review.rule })
		if len(findings) == 0 {
			continue
		}
		message := "in " + result.TheSubject + ", " + findings[0].Message
		if len(findings) > 1 {
			message += fmt.Sprintf(" (and %d more)", len(findings)-1)
		}
		r.AskReview(review.kind, changeAt(r, findings[0].Path), message, review.check)
	}
}

// reviewLeftovers asks for a review of the hosts that a running Envoy keeps in service.
func reviewLeftovers(r *result.Result, u *hostload.Update) {
	isRuleOn := slices.ContainsFunc(r.Findings, func(f diag.Finding) bool { return f.Rule == result.ReasonHostKept })
	if !isRuleOn {
		return
	}

	if len(u.Kept) > 0 {
		message := fmt.Sprintf("%s no longer lists %s, but Envoy sends requests to a removed host until it fails its health checks",
			result.TheSubject, phrase.List(u.Kept, phrase.Few))
		advice := "mark it DRAINING in this change and remove it in the next, or set ignore_health_on_host_removal"
		reason := result.NewReason(result.ReasonHostKept, r.Name, r.ChangeOfHost(u.Kept[0]), message)
		reason.Display.Advice = advice
		r.AddReason(reason.ForReview("no removed host is stopped while it serves: " + advice))
	}

	if len(u.Doubled) > 0 {
		message := fmt.Sprintf("a running Envoy keeps a second copy of %s in %s, which ignores a drain while it passes its health checks",
			phrase.List(u.Doubled, phrase.Few), result.TheSubject)
		reason := result.NewReason(result.ReasonHostKept, r.Name, r.ChangeOfHost(u.Doubled[0]), message)
		r.AddReason(reason.ForReview("Envoy restarts after this change, or set ignore_health_on_host_removal").WithCheckShown())
	}
}

// changeAt returns the change that contains a path of the new assignment, or else the first change.
func changeAt(r *result.Result, path diag.Path) diff.Change {
	i := slices.IndexFunc(r.Changes, func(c diff.Change) bool {
		return c.NewPath != "" && strings.HasPrefix(path.String()+".", c.NewPath+".")
	})
	return r.Changes[max(i, 0)]
}

// reviewWarmUp reports the first state after the update that does more harm than the final one.
func (c *Comparer) reviewWarmUp(r *result.Result, u *hostload.Update, groups []measure.HostGroup) error {
	var notes diag.Notes
	for _, g := range groups {
		t := g.Traffic
		if t.Client != diag.Envoy.String() || !result.IsAccepted(t) {
			continue
		}
		states, err := u.WarmUps(t.Before, t.After, g.Options)
		if err != nil {
			return err
		}
		where := "in " + result.DescribeSubset(result.TheSubject, g.Subset) + ", "
		for _, state := range states {
			hostsKnown := !measure.HasAssumedPods(c.Comparison, t.Before) && !measure.HasAssumedPods(c.Comparison, state.Traffic)
			if harm := state.Harm(hostsKnown); harm != "" {
				at := r.Changes[max(0, slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Added }))]
				r.AskReview(result.ReasonWarmUp, at, where+harm,
					"the cluster can bear that; otherwise add the new hosts first, and take the old ones out in a later change")
				return nil
			}
			if note := state.PanicNote(); note != "" {
				notes.Add(diag.Note{
					Code: "warm-up-panic",
					Text: "in " + result.DescribeSubset(r.Name, g.Subset) + ", " + note,
					Size: state.Unchecked,
				})
			}
		}
	}
	r.AddNotes(notes...)
	return nil
}

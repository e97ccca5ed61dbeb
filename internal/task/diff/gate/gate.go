package gate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// Judge decides whether a change may be merged.
func Judge(report *result.Report, p Policy) *Verdict {
	v := &Verdict{
		Level: result.Pass, Mode: cmp.Or(p.Mode, Strict), MaxShift: p.MaxShift, MaxLoad: p.MaxLoad,
		Unchecked: p.Unchecked, Reasons: []result.Reason{}, Accepted: []result.Reason{},
	}
	if report.ComparedNothing() {
		v.UnreadFiles = report.UnreadFiles
	}

	judged := map[*result.Result][]result.Reason{}
	for _, r := range report.Results {
		for _, in := range p.scopesOf(r) {
			judged[r] = joinScopes(judged[r], v.judgeIn(in, r))
		}
	}

	var reasons []result.Reason
	for i, r := range report.Results {
		for _, reason := range judged[r] {
			isAboutUse := reason.Change == nil && !reason.FromRule // a warning goes to the first twin, whichever causes it
			if isAboutUse && !isSharedByTwins(r, reason, judged) {
				reason = reason.InCluster(r.Cluster)
			}
			reason = reason.WithPlaceholderAlias(report.Restorer)
			reason = withDisplay(r, p.withPlace(r, reason), i)
			reasons = append(reasons, reason)
		}
	}

	slices.SortStableFunc(reasons, bySeverity)
	joinRejectedValues(report, reasons)
	for _, group := range grouping.By(withoutRepeats(reasons), entryOf) {
		open, accepted := p.approve(group)
		v.Reasons = appendFolded(v.Reasons, open)
		v.Accepted = appendFolded(v.Accepted, accepted)
	}

	slices.SortStableFunc(v.Reasons, func(a, b result.Reason) int {
		return cmp.Or(trueFirst(a.Blocking, b.Blocking), bySeverity(a, b))
	})
	if len(v.Reasons) > 0 {
		v.Level = v.Reasons[0].Level
	}
	if p.Incomplete && v.Level == result.Pass {
		v.Level = result.Review
	}
	v.Passed = !p.Incomplete && !slices.ContainsFunc(v.Reasons, isBlocking)

	// The review of a rejected file says that its errors matter, so the same verdict does not list them as set aside.
	v.SetAside = slices.DeleteFunc(slices.Clone(report.SetAside), func(e result.SharedError) bool {
		return slices.ContainsFunc(v.Reasons, func(r result.Reason) bool {
			return r.Kind == result.ReasonRejected && r.Level == result.Review && r.File == e.File
		})
	})
	v.Subjects = subjectsOf(report, v)
	return v
}

// judgeResult returns the largest shift of a result and all of its reasons.
func judgeResult(r *result.Result, p Policy) (largest float64, reasons []result.Reason) {
	reasons = grouping.Where(r.Reasons, func(reason result.Reason) bool { return applies(reason, r, p) })
	for i := range r.SettledTraffic() {
		moved, own := judgeTraffic(r, &r.SettledTraffic()[i], p)
		largest = max(largest, moved)
		reasons = append(reasons, own...)
	}
	if r.SubsetHarm != nil { // it comes after the traffic, whose reason is kept if both have the same approval
		reasons = append(reasons, subsetReason(r, *r.SubsetHarm))
	}
	reasons = append(reasons, judgeSubsetShifts(r, p)...)
	for i, change := range r.Changes {
		if result.NeedsReview(change) && !r.Explained {
			reasons = append(reasons, r.NotComputedReason(&r.Changes[i]))
		}
	}
	for i, reason := range reasons {
		if r.Doubt != "" && reason.Level == result.Fail {
			reason = reason.ForReview(r.Doubt).WithCheckShown()
			reasons[i] = reason
		}
		if r.Alias != "" && reason.Subject == result.ShellWord(r.Name) {
			reasons[i] = reason.WithAlias(r.Alias)
		}
		reasons[i].Assignment = result.ShellWord(r.Assignment)
	}
	return largest, reasons
}

// applies reports whether a policy judges a reason that the comparison has recorded.
func applies(reason result.Reason, r *result.Result, p Policy) bool {
	switch reason.Kind {
	case result.ReasonUnhealthyMark: // with only a limit on the shift, the hosts' return is judged as one
		return p.MaxLoad != nil || p.MaxShift == nil
	case result.ReasonLoad, result.ReasonWarmUp, result.ReasonReplacement:
		return !r.RestsOnSample
	}
	return true
}

// isSharedByTwins reports whether the result's assignment has a reason under every other cluster too.
func isSharedByTwins(r *result.Result, reason result.Reason, reasons map[*result.Result][]result.Reason) bool {
	isSame := func(other result.Reason) bool { return other.Message == reason.Message }
	return !slices.ContainsFunc(r.Twins, func(twin *result.Result) bool {
		return twin.Cluster != r.Cluster && !slices.ContainsFunc(reasons[twin], isSame)
	})
}

// withDisplay completes the Display of a reason of the i-th result.
func withDisplay(r *result.Result, reason result.Reason, i int) result.Reason {
	d := &reason.Display
	displayName := cmp.Or(r.DisplayName, r.Name) + r.ForDomain
	d.Subject = i
	d.About = cmp.Or(d.About, displayName)
	d.Template = cmp.Or(d.Text, reason.Message)
	if strings.Contains(d.Template, result.TheSubject) || reason.Change != nil {
		d.About += environmentLabel(reason.Environments)
	} else {
		d.Template += workspace.EnvironmentSuffix(reason.Environments)
	}
	reason.Message = strings.ReplaceAll(reason.Message, result.TheSubject, r.Name+r.ForDomain)
	if reason.Change != nil {
		d.Text = lostProtection(r, reason.Change)
		d.Unjudged = d.Text == ""
		return reason
	}
	d.WholeEdit = d.Text != "" && r.AddsOrRemoves
	d.Text = strings.ReplaceAll(d.Template, result.TheSubject, d.About)
	switch reason.Kind {
	case result.ReasonUnrendered, result.ReasonUnparsed, result.ReasonBaseUnrendered, result.ReasonNotCompared, result.ReasonTemplate:
		d.Unjudged = true
	case result.ReasonWarmUp:
		d.Advice = "to avoid that, add the new hosts first and take the old ones out in a later change"
	case result.ReasonDropAlone, result.ReasonBlindSpot:
		return reason.WithCheckShown()
	}
	return reason
}

// lostProtection says which protection a change takes from its subject, or is "".
func lostProtection(r *result.Result, c *diff.Change) string {
	removed := c.Old != "" && c.New == ""
	switch {
	case removed && c.Field == "route.retry_policy" && r.InheritsRetries:
		return "gets the retry policy of the virtual host"
	case removed && strings.HasSuffix("."+c.Field, ".retry_policy"):
		return "loses its retry policy"
	case c.Limit == diff.Lowered:
		return "gets a lower limit"
	}
	return ""
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

func isBlocking(r result.Reason) bool { return r.Blocking }

// bySeverity orders reasons, the most serious first.
func bySeverity(a, b result.Reason) int {
	kinds := []string{
		result.ReasonShift, result.ReasonLoad, result.ReasonPort, result.ReasonFailures,
		result.ReasonRemoved, result.ReasonMissingFile, result.ReasonRejected,
	}
	return cmp.Or(
		trueFirst(a.Level == result.Fail, b.Level == result.Fail),
		trueFirst(a.Change == nil, b.Change == nil),
		slices.Index(kinds, b.Kind)-slices.Index(kinds, a.Kind),
		trueFirst(!a.FromRule, !b.FromRule))
}

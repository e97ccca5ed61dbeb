package gate

import (
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// withoutRepeats keeps the first of the reasons that say the same about a subject, as those of two clients do. Among the
// clusters that share an assignment, it keeps the largest.
func withoutRepeats(reasons []result.Reason) (kept []result.Reason) {
	first := map[[7]string]int{}
	for _, r := range reasons {
		key := [7]string{r.Accept, r.File}
		if r.Kind == result.ReasonRejected { // each error is named
			key[2] = strconv.Itoa(r.Line)
		}
		if r.Kind == assertion.FailedRule { // and so is each assertion
			key[2] = r.Message
		}
		if c := r.Change; c != nil {
			key = [7]string{r.Accept, r.File, c.Field, c.OldPath + " " + c.NewPath, c.Old, c.New, c.Text}
		}

		i, seen := first[key]
		switch {
		case !seen:
			first[key] = len(kept)
			kept = append(kept, r)
		case exceedsTwin(r, kept[i]):
			kept[i] = r.CausedBy(kept[i].Edit) // so that one approval still covers that edit
		default:
			kept[i].Blocking = kept[i].Blocking || r.Blocking
		}
	}
	return kept
}

// exceedsTwin reports whether a reason has a larger figure than an equally serious one of another result.
func exceedsTwin(r result.Reason, other result.Reason) bool {
	isAsSerious := bySeverity(r, other) == 0 && r.Blocking == other.Blocking
	isTwin := r.Display.Subject != other.Display.Subject
	return isTwin && isAsSerious && r.Figure > other.Figure+result.Negligible
}

// appendFolded adds the first reason of a group, with the others as its related reasons.
func appendFolded(list, group []result.Reason) []result.Reason {
	if len(group) == 0 {
		return list
	}
	first := group[0]
	first.Related = group[1:]
	for i, r := range first.Related {
		if r.Kind == result.ReasonRejected && r.Level == result.Fail && r.Display.Advice != "" {
			first.Related[i].Display.OwnAdvice = r.Display.Advice
			first.Related[i].Display.Advice = ""
		}
	}
	first.Blocking = slices.ContainsFunc(group, isBlocking)
	return append(list, first)
}

// joinRejectedValues makes a changed value part of the edit for which a client rejects it, if it is the only change at the
// place of the error.
func joinRejectedValues(report *result.Report, reasons []result.Reason) {
	for _, rejected := range reasons {
		if rejected.Kind != result.ReasonRejected || rejected.Level != result.Fail || rejected.InOld {
			continue
		}

		var causes []int
		for i, r := range reasons {
			last := max(r.Line, report.LastLines[result.FileLine{File: r.File, Line: r.Line}])
			surroundsError := r.File == rejected.File && r.Line <= rejected.Line && rejected.Line <= last
			if r.Change != nil && !r.InOld && surroundsError {
				causes = append(causes, i)
			}
		}

		exact := slices.DeleteFunc(slices.Clone(causes), func(i int) bool { return reasons[i].Line != rejected.Line })
		if len(exact) == 1 || len(causes) == 1 {
			reasons[append(exact, causes...)[0]].Edit = rejected.Group()
		}
	}
}

// joinWarnings makes each warning among the reasons of a result part of the edit that causes it: the changed setting on its
// line, or else what the result does to the traffic, or else its only changed setting.
func joinWarnings(r *result.Result, reasons []result.Reason) {
	others := slices.DeleteFunc(slices.Clone(reasons), func(reason result.Reason) bool { return reason.FromRule })
	for i, w := range reasons {
		if !w.FromRule {
			continue
		}
		cause := slices.IndexFunc(others, func(other result.Reason) bool { return other.File == w.File && other.Line == w.Line })
		if cause < 0 {
			cause = slices.IndexFunc(others, func(other result.Reason) bool { return other.Change == nil || len(r.Changes) == 1 })
		}
		reasons[i].Edit = r.Edit
		if cause >= 0 {
			reasons[i].Edit = others[cause].Group()
			reasons[i].Display.HasCause = others[cause].Change != nil && !r.WholeEdit
		}
	}
}

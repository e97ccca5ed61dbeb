package impact

import (
	"cmp"
	"slices"
	"strconv"
)

// withoutRepeats keeps the first of the reasons that say the same about a subject, as those of two clients do. Among the
// clusters that share an assignment, it keeps the largest.
func withoutRepeats(reasons []Reason) (kept []Reason) {
	first := map[[7]string]int{}
	for _, r := range reasons {
		key := [7]string{r.Accept, r.File}
		if r.Kind == reasonRejected { // each error is named
			key[2] = strconv.Itoa(r.Line)
		}
		if c := r.Change; c != nil {
			key = [7]string{r.Accept, r.File, c.Field, c.OldPath + " " + c.NewPath, c.Old, c.New, c.Text}
		}

		i, seen := first[key]
		switch {
		case !seen:
			first[key] = len(kept)
			kept = append(kept, r)
		case r.exceedsTwin(kept[i]):
			kept[i] = r.causedBy(kept[i].edit) // so that one approval still covers that edit
		default:
			kept[i].Blocking = kept[i].Blocking || r.Blocking
		}
	}
	return kept
}

// exceedsTwin reports whether a reason has a larger figure than an equally serious one of another result.
func (r Reason) exceedsTwin(other Reason) bool {
	isAsSerious := bySeverity(r, other) == 0 && r.Blocking == other.Blocking
	isTwin := r.Display.Subject != other.Display.Subject
	return isTwin && isAsSerious && r.figure > other.figure+negligible
}

// group is equal for the reasons that one edit causes, and otherwise for those with one approval.
func (r Reason) group() edit { return cmp.Or(r.edit, newEdit(editOther, nil, r.Accept+" "+r.File)) }

// approve divides the reasons of one edit. The exact approval that is printed for a reason covers those after it. A pattern
// does not, because whoever wrote it has not seen them.
func (p Policy) approve(group []Reason) (open, accepted []Reason) {
	for i, r := range group {
		switch {
		case slices.ContainsFunc(p.Accepted, func(a Acceptance) bool { return a.Text == r.Accept || a.Text == r.Kind+":"+r.assignment }):
			return open, append(accepted, group[i:]...)
		case slices.ContainsFunc(p.Accepted, func(a Acceptance) bool { return a.Approves(r) }):
			accepted = append(accepted, r)
		default:
			open = append(open, r)
		}
	}
	return open, accepted
}

// appendFolded adds the first reason of a group, with the others as its related reasons.
func appendFolded(list, group []Reason) []Reason {
	if len(group) == 0 {
		return list
	}
	first := group[0]
	first.Related = group[1:]
	for i, r := range first.Related {
		if r.Kind == reasonRejected && r.Level == Fail && r.Display.Advice != "" { // several hints would not say which error they are for
			first.Related[i].Display.Text += "; " + r.Display.Advice
			first.Related[i].Display.Advice = ""
		}
	}
	first.Blocking = slices.ContainsFunc(group, isBlocking)
	return append(list, first)
}

// Uses reports whether an acceptance approves any reason of the verdict.
func (v *Verdict) Uses(a Acceptance) bool {
	return slices.ContainsFunc(withRelated(v.Accepted), a.Approves)
}

// LimitsShiftOf reports whether the traffic of a result moves more, or loads a host more, than the gate allows.
func (v *Verdict) LimitsShiftOf(name string) bool {
	return slices.ContainsFunc(withRelated(v.Reasons), func(r Reason) bool {
		isAboutLimit := r.Kind == reasonShift || r.Kind == reasonLoad
		return isAboutLimit && r.Level == Fail && r.Subject == word(name)
	})
}

// joinRejectedValues makes a changed value part of the edit for which a client rejects it, if it is the only change at the
// place of the error.
func (report *Report) joinRejectedValues(reasons []Reason) {
	for _, rejected := range reasons {
		if rejected.Kind != reasonRejected || rejected.Level != Fail || rejected.InOld {
			continue
		}

		var causes []int
		for i, r := range reasons {
			last := max(r.Line, report.lastLines[fileLine{r.File, r.Line}])
			surroundsError := r.File == rejected.File && r.Line <= rejected.Line && rejected.Line <= last
			if r.Change != nil && !r.InOld && surroundsError {
				causes = append(causes, i)
			}
		}

		exact := slices.DeleteFunc(slices.Clone(causes), func(i int) bool { return reasons[i].Line != rejected.Line })
		if len(exact) == 1 || len(causes) == 1 {
			reasons[append(exact, causes...)[0]].edit = rejected.group()
		}
	}
}

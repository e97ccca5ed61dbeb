package impact

import "slices"

// LimitsShiftOf reports whether the traffic of a result moves more, or loads a host more, than the gate allows.
func (v *Verdict) LimitsShiftOf(name string) bool {
	exceeds := func(r Reason) bool {
		return (r.Kind == reasonShift || r.Kind == reasonLoad) && r.Level == Fail && r.Subject == word(name)
	}
	return slices.ContainsFunc(v.Reasons, func(r Reason) bool { return exceeds(r) || slices.ContainsFunc(r.Related, exceeds) })
}

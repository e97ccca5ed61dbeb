package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// reviewWarmUp reports the first state after the update that does more harm than the final one.
func (c *clusterComparer) reviewWarmUp(r *Result, u *hostload.Update, groups []hostGroup) error {
	var notes diag.Notes
	for _, g := range groups {
		t := g.traffic
		if t.Client != diag.Envoy.String() || !accepted(t) {
			continue
		}
		states, err := u.WarmUps(t.Before, t.After, g.options)
		if err != nil {
			return err
		}
		where := "in " + subsetOf(theSubject, g.subset) + ", "
		for _, state := range states {
			hostsKnown := !c.hasAssumedPods(t.Before) && !c.hasAssumedPods(state.Traffic)
			if harm := state.Harm(hostsKnown); harm != "" {
				at := r.Changes[max(0, slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Added }))]
				r.advise(reasonWarmUp, at, where+harm,
					"the cluster can bear that; otherwise add the new hosts first, and take the old ones out in a later change")
				return nil
			}
			if note := state.PanicNote(); note != "" {
				notes.Add(diag.Note{Code: "warm-up-panic", Text: "in " + subsetOf(r.Name, g.subset) + ", " + note, Size: state.Unchecked})
			}
		}
	}
	r.AddNotes(notes...)
	return nil
}

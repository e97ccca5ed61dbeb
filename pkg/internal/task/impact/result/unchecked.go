package result

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// LoadGap says why the hosts of a changed cluster or route have no load factors.
type LoadGap uint8

// The gaps, which String explains.
const (
	NoLoadGap LoadGap = iota // they have them, or need none
	GapDNSNames
	GapAssumedPods
	GapSubsets
	GapOtherCluster
	GapUnknownHosts
	GapOtherRoutes
	GapFilter
	GapFirstHosts
	GapIdle // the result has a note of its own
)

// String completes the words "not checked, because".
func (g LoadGap) String() string {
	return [...]string{
		GapDNSNames:     "a DNS name stands for an unknown number of hosts",
		GapAssumedPods:  "the number of Pods is assumed",
		GapSubsets:      "the routes that select the subsets are not compared",
		GapOtherCluster: "a route's requests do not stay in one cluster",
		GapUnknownHosts: "some requests reach no known host before or after the change",
		GapOtherRoutes:  "the routes to the hosts differ, or are not all known",
		GapFilter:       "a filter may choose the subsets",
		GapFirstHosts:   "some hosts get requests that none served before, so they have no usual load",
		GapIdle:         "no route gives it requests",
	}[g]
}

// UncheckedLoads names the changed clusters that a limit on the load does not cover, for gate.Policy.Unchecked. The notes say why.
func (report *Report) UncheckedLoads() (unchecked []string, notes diag.Notes) {
	isChecked := func(r *Result) bool { return r.LoadGap == NoLoadGap || r.hasJudgedRoute() }
	skipped := slices.DeleteFunc(slices.Clone(report.Results), isChecked)
	if len(skipped) == 0 {
		return nil, nil
	}

	for _, same := range grouping.By(skipped, func(r *Result) LoadGap { return r.LoadGap }) {
		if gap := same[0].LoadGap; gap != GapIdle {
			notes.Add(diag.Notef("load-unchecked", "--max-load is not checked for %s, because %s", listUnchecked(same), gap))
		}
	}
	return []string{"--max-load for " + listUnchecked(skipped)}, notes
}

// UncheckedShifts names the traffic that is within a limit on the shift only because new hosts do not count, for
// gate.Policy.UncheckedShifts. The largest shares come first, and the note repeats them.
func (report *Report) UncheckedShifts(limit float64) (unchecked []string, notes diag.Notes) {
	shares := map[string]float64{}
	for _, r := range report.Results {
		if share := r.waivedShift(limit); share > 0 {
			name := cmp.Or(r.DisplayName, r.Name)
			shares[name] = max(shares[name], share)
		}
	}
	if len(shares) == 0 {
		return nil, nil
	}

	largestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(shares[b], shares[a]), cmp.Compare(a, b)) }
	describe := func(name string) string { return phrase.ShareBeside(shares[name], limit) + " of " + name }
	parts := grouping.Map(slices.SortedFunc(maps.Keys(shares), largestFirst), describe)
	traffic := "the traffic that goes to new hosts (" + phrase.List(parts, phrase.Few) + ")"

	note := diag.Notef("shift-unchecked", "--max-shift does not count %s; check that they are the right hosts", traffic)
	return []string{"--max-shift for " + traffic}, diag.Notes{note}
}

// waivedShift returns the largest share of new hosts that exceeds a limit while the shift does not, or 0.
func (r *Result) waivedShift(limit float64) (largest float64) {
	if r.IsIdle {
		return 0
	}

	exceeds := func(share float64) bool { return share > limit+Negligible }
	for i := range r.SettledTraffic() {
		for _, t := range r.SettledTraffic()[i].Modes() {
			if shift := r.Shift(t); IsAccepted(t) && exceeds(shift.ToNewHosts) && !exceeds(shift.Share) {
				largest = max(largest, shift.ToNewHosts)
			}
		}
	}
	return largest
}

// listUnchecked names some results. A route goes by its clusters, if those are known.
func listUnchecked(results []*Result) string {
	var names []string
	for _, r := range results {
		if len(r.UncheckedClusters) == 0 {
			names = append(names, r.Name)
		}
		names = append(names, r.UncheckedClusters...)
	}
	return phrase.List(grouping.Distinct(names), phrase.Few)
}

// UncheckedSubsets names the changed clusters whose subsets a filter may choose, for gate.Policy.Unchecked.
// The note says how to check one.
func (report *Report) UncheckedSubsets() (unchecked []string, notes diag.Notes) {
	skipped := slices.DeleteFunc(slices.Clone(report.Results), func(r *Result) bool { return !r.FilterChooses })
	if len(skipped) == 0 {
		return nil, nil
	}
	names := listUnchecked(skipped)
	return []string{"the subsets of " + names + " that a filter chooses"}, diag.Notes{route.NoteFilterChooses(names)}
}

// UncheckedProxies names the files of the proxies that may get changed hosts but were left out, for gate.Policy.Unchecked. The
// notes say how to check them.
func (report *Report) UncheckedProxies() (unchecked []string, notes diag.Notes) {
	var all []workspace.LeftOut
	for _, r := range report.Results {
		all = append(all, r.LeftOut...)
	}
	files := grouping.Map(all, func(l workspace.LeftOut) string { return l.File })
	return grouping.Distinct(files), workspace.LeftOutNotes(all)
}

// UncheckedSiblings says that a change may not be applied because of assignments that were not requested from the server, for
// gate.Policy.Unchecked. The note says how to check them.
func (report *Report) UncheckedSiblings(unread []string) (unchecked []string, notes diag.Notes) {
	if len(unread) == 0 || !slices.ContainsFunc(report.Results, (*Result).MayAffectRequests) {
		return nil, nil
	}

	const format = "an error in another assignment, such as %q, can keep Envoy from applying this change; to check that, give only the server's address, and pass --name"
	return []string{"the server's other assignments"}, diag.Notes{diag.Notef("siblings-unchecked", format, unread[0])}
}

package gate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// Subject is an assignment, cluster, listener, route or file, as people are told of it.
type Subject struct {
	Label  string // its display name
	Result *diff.Result
	// Cluster is set for an assignment that is compared under several clusters or proxies.
	Cluster string
	// Changes are those that no reason describes, and that no other use of the assignment has.
	Changes []diff.Change
	// Edit is equal for the subjects of one edit, such as a new route and the requests that it takes.
	Edit int
	// Rerouted is set if the traffic is only those requests that one route takes from another.
	Rerouted bool
	// Untouched is set if both sides have the subject in the same, unchanged file. Its notes then say nothing about the change.
	Untouched bool
	// HasUnshownTraffic is set if requests may move in subsets that the traffic of no result shows.
	HasUnshownTraffic bool
	// HasReason is set if a reason of the verdict is about the subject, even an accepted one.
	HasReason bool
}

// subjectsOf returns one Subject for each result, and then for each result without an effect.
func subjectsOf(report *result.Report, v *Verdict) []Subject {
	reasons := map[int][]result.Reason{}
	described := map[result.Edit]bool{}
	for _, reason := range result.WithRelated(slices.Concat(v.Reasons, v.Accepted)) {
		i := reason.Display.Subject
		reasons[i] = append(reasons[i], reason)
		if reason.Display.WholeEdit {
			described[report.Results[i].Edit] = true
		}
	}

	changed := map[string]bool{}
	for _, p := range report.ChangedFiles {
		for _, name := range result.FileNames(p.New) {
			changed[name] = true
		}
	}

	isDescribed := func(i int, r *result.Result, c diff.Change) bool {
		if result.NeedsReview(c) && !r.Explained {
			return true
		}
		if described[r.Edit] && (c.Kind == diff.RouteAdded || c.Kind == diff.RouteRemoved) {
			return true
		}
		return slices.ContainsFunc(reasons[i], func(reason result.Reason) bool { return describes(r, &reason, &c) })
	}

	owners := ChangeOwners{}
	for i, r := range report.Results { // no twin lists what the reason of another describes
		for _, c := range r.Changes {
			if len(r.Twins) > 0 && isDescribed(i, r, c) {
				owners.Claim(r.Result, &c)
			}
		}
	}

	var subjects []Subject
	edits := map[result.Edit]int{}
	for i, r := range report.All() {
		key := cmp.Or(r.Edit, result.NewEdit(result.EditOther, nil, r.Name+" "+r.NewFile))
		if _, seen := edits[key]; !seen || i >= len(report.Results) {
			edits[key] = i
		}

		changes := slices.DeleteFunc(slices.Clone(r.Changes), func(c diff.Change) bool { return isDescribed(i, r, c) || !owners.Claim(r.Result, &c) })
		subjects = append(subjects, Subject{
			Label: cmp.Or(r.DisplayName, r.Name) + environmentLabel(r.Environments), Result: r.Result, Changes: joinDestinations(r, changes, reasons[i]),
			Cluster: r.Cluster, Edit: edits[key], Rerouted: r.Rerouted, HasReason: len(reasons[i]) > 0,
			Untouched: r.Same() && r.OldFile == r.NewFile && !changed[r.NewFile], HasUnshownTraffic: len(r.Subsets) > 0 || r.Estimate != nil,
		})
	}
	return subjects
}

// describes reports whether the text of a reason says all that a change of its result does.
func describes(r *result.Result, reason *result.Reason, c *diff.Change) bool {
	reroutesDomain := c.Field == "domains" && c.Effect == diff.Computed
	switch {
	case reason.Change != nil:
		return false
	case reason.Kind == result.ReasonDNSName:
		return len(r.Changes) == 2 && (c.Kind == diff.Added || c.Kind == diff.Removed)
	case c.Kind == result.KindFile && (len(r.Changes) == 1 || c.Field == result.ReasonRejected):
		return true
	case reroutesDomain && reason.Kind == result.ReasonFailures && reason.Line == c.Line:
		return true
	case c.Field == "rerouted":
		return slices.Contains([]string{result.ReasonShift, result.ReasonUnblocked, result.ReasonShadowed}, reason.Kind) || r.Unmatched != ""
	}
	return reason.Kind == result.ReasonRemoved && len(r.Changes) == 1 && c.Address == ""
}

// joinDestinations makes one change of the two that give all requests of a route to another cluster, or none if a
// reason names both clusters.
func joinDestinations(r *result.Result, changes []diff.Change, reasons []result.Reason) []diff.Change {
	isTarget := func(c diff.Change) bool { return c.Kind == diff.Route && r.Settings[c.Field].Splits() }
	targets := slices.DeleteFunc(slices.Clone(changes), func(c diff.Change) bool { return !isTarget(c) })
	if len(targets) != 2 || r.Destinations == "" || slices.ContainsFunc(targets, func(c diff.Change) bool { return c.Old != "" && c.New != "" }) {
		return changes
	}
	if slices.ContainsFunc(reasons, func(reason result.Reason) bool { return reason.Display.HasDestinations }) {
		return slices.DeleteFunc(changes, isTarget)
	}
	joined := diff.Change{
		Kind: diff.Route, Effect: diff.Computed, Summary: r.Destinations,
		File: targets[1].File, Line: targets[1].Line, InOld: targets[1].InOld,
	}
	return slices.Insert(slices.DeleteFunc(changes, isTarget), 0, joined)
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

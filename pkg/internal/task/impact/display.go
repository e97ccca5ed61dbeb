package impact

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/lint"
)

// theSubject stands for the name of a result in the text of its reasons, until the gate fills it in. JSON gets the exact name
// and people get the label. It is Unicode's object replacement character.
const theSubject = "\uFFFC"

// Display is how a reason reads in every format but JSON. No verdict depends on it.
type Display struct {
	// Text is the message with readable names. For a reason with a Change it says what is lost, or is empty.
	Text string
	// About is the part of Text that names the subject.
	About string
	// Template is Text without its subject, and so is equal for the same edit of several subjects.
	Template string
	// Advice says what to do or to check, if the reader could not tell that from Text.
	Advice string
	// Unjudged is set if the reason says only that something changed, and nothing about the consequences.
	Unjudged bool
	// Implied is set if the reason adds nothing to the one that it is folded under.
	Implied bool
	// HasCause is set if a related reason has the change that causes this one, so that the subject's other changes do not.
	HasCause bool
	// Unparsed is the old name of a file that can no longer be parsed. Its contents only seem to be removed.
	Unparsed string
	// Subject is an index into Verdict.Subjects.
	Subject int

	wholeEdit       bool // Text also describes the addition or removal of the route
	hasDestinations bool // Text names the old and the new cluster of the route
}

// Subject is an assignment, cluster, listener, route or file, as people are told of it.
type Subject struct {
	Label  string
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
	// HasReason is set if a reason of the verdict is about the subject, even an accepted one.
	HasReason bool
}

// withCheckShown marks a check that says more than the kind of the reason, such as the guess on which the reason rests.
func (r Reason) withCheckShown() Reason {
	r.Display.Advice = "check that " + r.Check
	return r
}

// displayed completes the Display of a reason of the i-th result.
func (r *Result) displayed(reason Reason, i int) Reason {
	d := &reason.Display
	label := cmp.Or(r.label, r.Name) + r.forDomain
	d.Subject = i
	d.About = cmp.Or(d.About, label)
	d.Template = cmp.Or(d.Text, reason.Message)
	reason.Message = strings.ReplaceAll(reason.Message, theSubject, r.Name+r.forDomain)
	if reason.Change != nil {
		d.Text = r.lossOf(reason.Change)
		d.Unjudged = d.Text == ""
		return reason
	}
	d.wholeEdit = d.Text != "" && r.addsOrRemoves
	d.Text = strings.ReplaceAll(d.Template, theSubject, d.About)
	switch reason.Kind {
	case reasonUnrendered, reasonUnparsed, reasonBaseUnrendered, reasonUncompared, templateFile:
		d.Unjudged = true
	case reasonWarmUp:
		d.Advice = "to avoid that, add the new hosts first and take the old ones out in a later change"
	case reasonDropAlone, reasonBlindSpot:
		return reason.withCheckShown()
	}
	return reason
}

// lossOf says which protection a change takes from its subject, or is "".
func (r *Result) lossOf(c *diff.Change) string {
	removed := c.Old != "" && c.New == ""
	switch {
	case removed && c.Field == "route.retry_policy" && r.inheritsRetries:
		return "gets the retry policy of the virtual host"
	case removed && strings.HasSuffix("."+c.Field, ".retry_policy"):
		return "loses its retry policy"
	case c.Limit == diff.Lowered:
		return "gets a lower limit"
	}
	return ""
}

// withRelated returns the reasons and, after each, those that are folded under it.
func withRelated(reasons []Reason) (all []Reason) {
	for _, r := range reasons {
		all = append(append(all, r), r.Related...)
	}
	return all
}

// subjects returns one Subject for each result, and then for each result without an effect.
func (report *Report) subjects(v *Verdict) []Subject {
	reasons := map[int][]Reason{}
	described := map[edit]bool{}
	for _, reason := range withRelated(slices.Concat(v.Reasons, v.Accepted)) {
		i := reason.Display.Subject
		reasons[i] = append(reasons[i], reason)
		if reason.Display.wholeEdit {
			described[report.Results[i].edit] = true
		}
	}

	changed := map[string]bool{}
	for _, p := range report.changed {
		for _, name := range namesOf(p.New) {
			changed[name] = true
		}
	}

	isDescribed := func(i int, r *Result, c diff.Change) bool {
		if needsReview(c) && !r.explained {
			return true
		}
		if described[r.edit] && (c.Kind == diff.RouteAdded || c.Kind == diff.RouteRemoved) {
			return true
		}
		return slices.ContainsFunc(reasons[i], func(reason Reason) bool { return r.describes(&reason, &c) })
	}

	owners := ChangeOwners{}
	for i, r := range report.Results { // no twin lists what the reason of another describes
		for _, c := range r.Changes {
			if len(r.twins) > 0 && isDescribed(i, r, c) {
				owners.Claim(r.Result, &c)
			}
		}
	}

	var subjects []Subject
	edits := map[edit]int{}
	for i, r := range report.all() {
		key := cmp.Or(r.edit, newEdit(editOther, nil, r.Name+" "+r.NewFile))
		if _, seen := edits[key]; !seen || i >= len(report.Results) {
			edits[key] = i
		}

		changes := slices.DeleteFunc(slices.Clone(r.Changes), func(c diff.Change) bool { return isDescribed(i, r, c) || !owners.Claim(r.Result, &c) })
		subjects = append(subjects, Subject{
			Label: cmp.Or(r.label, r.Name), Result: r.Result, Changes: r.joinDestinations(changes, reasons[i]),
			Cluster: r.cluster, Edit: edits[key], Rerouted: r.rerouted, HasReason: len(reasons[i]) > 0,
			Untouched: r.Same() && r.OldFile == r.NewFile && !changed[r.NewFile],
		})
	}
	return subjects
}

// describes reports whether the text of a reason says all that a change of its result does.
func (r *Result) describes(reason *Reason, c *diff.Change) bool {
	reroutesDomain := c.Field == "domains" && c.Effect == diff.Computed
	switch {
	case reason.Change != nil:
		return false
	case reason.Kind == reasonDNSName:
		return len(r.Changes) == 2 && (c.Kind == diff.Added || c.Kind == diff.Removed)
	case c.Kind == kindFile && (len(r.Changes) == 1 || c.Field == reasonRejected):
		return true
	case reroutesDomain && reason.Kind == reasonFailures && reason.Line == c.Line:
		return true
	case c.Field == "rerouted":
		return reason.Kind == reasonShift || reason.Kind == reasonUnblocked || r.unmatched != ""
	}
	return reason.Kind == reasonRemoved && len(r.Changes) == 1 && c.Address == ""
}

// joinDestinations makes one change of the two that give all requests of a route to another cluster, or none if a
// reason names both clusters.
func (r *Result) joinDestinations(changes []diff.Change, reasons []Reason) []diff.Change {
	isTarget := func(c diff.Change) bool { return c.Kind == diff.Route && r.settings[c.Field].Splits() }
	targets := slices.DeleteFunc(slices.Clone(changes), func(c diff.Change) bool { return !isTarget(c) })
	if len(targets) != 2 || r.destinations == "" || slices.ContainsFunc(targets, func(c diff.Change) bool { return c.Old != "" && c.New != "" }) {
		return changes
	}
	if slices.ContainsFunc(reasons, func(reason Reason) bool { return reason.Display.hasDestinations }) {
		return slices.DeleteFunc(changes, isTarget)
	}
	joined := diff.Change{Kind: diff.Route, Effect: diff.Computed, Summary: r.destinations, File: targets[1].File, Line: targets[1].Line, InOld: targets[1].InOld}
	return slices.Insert(slices.DeleteFunc(changes, isTarget), 0, joined)
}

// Approvals returns the arguments of --accept that approve some of the verdict's reasons and those folded under them. That
// is just their kind, if it approves no others.
func (v *Verdict) Approvals(reasons []Reason) (arguments []string) {
	own := map[string]bool{}
	for _, r := range reasons {
		if !own[r.Accept] {
			own[r.Accept] = true
			arguments = append(arguments, r.Accept)
		}
	}
	if len(arguments) < 2 {
		return arguments
	}
	kind, _, _ := strings.Cut(arguments[0], ":")
	if kind == reasonRejected { // one error can reject several files, and the kind would approve every later error too
		return arguments
	}
	wide, err := ParseAcceptance(kind)
	if err != nil || slices.ContainsFunc(withRelated(reasons), func(r Reason) bool { return !wide.Approves(r) }) ||
		slices.ContainsFunc(withRelated(v.Reasons), func(r Reason) bool { return !own[r.Accept] && wide.Approves(r) }) {
		return arguments
	}
	return []string{kind}
}

// RelevantNotes returns the notes that could change the result, without those that a reason or change repeats. The verdict
// may be nil. passes says whether the command succeeds.
func (report *Report) RelevantNotes(v *Verdict, passes bool) diag.Notes {
	rejected, said := map[string]bool{}, map[string]bool{}
	for _, r := range report.Results {
		for _, c := range r.Changes {
			if c.Kind == kindFile && c.Field == reasonRejected {
				rejected[c.File] = true
			}
		}
	}
	v = cmp.Or(v, &Verdict{})
	for _, e := range v.SetAside {
		rejected[e.File] = true
	}

	refused := false
	warned := map[string]bool{}
	for _, r := range withRelated(v.Reasons) {
		said[r.Message] = true
		warned[r.Kind] = r.fromRule
		if r.Kind == reasonRejected {
			rejected[r.File] = true
			refused = true
		}
	}

	simulated := len(v.Reasons) == 0 || slices.ContainsFunc(report.Results, func(r *Result) bool { return len(r.Traffic) > 0 })
	notes := slices.DeleteFunc(slices.Clone(report.Notes), func(n diag.Note) bool {
		isFinding := n.At.IsKnown() && lint.Lookup(n.Code) != nil
		switch {
		case said[n.Text] || warned[n.Code]:
			return true
		case n.Code == codeClientMessage || n.Code == codeUnread:
			return true
		case isFinding && rejected[n.File]:
			return true
		}
		return !simulated && istio.IsAssumption(n)
	})

	notes = append(notes, unreadNotes(report.relatedUnread)...)
	if !passes || refused {
		return notes
	}
	return append(notes, report.mayRejectNotes(report.uncheckedNames(false), "")...)
}

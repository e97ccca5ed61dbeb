package impact

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
)

// negligible is the largest share that is taken for a rounding error.
const negligible = 1e-9

// Mode says which reasons stop a change.
type Mode string

// The modes of the gate.
const (
	Harm      Mode = "harm"   // failures
	Strict    Mode = "strict" // failures and reviews
	LimitOnly Mode = ""       // failures and the reviews that are not advisory: --max-shift without --gate
)

func (m Mode) stopsFor(r Reason) bool {
	if r.Level == Fail || m == Strict {
		return true
	}
	return m == LimitOnly && !r.advisory
}

// Policy is what a team asks of the gate.
type Policy struct {
	Mode     Mode
	MaxShift *float64 // a fraction; if it is nil, every shift needs review
	// MaxLoad limits the load factor of hosts. Unless MaxShift is set too, moves that the factors describe are then no shifts.
	MaxLoad  *float64
	Accepted []Acceptance
	// Incomplete is set if a part of either side is missing. The change then cannot pass, whatever is accepted.
	Incomplete bool
	// Unchecked names what a live source did not supply, such as "listeners", and the limits that were skipped.
	// It does not affect the verdict.
	Unchecked []string
}

// Verdict says whether a change passes the gate.
type Verdict struct {
	Level    Level    `json:"verdict"`
	Passed   bool     `json:"passed"` // the run is complete, and no reason stops the change
	Mode     Mode     `json:"mode,omitempty"`
	MaxShift *float64 `json:"max_shift,omitempty"`
	MaxLoad  *float64 `json:"max_load,omitempty"`
	// LargestShift is the largest share of the traffic of a route or cluster that moves.
	LargestShift float64 `json:"largest_shift"`
	// HighestLoad is the host with the highest load factor. It is missing if no host has a factor.
	HighestLoad *HostLoad `json:"highest_load,omitempty"`
	// UnreadFiles is the number of changed files if none of them was read, so that nothing was compared.
	UnreadFiles int      `json:"unread_files,omitempty"`
	Reasons     []Reason `json:"reasons"`
	Accepted    []Reason `json:"accepted"`
	// SetAside has the errors that both versions have, and that the verdict does not count.
	SetAside []SharedError `json:"set_aside,omitempty"`
	// Unchecked is that of the Policy. In JSON, the notes have it.
	Unchecked []string `json:"-"`
	// Subjects has all that changed, for people.
	Subjects []Subject `json:"-"`
	// MoveToSource, if set, changes a place in a rendering to that in its template, for annotations.
	MoveToSource func(file *string, line *int, inOld bool) `json:"-"`
}

// circumstances are what the gate needs to know about a Result besides its changes and its traffic.
type circumstances struct {
	alias      string // see Reason.alias
	assignment string // see Reason.assignment
	// edit is set if the change of a route's destination is one edit with all that follows from it. wholeEdit extends that
	// to every change of the result.
	edit      edit
	wholeEdit bool
	// settings has the kinds of a route's settings, by the Field of their changes.
	settings map[string]route.SettingKind
	unhashed bool // no request has a hash key, whatever the load balancer
	// hasFactors is set if load factors describe every move among the hosts of a cluster or subset.
	hasFactors bool
	loadGap    loadGap
	busyLoad   *HostLoad      // the highest load factor under load, or nil if the load makes no difference
	settled    []diff.Traffic // see settledTraffic
	asAccepted []diff.Traffic // the same, without an error of the cluster that both versions have
	// takenFrom names another route if the traffic is only those of its requests that this route takes.
	takenFrom    string
	takesFrom    []fileLine // where those routes are on the new side
	destinations string     // see destinationChange
	// reviewedShift is set if a shift of any size needs review instead of failing.
	reviewedShift *shiftReview
	subsetHarm    *subsetHarm     // see checkSubsets
	failover      *memberFailover // see findFailover
	// doubt is set if the result rests on a guess, and so cannot fail the gate. It completes the words "check that".
	doubt string
	wording
}

// shiftReview has the words for such a shift.
type shiftReview struct{ cause, check string }

// Gate decides whether the change may be merged.
func (report *Report) Gate(p Policy) *Verdict {
	v := &Verdict{Level: Pass, Mode: p.Mode, MaxShift: p.MaxShift, MaxLoad: p.MaxLoad, Unchecked: p.Unchecked, Reasons: []Reason{}, Accepted: []Reason{}}
	if report.comparedNothing() {
		v.UnreadFiles = report.unreadFiles
	}

	judged := map[*Result][]Reason{}
	for _, r := range report.Results {
		moved, own := r.judge(p)
		v.LargestShift = max(v.LargestShift, moved)
		load, own := r.judgeLoad(own, p)
		r.joinWarnings(own)
		if load != nil && (v.HighestLoad == nil || load.Factor > v.HighestLoad.Factor) {
			v.HighestLoad = load
		}
		judged[r] = own
	}

	var reasons []Reason
	for i, r := range report.Results {
		for _, reason := range judged[r] {
			isAboutUse := reason.Change == nil && !reason.fromRule // a warning goes to the first twin, whichever causes it
			if isAboutUse && !r.isSharedByTwins(reason, judged) {
				reason = reason.inCluster(r.cluster)
			}
			reason = reason.withPlaceholderAlias(report.restorer)
			reason.Blocking = p.Mode.stopsFor(reason)
			reasons = append(reasons, r.displayed(reason, i))
		}
	}

	slices.SortStableFunc(reasons, bySeverity)
	report.joinRejectedValues(reasons)
	for _, group := range grouping.By(withoutRepeats(reasons), Reason.group) {
		open, accepted := p.approve(group)
		v.Reasons = appendFolded(v.Reasons, open)
		v.Accepted = appendFolded(v.Accepted, accepted)
	}

	slices.SortStableFunc(v.Reasons, func(a, b Reason) int {
		return cmp.Or(trueFirst(a.Blocking, b.Blocking), bySeverity(a, b))
	})
	if len(v.Reasons) > 0 {
		v.Level = v.Reasons[0].Level
	}
	if p.Incomplete && v.Level == Pass {
		v.Level = Review
	}
	v.Passed = !p.Incomplete && !slices.ContainsFunc(v.Reasons, isBlocking)

	// The review of a rejected file says that its errors matter, so the same verdict does not list them as set aside.
	v.SetAside = slices.DeleteFunc(slices.Clone(report.setAside), func(e SharedError) bool {
		return slices.ContainsFunc(v.Reasons, func(r Reason) bool { return r.Kind == reasonRejected && r.Level == Review && r.File == e.File })
	})
	v.Subjects = report.subjects(v)
	return v
}

// judge returns the largest shift of a result and all of its reasons.
func (r *Result) judge(p Policy) (largest float64, reasons []Reason) {
	reasons = slices.Clone(r.reasons)
	if p.MaxLoad == nil { // their return is judged as a shift
		reasons = slices.DeleteFunc(reasons, func(reason Reason) bool { return reason.Kind == reasonUnmarked })
	}
	for i := range r.settledTraffic() {
		moved, own := r.judgeTraffic(&r.settledTraffic()[i], p)
		largest = max(largest, moved)
		reasons = append(reasons, own...)
	}
	if r.subsetHarm != nil { // it comes after the traffic, whose reason is kept if both have the same approval
		reasons = append(reasons, r.subsetReason(*r.subsetHarm, p.MaxShift))
	}
	for i, change := range r.Changes {
		if needsReview(change) && !r.explained {
			reasons = append(reasons, r.notComputedReason(&r.Changes[i]))
		}
	}
	for i, reason := range reasons {
		if r.doubt != "" && reason.Level == Fail {
			reason = reason.forReview(r.doubt).withCheckShown()
			reasons[i] = reason
		}
		if r.alias != "" && reason.Subject == word(r.Name) {
			reasons[i] = reason.withAlias(r.alias)
		}
		reasons[i].assignment = word(r.assignment)
	}
	return largest, reasons
}

// notComputedReason returns the reason for a change, with the outer two fields of its path as the argument of --accept.
func (r *Result) notComputedReason(change *diff.Change) Reason {
	field := cmp.Or(change.Field, string(change.Kind))
	if change.Kind == kindListener {
		field = strings.TrimPrefix(field, "filters.")
	}
	message := theSubject + " has a change whose effect is not computed"
	if change.Limit == diff.Lowered {
		message = theSubject + " gets a lower limit"
	}
	reason := newReason(field, r.Name, *change, message).forReview(r.checkFor(change))
	if names := strings.SplitN(field, ".", 3); len(names) == 3 && field == reason.Kind && change.Kind != kindFile {
		reason.Accept = names[0] + "." + names[1] + ":" + reason.Subject
	}
	if r.wholeEdit || r.changesDestination(change) {
		reason.edit = r.edit
	}
	reason.Change = change
	return reason
}

// changesDestination reports whether a change gives a route another cluster or another kind of action.
func (r *Result) changesDestination(c *diff.Change) bool {
	isActionField := slices.Contains([]string{"cluster", "route", "redirect", "direct_response"}, c.Field)
	return c.Kind == diff.Route && (isActionField || r.settings[c.Field].Splits())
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

func isBlocking(r Reason) bool { return r.Blocking }

// bySeverity orders reasons, the most serious first.
func bySeverity(a, b Reason) int {
	kinds := []string{reasonShift, reasonLoad, reasonPort, reasonFailures, reasonRemoved, reasonMissing, reasonRejected}
	return cmp.Or(
		trueFirst(a.Level == Fail, b.Level == Fail),
		trueFirst(a.Change == nil, b.Change == nil),
		slices.Index(kinds, b.Kind)-slices.Index(kinds, a.Kind),
		trueFirst(!a.fromRule, !b.fromRule))
}

package gate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// Verdict says whether a change passes the gate.
type Verdict struct {
	Level    result.Level `json:"verdict"`
	Passed   bool         `json:"passed"` // the run is complete, and no reason stops the change
	Mode     Mode         `json:"mode,omitempty"`
	MaxShift *float64     `json:"max_shift,omitempty"`
	MaxLoad  *float64     `json:"max_load,omitempty"`
	// LargestShift is the largest share of the traffic of a route or cluster that moves.
	LargestShift float64 `json:"largest_shift"`
	// HighestLoad is the host with the highest load factor. It is missing if no host has a factor.
	HighestLoad *result.HostLoad `json:"highest_load,omitempty"`
	// UnreadFiles is the number of changed files if none of them was read, so that nothing was compared.
	UnreadFiles int             `json:"unread_files,omitempty"`
	Reasons     []result.Reason `json:"reasons"`
	Accepted    []result.Reason `json:"accepted"`
	// SetAside has the errors that both versions have, and that the verdict does not count.
	SetAside []result.SharedError `json:"set_aside,omitempty"`
	// Unchecked is that of the Policy. In JSON, the notes have it.
	Unchecked []string `json:"-"`
	// Subjects has all that changed, for people.
	Subjects []Subject `json:"-"`
	// MoveToSource, if set, changes a place in a rendering to that in its template, for annotations.
	MoveToSource func(file *string, line *int, inOld bool) `json:"-"`
}

// Approvals returns the arguments of --accept that approve some of the verdict's reasons and those folded under them. That
// is just their kind, if it approves no others, and none has a place.
func (v *Verdict) Approvals(reasons []result.Reason) (arguments []string) {
	own := map[string]bool{}
	for _, r := range reasons {
		if !own[r.Accept] {
			own[r.Accept] = true
			arguments = append(arguments, r.Accept)
		}
	}
	if len(arguments) < 2 || slices.ContainsFunc(reasons, func(r result.Reason) bool { return r.WideAccept != "" }) {
		return arguments
	}
	kind, _, _ := strings.Cut(arguments[0], ":")
	if kind == result.ReasonRejected { // one error can reject several files, and the kind would approve every later error too
		return arguments
	}
	wide, err := ParseAcceptance(kind)
	if err != nil || slices.ContainsFunc(result.WithRelated(reasons), func(r result.Reason) bool { return !wide.Approves(r) }) ||
		slices.ContainsFunc(result.WithRelated(v.Reasons), func(r result.Reason) bool { return !own[r.Accept] && wide.Approves(r) }) {
		return arguments
	}
	return []string{kind}
}

// Uses reports whether an acceptance approves any reason of the verdict.
func (v *Verdict) Uses(a Acceptance) bool {
	return slices.ContainsFunc(result.WithRelated(v.Accepted), a.Approves)
}

// LimitsShiftOf reports whether the traffic of a result moves more, or loads a host more, than the gate allows.
func (v *Verdict) LimitsShiftOf(name string) bool {
	return slices.ContainsFunc(result.WithRelated(v.Reasons), func(r result.Reason) bool {
		isAboutLimit := r.Kind == result.ReasonShift || r.Kind == result.ReasonLoad
		return isAboutLimit && r.Level == result.Fail && r.Subject == result.ShellWord(name)
	})
}

// SetAsideSummary names the first of the errors that both versions have, and counts the rest. It is empty if there are none.
func (v *Verdict) SetAsideSummary() string {
	if len(v.SetAside) == 0 {
		return ""
	}
	first := v.SetAside[0]
	place := fmt.Sprintf("%s:%d", first.File, max(first.Line, 1))
	if n := len(v.SetAside) - 1; n > 0 {
		place += fmt.Sprintf(", and %d more", n)
	}
	return fmt.Sprintf("set aside: %s (%s); %s", first.Message, place, first.Advice)
}

package gate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// Mode says which reasons stop a change.
type Mode string

// The modes of the gate.
const (
	Harm   Mode = "harm"   // failures
	Strict Mode = "strict" // failures and reviews; a limit alone means this
)

func (m Mode) stopsFor(r result.Reason) bool { return r.Level == result.Fail || m != Harm }

// Modes returns their names.
func Modes() []string { return []string{string(Harm), string(Strict)} }

// Limits are the part of a Policy that an environment can choose.
type Limits struct {
	Mode     Mode     // "" means Strict
	MaxShift *float64 // a fraction; if it is nil, some shifts need review
	MaxLoad  *float64 // for the load factor of hosts
}

// Policy is what a team asks of the gate.
type Policy struct {
	Limits
	// Environments has the limits of each that the settings declare.
	Environments map[string]Limits
	Accepted     []Acceptance
	// Incomplete is set if a part of either side is missing. The change then cannot pass, whatever is accepted.
	Incomplete bool
	// Unchecked names what a server did not supply, such as "clusters". It does not affect the verdict.
	Unchecked []string
}

// anyNotComputed accepts every change whose effect is not computed.
const anyNotComputed = "not-computed"

// Acceptance approves some reasons in advance.
type Acceptance struct {
	Text    string
	kind    string
	subject *regexp.Regexp
}

// ParseAcceptance parses KIND or KIND:SUBJECT. A * in the subject matches any text.
func ParseAcceptance(text string) (Acceptance, error) {
	kind, subject, limited := strings.Cut(text, ":")
	isValidKind := kind != "" && kind == result.ShellWord(kind)
	lacksSubject := limited && subject == ""
	if !isValidKind || lacksSubject {
		return Acceptance{}, fmt.Errorf("must have the form KIND or KIND:SUBJECT, where KIND is %s, %s, %s, %s, %s, %s or the name of a field",
			result.ReasonShift, result.ReasonFailures, result.ReasonRejected, result.ReasonRemoved, result.ReasonMissingFile, anyNotComputed)
	}

	parts := grouping.Map(strings.Split(cmp.Or(subject, "*"), "*"), func(part string) string { return regexp.QuoteMeta(result.ShellWord(part)) })
	return Acceptance{text, kind, regexp.MustCompile("^" + strings.Join(parts, ".*") + "$")}, nil
}

// Approves reports whether a reason is accepted. The name of a field also approves the fields inside it.
func (a Acceptance) Approves(r result.Reason) bool {
	ofField := r.Change != nil && a.kind == anyNotComputed || r.IsAboutField(a.kind)
	if a.kind != r.Kind && !ofField {
		return false
	}

	matches := func(name string) bool {
		inPlace := func(place string) bool { return strings.Contains(a.Text, "@") && a.subject.MatchString(name+"@"+place) }
		return a.subject.MatchString(name) || slices.ContainsFunc(r.Places, inPlace)
	}
	return matches(r.Subject) || r.Alias != "" && matches(r.Alias) || r.Assignment != "" && matches(r.Assignment)
}

// isExactFor reports whether an acceptance is the approval of a reason, with any of its places or with none.
func (a Acceptance) isExactFor(r result.Reason) bool {
	for _, wide := range []string{cmp.Or(r.WideAccept, r.Accept), r.Kind + ":" + r.Assignment} {
		place, isPlaced := strings.CutPrefix(a.Text, wide+"@")
		if a.Text == wide || isPlaced && slices.Contains(r.Places, place) {
			return true
		}
	}
	return false
}

// approve divides the reasons of one edit. The exact approval that is printed for a reason covers those after it. A pattern
// does not, because whoever wrote it has not seen them.
func (p Policy) approve(group []result.Reason) (open, accepted []result.Reason) {
	for i, r := range group {
		switch {
		case slices.ContainsFunc(p.Accepted, func(a Acceptance) bool { return a.isExactFor(r) }):
			return open, append(accepted, group[i:]...)
		case slices.ContainsFunc(p.Accepted, func(a Acceptance) bool { return a.Approves(r) }):
			accepted = append(accepted, r)
		default:
			open = append(open, r)
		}
	}
	return open, accepted
}

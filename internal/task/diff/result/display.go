package result

import "strings"

// TheSubject stands for the name of a result in the text of its reasons, until the gate fills it in. JSON gets the exact name
// and people get the display name. It is Unicode's object replacement character.
const TheSubject = "\uFFFC"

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
	// OwnAdvice is shown directly below a related reason, because a list of advice would not say which reason each is for.
	OwnAdvice string
	// Unjudged is set if the reason says only that something changed, and nothing about the consequences.
	Unjudged bool
	// Implied is set if the reason adds nothing to the one that it is folded under.
	Implied bool
	// HasCause is set if a related reason has the change that causes this one, so that the subject's other changes do not.
	HasCause bool
	// Unparsed is the old name of a file that can no longer be parsed. Its contents only seem to be removed.
	Unparsed string
	// Subject is an index into gate.Verdict.Subjects.
	Subject int

	WholeEdit       bool // Text also describes the addition or removal of the route
	HasDestinations bool // Text names the old and the new cluster of the route
}

// WithCheckShown marks a check that says more than the kind of the reason, such as the guess on which the reason rests.
func (r Reason) WithCheckShown() Reason {
	r.Display.Advice = "check that " + r.Check
	return r
}

// ExtendSummary appends words to the first line of a summary, unless that is empty.
func ExtendSummary(summary, words string) string {
	if summary == "" {
		return ""
	}
	first, _, _ := strings.Cut(summary, "\n")
	return first + words + summary[len(first):]
}

package result

import (
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// Uncompared is a change whose effect is not known, because edsctl cannot compare that part of the input. It needs review. Its
// Field is the kind of the reason, and its Text says what changed, without the name of the file.
type Uncompared diff.Change

// AsChange returns it as a change of a file whose effect is not computed.
func (u Uncompared) AsChange() diff.Change {
	u.Kind, u.Effect = KindFile, diff.NotComputed
	return diff.Change(u)
}

// Review returns a result that the gate treats like any other whose effect is not computed.
func (u Uncompared) Review(name, oldFile, newFile string) *Result {
	return New(name, oldFile, newFile, u.AsChange())
}

// ReviewWith is Review with words of its own. check completes the words "check that", and advice,
// if any, says how to get the change compared.
func (u Uncompared) ReviewWith(name, message, check, advice string) *Result {
	r := u.Review(name, "", name)
	r.Explained = true
	r.AskReview(u.Field, u.AsChange(), message, check)
	r.Reasons[0].Display.Advice = advice
	return r
}

// ReviewBecause returns the result for a file whose change no step can compare.
func (u Uncompared) ReviewBecause(name, cause string) *Result {
	u.Text = "changed, but " + cause
	return u.ReviewWith(name, name+" "+u.Text, "the change is harmless, because it was not compared", "")
}

// ChangesMeshObjects reports whether the result is about objects of Istio or of a gateway that were not evaluated.
func (r *Result) ChangesMeshObjects() bool {
	return slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == KindFile && c.Field == ReasonMeshObject })
}

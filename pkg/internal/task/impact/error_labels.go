package impact

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/baseline"
	"github.com/edsctl/edsctl/pkg/internal/load/undecoded"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// A label says how an error of the new version relates to the old version. A real proxy may get past an error through its
// flags, a substituted value or another build, so only a new error is proof of harm.
type label int

const (
	// oldError is one that the old version has too, as a baseline of that version would show. It is set aside, and the
	// change is judged without it.
	oldError label = iota
	// doubtfulError is not in the old version, but replaces or resembles an error there. It needs review.
	doubtfulError
	// newError is any other. It fails the gate.
	newError
)

// labelledError is an error for which a client rejects the new version.
type labelledError struct {
	diag.Finding
	client diag.Client
	root   *workspace.File // the changed file that has it, or that references the one which does
	label  label
	// isRepeated is set for a new error if the old version of its resource broke the same rule.
	isRepeated bool
	// hidesChange is set if the error keeps some text from being decoded, and that text has changed.
	hidesChange bool
}

// stopsTraffic reports whether the traffic shows the error as a rejection. It is simulated without all other errors. That
// includes a repeated one, so that a team which approves the error still learns what else its change does.
func (e labelledError) stopsTraffic() bool { return e.label == newError && !e.isRepeated }

// errorTable has the errors of the changed files. For each file and client, the most serious come first.
type errorTable []labelledError

// newErrorTable labels all errors of the changed files, although a client names only its first.
func newErrorTable(was, now *side, changed []filePair, clients []diag.Client) (table errorTable) {
	for _, p := range changed {
		for _, client := range clients {
			table = append(table, labelFile(was, now, p, client)...)
		}
	}
	return table
}

func labelFile(was, now *side, p filePair, client diag.Client) []labelledError {
	if !canValidate(p) {
		return nil
	}
	after := now.Workspace.Errors(p.New, client)
	if len(after) == 0 {
		return nil
	}
	isServed := was.isServed() || now.isServed()
	var before []diag.Finding
	for _, f := range was.roots() {
		if f == p.Old || isServed { // a server has the resources of many files in one
			before = append(before, was.Workspace.Errors(f, client)...)
		}
	}
	hidden := -1
	if p.Old != nil && !isServed {
		hidden = undecoded.FirstChange(p.Old, p.New, before, after)
	}
	oldText, text := textsOf(was, now)
	labelled := labelErrors(before, after, oldText, text)
	for i := range labelled {
		labelled[i].client, labelled[i].root, labelled[i].hidesChange = client, p.New, i == hidden
	}
	slices.SortStableFunc(labelled, func(a, b labelledError) int { return cmp.Compare(b.label, a.label) })
	return labelled
}

// labelErrors is the only function that decides whether an error is new.
func labelErrors(before, after []diag.Finding, oldText, text baseline.Source) (labelled []labelledError) {
	isOld := baseline.Covered(before, after, oldText, text)
	growth := map[string]int{} // of the number of errors, by rule
	for _, f := range after {
		growth[f.Rule]++
	}
	for _, f := range before {
		growth[f.Rule]--
	}
	oldQuotes := baseline.Quotes(before, oldText)
	for i, q := range baseline.Quotes(after, text) {
		e := labelledError{Finding: after[i]}
		switch {
		case isOld[i]:
			e.label = oldError
		case growth[e.Rule] <= 0, slices.ContainsFunc(oldQuotes, func(old baseline.Quote) bool { return resembles(q, old) }):
			e.label = doubtfulError
		default:
			e.label = newError
			e.isRepeated = slices.ContainsFunc(before, func(old diag.Finding) bool { return old.Rule == e.Rule && old.Resource == e.Resource })
		}
		labelled = append(labelled, e)
	}
	return labelled
}

// resembles reports whether a proxy that gets past an old error may get past another one too: it repeats an unknown name,
// belongs to a removed API, or is another value of a field that is filled in later.
func resembles(q, old baseline.Quote) bool {
	repeatsName := undecoded.IsCause(q.Finding) && q.Text == old.Text || q.MissingCluster != "" && q.MissingCluster == old.MissingCluster
	isSameField := len(q.Path) > 0 && len(old.Path) > 0 && q.Path[len(q.Path)-1] == old.Path[len(old.Path)-1]
	return q.Rule == old.Rule && (repeatsName || q.RemovedAPI && old.RemovedAPI || q.Rule == "value-type" && isSameField)
}

// textsOf returns the texts by which findings are matched. A server has none, so its findings match by rule and path alone.
func textsOf(was, now *side) (oldText, text baseline.Source) {
	if was.isServed() || now.isServed() {
		return noText, noText
	}
	return was.Text, now.Text
}

func noText(string) []byte { return nil }

// find returns the entry for an error that a simulation of the new side met. The table lacks the errors of unchanged files, and
// those that only a simulation finds, such as gRPC's in a bootstrap. They are labelled against the ones that the old side's
// simulation met. A finding is nil if there was no error, or if no rule explains it.
func (t errorTable) find(client diag.Client, f *diag.Finding, earlier ...*diag.Finding) labelledError {
	if f == nil {
		return labelledError{label: oldError}
	}
	for _, e := range t {
		isThere := e.File == f.File && e.Span == f.Span && (f.Span.IsKnown() || e.Resource == f.Resource && slices.Equal(e.Path, f.Path))
		if isThere && e.client == client && e.Rule == f.Rule {
			return e
		}
	}
	var before []diag.Finding
	for _, old := range earlier {
		if old != nil {
			before = append(before, *old)
		}
	}
	return labelErrors(before, []diag.Finding{*f}, noText, noText)[0]
}

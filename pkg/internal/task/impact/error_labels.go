package impact

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/engine/baseline"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/validate"
)

// A label says how an error of the new version relates to the old version. A real proxy may get past an error through its
// flags, a substituted value or another build, so only a new error is proof of harm.
type label int

const (
	// noLabel stands for an error of an unchanged file, or one that only a simulation finds, such as gRPC's in a bootstrap.
	noLabel label = iota
	// oldError is one that the old version has too, with the same rule, resource, field and value. It is set aside, and the
	// change is judged without it.
	oldError
	// doubtfulError is not in the old version, but replaces or resembles an error there. It needs review. Either the file has no
	// more errors of its rule than before, or it is another use of the same unknown name or removed API, or another value of the
	// wrong type in a field of the same name.
	doubtfulError
	// newError is any other. It fails the gate.
	newError
)

// labelledError is an error for which a client rejects the new version.
type labelledError struct {
	diag.Finding
	client diag.Client
	label  label
	// hidesChange is set if the error keeps some text from being decoded, and that text has changed.
	hidesChange bool
}

// labelledFile has all errors of a changed file and of those that it references. For each client, the most serious come first.
type labelledFile struct {
	errors []labelledError
	// mayLoad is set if a real proxy may load the file even where a simulation newly rejects it. The file has no new error,
	// and is either a template, whose placeholders are filled in, or has a doubtful error beside an obstacle.
	mayLoad bool
}

// errorTable labels each changed file once. It does so on first use, because a comparison of one name needs few of them.
type errorTable map[*workspace.File]func() labelledFile

func (c *comparison) labelFile(p filePair) (file labelledFile) {
	var oldFiles []*workspace.File
	if c.hasServedSide() { // a server has the resources of many files in one
		oldFiles = c.was.roots()
	} else if p.Old != nil {
		oldFiles = append(oldFiles, p.Old)
	}

	report := c.now.Workspace.Check(p.New)
	isTemplate := p.New.Unevaluated() && p.Old.Unevaluated()
	hasObstacle := slices.ContainsFunc(report.Resources, func(r validate.Resource) bool { return r.Subjects[diag.Envoy].Obstacle != nil })
	for _, client := range clientsOfFiles(p) {
		worst := noLabel
		if after := errorsOf(p.New, report, client); len(after) > 0 {
			var before []diag.Finding
			for _, f := range oldFiles {
				before = append(before, errorsOf(f, c.was.Workspace.Check(f), client)...)
			}
			oldText, text := c.texts()
			labelled := labelErrors(client, before, after, oldText, text)
			if p.Old != nil && !c.hasServedSide() {
				markHiddenChange(labelled, lostValues(p.Old, before), lostValues(p.New, after))
			}
			slices.SortStableFunc(labelled, func(a, b labelledError) int { return cmp.Compare(b.label, a.label) })
			file.errors = append(file.errors, labelled...)
			worst = labelled[0].label
		}

		isTemplateNoWorse := isTemplate && worst != newError
		isInDoubt := hasObstacle && worst == doubtfulError
		if isTemplateNoWorse || isInDoubt {
			file.mayLoad = true
		}
	}
	return file
}

// labelErrors decides which errors of a file are new.
func labelErrors(client diag.Client, before, after []diag.Finding, oldText, text baseline.Source) (labelled []labelledError) {
	isOld := baseline.Covered(before, after, oldText, text)
	growth := grouping.Growth(before, after, func(f diag.Finding) string { return f.Rule })
	oldQuotes := quotesOf(before, oldText)
	for i, q := range quotesOf(after, text) {
		e := labelledError{Finding: after[i], client: client, label: newError}
		switch {
		case isOld[i]:
			e.label = oldError
		case growth[e.Rule] <= 0, slices.ContainsFunc(oldQuotes, func(old quote) bool { return resembles(q, old) }):
			e.label = doubtfulError
		}
		labelled = append(labelled, e)
	}
	return labelled
}

// resembles reports whether a proxy that gets past an old error may get past another one too: it repeats an unknown name,
// belongs to a removed API, or is another value of a field that is filled in later.
func resembles(q, old quote) bool {
	switch {
	case q.Rule != old.Rule:
		return false
	case preventsDecoding(q.Finding) && q.text == old.text:
		return true
	case q.MissingCluster != "" && q.MissingCluster == old.MissingCluster:
		return true
	case q.RemovedAPI && old.RemovedAPI:
		return true
	}

	isSameField := len(q.Path) > 0 && len(old.Path) > 0 && q.Path[len(q.Path)-1] == old.Path[len(old.Path)-1]
	return q.Rule == "value-type" && isSameField
}

// texts returns the sources by which findings are matched. A server has none, so its findings match by rule and path alone.
func (c *comparison) texts() (oldText, text baseline.Source) {
	if c.hasServedSide() {
		return noText, noText
	}
	return c.was.Text, c.now.Text
}

func noText(string) []byte { return nil }

// around returns the changed files that have a name, or that reference the file which does.
func (t errorTable) around(name string) (files []labelledFile) {
	for root, labelled := range t {
		if root.Name == name || slices.Contains(root.Followed, name) {
			files = append(files, labelled())
		}
	}
	return files
}

// labelOf looks up an error that a simulation of the new side met.
func (t errorTable) labelOf(client diag.Client, f *diag.Finding) (worst label) {
	for _, file := range t.around(f.File) {
		for _, e := range file.errors {
			isSameError := e.client == client && e.Rule == f.Rule
			if !isSameError || e.File != f.File || e.Span != f.Span {
				continue
			}

			isSameField := e.Resource == f.Resource && slices.Equal(e.Path, f.Path)
			if f.Span.IsKnown() || isSameField {
				worst = max(worst, e.label)
			}
		}
	}
	return worst
}

// stopsTraffic reports whether the traffic shows an error as a rejection. It does unless the error is old, or has the rule and
// the field of the one that the old side's simulation met. The traffic is simulated without those, so that a team which approves
// the error still learns what else its change does. A finding is nil if no rule explains the rejection.
func (t errorTable) stopsTraffic(client diag.Client, f, old *diag.Finding) bool {
	return !obstacle.SameRuleAndField(old, f) && (f == nil || t.labelOf(client, f) != oldError)
}

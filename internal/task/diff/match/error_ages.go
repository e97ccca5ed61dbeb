package match

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Age says how an error of the new version relates to the old version. A real proxy may get past an error through its flags, a
// substituted value or another build, so only a new error is proof of harm.
type Age int

const (
	// AgeUnknown stands for an error of an unchanged file, or one that only a simulation finds, such as gRPC's in a bootstrap.
	AgeUnknown Age = iota
	// AgeOld is one that the old version has too, with the same rule, resource, field and value. It is set aside, and the
	// change is judged without it.
	AgeOld
	// AgeDoubtful is not in the old version, but replaces or resembles an error there. It needs review. Either the file has no
	// more errors of its errorKind than before, or it is another use of the same unknown name or removed API, or another value of
	// the wrong type in a field of the same name.
	AgeDoubtful
	// AgeNew is any other. It fails the gate.
	AgeNew
)

// AgedError is an error for which a client rejects the new version.
type AgedError struct {
	diag.Finding
	Client diag.Client // that rejects it
	Age    Age         // whether the old version has it too
	// HidesChange is set if the error keeps some text from being decoded, and that text has changed.
	HidesChange bool
}

// FileErrors has all errors of a changed file and of those that it references. For each client, the most serious come first.
type FileErrors struct {
	Errors []AgedError
	// mayLoad is set if a real proxy may load the file even where a simulation newly rejects it. The file has no new error,
	// and is either a template, whose placeholders are filled in, or has a doubtful error beside an obstacle.
	mayLoad bool
}

// ErrorTable finds the errors of each changed file once. It does so on first use.
type ErrorTable map[*workspace.File]func() FileErrors

func (c *Comparison) findErrors(p result.FilePair) (file FileErrors) {
	var oldFiles []*workspace.File
	if c.HasServedSide() { // a server has the resources of many files in one
		oldFiles = c.Old.Roots()
	} else if p.Old != nil {
		oldFiles = append(oldFiles, p.Old)
	}

	report := c.New.Workspace.Check(p.New)
	isTemplate := p.New.Unevaluated() && p.Old.Unevaluated()
	hasObstacle := slices.ContainsFunc(report.Resources, func(r validate.Resource) bool { return r.Subjects[diag.Envoy].Obstacle != nil })
	for _, client := range ClientsOfFiles(p) {
		worst := AgeUnknown
		if after := errorsOf(p.New, report, client); len(after) > 0 {
			var before []diag.Finding
			for _, f := range oldFiles {
				before = append(before, errorsOf(f, c.Old.Workspace.Check(f), client)...)
			}
			before = append(before, c.MovedFindings(p, func(f *workspace.File) []diag.Finding { return errorsOf(f, c.Old.Workspace.Check(f), client) })...)
			oldText, text := c.Texts()
			aged := withAges(client, before, after, oldText, text)
			if p.Old != nil && !c.HasServedSide() {
				markHiddenChange(aged, lostValues(p.Old, before), lostValues(p.New, after))
			}
			slices.SortStableFunc(aged, func(a, b AgedError) int { return cmp.Compare(b.Age, a.Age) })
			file.Errors = append(file.Errors, aged...)
			worst = aged[0].Age
		}

		isTemplateNoWorse := isTemplate && worst != AgeNew
		isInDoubt := hasObstacle && worst == AgeDoubtful
		if isTemplateNoWorse || isInDoubt {
			file.mayLoad = true
		}
	}
	return file
}

// errorKind is equal for errors that can replace each other. It lacks the resource, because a renamed one keeps its errors.
type errorKind struct{ rule, field string }

func kindOf(f diag.Finding) errorKind {
	for _, step := range slices.Backward(f.Path) {
		if step.Name != "" && !step.IsKey {
			return errorKind{f.Rule, step.Name}
		}
	}
	return errorKind{rule: f.Rule}
}

// withAges decides which errors of a file are new.
func withAges(client diag.Client, before, after []diag.Finding, oldText, text baseline.Source) (aged []AgedError) {
	isOld := baseline.Covered(before, after, oldText, text)
	growth := grouping.Growth(before, after, kindOf)
	oldQuotes := side.QuotesOf(before, oldText)
	for i, q := range side.QuotesOf(after, text) {
		e := AgedError{Finding: after[i], Client: client, Age: AgeNew}
		switch {
		case isOld[i]:
			e.Age = AgeOld
		case growth[kindOf(e.Finding)] <= 0, slices.ContainsFunc(oldQuotes, func(old side.Quote) bool { return resembles(q, old) }):
			e.Age = AgeDoubtful
		}
		aged = append(aged, e)
	}
	return aged
}

// resembles reports whether a proxy that gets past an old error may get past another one too: it repeats an unknown name,
// belongs to a removed API, or is another value of a field that is filled in later.
func resembles(q, old side.Quote) bool {
	switch {
	case q.Rule != old.Rule:
		return false
	case preventsDecoding(q.Finding) && q.Text == old.Text:
		return true
	case q.MissingCluster != "" && q.MissingCluster == old.MissingCluster:
		return true
	case q.RemovedAPI && old.RemovedAPI:
		return true
	}

	isSameField := len(q.Path) > 0 && len(old.Path) > 0 && q.Path[len(q.Path)-1] == old.Path[len(old.Path)-1]
	return q.Rule == "value-type" && isSameField
}

// Texts returns the sources by which findings are matched. A server has none, so its findings match by rule and path alone.
func (c *Comparison) Texts() (oldText, text baseline.Source) {
	if c.HasServedSide() {
		return noText, noText
	}
	return c.Old.Text, c.New.Text
}

func noText(string) []byte { return nil }

// around returns the changed files that have a name, or that reference the file which does.
func (t ErrorTable) around(name string) (files []FileErrors) {
	for root, find := range t {
		if root.Name == name || slices.Contains(root.Followed, name) {
			files = append(files, find())
		}
	}
	return files
}

// AgeOf looks up an error that a simulation of the new side met.
func (t ErrorTable) AgeOf(client diag.Client, f *diag.Finding) (worst Age) {
	for _, file := range t.around(f.File) {
		for _, e := range file.Errors {
			isSameError := e.Client == client && e.Rule == f.Rule
			if !isSameError || e.File != f.File || e.Span != f.Span {
				continue
			}

			isSameField := e.Resource == f.Resource && slices.Equal(e.Path, f.Path)
			if f.Span.IsKnown() || isSameField {
				worst = max(worst, e.Age)
			}
		}
	}
	return worst
}

// StopsTraffic reports whether the traffic shows an error as a rejection. It does unless the error is old, or has the rule and
// the field of the one that the old side's simulation met. The traffic is simulated without those, so that a team which approves
// the error still learns what else its change does. A finding is nil if no rule explains the rejection.
func (t ErrorTable) StopsTraffic(client diag.Client, f, old *diag.Finding) bool {
	if client == diag.GRPC && obstacle.SameRuleAndField(old, f) && obstacle.StopsMoreLibraries(old, f) {
		return true
	}
	return !obstacle.SameRuleAndField(old, f) && (f == nil || t.AgeOf(client, f) != AgeOld)
}

// ReportedError identifies an error of the new side that has a reason.
type ReportedError struct {
	Client diag.Client
	File   string
	At     diag.Position
}

// SetAside lists an old error in the report. The first of each file also gets a note.
func SetAside(report *result.Report, client diag.Client, f *diag.Finding) {
	message := result.RejectionText(client.String(), diag.Rejected, result.BothVersions, f.Message)
	shared := result.SharedError{Rule: f.Rule, Message: message, File: f.File, Line: f.Span.Start.Line, Advice: obstacle.Advice(f)}
	if !slices.ContainsFunc(report.SetAside, func(other result.SharedError) bool { return other.File == f.File }) {
		report.Notes.Add(obstacle.Note(f))
	}
	if !slices.Contains(report.SetAside, shared) {
		report.SetAside = append(report.SetAside, shared)
	}
}

// IsNewObstacle reports whether an obstacle keeps Envoy from loading the new version of a resource, and none stopped the old
// version. If both have one, the resource is simulated without it, and the report names it.
func (c *Comparison) IsNewObstacle(was, now *diag.Finding) bool {
	switch {
	case now == nil:
	case was == nil:
		return true
	case obstacle.SameRuleAndField(was, now) && c.Errors.AgeOf(diag.Envoy, now) <= AgeOld:
		SetAside(&c.Report, diag.Envoy, now)
	default:
		c.Report.Notes.Add(obstacle.Note(now))
	}
	return false
}

// CanValidate reports whether the new file of a pair is configuration, or a changed template of which both versions were
// read apart from their placeholders.
func CanValidate(p result.FilePair) bool {
	if p.New == nil {
		return false
	}
	if !p.New.Unevaluated() {
		return p.New.IsConfiguration()
	}

	bothRead := p.Old != nil && len(p.Old.Configs) > 0 && len(p.New.Configs) > 0
	return bothRead && !side.SameText(p.Old, p.New)
}

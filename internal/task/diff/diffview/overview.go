package diffview

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/simulateview"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// harmKind is what a change can do to a subject, least severe first.
type harmKind uint8

const (
	noHarm harmKind = iota
	dropsRequests
	failsRequests
	isRefused
)

// problem is the worst harm to a subject.
type problem struct {
	kind    harmKind
	share   float64 // of the requests
	status  string  // a few words for a table
	details string  // a clause for a sentence
}

// score sorts problems by kind and then by share. Any problem scores more than a share.
func (p problem) score() float64 { return 3*float64(p.kind) + p.share }

// lossIn describes the requests that fail in a result, or else those that are dropped.
func lossIn(r *simulate.Result) problem {
	loss := simulateview.DescribeLoss(r)
	kind := failsRequests
	if loss.IsDrop {
		kind = dropsRequests
	}
	return problem{kind, loss.Share, loss.Status, loss.Details}
}

// changeProblem returns the worst thing that a change does to a subject: a client refuses it, or more requests are lost.
func changeProblem(r *diff.Result) (worst problem) {
	for i := range r.Traffic {
		for _, t := range r.Traffic[i].Modes() {
			var p problem
			switch verdict := t.NewVerdict; {
			case verdict != diag.Accept && verdict != diag.NotApplicable:
				p = problem{kind: isRefused, status: simulateview.RefusalStatus(t.NewVerdict), details: layout.OneLine(verdictShift(t))}
			case t.Before != nil && t.After != nil && losesMore(t):
				p = lossIn(t.After)
			}
			if p.score() > worst.score() {
				worst = p
			}
		}
	}
	return worst
}

// changedSubject is a row in the overview of a diff.
type changedSubject struct {
	Assignment
	problem
	moved float64
}

func (s changedSubject) hasProblem() bool { return s.kind != noHarm }

func rankedSubjects(group []Assignment) []changedSubject {
	rows := grouping.Map(group, func(a Assignment) changedSubject {
		return changedSubject{a, changeProblem(a.Result), a.largestMove()}
	})
	return layout.WorstFirst(rows, func(s changedSubject) float32 { return float32(cmp.Or(s.score(), s.moved)) })
}

// needsOverview reports whether the subjects with a computed effect are too many to describe one by one.
func (p Parts) needsOverview(group []Assignment) bool {
	p.Medium = layout.InText
	return !p.showsEverything() && report.IsLarge(len(group), countChanges(group)) && report.IsTooLong(group, p.details)
}

// diffOverview has a row for each subject, and then their findings and notes.
func diffOverview(group []Assignment) layout.Blocks {
	all := rankedSubjects(group)
	shown, rest := layout.Shortlist(all, report.OverviewRows, func(s changedSubject) string { return fmt.Sprint(s.kind, changeKinds(layout.PointersTo(s.Changes))) })
	g := layout.Grid{Title: "Overview, worst first", Overflow: layout.WrapLastColumn}
	column := layout.ColumnsOf(&g, shown)
	column("name", func(s *changedSubject) layout.Cell { return layout.TextCell(s.title()) })
	column("moved", func(s *changedSubject) layout.Cell { return layout.ShareCell(s.moved) })
	column("changes", func(s *changedSubject) layout.Cell {
		words := cmp.Or(countedWords(layout.PointersTo(s.Changes)), "the traffic changes")
		callers := layout.Labelled("for", phrase.List(s.Callers, phrase.Few))
		return layout.TextCell(layout.JoinNonEmpty("; ", s.status, words, callers)).AlertIf(s.hasProblem())
	})
	troubled, _ := layout.Partition(rest, changedSubject.hasProblem)
	g.Footer = report.OverviewFooter(len(rest), len(troubled), "resource", "--name NAME")
	var findings []report.UpdateFinding
	var remarks []report.Remark
	for _, s := range all {
		findings = append(findings, namedFindings(s.Name, s.Findings)...)
		if s.kind == isRefused {
			remarks = append(remarks, report.Remark{Note: diag.Note{Code: s.status, Text: s.details}, Part: s.Name})
		}
		for _, t := range s.Traffic {
			remarks = append(remarks, grouping.Map(t.Notes, func(n diag.Note) report.Remark { return report.Remark{Note: n, Part: s.Name} })...)
		}
	}
	return layout.Blocks{g, Parts{}.findings(findings), layout.Gap{}, layout.Notes{Texts: report.FoldRemarks(remarks), Wrap: layout.WrapOnTerminal}}
}

func namedFindings(name string, findings []report.UpdateFinding) []report.UpdateFinding {
	return grouping.Map(findings, func(f report.UpdateFinding) report.UpdateFinding {
		f.Message = fmt.Sprintf("in %q, %s", name, f.Message)
		return f
	})
}

// verdict counts the changes, and names the worst problem that they cause.
func (g diffGroups) verdict() layout.Paragraph {
	text := layout.Plain(g.summary())
	if report.IsLarge(len(g.computed), countChanges(g.computed)) {
		totals := hostTotals(distinctChanges(g.computed))
		summary := layout.JoinNonEmpty(": ", escape.Count(len(g.computed), "resource")+" changed", totals) + "."
		if len(g.notComputed) > 0 {
			summary += " The effect of " + escape.Count(countChanges(g.notComputed), "more change") + " is not computed."
		}
		text = layout.Plain(summary)
	}
	if troubled, _ := layout.Partition(rankedSubjects(g.computed), changedSubject.hasProblem); len(troubled) > 0 {
		worst := fmt.Sprintf(" Problems in %s. The worst is %s: %s", escape.Count(len(troubled), "resource"), troubled[0].title(), troubled[0].details)
		text = append(text, layout.Span{Text: simulateview.Sentence(worst), Style: layout.Red})
	}
	return layout.Paragraph{Text: text, Hang: 2, Wrap: layout.WrapOnTerminal}
}

// withEqualSubjectsMerged names the subjects that have the same changes together, and keeps some with each kind of change.
func withEqualSubjectsMerged(group []Assignment) (shown []Assignment, hidden int) {
	equal := layout.GroupBy(group, func(a Assignment) string {
		return fmt.Sprint(grouping.Map(layout.PointersTo(a.Changes), func(c *diff.Change) string { return changeSubject(c) + changeWords(c) }))
	})
	equal, rest := layout.Shortlist(equal, layout.ManyItems, func(same []Assignment) string { return changeKinds(layout.PointersTo(same[0].Changes)) })
	for _, same := range equal {
		merged := *same[0].Result
		merged.Name = phrase.List(grouping.Map(same, Assignment.title), phrase.Few)
		if len(same) > phrase.Few {
			merged.Name += " (--show-all)"
		}
		shown = append(shown, Assignment{Result: &merged})
	}
	return shown, len(slices.Concat(rest...))
}

package diffview

import (
	"cmp"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// maxTables bounds how many subjects have a table in the gate's report.
const maxTables = 3

func largestMoveOf(s *gate.Subject) float64 {
	return (&Assignment{Result: s.Result}).largestMove()
}

// harmTo ranks subjects by their new problems, and then by the traffic that moves.
func harmTo(s *gate.Subject) float64 { return changeProblem(s.Result).score() + largestMoveOf(s) }

// hasTable reports whether the shares of a client say more than the entries do. They do not if nothing or everything moves.
// -v shows them anyway.
func (b brief) hasTable(s *gate.Subject, t *diff.Traffic) bool {
	if asked := b.Verbose && ShowsEffect(*t); asked || movesOnlyUnderLoad(t) {
		return true
	}
	if s.Rerouted && !s.HasReason {
		return false
	}
	return slices.ContainsFunc(t.Modes(), movesInPart)
}

// movesInPart reports whether some but not all of the traffic moves, or any hash keys do.
func movesInPart(t *diff.Traffic) bool {
	moved := MovedTraffic(t)
	isPartial := moved > report.RoundingError && moved < 1-report.RoundingError
	return isPartial || t.KeysMoved != nil && *t.KeysMoved > 0
}

// effects returns the tables of the largest moves with the warnings that no reason states, and the notes of the whole report.
func (b brief) effects(d *Diff) (page layout.Blocks, lines []string) {
	remarks := slices.Clone(d.InputNotes)
	isStated := b.reasonKinds()

	var parts []report.NotedPart
	var findings []report.UpdateFinding
	var moving []*gate.Subject
	for i, a := range d.Assignments[:min(len(d.Assignments), len(b.Subjects))] { // the subjects start with these
		if b.Subjects[i].Untouched && !b.Verbose {
			continue
		}

		s := new(b.Subjects[i])
		s.Result = a.Result
		tabled := slices.ContainsFunc(a.Traffic, func(t diff.Traffic) bool { return b.hasTable(s, &t) })
		if tabled {
			moving = append(moving, s)
		}

		if tabled || !s.Rerouted { // the notes of rerouted requests explain their table
			remarks = append(remarks, a.Notes...)
		}
		for _, t := range a.Traffic {
			notes := t.Notes
			if !tabled && s.Rerouted {
				notes = nil
			}
			if !b.hasTable(s, &t) {
				notes = slices.Concat(verdictNotes(&t), notes)
			}
			parts = append(parts, report.NotedPart{Name: s.Label, Notes: report.PartNotes(notes)})
		}

		own, _ := layout.Partition(a.Findings, func(f report.UpdateFinding) bool { return !isStated[f.Rule] })
		if len(b.Subjects) > layout.ManyItems {
			own = namedFindings(s.Label, own)
		}
		findings = append(findings, own...)
	}

	page = append(b.findings(grouping.Distinct(findings)), b.tables(moving))
	remarks = append(remarks, sharedNotes(parts, b.showAll)...)
	return page, report.FoldNotes(report.DistinctNotes(remarks), b.showsEverything())
}

// reasonKinds returns the kinds of all reasons, including approved and related ones.
func (b brief) reasonKinds() map[string]bool {
	kinds := map[string]bool{}
	for _, r := range slices.Concat(b.Reasons, b.Accepted) {
		for _, each := range slices.Concat(r.Related, []result.Reason{r}) {
			kinds[each.Kind] = true
		}
	}
	return kinds
}

// tables shows the largest moves. Subjects with equal figures, such as a cluster in two environments, share a table.
func (b brief) tables(moving []*gate.Subject) (page layout.Blocks) {
	moving = layout.WorstFirst(moving, largestMoveOf)
	limit := maxTables
	if len(moving) > layout.ManyItems {
		moving = layout.WorstFirst(moving, harmTo)
		limit = 1
	}

	var subjects [][]site
	var tables []layout.Blocks
	hidden := 0
	for _, s := range moving {
		var table layout.Blocks
		for _, t := range s.Result.Traffic {
			t.Notes = nil
			if b.hasTable(s, &t) {
				table.Add(b.traffic(&t))
			}
		}

		subject := site{label: cmp.Or(s.Cluster, s.Label) + forCallers(s)}
		switch i := slices.IndexFunc(tables, func(other layout.Blocks) bool { return reflect.DeepEqual(other, table) }); {
		case i >= 0:
			subjects[i] = append(subjects[i], subject)
		case len(tables) == b.shown(len(moving), limit):
			hidden++
		default:
			if slices.Contains(slices.Concat(subjects...), subject) {
				subject.label += " in " + cmp.Or(s.Result.NewFile, s.Result.OldFile)
			}
			subjects = append(subjects, []site{subject})
			tables = append(tables, table)
		}
	}

	hasSeveralEntries := len(b.consequences.list)+len(b.others.list)+len(b.approved.list) > 1
	for i, table := range tables {
		if len(tables) > 1 || hasSeveralEntries || moving[0].Cluster != "" {
			page.Add(layout.Caption(labelsOf(subjects[i], b.showAll)))
		}
		page.Add(table)
	}
	if hidden > 0 {
		page.Add(layout.Gap{}, layout.Paragraph{Text: layout.Plain(layout.AndMore(hidden, "tables"))})
	}
	return page
}

// verdictNotes says what a client does with the two versions, where no reason does.
func verdictNotes(t *diff.Traffic) diag.Notes {
	switch {
	case t.Kept:
		return diag.Notes{{Code: "update-refused", Text: report.VerdictSentence(t.Client, t.NewVerdict, "the update and keeps the old version", "")}}
	case t.NewVerdict == diag.NotApplicable:
		return diag.Notes{{Code: "not-applicable", Text: report.VerdictSentence(t.Client, t.NewVerdict, "the new version", t.NewMessage)}}
	case t.NewVerdict == diag.Accept && t.OldVerdict != diag.Accept:
		return diag.Notes{{Code: "old-refused", Text: report.VerdictSentence(t.Client, t.OldVerdict, "the old version", "") + " for an error that the change removes"}}
	}
	return nil
}

// sharedNotes states each note once. It names the subjects of a note unless all have it.
func sharedNotes(parts []report.NotedPart, showAll bool) (notes diag.Notes) {
	for _, equal := range layout.GroupBy(report.RemarksOf(parts), report.Remark.Line) {
		names := grouping.Map(equal, func(r report.Remark) string { return r.Part })
		slices.Sort(names)
		n := equal[0].Note
		n.Text += layout.Affixes{Before: " (", After: ")"}.Around(listOf(names, showAll))
		notes = append(notes, n)
	}
	return notes
}

// withoutSourceNotes returns a copy of the diff without the notes that name the files of clusters and nodes. They stay if
// only one version of an assignment takes its cluster from another file, because that can surprise.
// It also omits the notes that add nothing, and cuts the clients' messages to their cause.
func (d *Diff) withoutSourceNotes() *Diff {
	out := *d
	out.Assignments = slices.Clone(d.Assignments)
	for i := range out.Assignments {
		a := &out.Assignments[i]
		a.Result = new(*a.Result)
		a.Traffic = slices.Clone(a.Traffic)
		for j := range a.Traffic {
			t := &a.Traffic[j]
			t.OldMessage = phrase.LastClause(t.OldMessage)
			t.NewMessage = phrase.LastClause(t.NewMessage)

			t.Notes = slices.DeleteFunc(slices.Clone(t.Notes), func(n diag.Note) bool { return d.isRedundant(n, a) })
			if !needsSourceNotes(t) {
				t.Notes = slices.DeleteFunc(t.Notes, func(n diag.Note) bool { return n.Source != "" })
			}
		}
	}
	return &out
}

// isRedundant reports whether the note of a table is routine, restates an argument, or repeats a note of its assignment.
func (d *Diff) isRedundant(n diag.Note, of *Assignment) bool {
	isSource := func(side string) bool { return n.Source != "" && filepath.Clean(n.Source) == filepath.Clean(side) }
	isRepeated := slices.ContainsFunc(of.Notes, func(own diag.Note) bool { return own.Text == n.Text })
	return n.Routine || isSource(d.Old) || isSource(d.New) || isRepeated
}

func needsSourceNotes(t *diff.Traffic) bool {
	if t.Before == nil || t.After == nil {
		return true
	}
	onlyOneHasNotes := (len(t.Before.Notes) == 0) != (len(t.After.Notes) == 0)
	return len(t.Clusters) == 0 && onlyOneHasNotes
}

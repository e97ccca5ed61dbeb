package editview

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/diffview"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxEditItems is how many changes of an assignment an edit names without -v.
const maxEditItems = 20

// Write writes what an edit changes, how the traffic moves, and what a running Envoy will not apply.
func Write(w io.Writer, r *rewrite.Report, o layout.Options) error {
	r = redact.Report(r)
	var page layout.Blocks
	var allNotes []report.NotedPart
	if len(r.Files) == 0 {
		page, allNotes = editDetails(r, o.Verbose), editNotes(r)
	} else {
		for _, file := range r.Files {
			page.Add(editSummary(file))
			allNotes = append(allNotes, editNotes(file)...)
		}
		r = joinWarnings(r.Files)
	}

	page.Add(unappliedBlocks(r.Unapplied, o.Verbose))
	page.Add(editRemarks(r.Remarks, o)...)

	if !o.Verbose {
		report.OmitExpectedSources(allNotes)
	}
	var lines []string
	for _, part := range allNotes {
		for _, n := range part.Notes {
			lines = append(lines, n.Format(nil))
		}
	}
	return layout.WriteText(w, o, page, layout.Notes{Texts: grouping.Distinct(lines), Wrap: layout.WrapOnTerminal})
}

// editRemarks lists warnings and notes. Without -v, similar ones share a line.
func editRemarks(all []rewrite.Remark, o layout.Options) (page layout.Blocks) {
	remarks := slices.Collect(slices.Chunk(all, 1))
	if !o.Verbose {
		remarks = layout.Fold(all, func(r rewrite.Remark) diag.Note { return r.Note })
	}

	for _, same := range remarks {
		label := layout.Span{Text: "note"}
		if same[0].IsWarning {
			label = layout.SeveritySpan(diag.Warning)
		}

		answer, further := phrase.Facts(same[0].Format(nil) + report.AndSimilar(len(same)-1, "-v"))
		page.Add(layout.Paragraph{Text: layout.Spans{label, {Text: ": " + answer}}, Hang: 2, Wrap: layout.WrapOnTerminal})
		for _, fact := range further {
			page.Add(layout.Paragraph{Prefix: "  ", Text: layout.Plain(fact), Wrap: layout.WrapOnTerminal})
		}
	}
	return page
}

// editDetails lists the changes of one file, with a table for each effect.
func editDetails(r *rewrite.Report, verbose bool) (page layout.Blocks) {
	for _, c := range r.Changes {
		page.Add(editChanges(c, verbose))
	}
	parts := diffview.Parts{Medium: layout.InText, Verbose: verbose}
	several := slices.ContainsFunc(r.Changes, func(c rewrite.Changes) bool { return c.Name != r.Changes[0].Name })
	for _, e := range layout.PointersTo(r.Effects) {
		if !movesTraffic(e) {
			continue
		}
		if several {
			page.Add(layout.Heading{Title: e.Assignment})
		}
		page.Add(parts.ShareTables(&e.Traffic, layout.JoinNonEmpty(", ", layout.Labelled("cluster", e.Cluster), layout.Labelled("subset", e.Subset))))
	}
	return page
}

func movesTraffic(e *rewrite.Effect) bool {
	return e.NewVerdict == diag.Accept && slices.ContainsFunc(e.Modes(), func(t *diff.Traffic) bool { return diffview.ShowsEffect(*t) })
}

// editNotes returns the notes of one file and of its effects.
func editNotes(r *rewrite.Report) []report.NotedPart {
	all := []report.NotedPart{{File: r.File, Notes: report.PartNotes(r.Notes)}}
	for _, e := range layout.PointersTo(r.Effects) {
		if e.NewVerdict != diag.Accept {
			unknown := diag.Notef("effect-unknown", "the effect on traffic is unknown: %s does not accept %s", e.Client, e.Assignment)
			all = append(all, report.NotedPart{Notes: []report.PartNote{{Note: unknown}}})
		} else if movesTraffic(e) {
			all = append(all, report.NotedPart{Name: e.Assignment, File: r.File, Notes: report.PartNotes(e.Notes)})
		} else if e.Unit == simulate.UnitConnections { // say why a new drop moves nothing
			skipped, _ := layout.Partition(e.Notes, func(n diag.Note) bool { return n.Code == "drops-skipped" })
			all = append(all, report.NotedPart{Name: e.Assignment, File: r.File, Notes: report.PartNotes(skipped)})
		}
	}
	return all
}

func editChanges(c rewrite.Changes, verbose bool) (page layout.Blocks) {
	add := func(message string) {
		page.Add(layout.Paragraph{Text: layout.Spans{layout.Strong(c.Name), {Text: ": " + message}}, Hang: 2, Wrap: layout.WrapOnTerminal})
	}
	messages := c.Notes.Format(nil)
	if layout.ShownOf(len(messages), maxEditItems, verbose) < len(messages) {
		messages = countedChanges(c.Notes)
	}
	for _, message := range messages {
		add(message)
	}
	return page
}

// countedChanges counts the changes that do the same to different hosts, which are their subjects.
func countedChanges(changes diag.Notes) (counted []string) {
	for _, same := range layout.Fold(changes, withoutDetails) {
		if len(same) <= layout.FewItems {
			counted = append(counted, diag.Notes(same).Format(nil)...)
		} else {
			counted = append(counted, countChangesOfKind(same))
		}
	}
	return append(counted, "-v lists each one")
}

func withoutDetails(change diag.Note) diag.Note {
	if slices.Contains([]string{"added", "removed", "moved"}, change.Code) {
		change.Text = change.Code
	}
	return change
}

func countChangesOfKind(same []diag.Note) string {
	action := func(n diag.Note) string { return withoutDetails(n).Text }
	switch {
	case len(same) == 1:
		return same[0].Format(nil)
	case same[0].Subject != "" && len(layout.GroupBy(same, action)) == 1:
		return fmt.Sprintf("%d hosts: %s", len(same), action(same[0]))
	}
	return fmt.Sprintf("%d changes such as %s", len(same), same[0].Format(nil))
}

// unappliedBlocks puts each hint after the last finding that it is for. It is not wrapped, so that a command in it can be copied.
func unappliedBlocks(all []diag.Finding, verbose bool) (page layout.Blocks) {
	shown := all
	if !verbose {
		similar := layout.Fold(all, func(f diag.Finding) diag.Note {
			return diag.Note{Code: f.Rule + " " + f.Severity.String(), Subject: f.Resource, Text: f.Message}
		})
		shown = grouping.Map(similar, func(same []diag.Finding) diag.Finding {
			f := same[0]
			f.Message += report.AndSimilar(len(same)-1, "-v")
			return f
		})
	}
	for i, f := range shown {
		text := layout.Spans{layout.SeveritySpan(f.Severity), {Text: ": " + f.Resource + ": " + f.Message + " "}, layout.RuleSpan(f.Rule)}
		page.Add(layout.Paragraph{Text: text, Hang: 2, Wrap: layout.WrapOnTerminal})
		isLast := i+1 == len(shown) || shown[i+1].Hint != f.Hint || shown[i+1].Resource != f.Resource
		if isLast && f.Hint != "" {
			page.Add(layout.Paragraph{Text: layout.Spans{{Text: "hint:", Style: layout.Bold | layout.Green}, {Text: " " + f.Hint}}})
		}
	}
	return page
}

// ColorPatch escapes a unified diff of one file and paints it as git does.
func ColorPatch(patch string) string {
	const headerLines = 2
	styles := map[string]layout.Style{"+": layout.Green, "-": layout.Red, "@": layout.Cyan}
	lines := strings.Split(escape.Text(patch), "\n")
	for i, text := range lines {
		s := styles[text[:min(len(text), 1)]]
		if i < headerLines {
			s = layout.Bold
		}
		lines[i] = layout.Palette(true).Paint(text, s)
	}
	return strings.Join(lines, "\n")
}

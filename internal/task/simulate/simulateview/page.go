package simulateview

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func simulationTable(w io.Writer, s *Simulation, o layout.Options) error {
	body, end := s.page(layout.InText, o)
	return layout.WriteText(w, o, body, end)
}

func simulationMarkdown(w io.Writer, s *Simulation, o layout.Options) error {
	body, end := s.page(layout.InMarkdown, o)
	m := layout.MarkdownWriter{ShowAll: o.ShowsEverything()}
	tail := m.Fit(end, layout.MaxMarkdownBytes/3, "note")
	_, err := io.WriteString(w, layout.JoinNonEmpty("\n", m.Fit(body, layout.MaxMarkdownBytes-len(tail), "item"), tail))
	return err
}

// page returns the report in text or Markdown. HTML has a section for each result instead.
func (s *Simulation) page(m layout.Medium, o layout.Options) (body, end layout.Blocks) {
	v := s.screen(o)
	body, texts := v.page(m)
	if m == layout.InText { // the other formats have them among the notes about the run
		texts = append(texts, s.Context.EditNotes.Format(nil)...)
	}
	return body, append(closingNotes(m, texts, s.Notes), v.lead().closing())
}

// closingNotes has the notes of the results, and those about the run. Beside text, the command prints the latter to
// standard error.
func closingNotes(m layout.Medium, texts, run []string) layout.Blocks {
	if m != layout.InText {
		texts = slices.Concat(texts, run)
	}
	page := layout.Blocks{layout.Gap{}}
	for _, text := range texts {
		page.Add(layout.Notes{Texts: []string{text}, Wrap: layout.WrapOnTerminal, Marker: layout.QuoteMarker})
	}
	return page
}

// blocks has what follows the headline. The ranking of failures takes the place of the shares.
func (s subject) blocks(m layout.Medium, o layout.Options) (page layout.Blocks) {
	first := s.leader()
	wantsShares := first.question.Compares || s.asksForDetails() || o.ShowsEverything()
	onlyRanking := len(first.Failures) > 0 && !wantsShares
	client := func(a *answer, form layout.Affixes) string {
		if len(s) == 1 {
			return ""
		}
		return form.Around(report.ClientTitle(a.Client))
	}

	for _, a := range s {
		if len(a.Keys) > 0 {
			page.Add(layout.Gap{}, keyGrid(a.Result, a.before, client(a, layout.Affixes{Before: " (", After: ")"})))
		}
	}

	others, _ := layout.Partition(s, func(a *answer) bool { return a != first })
	for _, a := range append(subject{first}, others...) {
		if ranking := failureGrid(m, a.Result).Ranking(); len(ranking.Rows) > 0 {
			ranking.Title += client(a, layout.Affixes{Before: " (", After: ")"})
			if onlyRanking && len(s) == 1 {
				ranking.Title = ""
			}
			page.Add(layout.Gap{}, ranking)
		}
	}

	if !onlyRanking {
		table := newShareTable(s)
		page.Add(table.blocks(o.ShowsEverything()), table.labelBlocks(m))
		for _, a := range s {
			page.Add(fleetBlocks(m, a.Fleet, client(a, layout.Affixes{Before: " (", After: ")"}), o))
		}
	}

	page.Add(layout.Gap{})
	for _, a := range s {
		page.Add(a.detailBlocks(client(a, layout.Affixes{After: ": "}), o.Verbose || len(a.Steps) > 0))
	}
	for _, a := range s {
		if len(a.Steps) > 0 {
			page.Add(stepBlocks(m, "Computation"+client(a, layout.Affixes{Before: " (", After: ")"}), a.Result))
		}
	}
	return page
}

func filePlace(r *simulate.Result) string {
	if r.Line > 0 {
		return fmt.Sprintf("%s:%d", r.File, r.Line)
	}
	return r.File
}

// environmentsOf names some environments, or returns "" for none.
func environmentsOf(names []string) string {
	return strings.Trim(workspace.EnvironmentSuffix(names), " ()")
}

func stepBlocks(m layout.Medium, title string, r *simulate.Result) layout.Block {
	table := layout.Grid{Title: title, Header: []string{"step", "stage", "detail"}}
	list := layout.Caption(title)
	for i, s := range r.Steps {
		table.Rows = append(table.Rows, []layout.Cell{layout.CountCell(i + 1), layout.TextCell(s.Stage), layout.TextCell(s.Text)})
		label := fmt.Sprintf("%d. %s: ", i+1, s.Stage)
		prefix := fmt.Sprintf("  %2d. %s: ", i+1, s.Stage)
		list.Add(layout.Paragraph{Prefix: prefix, Marker: label, Text: layout.Plain(s.Text), Wrap: layout.WrapAlways})
	}
	if m == layout.InHTML {
		return table
	}
	return list
}

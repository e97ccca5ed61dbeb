package report

import (
	"io"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/report/htmlreport"
	"github.com/edsctl/edsctl/internal/report/layout"
)

// IncompleteID stands for a rule id where a format reports a gap as it does a finding.
const IncompleteID = "incomplete"

// These bound the list of gaps, so that it fits in a comment beside layout.MaxMarkdownBytes.
const maxGaps, maxGapBytes = 7, 500

func gapsHeadline(gaps []outcome.Gap) string {
	counts := map[outcome.Kind]int{}
	for _, g := range gaps {
		counts[g.Kind]++
	}

	var parts []string
	if n := counts[outcome.Unread]; n > 0 {
		parts = append(parts, escape.Count(n, "input")+" could not be read")
	}
	if counts[outcome.Unanswered] > 0 {
		parts = append(parts, "an answer is missing")
	}
	if counts[outcome.Empty] > 0 {
		parts = append(parts, "nothing was checked")
	}
	return "Incomplete: " + strings.Join(parts, ", and ")
}

func gapBlocks(o layout.Options) layout.Blocks {
	item := func(text string) layout.Paragraph {
		return layout.Paragraph{Prefix: "  - ", Marker: "- ", Text: layout.Plain(text), Wrap: layout.WrapOnTerminal}
	}

	gaps := o.Gaps()
	page := layout.Blocks{layout.Paragraph{Text: layout.Spans{{Text: gapsHeadline(gaps), Style: layout.Bold | layout.Red, Markup: layout.AsStrong}}}}
	shown := layout.ShownOf(len(gaps), maxGaps, o.ShowsEverything())
	for _, g := range gaps[:shown] {
		page.Add(item(Shortened(g.Message, maxGapBytes)))
	}
	if shown < len(gaps) {
		page.Add(item(layout.AndMore(len(gaps)-shown, "inputs")))
	}
	return page
}

// WriteGaps begins the report of an incomplete run, in the formats that are read from the top. The others have a place for the
// gaps in their document.
func WriteGaps(w io.Writer, format string, o layout.Options) error {
	if !o.IsIncomplete() {
		return nil
	}

	var text strings.Builder
	switch format {
	case "text", "table":
		if gaps := o.Gaps(); len(gaps) == 1 && gaps[0].Kind == outcome.Empty {
			return nil // the summary and standard error both say so
		}
		return layout.WriteText(w, o, gapBlocks(o), layout.Verbatim(""))
	case "markdown":
		text.WriteString(layout.MarkdownWriter{}.Render(gapBlocks(o)...) + "\n")
	case "github":
		for _, g := range o.Gaps() {
			text.WriteString("::error title=" + IncompleteID + "::" + EscapeData(escape.Text(g.Message)) + "\n")
		}
	}
	_, err := io.WriteString(w, text.String())
	return err
}

// WithGaps puts the gaps of a run at the top of a page.
func WithGaps(page htmlreport.Page, o layout.Options) *htmlreport.Page {
	if !o.IsIncomplete() {
		return &page
	}

	page.Incomplete = htmlreport.Lead{Text: gapsHeadline(o.Gaps()), Alert: true}
	for _, g := range o.Gaps() {
		page.Incomplete.Detail = layout.JoinNonEmpty("; ", page.Incomplete.Detail, g.Message)
	}
	return &page
}

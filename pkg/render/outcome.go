package render

import (
	"io"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/outcome"
	"github.com/edsctl/edsctl/pkg/internal/view/htmlreport"
)

// incompleteID stands for a rule id where a format reports a gap as it does a finding.
const incompleteID = "incomplete"

// These bound the list of gaps, so that it fits in a comment beside maxMarkdownBytes.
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

func gapBlocks(o Options) blocks {
	item := func(text string) paragraph {
		return paragraph{prefix: "  - ", marker: "- ", text: plain(text), wrap: wrapOnTerminal}
	}

	gaps := o.gaps()
	page := blocks{paragraph{text: spans{{text: gapsHeadline(gaps), style: bold | red, markup: asStrong}}}}
	shown := shownOf(len(gaps), maxGaps, o.showsEverything())
	for _, g := range gaps[:shown] {
		page.add(item(shortened(g.Message, maxGapBytes)))
	}
	if shown < len(gaps) {
		page.add(item(andMore(len(gaps)-shown, "inputs")))
	}
	return page
}

// writeGaps begins the report of an incomplete run, in the formats that are read from the top. The others have a place for the
// gaps in their document.
func writeGaps(w io.Writer, format string, o Options) error {
	if !o.isIncomplete() {
		return nil
	}

	var text strings.Builder
	switch format {
	case "text", "table":
		if gaps := o.gaps(); len(gaps) == 1 && gaps[0].Kind == outcome.Empty {
			return nil // the summary and standard error both say so
		}
		return writeText(w, o, gapBlocks(o), verbatim(""))
	case "markdown":
		text.WriteString(markdownWriter{}.render(gapBlocks(o)...) + "\n")
	case "github":
		for _, g := range o.gaps() {
			text.WriteString("::error title=" + incompleteID + "::" + escapeData(escape.Text(g.Message)) + "\n")
		}
	}
	_, err := io.WriteString(w, text.String())
	return err
}

// withGaps puts the gaps of a run at the top of a page.
func withGaps(page htmlreport.Page, o Options) *htmlreport.Page {
	if !o.isIncomplete() {
		return &page
	}

	page.Incomplete = htmlreport.Lead{Text: gapsHeadline(o.gaps()), Alert: true}
	for _, g := range o.gaps() {
		page.Incomplete.Detail = joinNonEmpty("; ", page.Incomplete.Detail, g.Message)
	}
	return &page
}

package rules

import (
	"strings"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/report/layout"
)

// explanationWidth is where the lines of an explanation end on a terminal.
const explanationWidth = 100

// explanation is the text about a rule, without the marks of Markdown for bold.
func explanation(id string) (page layout.Blocks) {
	text := strings.ReplaceAll(lint.Explanation(id), "**", "")
	for part := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		words := strings.Join(strings.Fields(part), " ")
		page.Add(layout.Gap{}, layout.Paragraph{Prefix: "  ", Text: layout.Plain(words), Wrap: layout.WrapOnTerminal})
	}
	return page
}

// examples has the inputs of a rule: code blocks are indented, and only those with output are wrapped.
func examples(id string) (page layout.Blocks) {
	headings := strings.NewReplacer("## Fires: ", "Bad example, ", "## Silent: ", "Good example, ")
	language := "" // of the code block that the line is in
	for text := range strings.Lines(lint.Examples(id)) {
		text = strings.TrimSuffix(text, "\n")
		switch {
		case strings.HasPrefix(text, "```"):
			language = strings.TrimPrefix(text, "```")
		case text == "":
			page.Add(layout.Gap{})
		case language == "text":
			page.Add(layout.Paragraph{Prefix: "    ", Text: layout.Plain(text), Hang: 2, Wrap: layout.WrapOnTerminal})
		case language != "":
			page.Add(layout.Verbatim("    " + text))
		case strings.HasPrefix(text, "## "):
			page.Add(layout.Line("  ", "%s:", strings.ReplaceAll(headings.Replace(text), "`", "")))
		default:
			page.Add(layout.Paragraph{Prefix: "  ", Text: layout.Plain(strings.ReplaceAll(text, "`", "")), Wrap: layout.WrapOnTerminal})
		}
	}
	return page
}

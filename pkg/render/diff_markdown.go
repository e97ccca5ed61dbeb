package render

import (
	"bufio"
	"fmt"
	"io"

	"github.com/edsctl/edsctl/pkg/diff"
)

// maxListed bounds the changes that are shown openly; more are folded.
const maxListed = 10

// diffMarkdown writes a comment for a pull request.
func diffMarkdown(w io.Writer, d *Diff, o Options) error {
	b := bufio.NewWriter(w)
	if d.Same() {
		fmt.Fprintln(b, "No change to the assignments.")
	}
	first := true
	for i := range d.Assignments {
		a := &d.Assignments[i]
		if a.Same() {
			continue
		}
		if !first {
			fmt.Fprintln(b)
		}
		first = false
		markdownAssignment(b, a, o.ShowAll)
	}
	for _, note := range d.Notes() {
		fmt.Fprintf(b, "\nNote: %s\n", escapeMarkdown(note))
	}
	return b.Flush()
}

func markdownAssignment(b *bufio.Writer, a *DiffAssignment, showAll bool) {
	fmt.Fprintf(b, "### %s: %s\n\n", escapeMarkdown(a.Name), plural(len(a.Changes), "change"))
	for _, f := range a.Findings {
		fmt.Fprintf(b, "> **%s**: %s (`%s`)\n\n", f.Severity, escapeMarkdown(f.Message), f.Rule)
	}
	for i := range a.Traffic {
		markdownTraffic(b, &a.Traffic[i], showAll)
	}
	folded := len(a.Changes) > maxListed
	if folded {
		fmt.Fprintf(b, "<details><summary>%s</summary>\n\n", plural(len(a.Changes), "change"))
	}
	for _, c := range changeLines(a.Changes, showAll) {
		fmt.Fprintf(b, "- `%s` %s: %s\n", c.mark, escapeMarkdown(c.subject), escapeMarkdown(c.words))
	}
	if folded {
		fmt.Fprintf(b, "\n</details>\n")
	}
}

func markdownTraffic(b *bufio.Writer, t *diff.Traffic, showAll bool) {
	if shift := verdictShift(t); shift != "" {
		fmt.Fprintf(b, "%s\n\n", escapeMarkdown(shift))
	}
	rows, omitted := shiftRows(t, showAll)
	if len(rows) > 0 {
		fmt.Fprintf(b, "| %s, %s | before | after | change |\n|---|--:|--:|--:|\n", t.Client, policies(t))
		for _, r := range rows {
			fmt.Fprintf(b, "| %s | %s | %s | %s |\n", escapeMarkdown(r.name), percent(r.Before), percent(r.After), signed(r.Delta))
		}
		fmt.Fprintln(b)
	}
	for _, line := range shiftRemarks(t, omitted) {
		fmt.Fprintf(b, "%s.\n\n", line)
	}
	for _, note := range t.Notes {
		fmt.Fprintf(b, "Note: %s.\n\n", escapeMarkdown(note))
	}
}
